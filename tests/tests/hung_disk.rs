//! A disk that neither completes a write nor fails it, and the exit after a fatal error.
//!
//! - The node gives up its leaderships within a bound, says so, and acknowledges nothing. The
//!   others go on.
//! - Health checks and writes get a response meanwhile, also if they need rows from the disk.
//! - It continues when the disk responds, and stops if it does not for long.
//! - A node that stops has exit code 6, also with requests in progress.

#![cfg(target_os = "linux")]
#![allow(clippy::unwrap_used)]

use std::ops::Range;
use std::path::Path;
use std::time::{Duration, Instant};

use acquaint_power_loss::DiskOptions;
use acquaint_testing::{
    Host, Isolation, PoweredServer, ServerOptions, TOKEN, WRITE_KEY_PUBLIC, WRITE_KEY_SERVER,
    assert_same_bytes, form_cluster, isolated,
};
use serde_json::{Value, json};
use tokio::task::JoinHandle;

/// The limit in the configuration, an election, and a margin for a busy machine.
const GIVEN_UP_WITHIN: Duration = Duration::from_secs(20);
/// The time after which a health check counts as hung.
const CHECKED_WITHIN: Duration = Duration::from_secs(10);
/// The longest write: `ingest.wait_ms_max`, and a margin for a busy machine.
const WRITTEN_WITHIN: Duration = Duration::from_secs(30);
/// A pause after which a node would probe the free disk space again.
const IDLE: Duration = Duration::from_millis(500);
/// The fatal errors in the test of the exit code.
const EXITS: usize = 20;
/// The starts after one of which the store must be out of memory.
const STARTS_MAX: usize = 8;
/// The visitors in the store, whose rows fill many blocks.
const VISITORS: usize = 2_000;

fn node(mut host: Host, exit_s: u64) -> PoweredServer {
    for (key, value) in [("STALL_S_MAX", 1), ("STALL_EXIT_S", exit_s)] {
        host.environment.push((format!("ACQUAINT_DISK_{key}"), value.to_string()));
    }
    PoweredServer::prepare(host, &ServerOptions::default(), &DiskOptions::default())
}

/// The body of a response, whatever its status.
async fn get(node: &PoweredServer, path: &str) -> (u16, Value) {
    let client = reqwest::Client::builder().timeout(CHECKED_WITHIN).build().unwrap();
    let response = client.get(node.server.url(path)).bearer_auth(TOKEN).send().await.unwrap();
    (response.status().as_u16(), response.json().await.unwrap())
}

/// Sends a message, and returns the status of the response.
fn track(node: &PoweredServer, id: &str) -> impl Future<Output = u16> + use<> {
    let message = json!({"userId": format!("u-{id}"), "messageId": id, "event": "Seen"});
    let client = reqwest::Client::builder().timeout(WRITTEN_WITHIN).build().unwrap();
    let sent = client.post(node.server.url("/v1/track")).bearer_auth(TOKEN).json(&message).send();
    async move {
        let response = sent.await.unwrap_or_else(|error| panic!("{message}: {error:?}"));
        response.status().as_u16()
    }
}

/// The groups that a node leads, as another one sees it.
async fn led_by(number: u64, seen_by: &PoweredServer) -> usize {
    let (_, body) = get(seen_by, "/health/ready").await;
    let groups = body["groups"].as_array().unwrap();
    groups.iter().filter(|group| group["leader"] == number).count()
}

async fn wait_until(what: &str, within: Duration, mut is_so: impl AsyncFnMut() -> bool) {
    let begun = Instant::now();
    while !is_so().await {
        assert!(begun.elapsed() < within, "{what} takes longer than {within:?}");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    println!("{what} after {:?}", begun.elapsed());
}

async fn others_take_over() {
    let mut nodes: Vec<_> = (0..3).map(|_| node(Host::loopback_with_peers(), 600)).collect();
    let mut servers: Vec<_> = nodes.iter_mut().map(|node| &mut node.server).collect();
    form_cluster(&mut servers).await.unwrap();
    let [hung, other, _] = nodes.as_slice() else { panic!("three nodes") };
    let number = get(hung, "/health/ready").await.1["nodeId"].as_u64().unwrap();
    wait_until("the first leadership", GIVEN_UP_WITHIN, async || led_by(number, other).await > 0)
        .await;
    for message in 0..50 {
        assert_eq!(track(hung, &format!("before-{message}")).await, 200);
    }

    hung.disk.hang();
    tokio::time::sleep(IDLE).await;
    // The node has something to write.
    let unwritten = tokio::spawn(track(hung, "during"));
    wait_until("the end of its leaderships", GIVEN_UP_WITHIN, async || {
        assert_eq!(get(hung, "/health/live").await.0, 200);
        led_by(number, other).await == 0
    })
    .await;
    let (status, health) = get(hung, "/health/ready").await;
    assert_eq!(status, 503);
    assert!(health["problems"].to_string().contains("has not completed a write"), "{health}");
    assert!(hung.server.log().contains("the node gives up its leaderships"));
    for message in 0..50 {
        assert_eq!(track(other, &format!("without-{message}")).await, 200);
    }
    assert_eq!(track(hung, "refused").await, 503);
    let unwritten = unwritten.await.unwrap();
    assert!(hung.disk.waiting_calls() > 0);

    hung.disk.resume();
    wait_until("the return", GIVEN_UP_WITHIN, async || get(hung, "/health/ready").await.0 == 200)
        .await;
    assert_eq!(track(hung, "after").await, 200);
    let export = other.server.export_settled().await;
    // Another node can lead the group of the message. It is acknowledged if a majority has it.
    let is_there = String::from_utf8_lossy(&export).contains("\"during\"");
    assert!(unwritten == 503 || (unwritten == 200 && is_there), "{unwritten}");
    assert_same_bytes(&export, &hung.server.export_strong().await, "the exports of two nodes");
}

#[test]
fn a_node_whose_disk_hangs_gives_up_its_leaderships() {
    let name = "a_node_whose_disk_hangs_gives_up_its_leaderships";
    isolated(name, Isolation::Mounts, others_take_over());
}

/// Sends a page view of each visitor, and returns the status of the response.
fn visit(node: &PoweredServer, key: &str, visitors: Range<usize>) -> JoinHandle<u16> {
    let message = |visitor| json!({"type": "page", "anonymousId": format!("browser-{visitor}")});
    let body = json!({"batch": visitors.map(message).collect::<Vec<_>>()});
    let client = reqwest::Client::builder().timeout(WRITTEN_WITHIN).build().unwrap();
    let sent =
        client.post(node.server.url("/v1/batch")).basic_auth(key, Some("")).json(&body).send();
    tokio::spawn(async move { sent.await.unwrap().status().as_u16() })
}

/// Opens all files, so that the kernel drops their cached pages.
fn drop_cached_pages(path: &Path) {
    // The node deletes files meanwhile.
    for entry in std::fs::read_dir(path).into_iter().flatten().flatten() {
        match entry.path().is_dir() {
            true => drop_cached_pages(&entry.path()),
            false => drop(std::fs::File::open(entry.path())),
        }
    }
}

async fn writes_need_the_disk() {
    // The first rows that a write reads: those of its strands, of its backlog, of its quota.
    for (key, workspace) in [
        (WRITE_KEY_PUBLIC, ""),
        (WRITE_KEY_SERVER, ""),
        (WRITE_KEY_SERVER, "quotas.stored_bytes = 1_000_000_000"),
    ] {
        let mut node = node(Host::loopback(), 600);
        node.server.restart().await;
        for first in (0..VISITORS).step_by(100) {
            assert_eq!(visit(&node, key, first..first + 100).await.unwrap(), 200);
        }
        node.server.stop().await;
        let sections = "[ingest]\nwait_ms_max = 1000";
        node.server.configure(&ServerOptions { sections, workspace, ..ServerOptions::default() });
        node.server.restart().await;
        drop_cached_pages(&node.server.data_dir());

        node.disk.hang();
        let firsts = (0..VISITORS).step_by(100);
        let writes: Vec<_> = firsts.map(|first| visit(&node, key, first..first + 100)).collect();
        let mut statuses = Vec::new();
        for write in writes {
            statuses.push(write.await);
        }
        // Before any panic: a process that waits for the disk cannot be killed.
        node.disk.resume();
        for status in statuses {
            assert_eq!(status.unwrap(), 503, "{key} {workspace}");
        }
    }
}

#[test]
fn a_write_that_needs_rows_from_a_hung_disk_gets_a_response() {
    let name = "a_write_that_needs_rows_from_a_hung_disk_gets_a_response";
    isolated(name, Isolation::Mounts, writes_need_the_disk());
}

async fn lookups_need_the_disk() {
    let mut node = node(Host::loopback(), 600);
    node.server.restart().await;
    for first in (0..VISITORS).step_by(100) {
        assert_eq!(visit(&node, WRITE_KEY_SERVER, first..first + 100).await.unwrap(), 200);
    }
    assert_eq!(track(&node, "known").await, 200);
    // The background work after a start reads the store, and can outlast a wait on a busy machine.
    for _ in 0..STARTS_MAX {
        if lookups_waiting_for_the_disk(&mut node).await > 0 {
            return;
        }
    }
    panic!("no lookup has needed the disk");
}

/// Starts the node again, and checks that a known customer is found while the disk hangs. Returns
/// the number of other lookups that have waited meanwhile.
async fn lookups_waiting_for_the_disk(node: &mut PoweredServer) -> usize {
    node.server.stop().await;
    node.server.restart().await;
    tokio::time::sleep(IDLE).await;
    drop_cached_pages(&node.server.data_dir());
    let client = || reqwest::Client::builder().timeout(WRITTEN_WITHIN).build().unwrap();
    let look_up = |client: &reqwest::Client, key: &str| {
        let url = node.server.url(&format!("/v1/profiles/{key}"));
        let sent = client.get(url).bearer_auth(TOKEN).send();
        tokio::spawn(async move { sent.await?.error_for_status()?.text().await })
    };
    let (connected, others) = (client(), client());
    let expected = look_up(&connected, "user_id:u-known").await.unwrap().unwrap();

    node.disk.hang();
    let keys = (0..VISITORS).step_by(20).map(|number| format!("anonymous_id:browser-{number}"));
    let cold: Vec<_> = keys.map(|key| look_up(&others, &key)).collect();
    tokio::time::sleep(IDLE).await;
    let meanwhile = look_up(&connected, "user_id:u-known").await;
    let waiting = cold.iter().filter(|one| !one.is_finished()).count();
    node.disk.resume();
    assert_eq!(meanwhile.unwrap().unwrap(), expected);
    for lookup in cold {
        lookup.await.unwrap().unwrap();
    }
    waiting
}

#[test]
fn lookups_that_wait_for_a_hung_disk_do_not_block_others() {
    let name = "lookups_that_wait_for_a_hung_disk_do_not_block_others";
    isolated(name, Isolation::Mounts, lookups_need_the_disk());
}

async fn the_node_stops() {
    let mut node = node(Host::loopback(), 3);
    node.server.restart().await;
    assert_eq!(track(&node, "before").await, 200);
    node.disk.hang();
    let url = node.server.url("/v1/track");
    let _unwritten = tokio::spawn(async move {
        let message = json!({"userId": "u", "event": "Seen"});
        reqwest::Client::new().post(url).bearer_auth(TOKEN).json(&message).send().await
    });
    wait_until("the fatal error", GIVEN_UP_WITHIN, async || {
        node.server.log().contains("node failed: the disk has not completed a write for")
    })
    .await;
    // The kernel ends a process only when its disk responds.
    node.disk.resume();
    assert_fatal_exit(&mut node).await;
}

async fn assert_fatal_exit(node: &mut PoweredServer) {
    wait_until("the exit", GIVEN_UP_WITHIN, async || node.server.exit_status().is_some()).await;
    let status = node.server.exit_status().unwrap();
    assert_eq!(status.code(), Some(6), "{status}\n{}", node.server.log());
}

#[test]
fn a_node_whose_disk_hangs_for_long_stops() {
    isolated("a_node_whose_disk_hangs_for_long_stops", Isolation::Mounts, the_node_stops());
}

/// Sends batches of new customers until one fails.
async fn load(url: String, client: usize) {
    let http = reqwest::Client::new();
    for batch in 0.. {
        let message = |at| json!({"type": "page", "userId": format!("u-{client}-{batch}-{at}")});
        let body = json!({"batch": (0..20).map(message).collect::<Vec<_>>()});
        let sent = http.post(&url).bearer_auth(TOKEN).json(&body).send().await;
        if !sent.is_ok_and(|response| response.status().is_success()) {
            return;
        }
    }
}

async fn writes_fail_under_load() {
    // The exit races with the other threads, so one round proves little.
    for _ in 0..EXITS {
        let mut node = node(Host::loopback(), 600);
        node.server.restart().await;
        for client in 0..8 {
            tokio::spawn(load(node.server.url("/v1/batch"), client));
        }
        assert_eq!(track(&node, "before").await, 200);
        node.disk.set_capacity(0);
        assert_fatal_exit(&mut node).await;
    }
}

#[test]
fn a_fatal_error_under_load_has_its_exit_code() {
    let name = "a_fatal_error_under_load_has_its_exit_code";
    isolated(name, Isolation::Mounts, writes_fail_under_load());
}
