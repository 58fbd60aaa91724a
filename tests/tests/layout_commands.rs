//! Layouts and read replicas on the command line.

#![allow(clippy::unwrap_used)]

use std::time::Duration;

use acquaint_testing::{
    Host, Server, ServerOptions, WRITE_KEY_SERVER, apply_layout, form_cluster, join_cluster,
};
use serde_json::Value;

fn node(host: Host) -> Server {
    Server::prepare_at(host, &ServerOptions { anchors_groups: 2, ..ServerOptions::default() })
}

/// Runs `acquaint cluster …`, and checks its exit code and a part of its output.
#[track_caller]
fn check(server: &Server, line: &str, code: i32, part: &str) {
    let output = server.command().arg("cluster").args(line.split(' ')).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    println!("$ {line}\n{text}");
    assert!(
        output.status.code() == Some(code) && text.contains(part),
        "{line}: {text}\n{}",
        server.log()
    );
}

async fn id(server: &Server) -> Value {
    server.get("/v1/cluster").await.1["node"].take()
}

async fn start(server: &mut Server) {
    server.spawn();
    server.wait_until_ok("/health/startup").await.unwrap();
}

/// Waits until a node reads this number of anchors groups from its own disk.
async fn until_holds(server: &Server, count: usize) {
    for _ in 0..600 {
        let metrics = server.http().get(server.url("/metrics")).send().await.unwrap();
        let metrics = metrics.text().await.unwrap();
        let held =
            metrics.lines().filter(|line| line.starts_with("acquaint_group_held{group=\"anchors"));
        if held.filter(|line| line.ends_with(" 1")).count() == count {
            return;
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    panic!("the node does not hold {count} groups:\n{}", server.log());
}

async fn write(server: &Server) {
    let request = server.http().post(server.url("/v1/identify"));
    let request = request.basic_auth(WRITE_KEY_SERVER, Some("")).body(r#"{"userId": "ada"}"#);
    assert_eq!(request.send().await.unwrap().status(), 200);
}

async fn read(server: &Server, consistency: &str) {
    let path = format!("/v1/profiles/user_id:ada?consistency={consistency}");
    let (status, body) = server.get(&path).await;
    assert_eq!(status, 200, "{body}");
}

#[tokio::test]
async fn read_replicas_hold_everything_and_never_vote() {
    let [mut voter, mut configured, mut late] = ["a", "b", "c"].map(Host::in_zone).map(node);
    configured.set_environment(vec![("ACQUAINT_CLUSTER__READ_REPLICA".into(), "true".into())]);
    form_cluster(&mut [&mut voter]).await.unwrap();
    start(&mut configured).await;
    start(&mut late).await;
    let join = format!("join --member {}", voter.url(""));
    check(&configured, "init", 1, "a read replica cannot form a cluster");
    check(&configured, &join, 0, "read replica");
    write(&configured).await;
    check(&voter, &format!("promote {}", id(&configured).await), 1, "is a read replica");
    apply_layout(&configured, 1).unwrap();
    check(&late, &format!("{join} --read-replica"), 0, "read replica");
    check(&late, "layout plan --replicas 2", 1, "the cluster has 1");
    check(&late, "status", 0, "read replica");
    for replica in [&configured, &late] {
        until_holds(replica, 2).await;
        read(replica, "strong").await;
    }
    check(&voter, &format!("remove {}", id(&configured).await), 0, "is removed");
    voter.kill_nine();
    read(&late, "local").await;
}

#[tokio::test]
async fn only_the_reviewed_plan_is_applied() {
    let [mut first, mut second] = ["a", "b"].map(Host::in_zone).map(node);
    form_cluster(&mut [&mut first]).await.unwrap();
    write(&first).await;
    check(&first, "layout apply --yes", 1, "has no plan");
    check(&first, "layout plan", 1, "3 replicas need 3 nodes");
    apply_layout(&first, 1).unwrap();
    check(&first, "layout plan", 0, "nothing to move");
    join_cluster(&mut second, &first).await.unwrap();
    until_holds(&second, 0).await;
    check(&second, "layout apply --yes", 1, "has become available");
    check(&first, "layout plan", 0, "to move in 1 transfer,");
    check(&second, "layout apply", 2, "add --yes");
    check(&second, "layout apply --yes --plan 0", 1, "it is unknown");
    check(&second, "layout apply --yes --bytes-per-second 64", 1, "at least 1024");
    check(&second, "layout apply --yes --bytes-per-second 1048576", 0, "layout 2 is in place");
    check(&first, "layout apply", 0, "layout 2 is in place");
    check(&first, "layout show", 0, "at most 1.00 MiB/s");
    until_holds(&first, 1).await;
    check(&first, "layout plan --replicas all", 0, "to move in 2 transfers");
    check(&first, "layout apply --yes", 0, "layout 3 is in place");
    for server in [&first, &second] {
        until_holds(server, 2).await;
        read(server, "strong").await;
    }
}

#[tokio::test]
async fn nodes_are_replaced_with_all_replicas() {
    let [mut a, mut b, mut dead, mut c, mut next] =
        ["a", "b", "c", "c", "a"].map(Host::in_zone).map(node);
    form_cluster(&mut [&mut a, &mut b, &mut dead]).await.unwrap();
    apply_layout(&b, 3).unwrap();
    write(&a).await;
    let remove = format!("remove {}", id(&dead).await);
    check(&a, &remove, 1, "3 replicas need 3 nodes");
    join_cluster(&mut c, &a).await.unwrap();
    // A drain for a restart moves no group, also in the layout of a removal.
    check(&b, "drain 1", 0, "can be stopped");
    dead.kill_nine();
    b.export_strong().await;
    check(&b, &remove, 0, "is removed");
    until_holds(&c, 2).await;
    until_holds(&a, 2).await;
    check(&b, "layout plan", 1, "node 1 is drained");
    join_cluster(&mut next, &b).await.unwrap();
    apply_layout(&a, 3).unwrap();
    until_holds(&a, 0).await;
    check(&next, "remove 1", 0, "is removed");
    read(&next, "strong").await;
    let (_, layout) = c.get("/v1/cluster/layout").await;
    assert_eq!(layout["current"]["warnings"], serde_json::json!([]), "{layout}");
}
