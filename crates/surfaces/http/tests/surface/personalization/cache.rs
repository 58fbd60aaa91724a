//! The cache of the Rust client equals fresh reads, on three nodes.

use std::time::{Duration, Instant};

use acquaint_api::changes::{ChangesQuery, DerivedSections};
use acquaint_api::cluster::Consistency;
use acquaint_api::profiles::{PreferencesBody, PreferencesQuery};
use acquaint_client::{CacheOptions, CacheSource, Client, PreferenceCache};
use acquaint_testing::{Host, Server, ServerOptions, TOKEN, form_cluster};
use futures::TryStreamExt;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::group;
use crate::disclosure::{from_now, track};

const ADA: &str = "user_id:ada";
const WAIT_MAX: Duration = Duration::from_secs(40);

fn client(node: &Server) -> Client {
    Client::new(&node.url("")).unwrap().with_token(Some(TOKEN.to_owned()))
}

fn options() -> CacheOptions {
    let mut options = CacheOptions::default();
    (options.query.segments, options.query.computed) = (true, Some(Vec::new()));
    // No entry ends by its age within the test, so only the feed can end one.
    (options.max_staleness, options.deadline) = (10 * WAIT_MAX, WAIT_MAX);
    options
}

/// Sends a request until it succeeds, as it may not while a leader is elected.
async fn call(node: &Server, line: &str, body: Value) -> Value {
    let ((method, path), began) = (line.split_once(' ').unwrap(), Instant::now());
    loop {
        let request = node.http().request(method.parse().unwrap(), node.url(path));
        let response = request.bearer_auth(TOKEN).json(&body).send().await.unwrap();
        if response.status().is_success() {
            return response.json().await.unwrap_or_default();
        }
        assert!(
            response.status() == 503 && began.elapsed() < WAIT_MAX,
            "{line}: {:?}",
            response.text().await
        );
    }
}

/// Waits until the cache has Ada as a strong read has her, in a state that passes the test.
async fn settled(
    cache: &PreferenceCache,
    node: &Server,
    is_right: impl Fn(&Value) -> bool,
) -> PreferencesBody {
    let (began, mut strong): (_, PreferencesQuery) = (Instant::now(), options().query);
    strong.at.consistency = Some(Consistency::Strong);
    loop {
        let (fresh, cached) = (client(node).preferences(ADA, &strong).await, cache.get(ADA).await);
        let is_equal = fresh.as_ref().is_ok_and(|fresh| *fresh == *cached.preferences);
        if is_equal && cached.source == CacheSource::Cache && is_right(&json!(*cached.preferences))
        {
            return fresh.unwrap();
        }
        assert!(
            began.elapsed() < WAIT_MAX,
            "{cached:?} is not {fresh:?}: {:?}",
            cache.feed_error()
        );
        sleep(Duration::from_millis(50)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_cache_follows_every_change_and_the_loss_of_its_node() {
    let settings = ServerOptions { anchors_groups: 2, ..ServerOptions::default() };
    let mut nodes = [(); 3].map(|()| Server::prepare_at(Host::loopback_with_peers(), &settings));
    form_cluster(&mut nodes.each_mut()).await.unwrap();
    let cache = PreferenceCache::start(client(&nodes[0]), nodes[1..].iter().map(client), options());
    let [followed, _, node] = &mut nodes;
    let node = &*node;
    let send =
        async |messages: &[Value]| call(node, "POST /v1/batch", json!({"batch": messages})).await;
    let views = |event: &str| json!({"of": {"did": event}, "op": "count"});
    call(node, "PUT /v1/computed-traits/views", views("Product Viewed")).await;
    call(node, "PUT /v1/segments/pro", json!({"when": {"group": "plan", "is": "pro"}})).await;

    let first_visit = settled(&cache, node, |own| own.get("id").is_none()).await;
    assert_eq!(first_visit.segments, Some(Vec::new()));
    send(&[group("ada", json!({})), track("twin", "Product Viewed", json!({}))]).await;
    settled(&cache, node, |own| own["computed"]["views"] == 0).await;
    send(&[track("ada", "Product Viewed", json!({}))]).await;
    settled(&cache, node, |own| own["computed"]["views"] == 1).await;
    send(&[group("bob", json!({"plan": "pro"}))]).await;
    settled(&cache, node, |own| own["segments"] == json!(["pro"])).await;

    let link = json!({"kind": "must_link", "a": ADA, "b": "user_id:twin", "author": "test", "reason": "one person"});
    let fact = call(node, "POST /v1/facts", link).await;
    settled(&cache, node, |own| own["computed"]["views"] == 2).await;
    call(node, &format!("DELETE /v1/facts/{}", fact["id"].as_str().unwrap()), Value::Null).await;
    settled(&cache, node, |own| own["computed"]["views"] == 1).await;
    call(node, "PUT /v1/computed-traits/views", views("Other")).await;
    settled(&cache, node, |own| own["computed"]["views"] == 0).await;

    let consent = "PUT /v1/profiles/user_id:ada/consents/ads";
    call(node, consent, json!({"granted": true, "expiresAt": from_now(4_000).to_string()})).await;
    settled(&cache, node, |own| own["consents"][0].is_object()).await;
    settled(&cache, node, |own| own["consents"][0]["granted"] == false).await;
    let stated = call(node, consent, json!({"granted": true})).await;
    cache.forget(ADA, &stated["position"].as_str().unwrap().parse().unwrap());
    assert!(cache.get(ADA).await.preferences.consents[0].granted);
    settled(&cache, node, |own| own["consents"][0]["granted"] == true).await;

    followed.kill_nine();
    call(node, consent, json!({"granted": false})).await;
    settled(&cache, node, |own| own["consents"][0]["granted"] == false).await;
    call(node, "PUT /v1/erasures/e1", json!({"keys": [ADA]})).await;
    settled(&cache, node, |own| own.get("id").is_none()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stopped_store_gives_the_default_and_no_old_answer() {
    let node = Server::start(&ServerOptions::default()).await;
    let query = ChangesQuery { derived: DerivedSections::ALL, ..ChangesQuery::default() };
    let mut pages = std::pin::pin!(client(&node).follow_changes(query));
    assert!(pages.try_next().await.unwrap().unwrap().changes.is_empty());
    call(&node, "PUT /v1/profiles/user_id:ada/consents/ads", json!({"granted": true})).await;
    while pages.try_next().await.unwrap().unwrap().changes.is_empty() {}

    let mut options = options();
    (options.max_staleness, options.deadline) = (Duration::ZERO, Duration::from_millis(300));
    options.max_entries = 8;
    let cache = PreferenceCache::start(client(&node), [], options);
    for number in 0..40 {
        cache.get(&format!("user_id:visitor-{number}")).await;
    }
    assert!(cache.entries() <= 8);
    settled(&cache, &node, |own| own["consents"][0]["granted"] == true).await;

    node.signal("STOP");
    sleep(Duration::from_secs(3)).await;
    let late = cache.get(ADA).await;
    node.signal("CONT");
    assert_eq!((late.source, late.preferences.consents.len()), (CacheSource::Default, 0));
    settled(&cache, &node, |own| own["consents"][0]["granted"] == true).await;
}
