//! Limits of data that grows with every message, and the end of workers with their node.

use std::sync::Arc;
use std::time::Duration;

use acquaint_api::ErrorCode;
use acquaint_consensus::TokioRuntime;
use acquaint_feed::{Outbox, Watermarks};
use acquaint_ingest::IngestOptions;
use acquaint_node::{Node, StartupError};
use acquaint_replica::{EvidenceDelivery, Metrics, Parts, RunningWorker, Workspaces};
use acquaint_storage::GroupId;
use tokio::sync::watch;

use super::support::{IDENTITY, config, open, track, try_ingest};

const GROUP: GroupId = GroupId::Anchors(0);

#[tokio::test(flavor = "multi_thread")]
async fn a_group_takes_no_more_than_identity_keeps_up_with() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = config(directory.path(), 1);
    // With this limit, the outbox counts as full.
    config.ingest.outbox_rows_max = 0;
    let node = Node::open(config).await.unwrap();
    let applied = || node.local.group(GROUP).unwrap().applied();
    let before = applied();
    let refused = try_ingest(&node, &[track("m", "u", "Seen")], &IngestOptions::default()).await;
    let refused = refused.unwrap_err();
    assert_eq!(refused.code(), ErrorCode::Overloaded);
    assert!(refused.to_string().contains("ingest.outbox_rows_max"));
    assert_eq!(applied(), before, "nothing was taken");
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dropped_delivery_ends() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    let (hint, hints) = watch::channel(0);
    let metrics = Arc::new(Metrics::new().unwrap());
    let delivery = EvidenceDelivery::new(Parts {
        store: node.local.store().clone(),
        outbox: Outbox::new(node.local.store().clone(), GROUP),
        number: 0,
        slot_map: *node.local.slot_map(),
        anchors: node.local.group(GROUP).unwrap().clone(),
        identity: node.local.group(IDENTITY).unwrap().clone(),
        watermark: Arc::default(),
        watermarks: Arc::new(Watermarks::new(*node.local.slot_map(), |_| None)),
        workspaces: Arc::new(Workspaces::open(node.local.store().clone()).unwrap()),
        hints,
        steps: Arc::new(tokio::sync::Notify::new()),
        metrics: Arc::clone(&metrics),
    });
    let delivery = RunningWorker::<TokioRuntime>::start(delivery, &metrics);
    tokio::time::sleep(Duration::from_millis(50)).await;
    assert!(!hint.is_closed());
    drop(delivery);
    // The worker holds the other end.
    let ended = tokio::time::timeout(Duration::from_secs(10), hint.closed()).await;
    assert!(ended.is_ok());
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_start_that_is_refused_lets_the_directory_go() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    node.shutdown().await;
    drop(node);
    let mut region = config(directory.path(), 1);
    region.workspaces[0].region = "DE".to_owned();
    let refused = Node::open(region).await.err().unwrap();
    assert!(matches!(refused.of_part(), Some(StartupError::FrozenSetting { .. })));
    drop(refused);
    open(directory.path(), 1).await.shutdown().await;
}
