//! A cluster grows from three nodes to six under load, and then answers like a single node.

#![allow(clippy::unwrap_used)]

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use acquaint_testing::{
    Host, ImportOptions, Server, ServerOptions, TOKEN, WRITE_KEY_SERVER, apply_layout,
    assert_same_bytes, export_without_sequences, form_cluster, import, join_cluster, run_command,
    stream::sample,
};
use serde_json::{Value, json};

const WITHIN: Duration = Duration::from_secs(120);
const OPTIONS: ServerOptions = ServerOptions {
    anchors_groups: 4,
    cache_bytes: 32 << 20,
    disk_free_bytes_min: 64 << 20,
    sections: "",
    workspace: "",
};
/// One batch at a time, because their receipt orders the messages of a visit.
const HOW: ImportOptions = ImportOptions { batch_messages: 100, in_flight: 1 };
const SHOPPERS: usize = 8;

/// The first answer to a path that passes a check.
async fn get_until(node: &Server, path: &str, check: impl Fn(&Value) -> bool) -> Value {
    let begun = Instant::now();
    loop {
        let (status, body) = node.get(path).await;
        if status == 200 && check(&body) {
            return body;
        }
        assert!(begun.elapsed() < WITHIN, "{path}: {status} {body}\n{}", node.log());
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

/// A visit in a browser, a login there, and an order: two anchors, mostly in different groups.
fn visit(number: usize) -> [Value; 3] {
    let user = format!("shopper-{}", number % SHOPPERS);
    let browser = format!("browser-{}", number % (3 * SHOPPERS));
    let time = format!("2026-03-01T{:02}:{:02}:00Z", number / 60 % 24, number % 60);
    let mut messages = [
        json!({"type": "track", "event": "Browsed"}),
        json!({"type": "identify", "userId": user, "traits": {"tier": "grown", "name": "Zbyszko"}}),
        json!({"type": "track", "event": "Order Completed", "userId": user,
            "properties": {"order_id": format!("o-{number}"), "total": 5, "currency": "EUR"}}),
    ];
    for (step, message) in messages.iter_mut().enumerate() {
        message["messageId"] = json!(format!("visit-{number}-{step}"));
        (message["anonymousId"], message["timestamp"]) = (json!(browser), json!(time));
    }
    messages
}

async fn succeeded(request: reqwest::RequestBuilder) -> Value {
    let response = request.send().await.unwrap();
    let (status, url) = (response.status(), response.url().clone());
    let body: Value = response.json().await.unwrap();
    assert!(status.is_success(), "{url}: {status} {body}");
    body
}

/// Sends visits to the nodes in turn, without a retry. The same node must show each at once, and
/// the next one after its position. Returns their number.
async fn shop(http: reqwest::Client, nodes: Vec<String>, stop: Arc<AtomicBool>) -> usize {
    let mut number = 0;
    while !stop.load(Ordering::Relaxed) || number < 3 * SHOPPERS {
        let [here, there] = [number, number + 1].map(|turn| &nodes[turn % nodes.len()]);
        let batch = http.post(format!("{here}/v1/batch")).basic_auth(WRITE_KEY_SERVER, Some(""));
        let report = succeeded(batch.json(&json!({"batch": visit(number)}))).await;
        let path = format!("/v1/profiles/user_id:shopper-{}", number % SHOPPERS);
        let after = report["position"].as_str().unwrap();
        for url in [format!("{here}{path}"), format!("{there}{path}?after={after}")] {
            let profile = succeeded(http.get(&url).bearer_auth(TOKEN)).await;
            for event in ["Browsed", "Order Completed"] {
                assert_eq!(profile["events"][event], number / SHOPPERS + 1, "{url}: {profile}");
            }
        }
        number += 1;
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    number
}

/// The anchors groups of which a node has a state, by its status.
fn held(status: &Value) -> Vec<&str> {
    let groups = status["groups"].as_array().unwrap().iter();
    let names =
        groups.filter(|one| one["applied"].is_u64()).filter_map(|one| one["group"].as_str());
    names.filter(|name| name.starts_with("anchors")).collect()
}

/// The answers about the shoppers.
async fn answers(node: &Server) -> Vec<Value> {
    let mut answers = Vec::new();
    for shopper in 0..SHOPPERS {
        for part in ["", "/timeline", "/orders", "/identifiers"] {
            let path = format!("/v1/profiles/user_id:shopper-{shopper}{part}?consistency=strong");
            answers.push(get_until(node, &path, |_| true).await);
        }
    }
    for (path, list) in [
        ("/v1/search?q=zbyszko&consistency=strong", "customers"),
        ("/v1/segments/grown/members", "members"),
    ] {
        let found =
            get_until(node, path, |body| body[list].as_array().unwrap().len() == SHOPPERS).await;
        let ids = found[list].as_array().unwrap().iter().map(|one| one["id"].as_str().unwrap());
        answers.push(json!(BTreeSet::from_iter(ids)));
    }
    answers.iter_mut().for_each(remove_local_fields);
    answers
}

fn remove_local_fields(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|name, _| !["received", "position"].contains(&name.as_str()));
            fields.values_mut().for_each(remove_local_fields);
        }
        Value::Array(values) => values.iter_mut().for_each(remove_local_fields),
        _ => {}
    }
}

async fn define_segment(node: &Server) {
    let when = json!({"all": [{"trait": "tier", "is": "grown"}, {"did": "Browsed"}]});
    let request = node.http().put(node.url("/v1/segments/grown")).bearer_auth(TOKEN);
    succeeded(request.json(&json!({"when": when}))).await;
}

/// Three nodes with data, and three that have joined.
async fn six_nodes(stored: &[Value]) -> Vec<Server> {
    let zones = ["a", "b", "c"];
    let mut nodes = zones.map(|_| Server::prepare_at(Host::loopback_with_peers(), &OPTIONS));
    form_cluster(&mut nodes.each_mut()).await.unwrap();
    import(&nodes[0], stored, HOW).await;
    for (node, zone) in nodes.iter_mut().zip(zones) {
        node.stop().await;
        node.set_environment(vec![("ACQUAINT_CLUSTER__ZONE".to_owned(), zone.to_owned())]);
        node.restart().await;
    }
    let has_zones = |status: &Value| {
        status["nodes"].as_array().unwrap().iter().all(|node| node["zone"].is_string())
    };
    get_until(&nodes[0], "/v1/cluster", has_zones).await;
    apply_layout(&nodes[0], 3).unwrap();
    let mut nodes = Vec::from(nodes);
    for zone in zones {
        let mut node = Server::prepare_at(Host::in_zone(zone), &OPTIONS);
        join_cluster(&mut node, &nodes[0]).await.unwrap();
        nodes.push(node);
    }
    nodes
}

#[tokio::test(flavor = "multi_thread")]
async fn three_nodes_grow_to_six_under_load() {
    let mut messages = sample(40, 400);
    let mut nodes = six_nodes(&messages).await;
    define_segment(&nodes[4]).await;
    let before = get_until(&nodes[0], "/v1/changes?consistency=strong", |_| true).await;

    let (stop, urls) = (Arc::<AtomicBool>::default(), nodes.iter().map(|node| node.url("")));
    let load = tokio::spawn(shop(nodes[0].http().clone(), urls.collect(), Arc::clone(&stop)));
    apply_layout(&nodes[5], 3).unwrap();
    for node in &nodes {
        get_until(node, "/v1/cluster", |status| held(status).len() == 2).await;
    }
    stop.store(true, Ordering::Relaxed);
    messages.extend((0..load.await.unwrap()).flat_map(visit));

    let alone = Server::start(&OPTIONS).await;
    import(&alone, &messages, HOW).await;
    define_segment(&alone).await;
    let export = export_without_sequences(alone.export_strong().await);
    let expected = answers(&alone).await;
    // One old node and one new one of the same zone hold different halves.
    for node in [&nodes[0], &nodes[3]] {
        let own = export_without_sequences(node.export_strong().await);
        assert_same_bytes(&export, &own, "after the growth");
        answers(node).await.iter().zip(&expected).for_each(|(one, other)| assert_eq!(one, other));
        let path = format!("/v1/changes?cursor={}", before["cursor"].as_str().unwrap());
        let (status, changes) = node.get(&path).await;
        let has = |id: &Value| changes.to_string().contains(id.as_str().unwrap());
        assert!(expected.last().unwrap().as_array().unwrap().iter().all(has), "{status} {changes}");
    }
    run_command(&nodes[2], &["cluster", "compare"]).unwrap();
    nodes.iter().for_each(Server::assert_no_panic);

    nodes[1].kill_nine();
    nodes[4].kill_nine();
    assert!(answers(&nodes[0]).await == expected, "without a zone");
    lose_a_group(&mut nodes, &expected).await;
}

/// A node without the other half answers with whole profiles or with 503.
async fn lose_a_group(nodes: &mut [Server], expected: &[Value]) {
    [2, 3, 5].into_iter().for_each(|node| nodes[node].kill_nine());
    let mut refused = 0;
    for shopper in 0..SHOPPERS {
        match nodes[0].get(&format!("/v1/profiles/user_id:shopper-{shopper}")).await {
            (200, profile) => assert_eq!(profile["events"], expected[4 * shopper]["events"]),
            (503, body) if body.to_string().contains("cannot read anchors-") => refused += 1,
            other => panic!("{other:?}"),
        }
    }
    assert!(refused > 0 && nodes[0].try_export().await.is_none());
    nodes[1..].iter_mut().for_each(Server::spawn);
    nodes[4].wait_until_ok("/health/ready").await.unwrap();
    assert!(answers(&nodes[4]).await == expected, "after the restart");
}
