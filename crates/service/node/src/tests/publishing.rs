//! A machine runs before its rows are written, so only its later calls may reach readers.

use std::sync::Arc;

use acquaint_access::Disclosure;
use acquaint_consensus::{At, Machine};
use acquaint_feed::{FeedWriter, Outbox};
use acquaint_query::{Conversation, Conversations, LookupOptions};
use acquaint_replica::{AnchorsMachine, OnSettled};
use acquaint_storage::command::AnchorsCommand;
use acquaint_storage::{GroupId, codec};

use super::slots::last_ingest;
use super::support::{caller, ingest, key, open, track};

const GROUP: GroupId = GroupId::Anchors(0);

#[tokio::test(flavor = "multi_thread")]
async fn evidence_and_refreshes_wait_until_their_rows_are_readable() {
    let directories = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let (sender, node) =
        (open(directories[0].path(), 1).await, open(directories[1].path(), 1).await);
    let on_settled = Arc::new(OnSettled::new());
    let conversations = Conversations::listening(&on_settled);
    let feed = FeedWriter::new(GROUP, Arc::default());
    let machine = AnchorsMachine::new(feed, on_settled);
    let outbox = Outbox::with_recent(node.local.store().clone(), GROUP, machine.recent());
    // It is never written, so the node's own machine finds no change.
    let mut batch = node.local.store().batch(GROUP);
    // The first message is new evidence, and the second one only changes counts.
    for (index, is_evidence) in [(100, true), (101, false)] {
        ingest(&sender, &[track(&format!("m{index}"), "u", "Seen")]).await;
        let command = last_ingest(&sender, GROUP).unwrap();
        let Ok(AnchorsCommand::Ingest(messages)) = codec::decode(&command) else { panic!() };
        let (workspace, options) = (caller(&node).workspace, LookupOptions::default());
        let watched =
            Conversation::new(workspace, Disclosure::everything(), key("user_id:u"), options);
        conversations.watch(watched, messages.messages.iter().map(|message| message.anchor));

        let (hints, before) = (machine.hints(), outbox.last().unwrap());
        machine.apply(At { group: GROUP, index }, &command, &mut batch).unwrap();
        assert_eq!(outbox.last().unwrap(), before, "a strong read would wait for the write");
        assert!(!hints.has_changed().unwrap() && conversations.next_due().is_none());

        machine.refresh().unwrap();
        assert_eq!(outbox.last().unwrap().map(|last| last.index), Some(100));
        machine.published(index);
        assert_eq!(hints.has_changed().unwrap(), is_evidence);
        assert_eq!(conversations.next_due().is_some(), !is_evidence);
    }
    drop(batch);
    sender.shutdown().await;
    node.shutdown().await;
}
