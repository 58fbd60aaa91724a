//! Rollups are computed again in pages, beside ingest and through a restart.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use acquaint_api::profiles::FactStatement;
use acquaint_identity::FactId;
use acquaint_ingest::IngestOptions;
use acquaint_node::Node;
use acquaint_profile::Timestamp;
use acquaint_storage::command::{AnchorsCommand, ChangeHold, HoldChange, RevokeStatements};
use acquaint_storage::row::{RefoldsRow, RevokedScope};
use acquaint_storage::{GroupId, Key, Read};
use serde_json::{Value, json};

use super::feed_reader::state;
use super::support::{
    assert_same, caller, comparable, ingest, lookup, open, state_as, try_ingest, until,
};

const GROUP: GroupId = GroupId::Anchors(0);

/// Sends messages of one browser, scattered over five days, with enough traits for overflow rows.
async fn send(node: &Node, source: &str, numbers: Range<i64>) {
    let message = |number: i64| {
        let time = Timestamp(1_767_225_600_000 + number * 7_919_000 % 432_000_000);
        json!({"type": "identify", "anonymousId": "b", "messageId": format!("{source}{number}"),
            "timestamp": time.to_string(), "context": {"page": "x".repeat(8_000)},
            "traits": {format!("{source}{}", number % 30): source.repeat(30)}})
    };
    let options = IngestOptions { source: Some(source.to_owned()), ..IngestOptions::default() };
    try_ingest(node, &numbers.map(message).collect::<Vec<_>>(), &options).await.unwrap();
}

fn rollups(node: &Node) -> BTreeMap<String, String> {
    state_as(node, |key, row| {
        let is_rollup = matches!(key, Key::Rollup { .. } | Key::RollupOverflow { .. });
        comparable(key, row).filter(|_| is_rollup)
    })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refold_gives_the_rollups_of_never_having_had_the_source() {
    let directories = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let (node, model) =
        (open(directories[0].path(), 1).await, open(directories[1].path(), 1).await);
    send(&node, "shop", 0..500).await;
    send(&node, "bot", 0..500).await;
    // The test proposes the pages itself, so that messages arrive between them.
    node.stop_workers().await;
    let (workspace, fact) = (caller(&node).workspace, FactId([1; 16]));
    let scope = RevokedScope::Statements("bot".to_owned());
    let change =
        |revoked| Some(RevokeStatements { workspace, scope: scope.clone(), fact, revoked });
    let (mut sent, within) = (500, Duration::from_secs(30));
    while sent < 560 {
        node.local.replica().refold(GROUP, change(true), within).await.unwrap();
        assert!(node.local.replica().has_refolds(GROUP).unwrap(), "the anchor takes several pages");
        if node.local.store().view().contains(&Key::RefoldSums { group: GROUP }).unwrap() {
            send(&node, "shop", sent..sent + 20).await;
            send(&node, "bot", sent..sent + 20).await;
            sent += 20;
        }
    }
    node.shutdown().await;
    drop(node);
    let node = open(directories[0].path(), 1).await;
    until("the refold", || !node.local.replica().has_refolds(GROUP).unwrap()).await;
    send(&model, "shop", 0..sent).await;
    assert_same(&rollups(&node), &rollups(&model), "revoked");

    // Each change interrupts the refold of the one before.
    for revoked in [false, false, false, true, true, true, false] {
        node.local.replica().refold(GROUP, change(revoked), within).await.unwrap();
    }
    until("the undo", || !node.local.replica().has_refolds(GROUP).unwrap()).await;
    send(&model, "bot", 0..sent).await;
    assert_same(&rollups(&node), &rollups(&model), "undone");
    node.shutdown().await;
    model.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_first_consents_of_a_group_are_ranked_by_their_certainty() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    let decision = |user: &str, id: &str, granted: bool, time: Option<&str>| -> Value {
        json!({"type": "track", "event": "Consent Updated", "userId": user, "messageId": id,
            "timestamp": time, "properties": {"purpose": "ads", "granted": granted}})
    };
    let time = Some("2026-01-01T00:00:00Z");
    let messages = [
        decision("tie", "a", false, time),
        decision("tie", "z", true, time),
        decision("list", "a", false, time),
        decision("list", "line-1", true, None),
        decision("plain", "a", true, time),
    ];
    ingest(&node, &messages).await;
    let check = async |expected: [bool; 3]| {
        for (user, expected) in ["tie", "list", "plain"].into_iter().zip(expected) {
            let profile = lookup(&node, &format!("user_id:{user}")).await.unwrap();
            assert_eq!(profile.consents.unwrap().iter().any(|one| one.granted), expected, "{user}");
        }
    };
    check([false, false, true]).await;
    state(&node, FactStatement::RevokeStatements { source: caller(&node).source, effect: None })
        .await;
    check([false; 3]).await;
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_vacated_anchor_has_no_profile_until_its_release() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    send(&node, "shop", 0..40).await;
    let (workspace, before) = (caller(&node).workspace, rollups(&node));
    let key = "anonymous_id:b".parse().unwrap();
    let anchor = node.local.workspace(workspace).unwrap().identifier_id(&key).unwrap();
    let is_known_after = async |change| {
        let command = AnchorsCommand::Hold(ChangeHold { workspace, anchor, change });
        node.local.propose(GROUP, &command).await.unwrap();
        until("the refold", || !node.local.replica().has_refolds(GROUP).unwrap()).await;
        node.local.catch_up().await.unwrap();
        lookup(&node, "anonymous_id:b").await.is_ok()
    };
    assert!(!is_known_after(HoldChange::Vacate).await);
    // Neither a sweep of retention nor an expiry ends the hold of an erasure.
    assert!(!is_known_after(HoldChange::Begin(Timestamp(0))).await);
    assert!(!is_known_after(HoldChange::Release).await);
    assert!(is_known_after(HoldChange::ReleaseVacated).await);
    assert_same(&rollups(&node), &before, "released");

    is_known_after(HoldChange::Begin(Timestamp(0))).await;
    let refolds = || node.local.store().view().get::<RefoldsRow>(&Key::Refolds { group: GROUP });
    until("the expiry", || refolds().unwrap().unwrap().sweeps.is_empty()).await;
    node.shutdown().await;
}
