//! Replicas of different programs compute the same rollups, because each interaction names the
//! version of the function.
#![allow(clippy::disallowed_methods, reason = "the test compares with the functions themselves")]

use std::cell::RefCell;
use std::collections::BTreeMap;

use acquaint_node::Node;
use acquaint_profile::reading::Edition;
use acquaint_profile::{
    Flags, Identifier, Identifiers, Interaction, Kind, Monoid, Namespaces, Rollup, Timestamp, Trust,
};
use acquaint_replica::members::COMMANDS;
use acquaint_replica::rollups::{indexed, rollup_of};
use acquaint_storage::row::{InteractionRow, ReadingRow, RollupRow, SettingRow};
use acquaint_storage::{GroupId, Key, codec};

use super::support::{ingest, lookup, open, state_as, track};

/// A later version of the function, which only exists in these tests.
pub(crate) const LATER: u16 = acquaint_storage::command::COMMANDS + 1;

/// It writes the names of events in capital letters.
pub(crate) fn later(interaction: &Interaction) -> Rollup {
    let event = interaction.event.as_ref().map(|event| event.to_uppercase());
    Rollup::of(&Interaction { event, ..interaction.clone() })
}

/// Compares the stored rollups with the sum of the stored interactions. Returns this sum.
fn sum_of_interactions(node: &Node) -> Rollup {
    let (single, stored) = (RefCell::new(Rollup::empty()), RefCell::new(Rollup::empty()));
    state_as(node, |key, value| {
        match key {
            Key::Interaction { .. } => {
                let row: InteractionRow = codec::decode(value).unwrap();
                let rules = ReadingRow { edition: Edition::Second, ..ReadingRow::default() };
                let (own, _) = indexed(&row.interaction, Some(&rules)).unwrap();
                single.borrow_mut().merge(&own);
            }
            Key::Rollup { day: None, .. } | Key::RollupOverflow { day: None, .. } => {
                let row: RollupRow = codec::decode(value).unwrap();
                stored.borrow_mut().merge(&row.rollup);
            }
            _ => {}
        }
        None
    });
    assert_eq!(single, stored);
    single.into_inner()
}

#[tokio::test(flavor = "multi_thread")]
async fn messages_have_the_newest_version_that_every_node_knows() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 2).await;
    let events = |rollup: &Rollup| rollup.events.entries.keys().cloned().collect::<Vec<_>>();
    ingest(&node, &[track("m1", "u1", "Seen")]).await;
    // This program knows the later version, and others in the cluster may not.
    assert_eq!(events(&sum_of_interactions(&node)), ["Seen"]);

    let mut batch = node.local.store().batch(GroupId::Registry);
    let key = Key::Setting { name: COMMANDS.to_owned() };
    batch.put(&key, &SettingRow::Commands(LATER));
    batch.commit().unwrap();
    ingest(&node, &[track("m2", "u1", "Seen"), track("m1", "u1", "Seen")]).await;
    // Stored interactions keep their version.
    assert_eq!(events(&sum_of_interactions(&node)), ["SEEN", "Seen"]);
    let profile = lookup(&node, "user_id:u1").await.unwrap();
    assert_eq!(profile.events.map(|events| events.len()), Some(2));
    node.shutdown().await;
}

#[test]
fn an_unknown_version_is_an_error_that_says_what_to_do() {
    let namespaces = Namespaces::builtin();
    let user = Identifier::parse(namespaces.get("user_id").unwrap().1, "u1").unwrap();
    let interaction = |version| Interaction {
        message_id: "m1".parse().unwrap(),
        kind: Kind::Track,
        event: Some("Seen".to_owned()),
        channel: "web".parse().unwrap(),
        time: Timestamp(1),
        received: Timestamp(1),
        identifiers: Identifiers::new(&namespaces, vec![user.clone()]).unwrap(),
        traits: BTreeMap::new(),
        properties: BTreeMap::new(),
        context: BTreeMap::new(),
        source: "web".to_owned(),
        trust: Trust::Server,
        flags: Flags::ID_DERIVED.with_rollup_version(version),
    };
    assert_eq!(rollup_of(&interaction(1)).unwrap(), Rollup::of(&interaction(1)));
    let error = rollup_of(&interaction(9)).unwrap_err().to_string();
    assert!(error.contains("version 9") && error.contains("start a newer program"), "{error}");
}
