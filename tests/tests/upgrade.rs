//! A rolling upgrade: three nodes of a released program are replaced one by one, under writes.
//!
//! - In each mixed cluster, the leaderships move to a new node, and then to an old one.
//! - Replicas are equal at every stage, and no acknowledged message is lost.
//! - If this program has newer commands, their version rises only after the last node.

#![allow(clippy::unwrap_used)]

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use acquaint_api::cluster::ComparisonsBody;
use acquaint_testing::{
    Host, ImportOptions, RecordingProxy, Server, ServerOptions, TOKEN, Writer, assert_same_bytes,
    binary, form_cluster, import, seed_from,
};
use serde_json::{Value, json};

const WITHIN: Duration = Duration::from_secs(120);
const OPTIONS: ServerOptions = ServerOptions {
    anchors_groups: 2,
    cache_bytes: 32 << 20,
    disk_free_bytes_min: 64 << 20,
    sections: "[changes]\nprivate_webhooks = true\n",
    workspace: "",
};

/// Repeats an attempt until it succeeds.
async fn until<T>(attempt: impl AsyncFn() -> Result<T, String>) -> T {
    let begun = Instant::now();
    loop {
        match attempt().await {
            Ok(value) => return value,
            Err(reason) => assert!(begun.elapsed() < WITHIN, "{reason}"),
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

/// The first answer to a path that passes a check.
pub(crate) async fn get_until(node: &Server, path: &str, check: impl Fn(&Value) -> bool) -> Value {
    until(async || {
        let (status, body) = node.get(path).await;
        match status == 200 && check(&body) {
            true => Ok(body),
            false => Err(format!("{path}: {status} {body}\n{}", node.log())),
        }
    })
    .await
}

/// Sends `METHOD path` until it succeeds: elections interrupt requests.
async fn send(node: &Server, route: &str, body: Value) -> Value {
    let (method, path) = route.split_once(' ').unwrap();
    until(async || {
        let mut request = node.http().request(method.parse().unwrap(), node.url(path));
        request =
            request.bearer_auth(TOKEN).header("accept", "application/json, text/event-stream");
        if !body.is_null() {
            request = request.json(&body);
        }
        let response = request.send().await;
        let response = response.unwrap_or_else(|error| panic!("{error}\n{}", node.log()));
        let status = response.status();
        let answer: Value = response.json().await.unwrap_or_default();
        let is_error = answer["error"].is_object() || answer["result"]["isError"] == true;
        match status.is_success() && !is_error {
            true => Ok(answer),
            false => Err(format!("{route} {body}: {status} {answer}\n{}", node.log())),
        }
    })
    .await
}

async fn status(node: &Server) -> Value {
    send(node, "GET /v1/cluster", Value::Null).await
}

async fn profile(node: &Server, user: &str) -> Value {
    send(node, &format!("GET /v1/profiles/user_id:{user}?consistency=strong"), Value::Null).await
}

/// Waits for the sweep that corrects the profiles after an upgrade. A node knows only that of its
/// own groups.
pub(crate) async fn until_swept(nodes: &[Server]) {
    for node in nodes {
        let path = "/v1/measures/orders?consistency=strong";
        get_until(node, path, |body| body["building"].is_null()).await;
    }
}

/// Makes statements about a customer that releases could apply in different ways.
async fn state(node: &Server, user: &str, round: &str) {
    let events = [
        ("Consent Updated", json!({"purpose": "ads", "granted": false})),
        ("Consent Updated", json!({"purpose": "ads", "granted": true})),
        ("Consent Updated", json!({"purpose": "sms", "granted": true})),
        ("Consent Updated", json!({"purpose": "sms", "granted": false})),
        ("Preference Stated", json!({"topic": "Contact Channel", "value": round})),
        ("Preference Stated", json!({"topic": "contact_channel", "value": "chat"})),
        ("Preference Stated", json!({"topic": "hobby", "value": round, "several": true})),
    ];
    let past = json!("2026-01-01T00:00:00Z");
    // Equal times: stated ones, those of a late batch, of a fast clock, and of the receipt.
    let times = [
        json!({"timestamp": past}),
        json!({"timestamp": past, "sentAt": past}),
        json!({"timestamp": "2999-01-01T00:00:00Z"}),
        json!({}),
    ];
    for (kind, time) in times.iter().enumerate() {
        let batch = events.iter().enumerate().map(|(number, (event, properties))| {
            let mut message = json!({"type": "track", "userId": user, "event": event,
                "messageId": format!("{user}-{round}-{kind}-{number}"), "properties": properties});
            message.as_object_mut().unwrap().extend(time.as_object().unwrap().clone());
            message
        });
        let report = send(node, "POST /v1/batch", json!({"batch": Value::from_iter(batch)})).await;
        assert!(!report.to_string().contains("rejected"), "{report}");
    }
    let key = format!("user_id:{user}");
    send(node, &format!("DELETE /v1/profiles/{key}/preferences/hobby"), Value::Null).await;
    send(node, &format!("PUT /v1/profiles/{key}/consents/calls"), json!({"granted": false})).await;
    let note = |event| json!({"customer": key, "event": event, "channel": "chat", "text": round});
    for (name, arguments) in [
        ("set_preference", json!({"customer": key, "topic": "Shoe Size", "value": round})),
        ("record_interaction", note("Promise Made")),
        ("record_interaction", note("Order Completed")),
    ] {
        let call = json!({"jsonrpc": "2.0", "id": 1, "method": "tools/call",
            "params": {"name": name, "arguments": arguments}});
        send(node, "POST /mcp", call).await;
    }
}

/// Moves every leadership to one node, writes through all nodes, and compares the replicas.
async fn check_stage(nodes: &[Server], leader: usize, receiver: &RecordingProxy, stage: &str) {
    let leading = status(&nodes[leader]).await;
    for group in leading["groups"].as_array().unwrap() {
        let group = group["group"].as_str().unwrap();
        let route = format!("POST /v1/cluster/groups/{group}/transfer-leader");
        send(&nodes[leader], &route, json!({"to": leading["node"]})).await;
    }
    for (number, node) in nodes.iter().enumerate() {
        let user = format!("{stage}-{leader}-{number}");
        state(node, "regular", &user).await;
        state(node, &user, "first").await;
        let seen = profile(&nodes[(number + 1) % nodes.len()], &user).await;
        let is_refusal = |one: &Value| one["purpose"] == "calls" && one["granted"] == false;
        assert!(seen["consents"].as_array().unwrap().iter().any(is_refusal), "{seen}");
        let id = seen["id"].as_str().unwrap();
        until(async || {
            let is_sent = receiver.recorded().iter().any(|one| one.json().to_string().contains(id));
            is_sent.then_some(()).ok_or(format!("the webhook has not received {user}"))
        })
        .await;
    }
    until(async || {
        let body = send(&nodes[leader], "POST /v1/cluster/compare", Value::Null).await;
        let groups = serde_json::from_value::<ComparisonsBody>(body).unwrap().groups;
        assert!(groups.iter().all(|group| group.diverged.is_empty()), "{stage}: {groups:?}");
        let is_equal = groups
            .iter()
            .all(|group| group.agrees && group.digests.values().flatten().count() == nodes.len());
        is_equal.then_some(()).ok_or(format!("{stage}: {groups:?}"))
    })
    .await;
    println!("{stage}, led by node {}: the replicas are equal", leading["node"]);
}

/// The interactions of a [`Writer`] in an export.
fn of_writer(export: &[u8]) -> String {
    let lines = str::from_utf8(export).unwrap().split_inclusive('\n');
    lines.filter(|line| line.contains(r#""event":"Counted "#)).collect()
}

pub(crate) fn released() -> PathBuf {
    let released = std::env::var("ACQUAINT_TEST_RELEASED_BIN");
    std::fs::canonicalize(released.expect("ACQUAINT_TEST_RELEASED_BIN")).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a released program: make upgrade"]
async fn replicas_of_a_release_and_of_this_program_stay_equal() {
    // A new node by itself shows the version that the cluster has to reach.
    let alone = Server::start(&OPTIONS).await;
    let mut nodes = [(); 3].map(|()| Server::prepare_at(Host::loopback_with_peers(), &OPTIONS));
    nodes.iter_mut().for_each(|node| node.set_program(released()));
    form_cluster(&mut nodes.each_mut()).await.unwrap();
    let receiver = RecordingProxy::start(None, &[]).await;
    send(&nodes[0], "POST /v1/webhooks", json!({"url": receiver.host()})).await;
    let stop = Arc::new(AtomicBool::new(false));
    let addresses = nodes.iter().map(|node| node.url("")).collect();
    let writer = Writer::new(0, seed_from("ACQUAINT_TEST_UPGRADE_SEED"), addresses);
    let writer = tokio::spawn(writer.run(Arc::clone(&stop)));

    let oldest = status(&nodes[0]).await["commands"].clone();
    for next in 0..nodes.len() {
        let stage = format!("{next}-upgraded");
        // The node that is replaced next leads last.
        for leader in next.saturating_sub(1)..=next {
            check_stage(&nodes, leader, &receiver, &stage).await;
        }
        assert!(nodes[next].stop().await.success(), "{}", nodes[next].log());
        for other in (0..nodes.len()).filter(|other| *other != next) {
            state(&nodes[other], "regular", &format!("without-{next}-{other}")).await;
            assert_eq!(status(&nodes[other]).await["commands"], oldest, "{stage}");
        }
        nodes[next].set_program(binary());
        nodes[next].restart().await;
    }
    let newest = status(&alone).await["commands"].clone();
    for node in &nodes {
        until(async || {
            let status = status(node).await;
            (status["commands"] == newest).then_some(()).ok_or(format!("not {newest}: {status}"))
        })
        .await;
    }
    check_stage(&nodes, 0, &receiver, "3-upgraded").await;

    stop.store(true, Ordering::Relaxed);
    let writer = writer.await.unwrap();
    until_swept(&nodes).await;
    let export = nodes[0].export_settled().await;
    writer.ledger().check_in_flight(of_writer(&export).as_bytes()).unwrap();
    for node in &nodes {
        assert_same_bytes(&export, &node.export_strong().await, "after the upgrade");
        node.assert_no_panic();
    }
    println!("commands {oldest} to {newest}; {} messages", writer.ledger().acknowledged());
}

/// Repeats large messages until the logs of the nodes have dropped all earlier entries.
async fn overflow_logs(node: &Server, user: &str) {
    let large = json!({"type": "track", "userId": user, "event": "Large", "messageId": user,
        "properties": {"filling": "x".repeat(30_000)}});
    let how = ImportOptions { batch_messages: 15, in_flight: 4 };
    for _ in 0..10 {
        import(node, &vec![large.clone(); 1_000], how).await;
    }
    // Longer than the interval of purges.
    tokio::time::sleep(Duration::from_secs(15)).await;
}

fn has_format_1(node: &Server) -> bool {
    let mut inspect = node.command();
    inspect.args(["inspect", "--family", "meta", "--contains", "store", "--data-dir"]);
    let output = inspect.arg(node.data_dir()).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap().contains("format: 1 }")
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a released program: make upgrade"]
async fn snapshots_pass_between_the_programs_unless_the_receiver_has_format_1() {
    let mut nodes = [(); 3].map(|()| Server::prepare_at(Host::loopback_with_peers(), &OPTIONS));
    nodes.iter_mut().for_each(|node| node.set_program(released()));
    form_cluster(&mut nodes.each_mut()).await.unwrap();
    let [first, second, third] = &mut nodes;
    let logged = async |nodes: [&Server; 2], text: &str| {
        let is_logged = || nodes.iter().any(|node| node.log().contains(text));
        until(async || is_logged().then_some(()).ok_or(format!("no log has `{text}`"))).await;
    };
    first.stop().await;
    state(second, "early", "one").await;
    overflow_logs(second, "early").await;
    first.set_program(binary());
    first.restart().await;
    logged([second, third], "sending a snapshot").await;
    assert_eq!(profile(first, "early").await["events"]["Large"], 1);

    second.stop().await;
    second.set_program(binary());
    second.restart().await;
    third.stop().await;
    overflow_logs(first, "late").await;
    if has_format_1(third) {
        third.spawn();
        let waiting = "needs a snapshot of format 2, and waits until it is upgraded";
        logged([first, second], waiting).await;
    } else {
        third.restart().await;
        assert_eq!(profile(third, "late").await["events"]["Large"], 1);
    }
    third.stop().await;
    third.set_program(binary());
    third.restart().await;
    assert_eq!(profile(third, "late").await["events"]["Large"], 1);
    let compared = send(first, "POST /v1/cluster/compare", Value::Null).await;
    let groups = serde_json::from_value::<ComparisonsBody>(compared).unwrap().groups;
    assert!(groups.iter().all(|group| group.agrees), "{groups:?}");
}
