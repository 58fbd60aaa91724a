//! A machine runs before its rows are written, so only its later calls may reach readers.

use std::sync::Arc;

use acquaint_consensus::{At, Machine};
use acquaint_feed::{FeedWriter, Outbox};
use acquaint_replica::AnchorsMachine;
use acquaint_storage::GroupId;

use super::slots::last_ingest;
use super::support::{ingest, open, track};

const GROUP: GroupId = GroupId::Anchors(0);

#[tokio::test(flavor = "multi_thread")]
async fn evidence_waits_until_its_rows_are_readable() {
    let directories = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let (sender, node) =
        (open(directories[0].path(), 1).await, open(directories[1].path(), 1).await);
    let feed = FeedWriter::new(GROUP, Arc::default());
    let machine = AnchorsMachine::new(feed);
    let outbox = Outbox::with_recent(node.local.store().clone(), GROUP, machine.recent());
    // It is never written, so the node's own machine finds no change.
    let mut batch = node.local.store().batch(GROUP);
    // The first message is new evidence, and the second one only changes counts.
    for (index, is_evidence) in [(100, true), (101, false)] {
        ingest(&sender, &[track(&format!("m{index}"), "u", "Seen")]).await;
        let command = last_ingest(&sender, GROUP).unwrap();

        let (hints, before) = (machine.hints(), outbox.last().unwrap());
        machine.apply(At { group: GROUP, index }, &command, &mut batch).unwrap();
        assert_eq!(outbox.last().unwrap(), before, "a strong read would wait for the write");
        assert!(!hints.has_changed().unwrap());

        machine.refresh().unwrap();
        assert_eq!(outbox.last().unwrap().map(|last| last.index), Some(100));
        machine.published(index);
        assert_eq!(hints.has_changed().unwrap(), is_evidence);
    }
    drop(batch);
    sender.shutdown().await;
    node.shutdown().await;
}
