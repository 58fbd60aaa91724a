//! Equal sets of messages give equal states, independent of order and batches.

use acquaint_storage::command::{IdentityCommand, IdentityOutcome, ObserveRow};
use acquaint_storage::row::FeedPosition;
use acquaint_storage::{GroupId, Key, KeyRange, Order, Read, codec};
use rand::SeedableRng;
use rand::rngs::StdRng;
use rand::seq::SliceRandom;
use serde_json::{Value, json};

use super::support::{IDENTITY, assert_same, ingest, open, overflow_rows, state};

/// People with emails and shared browsers, and message ids that occur again under other
/// identifiers.
fn messages() -> Vec<Value> {
    let mut messages = Vec::new();
    for number in 0..240_u32 {
        let person = number % 30;
        let day = 1 + number % 27;
        let mut message = json!({"type": "track", "messageId": format!("m{number}"), "event": format!("Event {}", number % 5),
            "anonymousId": format!("browser-{}", person / 2), "timestamp": format!("2026-01-{day:02}T10:00:00Z"),
            "properties": {"sentiment": 0.5, "revenue": "12.50", "currency": "EUR"}});
        if number % 3 == 0 {
            message["type"] = json!("identify");
            message["userId"] = json!(format!("u{person}"));
            message["traits"] = json!({"email": format!("p{person}@example.com"), "firstName": format!("Name {}", person % 4)});
        }
        // These rollups have an overflow row.
        if person < 3 {
            message["context"] = json!({"traits": {format!("t{}", number % 7): "x".repeat(1_500)}});
        }
        messages.push(message);
    }
    for person in 0..30_u32 {
        let alone = json!({"type": "page", "messageId": format!("again-{person}"), "userId": format!("u{person}"),
            "timestamp": "2026-01-05T10:00:00Z"});
        let mut with_device = alone.clone();
        with_device["context"] = json!({"device": {"id": format!("device-{person}")}});
        messages.extend([alone, with_device]);
    }
    messages
}

#[tokio::test(flavor = "multi_thread")]
async fn orders_batches_groups_and_duplicates_do_not_show() {
    let mut expected = None;
    for (seed, batch, groups) in [(0, 1, 4), (1, 7, 1), (2, 100, 4), (3, 1_000, 7)] {
        let mut all = messages();
        if seed > 0 {
            all.extend(messages().into_iter().step_by(3));
            all.shuffle(&mut StdRng::seed_from_u64(seed));
        }
        let directory = tempfile::tempdir().unwrap();
        let node = open(directory.path(), groups).await;
        for chunk in all.chunks(batch) {
            ingest(&node, chunk).await;
        }
        assert!(overflow_rows(&node) > 0);
        let state = state(&node);
        node.shutdown().await;
        match &expected {
            None => expected = Some(state),
            Some(expected) => {
                let what = format!("seed {seed}, batches of {batch}, {groups} groups");
                assert_same(expected, &state, &what);
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_outbox_delivered_again_changes_nothing() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    ingest(&node, &messages()).await;
    let before = state(&node);
    let from = GroupId::Anchors(0);
    let rows: Vec<(Key, acquaint_storage::row::OutboxRecord)> =
        node.local.store().view().scan(&KeyRange::outbox(from), Order::Ascending, 10_000).unwrap();
    assert!(!rows.is_empty());
    // The same rows, and again after the watermark, as new rows.
    for behind in [0, 1_000_000] {
        let rows = rows
            .iter()
            .flat_map(|(_, record)| &record.0)
            .map(|(position, row)| ObserveRow {
                position: FeedPosition { index: position.index + behind, ..*position },
                workspace: row.workspace,
                evidence: row.evidence.clone(),
                causes: row.causes,
            })
            .collect();
        let command = IdentityCommand::Observe { from, rows };
        let group = node.local.group(IDENTITY).unwrap();
        let applied = group.propose(codec::encode(&command).into()).await.unwrap();
        let outcome: IdentityOutcome = codec::decode(&applied.outcome).unwrap();
        assert!(matches!(outcome, IdentityOutcome::Observed { .. }));
        assert_same(&before, &state(&node), "after another delivery");
    }
    node.shutdown().await;
}
