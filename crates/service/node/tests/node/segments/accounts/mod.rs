//! Accounts: one record for all members.

mod access;
mod claims;
mod laws;
mod owners;

use acquaint_access::Caller;
use acquaint_api::context::ContextQuery;
use acquaint_api::tracking::Message;
use acquaint_api::{ErrorCode, ProfileQuery, ReadOptions, Service, ServiceError};
use acquaint_identity::Trust;
use acquaint_node::NodeService;
use acquaint_query::LookupOptions;
use serde_json::{Value, json};

use super::{AT, HOUR, Shop, event, identify, now, typed};
use crate::support::{caller, counter, ingest, lookup_with};

fn group(user: &str, account: &str, time: i64, traits: Value) -> Value {
    let track = event(user, "", time, json!({}));
    json!({"type": "group", "messageId": track["messageId"], "userId": user, "groupId": account,
        "timestamp": track["timestamp"], "traits": traits})
}

fn removal(user: &str, account: &str, time: i64) -> Value {
    let mut message = event(user, "Account Removed User", time, json!({}));
    message["context"] = json!({"groupId": account});
    message
}

fn strong() -> ReadOptions {
    ReadOptions { consistency: Some(typed(json!("strong"))), ..ReadOptions::default() }
}

/// Repeats a strong read for which a busy machine has left the evaluator no time.
async fn patiently<T>(read: impl AsyncFn() -> Result<T, ServiceError>) -> Result<T, ServiceError> {
    for _ in 0..10 {
        match read().await {
            Err(error) if error.code() == ErrorCode::Unavailable => {}
            outcome => return outcome,
        }
    }
    read().await
}

async fn account(service: &NodeService, id: &str) -> Value {
    match patiently(async || service.account(id, &Default::default(), &strong()).await).await {
        Err(error) if error.code() == ErrorCode::NotFound => Value::Null,
        found => json!(found.unwrap()),
    }
}

async fn own(service: &NodeService, user: &str) -> Value {
    let fields = ["groups", "accounts", "segments"].map(String::from).into();
    let query = ProfileQuery { fields, at: strong(), ..Default::default() };
    let key = format!("user_id:{user}");
    json!(patiently(async || service.profile(&key, &query).await).await.unwrap())
}

async fn card(service: &NodeService, user: &str) -> String {
    let (key, query) =
        (format!("user_id:{user}"), ContextQuery { at: strong(), ..Default::default() });
    let context = patiently(async || {
        acquaint_context::context(service, &key, &query, jiff::Timestamp::now()).await
    });
    context.await.unwrap().text.unwrap()
}

impl Shop {
    /// Annabel and Bobby work at Acme. He has the newer plan, and an open ticket.
    async fn with_acme() -> Self {
        let (shop, ago) = (Self::new().await, |hours: i64| now() - hours * HOUR);
        let ticket = json!({"ticket_id": "T-1", "subject": "API outage", "text": "I am livid"});
        let order = |id, total| json!({"order_id": id, "total": total, "currency": "EUR"});
        shop.send(&[
            identify("annabel", json!({"name": "Ann Lee"})),
            identify("bobby-7", json!({"name": "Bob Ray", "email": "bob@acme.example"})),
            group("annabel", "acme", ago(9), json!({"name": "Acme", "plan": "free"})),
            group("bobby-7", "acme", ago(8), json!({"plan": "enterprise"})),
            event("bobby-7", "Ticket Opened", ago(1), ticket),
            event("annabel", "Order Completed", ago(2), order("a", 10)),
            event("bobby-7", "Order Completed", ago(2), order("b", 32)),
            event("annabel", "Survey Answered", ago(2), json!({"survey": "nps", "score": 8})),
            event("bobby-7", "Survey Answered", ago(2), json!({"survey": "nps", "score": 2})),
        ])
        .await;
        shop
    }

    async fn send_as(&self, source: &str, trust: Trust, messages: &[Value]) {
        let sender = Caller { source: source.into(), trust, ..caller(&self.node) };
        let messages =
            Vec::from_iter(messages.iter().map(|one| Message::from_json(one.clone(), None)));
        self.node.ingest.ingest(&sender, messages, &Default::default()).await.unwrap();
    }

    async fn watch(&self, plan: &str) {
        let definition = json!({"when": {"group": "plan", "is": plan}, "trigger": {}});
        self.put(plan, definition).await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn members_share_one_record_and_cached_answers_follow_it() {
    let shop = Shop::with_acme().await;
    let acme = account(&shop.service, "acme").await;
    assert_eq!(acme["traits"], json!({"name": "Acme", "plan": "enterprise"}));
    let figures = [&acme["memberCount"], &acme["openMatters"], &acme["nps"]["score"]];
    assert_eq!(json!(figures), json!([2, 1, -50]));
    assert_eq!(acme["orders"]["EUR"]["revenue"], "42.00");
    assert_eq!(own(&shop.service, "annabel").await["groups"]["acme"]["plan"], "free");
    let text = card(&shop.service, "annabel").await;
    assert!(text.contains("Acme, plan enterprise"), "{text}");
    assert!(text.contains("open ticket of colleague Bob Ray: API outage"), "{text}");
    assert!(!text.contains("livid") && !text.contains("free") && !text.contains("bob@"), "{text}");

    let hits = || counter(&shop.node, "acquaint_answer_cache_hits_total");
    let before = hits();
    // The first sweeps of a new node can still write her rows.
    for _ in 0..100 {
        card(&shop.service, "annabel").await;
    }
    assert!(hits() > before + 50);
    // No row of the cached answer is about Cleo.
    ingest(&shop.node, &[group("cleo", "acme", now(), json!({"plan": null, "kind": "Household"}))])
        .await;
    let text = card(&shop.service, "annabel").await;
    assert!(text.contains("household: Acme") && text.contains("2 relatives"), "{text}");
    assert!(!text.contains("plan"), "{text}");

    ingest(&shop.node, &[removal("annabel", "acme", now())]).await;
    let options = LookupOptions::new(Some(["accounts"]), false, 0).unwrap();
    for (user, count) in [("user_id:annabel", 0), ("user_id:bobby-7", 1)] {
        let profile = lookup_with(&shop.node, user, &options).await.unwrap();
        assert_eq!(profile.accounts.unwrap().len(), count);
    }
    assert!(!card(&shop.service, "annabel").await.contains("Acme"));
    let acme = account(&shop.service, "acme").await;
    assert_eq!(json!([acme["name"], acme["orders"]["EUR"]["orders"]]), json!(["Acme", 2]));

    let time = now();
    let leave_all = event("bobby-7", "Account Removed User", time, json!({}));
    shop.send(&[leave_all, group("bobby-7", "next", time, json!({}))]).await;
    let accounts = &own(&shop.service, "bobby-7").await["accounts"];
    assert_eq!(json!([accounts[0]["id"], accounts[1]]), json!(["next", null]));
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_colleagues_message_fires_and_his_erasure_does_not() {
    let mut shop = Shop::with_acme().await;
    shop.watch("free").await;
    shop.watch("gold").await;
    shop.send(&[group("bobby-7", "acme", now(), json!({"plan": "gold"}))]).await;
    assert_eq!(shop.news().await, "entered message!, entered message!");
    shop.erase(&["bobby-7"]).await;
    let acme = account(&shop.service, "acme").await;
    assert_eq!(json!([acme["traits"]["plan"], acme["memberCount"]]), json!(["free", 1]));
    assert_eq!(shop.members("free").await, [shop.id("annabel").await].into());
    let told = shop.told().await;
    assert!(told.contains("entered maintenance") && !told.contains("entered!"), "{told}");
    assert!(!card(&shop.service, "annabel").await.contains("Bob"));
    shop.erase(&["annabel"]).await;
    assert_eq!(account(&shop.service, "acme").await, Value::Null);
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_large_account_is_paged_and_its_new_build_is_no_news() {
    let (mut shop, time) = (Shop::new().await, now() - HOUR);
    let join = |number| group(&format!("m-{number}"), "big", time, json!({"plan": "free"}));
    shop.send(&Vec::from_iter((0..300).map(join))).await;
    shop.watch("gold").await;
    let evaluations = |shop: &Shop| counter(&shop.node, "acquaint_segments_evaluations_total");
    let before = evaluations(&shop);
    shop.send(&[group("m-1", "big", time + 1, json!({"plan": "free", "seats": 9}))]).await;
    assert!(evaluations(&shop) - before < 5, "no condition reads a changed value");
    shop.send(&[group("m-1", "big", now(), json!({"plan": "gold"}))]).await;
    assert_eq!(shop.transitions().await.iter().filter(|one| one.fired).count(), 300);

    let (mut ids, mut page) = (std::collections::BTreeSet::new(), None);
    for _ in 0..3 {
        let query = typed(json!({"limit": 100, "page": page}));
        let found = shop.service.account("big", &query, AT).await.unwrap();
        ids.extend(found.members.into_iter().map(|member| member.id));
        page = found.next;
    }
    assert_eq!((ids.len(), page), (300, None));
    let big = &own(&shop.service, "m-2").await["accounts"][0];
    assert_eq!(
        (big["members"].as_array().unwrap().len(), &big["truncated"]),
        (5, &json!(["members"]))
    );
    shop = shop.restart(|folder| std::fs::remove_dir_all(folder).unwrap()).await;
    assert_eq!(shop.news().await, "");
    assert_eq!(shop.service.segment("gold", AT).await.unwrap().total, 300);
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn clicks_and_retention_hide_no_statement_and_a_revocation_removes_it() {
    let (shop, old) = (Shop::new().await, now() - 2_400 * HOUR);
    shop.send_as("crm", Trust::Server, &[group("ann", "new", old + 3, json!({"seats": 5}))]).await;
    let clicks = (0..2_200).map(|step| event("ann", "Clicked", old + 10 + step, json!({})));
    shop.send(&Vec::from_iter(clicks)).await;
    shop.send(&[
        group("ann", "former", old, json!({})),
        group("ann", "new", old + 1, json!({"plan": "pro"})),
        removal("ann", "former", old + 2),
        group("ann", "new", old + 2_100, json!({"name": "New"})),
    ])
    .await;
    let traits = async || {
        let profile = own(&shop.service, "ann").await;
        json!(Vec::from_iter(
            profile["accounts"].as_array().unwrap().iter().map(|one| &one["traits"])
        ))
    };
    assert_eq!(traits().await, json!([{"name": "New", "plan": "pro", "seats": 5}]));

    let fact = json!({"kind": "revoke_statements", "source": "crm", "author": "a", "reason": "b"});
    shop.service.state_fact(&typed(fact)).await.unwrap();
    let (begun, kept) = (std::time::Instant::now(), json!([{"name": "New", "plan": "pro"}]));
    while traits().await != kept {
        assert!(begun.elapsed().as_secs() < 60, "{}", traits().await);
        tokio::time::sleep(std::time::Duration::from_millis(50)).await;
    }
    let (lifecycle, caller) = (&shop.node.lifecycle, caller(&shop.node));
    lifecycle.set_retention(&caller, typed(json!({"interactionsDays": 30}))).await.unwrap();
    while lifecycle.retention(&caller).await.unwrap().sweeping {
        shop.settle().await;
    }
    assert_eq!(traits().await, kept);
    shop.node.shutdown().await;
}
