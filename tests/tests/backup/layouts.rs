//! The backup of groups that move, and the restore of shares.

use std::fs;

use acquaint_testing::{apply_layout, form_cluster, join_cluster};

use super::*;

/// The only node of a cluster with a layout, and a node that has not joined it.
pub(crate) async fn before_move(environment: Vec<(String, String)>) -> [Server; 2] {
    let host = || Host { environment: environment.clone(), ..Host::loopback_with_peers() };
    let [mut old, new] = [(); 2].map(|()| Server::prepare_at(host(), &OPTIONS));
    form_cluster(&mut [&mut old]).await.unwrap();
    apply_layout(&old, 1).unwrap();
    [old, new]
}

/// Applies a new plan. With a low limit, its moves stay open.
async fn begin_moves(server: &Server, limit: u64) {
    let plan = call(server, "POST /v1/cluster/layout/plan", json!({})).await;
    let request = json!({"id": plan["id"], "bytesPerSecondMax": limit});
    call(server, "POST /v1/cluster/layout/apply", request).await;
}

/// Joins a node, and begins to copy an anchors group to it.
pub(crate) async fn open_move(old: &Server, new: &mut Server) {
    // At the lowest rate, these messages take minutes.
    send(old, 1_000..1_600).await;
    join_cluster(new, old).await.unwrap();
    begin_moves(old, 1024).await;
    until(old, "the first bytes", async || {
        anchors_moves(old).await.iter().any(|one| one["copiedBytes"].as_u64() > Some(0))
    })
    .await;
}

/// Drains the first node. This is refused until the new node votes in the registry.
pub(crate) async fn drain_first(old: &Server) {
    let drains = async || at(old, "cluster drain 1").output().unwrap().status.success();
    until(old, "the drain", drains).await;
}

pub(crate) fn finish_moves(server: &Server) {
    succeeds(at(server, "cluster layout apply --yes --bytes-per-second 100000000"));
}

async fn anchors_moves(server: &Server) -> Vec<Value> {
    let layouts = server.get("/v1/cluster/layout").await.1;
    let moves = layouts["current"]["moves"].as_array().into_iter().flatten();
    moves.filter(|one| one["group"].to_string().contains("anchors")).cloned().collect()
}

pub(crate) async fn is_copying(server: &Server) -> bool {
    anchors_moves(server).await.iter().any(|one| one["step"] == "copy")
}

/// Changes the target in several steps, of which no node sees a part.
fn while_paused(nodes: [&Server; 2], change: impl FnOnce() -> std::io::Result<()>) {
    nodes.iter().for_each(|node| node.signal("STOP"));
    let changed = change();
    nodes.iter().for_each(|node| node.signal("CONT"));
    changed.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn moves_leave_no_gap_in_the_backup() {
    let target = Target::new();
    let [mut old, mut new] = before_move(target.variables.clone()).await;
    open_move(&old, &mut new).await;
    // This node reads all anchors from the other one.
    succeeds(at(&new, "backup create"));
    send(&new, 200..220).await;
    next_point(&new).await;
    assert!(is_copying(&old).await);
    finish_moves(&old);

    // The next snapshot includes entries that the target lacks.
    let (folder, away) = (target.path("backup"), target.path("away"));
    while_paused([&old, &new], || fs::rename(&folder, &away).and_then(|()| fs::write(&folder, "")));
    send(&old, 220..240).await;
    drain_first(&old).await;
    begin_moves(&new, 100_000_000).await;
    let is_leaving =
        async || matches!(&anchors_moves(&new).await[..], [one] if one["step"] == "drop");
    until(&new, "the new voter", is_leaving).await;
    send(&old, 240..260).await;
    tokio::time::sleep(Duration::from_secs(1)).await;
    while_paused([&old, &new], || {
        fs::remove_file(&folder).and_then(|()| fs::rename(&away, &folder))
    });
    finish_moves(&new);
    next_point(&new).await;
    for node in [&old, &new] {
        assert!(!node.log().contains("has a gap"), "{}", node.log());
    }
    succeeds(target.command("backup verify"));

    let restored = target.restore("", 2).await;
    assert_same_exports(&old, &restored).await;
    old.kill_nine();
    new.kill_nine();
    let recover = "cluster recover --data-dir data --accept-data-loss";
    fails(at(&old, recover), "the layout has put anchors-0 on other nodes");
    let inspected = at(&old, "inspect --data-dir data --count").output().unwrap();
    assert!(String::from_utf8_lossy(&inspected.stderr).contains("not hold anchors-0, anchors-1"));
    succeeds(at(&new, recover));
    new.restart().await;
    assert_same_exports(&restored, &new).await;
    for node in [&restored, &new] {
        assert_eq!(node.get("/v1/cluster/layout").await.1["current"]["version"], 0);
        assert_eq!(
            succeeds(at(node, "inspect --data-dir data --family meta --contains copied")),
            ""
        );
    }
}

/// A node whose backup has a base of several pages, a revocation, undelivered evidence at the
/// returned time, and an erasure after it.
async fn original(target: &Target) -> (Server, String) {
    let mut server = target.start().await;
    let large = |number: u32| {
        json!({"type": "track", "event": "Viewed", "userId": format!("large-{number}"),
            "context": {"filler": "x".repeat(30_000)}})
    };
    let large: Vec<Value> = (0..160).map(large).collect();
    import(&server, &large, ImportOptions { batch_messages: 16, in_flight: 1 }).await;
    send(&server, 0..40).await;
    succeeds(at(&server, "backup create"));
    assert!(target.objects("rows").len() > target.bases().len());
    let fact = json!({"kind": "revoke_message", "message": "m-3", "key": "user_id:u-3",
        "author": "test", "reason": "test"});
    call(&server, "POST /v1/facts", fact).await;
    call(&server, "POST /v1/webhooks", json!({"url": server.url("/no-receiver")})).await;

    server.kill_nine();
    let delay = ("ACQUAINT_TEST_EVIDENCE_DELAY_MS".to_owned(), "3600000".to_owned());
    server.set_environment([target.variables.clone(), vec![delay]].concat());
    server.restart().await;
    let late = |number| json!({"type": "identify", "userId": format!("late-{number}")});
    call(
        &server,
        "POST /v1/batch?ack=durable",
        json!({"batch": Vec::from_iter((0..20).map(late))}),
    )
    .await;
    let time = next_point(&server).await;
    server.kill_nine();
    server.set_environment(target.variables.clone());
    server.restart().await;
    succeeds(at(&server, "erase user_id:large-7 --yes --wait"));
    next_point(&server).await;
    (server, time)
}

async fn shares_equal_the_original(groups: u16) {
    let target = Target::new();
    let (server, time) = original(&target).await;
    let hosts = [(); 3].map(|()| Host::loopback_with_peers());
    let peers = hosts.each_ref().map(|host| host.peer_address.unwrap());
    let mut nodes = hosts.map(|host| target.node(host, groups));
    let all = peers.map(|peer| format!("--node {peer},zone=z{}", peer.port())).join(" ");
    let restore = |flags: String| {
        target.command(&format!(
            "restore --at {time} --anchors-groups {groups} --new-cluster a {all} {flags}"
        ))
    };
    fails(restore("--data-dir no --share 127.0.0.1:1".into()), "no --node has the address");
    fails(restore(format!("--data-dir no --share {} --replicas 4", peers[0])), "need 4 nodes");
    for (node, peer) in nodes.iter().zip(peers) {
        succeeds(restore(format!(
            "--replicas 2 --share {peer} --data-dir {}",
            node.data_dir().display()
        )));
    }
    let strands = |node: &Server| {
        let line = "inspect --data-dir data --family data --json --contains strand --limit 9999";
        succeeds(at(node, line)).matches(r#""key":"slot"#).count()
    };
    nodes.iter_mut().for_each(Server::spawn);
    for node in &mut nodes {
        node.wait_until_ok("/health/ready").await.unwrap();
        assert_eq!(node.get("/v1/profiles/user_id:large-7").await.0, 404);
    }
    assert_eq!(nodes[0].get("/v1/profiles/user_id:late-3?consistency=strong").await.0, 200);
    send(&server, 30..60).await;
    send(&nodes[1], 30..60).await;
    assert_same_exports(&server, &nodes[2]).await;
    succeeds(at(&nodes[0], "cluster compare"));
    assert!(strands(&server) > 0);
    assert_eq!(nodes.iter().map(strands).sum::<usize>(), 2 * strands(&server));
    let layout = nodes[0].get("/v1/cluster/layout").await.1["current"].take();
    assert_eq!((&layout["version"], &layout["moves"]), (&json!(1), &json!([])));
    assert!(nodes.iter().all(|node| !node.log().contains("sending a snapshot")));
}

#[tokio::test(flavor = "multi_thread")]
async fn shares_of_more_groups_form_one_cluster() {
    shares_equal_the_original(3).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn shares_of_the_same_groups_form_one_cluster() {
    shares_equal_the_original(OPTIONS.anchors_groups).await;
}
