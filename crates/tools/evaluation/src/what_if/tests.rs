//! The effect of other rules on a small set of evidence.

#![allow(clippy::unwrap_used)]

use acquaint_identity::{Evidence, EvidenceIdentifier};

use super::*;
use crate::fixtures::{self, identifier, seen};

const NAMESPACES: [(&str, bool); 5] = [
    ("user_id", true),
    ("email", false),
    ("social", false),
    ("phone", false),
    ("anonymous_id", false),
];

/// An identifier written `u:ada`, by the first letter of its namespace.
fn named(text: &str) -> EvidenceIdentifier {
    let (namespace, value) = text.split_once(':').unwrap();
    let rank = "uespa".find(namespace).unwrap();
    identifier(u8::try_from(rank).unwrap(), value)
}

fn together(identifiers: &str, days: &[u32]) -> Evidence {
    let identifiers: Vec<EvidenceIdentifier> = identifiers.split(' ').map(named).collect();
    seen(&identifiers, days.iter().copied())
}

/// Ada: an address with two social accounts, each with a browser. Bob and Eve: two logins with one
/// phone, Bob on most days.
fn evidence() -> Vec<Evidence> {
    vec![
        together("e:ada@example.org s:ada-1", &[1, 2, 3]),
        together("e:ada@example.org s:ada-2", &[4, 5]),
        together("s:ada-1 a:browser-1", &[1]),
        together("s:ada-2 a:browser-2", &[4]),
        together("u:bob p:+12025550101", &[1, 3, 5, 7, 9]),
        together("u:eve p:+12025550101", &[2, 6]),
    ]
}

fn effect(live: &str, new: &str) -> WhatIfReport {
    let parse = |text: &str| Rules::parse(text, &NAMESPACES).unwrap();
    let mut live = fixtures::live(parse(live), evidence());
    let before = in_memory::partition(&live.rules, &live.evidence, &live.facts).unwrap();
    let digest = infallible(PartitionDigest::of(&before)).digest;
    live.partition.digest = HEXLOWER.encode(&digest);
    what_if(&live, &parse(new), 10).unwrap()
}

/// One social account beside an address, no more.
const LOW_CAP: &str = "[kinds.mailbox.neighbours_max]\nsocial = 1\n";

#[test]
fn the_same_rules_change_nothing() {
    let report = effect("", "[ratios]\nowner_dominance = 4\n");
    assert_eq!(report.rules, []);
    assert_eq!(report.agreement, Agreement::Same);
    assert_eq!(report.merges, MergesReport { profiles: 0, of: 0 });
    assert_eq!(report.splits, SplitsReport { profiles: 0, into: 0 });
    assert_eq!((report.moves, report.examples), (vec![], vec![]));
    assert_eq!((report.before.profiles, report.after.profiles), (3, 3));
    assert_eq!(report.before.identifiers, 8);
}

#[test]
fn a_lower_cap_splits_and_names_the_refusing_predicate() {
    let report = effect("", LOW_CAP);
    assert_eq!(report.rules.len(), 1);
    assert_eq!(report.splits, SplitsReport { profiles: 1, into: 3 });
    assert_eq!(report.merges, MergesReport { profiles: 0, of: 0 });
    // The browsers follow their accounts.
    assert_eq!(report.moves, []);
    assert_eq!((report.before.profiles, report.after.profiles), (3, 5));
    assert_eq!(report.before.largest_by_people[0].people, 3);
    assert_eq!(report.before.largest_by_identifiers[0].identifiers, 5);
    assert_eq!(report.after.largest_by_people[0].people, 1);
    let [Example::Split { profile, into, refused_by, .. }] = report.examples.as_slice() else {
        panic!("{:?}", report.examples);
    };
    assert_eq!(profile, "email:ada@example.org");
    assert_eq!(into.len(), 3);
    assert_eq!(
        refused_by.as_deref().unwrap(),
        "hub: email:ada@example.org was seen with 2 of social, at most 1 may link"
    );
}

#[test]
fn a_higher_cap_merges_and_names_the_weakest_link() {
    let report = effect(LOW_CAP, "");
    assert_eq!(report.merges, MergesReport { profiles: 1, of: 3 });
    assert_eq!(report.splits, SplitsReport { profiles: 0, into: 0 });
    let [Example::Merge { profile, of, weakest }] = report.examples.as_slice() else {
        panic!("{:?}", report.examples);
    };
    assert_eq!((profile.as_str(), of.len()), ("email:ada@example.org", 3));
    let link = weakest.as_ref().unwrap();
    assert!(link.a.starts_with("email:") || link.b.starts_with("email:"), "{link:?}");
    assert_eq!(link.rule, "seen together, tier 2");
}

#[test]
fn an_asset_moves_when_its_owner_changes() {
    let report = effect("", "[ratios]\nowner_dominance = 2\n");
    assert_eq!(
        report.moves,
        [MovesReport { before: Ownership::Shared, after: Ownership::OnePerson, identifiers: 1 }]
    );
    assert_eq!((report.before.assets_shared, report.after.assets_shared), (1, 0));
    let [Example::Move { identifier, owners_after, .. }] = report.examples.as_slice() else {
        panic!("{:?}", report.examples);
    };
    assert_eq!(identifier, "phone:+12025550101");
    assert_eq!(owners_after, &["user_id:bob"]);
    let back = effect("[ratios]\nowner_dominance = 2\n", "");
    let [Example::Move { owners_before, refused_by, .. }] = back.examples.as_slice() else {
        panic!("{:?}", back.examples);
    };
    assert_eq!(owners_before, &["user_id:bob"]);
    assert_eq!(refused_by.as_deref().unwrap(), "shared: several people use phone:+12025550101");
}

#[test]
fn examples_alternate_between_kinds_and_are_reproducible() {
    let both = format!("{LOW_CAP}[ratios]\nowner_dominance = 2\n");
    let (one, two) = (effect("", &both), effect("", &both));
    assert_eq!(one.examples, two.examples);
    assert!(matches!(one.examples.as_slice(), [Example::Split { .. }, Example::Move { .. }]));
}

#[test]
fn a_partition_of_another_version_is_reported() {
    let mut live = fixtures::live(Rules::standard(&NAMESPACES), evidence());
    assert_eq!(what_if(&live, &live.rules, 1).unwrap().agreement, Agreement::Differs);
    live.partition.pending = true;
    let pending = what_if(&live, &live.rules, 1).unwrap();
    assert_eq!(pending.agreement, Agreement::Pending);
}
