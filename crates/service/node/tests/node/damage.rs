//! A node with a flipped bit in its primary data says so, and leads nothing.

use std::fs;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use acquaint_api::ErrorCode;
use acquaint_config::Config;
use acquaint_consensus::Change;
use acquaint_error::Error;
use acquaint_ingest::IngestOptions;
use acquaint_node::Node;
use acquaint_storage::{FileScrub, ScrubStep};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use super::cluster::{Cluster, stop, until_done};
use super::support::{caller, config, export, ingest, lookup, track, try_ingest, until};

/// Without derived data, no worker reads the interactions.
fn without_readers(config: &mut Config) {
    config.search.enabled = false;
    config.experience.enabled = false;
}

/// Stores interactions that do not compress.
async fn fill(node: &Node) {
    let message = |number: u32| {
        let noise = (0..16).map(|part| Sha256::digest(format!("{number} {part}")));
        let noise: String = noise.map(|hash| data_encoding::HEXLOWER.encode(&hash)).collect();
        let mut message = track(&format!("m{number}"), &format!("u{}", number % 4), "Viewed");
        message["properties"] = json!({"noise": noise});
        message
    };
    ingest(node, &(0..200).map(message).collect::<Vec<Value>>()).await;
}

/// The largest table of interactions. Its properties, at its end, name the column family.
fn history_table(data_dir: &Path) -> PathBuf {
    let files = fs::read_dir(data_dir.join("db")).unwrap().map(|entry| entry.unwrap().path());
    let tables = files.filter(|path| path.extension().is_some_and(|name| name == "sst"));
    let tables = tables.filter_map(|path| Some((fs::read(&path).ok()?, path)));
    let is_history = |bytes: &[u8]| bytes.windows(7).rev().take(4096).any(|at| at == b"history");
    let tables = tables.filter(|(bytes, _)| is_history(bytes));
    tables.max_by_key(|(bytes, _)| bytes.len()).unwrap().1
}

/// Flips one bit in the middle of a table.
fn flip(table: &Path) {
    let bytes = fs::read(table).unwrap();
    let (file, at) = (fs::File::options().write(true).open(table).unwrap(), bytes.len() / 2);
    file.write_all_at(&[bytes[at] ^ 1], at as u64).unwrap();
}

/// Whether the last options that RocksDB has written allow compactions in every column family.
fn compacts(data_dir: &Path) -> bool {
    let files = fs::read_dir(data_dir.join("db")).unwrap().map(|entry| entry.unwrap().path());
    let last = files.filter(|path| path.to_string_lossy().contains("OPTIONS-")).max().unwrap();
    let options = fs::read_to_string(last).unwrap_or_default();
    options.matches("disable_auto_compactions=false").count() >= 6
}

async fn export_error(node: &Arc<Node>) -> Error {
    let mut chunks = node.reports.export(&caller(node)).await.unwrap();
    loop {
        if let Err(error) = chunks.recv().await.expect("the export meets the damage") {
            return error;
        }
    }
}

/// Checks that a node is not ready, and that its metric and its problem say why.
async fn assert_marked(node: &Arc<Node>, remedy: &str) {
    let health = node.health();
    let words = ["is damaged", "checksum", "replace", remedy];
    let says_it = |problem: &String| words.iter().all(|word| problem.contains(word));
    assert!(!health.ready && health.problems.iter().any(says_it), "{health:?}");
    assert_eq!(node.metrics().await.store_damaged.get(), 1);
}

fn leads(node: &Node) -> usize {
    node.local.groups().filter(|group| group.is_leader()).count()
}

async fn write(node: &Node, user: &str) {
    let (messages, options) = ([track(user, user, "Viewed")], IngestOptions::default());
    until_done(async || try_ingest(node, &messages, &options).await.map(drop)).await;
}

/// A cluster whose first node has led every group, and has then met a flipped bit.
async fn cluster_with_damaged_leader() -> Cluster {
    let cluster = Cluster::start_configured(1, without_readers).await;
    let node = &cluster.nodes[0];
    fill(node).await;
    for group in node.local.groups() {
        let change = Change::TransferLeader { to: node.local.id() };
        until_done(async || Ok(group.change(change.clone()).await.map(drop)?)).await;
    }
    // RocksDB soon compacts a table that it has just flushed, but not that of a scrub.
    let mut scrub = FileScrub::default();
    until("the scrub", || node.local.store().scrub(&mut scrub).unwrap() == ScrubStep::Done).await;
    flip(&history_table(node.local.store().path()));
    assert_eq!(export_error(node).await.code(), ErrorCode::Unavailable);
    until("the handover", || leads(node) == 0).await;
    cluster
}

#[tokio::test(flavor = "multi_thread")]
async fn a_single_node_finds_a_flipped_bit_by_itself_and_remembers_it() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = config(directory.path(), 1);
    without_readers(&mut config);
    let node = Node::open(config.clone()).await.unwrap();
    fill(&node).await;
    assert!(node.health().ready && node.metrics().await.store_damaged.get() == 0);
    until("the first compactions", || compacts(directory.path())).await;
    // The compaction of the new table is then due at the next start.
    node.stop_workers().await;
    node.local.store().set_compactions(false).unwrap();
    node.local.store().flush().unwrap();
    stop(node).await;
    let table = history_table(directory.path());
    flip(&table);

    let node = Node::open(config.clone()).await.unwrap();
    until("the mark", || !node.health().ready).await;
    assert_marked(&node, "acquaint restore").await;
    let error = export_error(&node).await;
    assert_eq!(error.code(), ErrorCode::Unavailable);
    assert!(error.to_string().contains("restore the directory from a backup"), "{error}");
    // What is intact can still be used.
    write(&node, "new").await;
    lookup(&node, "user_id:new").await.unwrap();
    stop(node).await;

    flip(&table);
    let node = Node::open(config).await.unwrap();
    assert_marked(&node, "acquaint restore").await;
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_member_hands_over_and_takes_no_leadership_again() {
    let mut cluster = cluster_with_damaged_leader().await;
    let (id, config) = (cluster.nodes[0].local.id(), cluster.nodes[0].local.config());
    let remedy = format!("acquaint cluster remove {id}");
    assert_marked(&cluster.nodes[0], &remedy).await;
    stop(cluster.nodes.remove(0)).await;
    let damaged = Node::open(Config::clone(&config)).await.unwrap();
    until("the start", || damaged.is_ready()).await;
    assert_marked(&damaged, &remedy).await;

    let other = Arc::clone(&cluster.nodes[0]);
    let consensus = other.local.replica().consensus();
    until("its report", || consensus.connectivity().unwilling.contains(&id)).await;
    let status = other.cluster().await.unwrap();
    let line = format!("the data of node {id} is damaged: replace it");
    assert!(status.ready && status.problems.iter().any(|one| one.contains(&line)), "{status:?}");
    assert!(export(&other).await.contains("m199"));
    for group in other.local.groups() {
        let refusal = group.change(Change::TransferLeader { to: id }).await.unwrap_err();
        assert!(refusal.to_string().contains("its data is damaged"), "{refusal}");
    }

    // Its vote still makes a majority.
    stop(cluster.nodes.remove(1)).await;
    until("the failover", || leads(&other) == other.local.groups().count()).await;
    write(&other, "later").await;
    damaged.shutdown().await;
    cluster.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_member_with_the_only_complete_log_leads_until_another_has_it() {
    let mut cluster = cluster_with_damaged_leader().await;
    let behind = cluster.nodes[2].local.config();
    stop(cluster.nodes.remove(2)).await;
    write(&cluster.nodes[1], "missed").await;
    stop(cluster.nodes.remove(1)).await;

    let node = Node::open(Config::clone(&behind)).await.unwrap();
    until("the handover", || node.is_ready() && leads(&node) == node.local.groups().count()).await;
    write(&node, "later").await;
    lookup(&node, "user_id:missed").await.unwrap();
    node.shutdown().await;
    cluster.shutdown().await;
}
