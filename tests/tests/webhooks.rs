//! Webhooks: every change reaches a receiver that often fails, also when the sending node dies, and
//! the official libraries accept its signature.

#![allow(clippy::unwrap_used)]

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use acquaint_api::Position;
use acquaint_testing::{
    Host, ProxyFault, RecordedRequest, RecordingProxy, Sdk, Server, ServerOptions, TOKEN,
    WRITE_KEY_SERVER, form_cluster, run_command, skip,
};
use serde_json::{Value, json};

const WITHIN: Duration = Duration::from_secs(60);
const OPTIONS: ServerOptions = ServerOptions {
    anchors_groups: 2,
    cache_bytes: 8 << 20,
    disk_free_bytes_min: 64 << 20,
    sections: "[changes]\nprivate_webhooks = true\n",
    workspace: "",
};

/// A receiver that refuses almost every third message at first.
async fn receiver() -> RecordingProxy {
    let faults = (0..100).map(|number| match number % 3 {
        0 => ProxyFault::LoseResponse,
        _ => ProxyFault::None,
    });
    RecordingProxy::start(None, &faults.collect::<Vec<_>>()).await
}

/// Creates a webhook and returns its secret.
async fn create(server: &Server, receiver: &RecordingProxy) -> String {
    let request = server.http().post(server.url("/v1/webhooks")).bearer_auth(TOKEN);
    let request = request.json(&json!({"url": format!("{}/hooks", receiver.host())}));
    let response = request.send().await.unwrap();
    assert_eq!(response.status(), 201);
    response.json::<Value>().await.unwrap()["secret"].as_str().unwrap().to_owned()
}

/// Changes a customer and returns the profile id.
async fn change(server: &Server, number: usize) -> String {
    let user = if number < 1_000 { number % 20 } else { number };
    let message = json!({"type": "identify", "userId": format!("u-{user}"),
        "messageId": format!("m-{number}"), "traits": {"visit": number}});
    let begun = Instant::now();
    loop {
        let request = server.http().post(server.url("/v1/identify"));
        let sent = request.basic_auth(WRITE_KEY_SERVER, Some("")).json(&message).send().await;
        if sent.is_ok_and(|response| response.status().is_success()) {
            break;
        }
        assert!(begun.elapsed() < WITHIN, "the message was not accepted:\n{}", server.log());
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    let (_, profile) = server.get(&format!("/v1/profiles/user_id:u-{user}")).await;
    profile["id"].as_str().unwrap().to_owned()
}

fn accepted(receiver: &RecordingProxy) -> Vec<RecordedRequest> {
    receiver.recorded().into_iter().filter(|request| request.status == 200).collect()
}

/// The position of a message: the changes up to it have arrived.
fn position(request: &RecordedRequest) -> Position {
    request.json()["data"]["position"].as_str().unwrap().parse().unwrap()
}

/// Changes another customer, and waits until the receiver has accepted this change. Everything
/// before it has arrived then.
async fn until_delivered(server: &Server, receiver: &RecordingProxy) -> String {
    let last = change(server, 1_000).await;
    let begun = Instant::now();
    while !changed(&accepted(receiver)).contains(&last) {
        assert!(begun.elapsed() < WITHIN, "changes did not arrive:\n{}", server.log());
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    last
}

/// The profiles that a receiver has to read again.
fn changed(requests: &[RecordedRequest]) -> BTreeSet<String> {
    let ids = |request: &RecordedRequest| {
        let event = request.json();
        assert_eq!(event["type"], "customers.changed");
        let changes = event["data"]["changes"].as_array().unwrap().clone();
        let ids = changes.into_iter().flat_map(|change| change["new"].as_array().unwrap().clone());
        ids.map(|id| id.as_str().unwrap().to_owned()).collect::<Vec<_>>()
    };
    requests.iter().flat_map(ids).collect()
}

#[tokio::test]
async fn a_failing_receiver_gets_every_change_in_order() {
    let (server, receiver) = (Server::start(&OPTIONS).await, receiver().await);
    let secret = create(&server, &receiver).await;
    let mut expected = BTreeSet::new();
    for number in 0..60 {
        expected.insert(change(&server, number).await);
        tokio::time::sleep(Duration::from_millis(30)).await;
    }
    expected.insert(until_delivered(&server, &receiver).await);

    let (all, accepted) = (receiver.recorded(), accepted(&receiver));
    assert_eq!(changed(&accepted), expected);
    assert!(all.len() > accepted.len(), "the receiver has refused nothing");
    for pair in all.windows(2) {
        let ids = [&pair[0], &pair[1]].map(|request| request.headers["webhook-id"].clone());
        assert_eq!(ids[0] == ids[1], pair[0].status != 200, "a refused message comes again");
    }
    let positions: Vec<Position> = accepted.iter().map(position).collect();
    for pair in positions.windows(2) {
        let mut groups = pair[0].groups.iter();
        assert!(groups.all(|(group, index)| pair[1].groups[group] >= *index), "{pair:?}");
    }
    for sdk in [Sdk::PythonNewest, Sdk::NodeNewest] {
        if sdk.has_webhooks() {
            sdk.verify_webhooks(&secret, &accepted).await;
        } else {
            skip(&format!("webhooks-{}", sdk.name()), "not installed; run `make sdk`");
        }
    }
    server.assert_no_panic();
}

#[tokio::test]
async fn a_new_leader_continues_the_delivery() {
    let node = || Server::prepare_at(Host::loopback_with_peers(), &OPTIONS);
    let mut nodes = [node(), node(), node()];
    form_cluster(&mut nodes.iter_mut().collect::<Vec<_>>()).await.unwrap();
    let receiver = receiver().await;
    create(&nodes[0], &receiver).await;
    let mut expected = BTreeSet::new();
    for number in 0..10 {
        expected.insert(change(&nodes[0], number).await);
    }
    let begun = Instant::now();
    while accepted(&receiver).is_empty() {
        assert!(begun.elapsed() < WITHIN, "nothing arrived:\n{}", nodes[0].log());
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    // One of the three sends: after this, at least one other node has taken over once.
    for killed in 0..2 {
        nodes[killed].kill_nine();
        for number in 0..10 {
            expected.insert(change(&nodes[2], 10 * killed + number).await);
        }
        nodes[killed].restart().await;
    }
    expected.insert(until_delivered(&nodes[2], &receiver).await);
    assert_eq!(changed(&accepted(&receiver)), expected);
}

#[tokio::test]
async fn each_entry_into_a_segment_fires_once_across_the_loss_of_leaders() {
    let node = || Server::prepare_at(Host::loopback_with_peers(), &OPTIONS);
    let mut nodes = [node(), node(), node()];
    form_cluster(&mut nodes.iter_mut().collect::<Vec<_>>()).await.unwrap();
    let (receiver, http) = (receiver().await, nodes[0].http().clone());
    change(&nodes[0], 1_000).await;
    let segment = json!({"when": {"trait": "visit", "exists": true}});
    let webhook = json!({"url": format!("{}/hooks", receiver.host()), "segments": ["visitors"]});
    for request in [
        http.put(nodes[0].url("/v1/segments/visitors")).json(&segment),
        http.post(nodes[1].url("/v1/webhooks")).json(&webhook),
    ] {
        request.bearer_auth(TOKEN).send().await.unwrap().error_for_status().unwrap();
    }
    let begun = Instant::now();
    for node in &nodes {
        while node.get("/v1/segments/visitors").await.1["state"] != "ready" {
            assert!(begun.elapsed() < WITHIN, "the segment was not built:\n{}", node.log());
        }
    }
    let mut expected = Vec::new();
    for killed in 0..3 {
        for turn in 0..6 {
            if turn == 3 {
                nodes[killed].kill_nine();
            }
            expected.push(change(&nodes[(killed + 1) % 3], 1_001 + expected.len()).await);
        }
        nodes[killed].restart().await;
    }
    let entered = || {
        let mut messages = accepted(&receiver);
        messages.dedup_by_key(|message| message.headers["webhook-id"].clone());
        let changes = messages
            .iter()
            .flat_map(|one| one.json()["data"]["changes"].as_array().unwrap().clone());
        let mut ids: Vec<_> =
            changes.map(|one| one["profileId"].as_str().unwrap().to_owned()).collect();
        ids.sort();
        ids
    };
    let begun = Instant::now();
    while entered().len() < expected.len() && begun.elapsed() < WITHIN {
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    expected.sort();
    let (_, feed) = nodes[0].get("/v1/segments/changes?cursor=start&consistency=strong").await;
    assert_eq!(entered(), expected, "{feed}");
    assert_eq!(feed["changes"].as_array().unwrap().len(), expected.len() + 1, "{feed}");
    assert_eq!(accepted(&receiver)[0].json()["batch"][0]["event"], "Audience Entered");
    let csv = http.get(nodes[1].url("/v1/segments/visitors/members?format=csv")).bearer_auth(TOKEN);
    let csv = csv.send().await.unwrap().text().await.unwrap();
    assert_eq!(
        csv.lines().filter(|line| line.contains(",\"u-1")).count(),
        expected.len() + 1,
        "{csv}"
    );
    let (_, own) = nodes[1].get("/v1/profiles/user_id:u-1000/preferences?segments=true").await;
    assert_eq!(own["segments"], json!(["visitors"]));
}

/// Waits for the request with this index.
async fn request(receiver: &RecordingProxy, index: usize) -> RecordedRequest {
    let begun = Instant::now();
    loop {
        if let Some(request) = receiver.recorded().into_iter().nth(index) {
            return request;
        }
        assert!(begun.elapsed() < WITHIN, "request {index} did not arrive");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// Kills each node in turn while the receiver refuses a message and further changes wait.
async fn assert_same_message_after_kills(nodes: &mut [Server]) {
    let receiver = RecordingProxy::start(None, &[ProxyFault::LoseResponse; 1_000]).await;
    create(&nodes[0], &receiver).await;
    change(&nodes[0], 10).await;
    let first = request(&receiver, 0).await;
    assert_eq!(first.headers["user-agent"], concat!("acquaint/", env!("CARGO_PKG_VERSION")));
    for (number, node) in nodes.iter_mut().enumerate() {
        change(node, number).await;
        node.kill_nine();
        node.restart().await;
        request(&receiver, receiver.recorded().len()).await;
    }
    for repeated in receiver.recorded() {
        assert_eq!(repeated.headers["webhook-id"], first.headers["webhook-id"]);
        assert_eq!(repeated.body, first.body);
    }
}

#[tokio::test]
async fn a_restart_repeats_the_same_message() {
    assert_same_message_after_kills(&mut [Server::start(&OPTIONS).await]).await;
}

#[tokio::test]
async fn another_node_repeats_the_same_message() {
    let mut nodes = [(); 3].map(|()| Server::prepare_at(Host::loopback_with_peers(), &OPTIONS));
    form_cluster(&mut nodes.each_mut()).await.unwrap();
    assert_same_message_after_kills(&mut nodes).await;
}

async fn listed(server: &Server) -> Value {
    server.get("/v1/webhooks").await.1["webhooks"][0].take()
}

#[tokio::test]
async fn the_status_410_disables_a_webhook_until_a_replay() {
    let mut server = Server::start(&OPTIONS).await;
    let receiver = RecordingProxy::start(None, &[ProxyFault::Gone]).await;
    create(&server, &receiver).await;
    let (first, begun) = (change(&server, 0).await, Instant::now());
    while listed(&server).await["disabled"] != true {
        assert!(begun.elapsed() < WITHIN, "it is not disabled");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    server.kill_nine();
    server.restart().await;
    let second = change(&server, 1).await;
    tokio::time::sleep(Duration::from_secs(2)).await;
    assert_eq!(receiver.recorded().len(), 1);
    let webhook = listed(&server).await;
    run_command(&server, &["webhook", "replay", webhook["id"].as_str().unwrap()]).unwrap();
    let last = until_delivered(&server, &receiver).await;
    assert_eq!(changed(&accepted(&receiver)), [first, second, last].into());
}

#[tokio::test]
async fn earlier_secrets_sign_during_their_overlap() {
    let (server, receiver) =
        (Server::start(&OPTIONS).await, RecordingProxy::start(None, &[]).await);
    let mut secrets = vec![create(&server, &receiver).await];
    let webhook = listed(&server).await;
    let rotate = |overlap| {
        let arguments =
            ["webhook", "rotate", webhook["id"].as_str().unwrap(), "--overlap", overlap];
        let output = server.command().args(arguments).output().unwrap();
        output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
    };
    let assert_signed = async |number, secrets: &[String]| {
        let id = change(&server, number).await;
        let mut index = 0;
        while !changed(&[request(&receiver, index).await]).contains(&id) {
            index += 1;
        }
        let sent = [request(&receiver, index).await];
        let signatures = sent[0].headers["webhook-signature"].to_str().unwrap();
        assert_eq!(signatures.split(' ').count(), secrets.len());
        // The first test of this file reports a missing library.
        for secret in secrets.iter().filter(|_| Sdk::PythonNewest.has_webhooks()) {
            Sdk::PythonNewest.verify_webhooks(secret, &sent).await;
        }
    };
    secrets.extend((0..3).map(|_| rotate("1h").unwrap()));
    assert_eq!(rotate("1h"), None, "a fifth secret");
    assert_signed(0, &secrets).await;
    assert_signed(1, &[rotate("0s").unwrap()]).await;
    let last = rotate("1s").unwrap();
    tokio::time::sleep(Duration::from_secs(1)).await;
    assert_signed(2, &[last]).await;
}
