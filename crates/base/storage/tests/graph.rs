//! The identity graph in the store gives the resolver the same answers as the one in memory.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::collections::{BTreeMap, BTreeSet};

use acquaint_identity::{
    Day, Effects, Evidence, EvidenceIdentifier, Fact, FactId, IdentifierId, Memory, Rank, Reader,
    Resolver, RowPrefix, Rules, Source, Statement, StrandId, Trust,
};
use acquaint_profile::WorkspaceId;
use acquaint_storage::{Batch, Graph, GroupId, PartitionDigest, PartitionId, Store, StoreOptions};
use proptest::prelude::*;

const GROUP: GroupId = GroupId::Identity(2);
const PARTITION: PartitionId = PartitionId { group: GROUP, workspace: WorkspaceId(9), epoch: 3 };
/// More steps than the few rows of a test can need.
const STEPS_MAX: usize = 10_000;
const NAMES: [(&str, bool); 3] = [("user_id", true), ("email", false), ("device_id", false)];

fn identifier(number: u8) -> EvidenceIdentifier {
    let value = format!("value-{number}");
    EvidenceIdentifier { id: IdentifierId([number; 16]), rank: Rank(number % 3), canonical: value }
}

fn evidence(numbers: &BTreeSet<u8>, day: u32) -> Evidence {
    let identifiers: Vec<_> = numbers.iter().map(|number| identifier(*number)).collect();
    let mut strand = [0; 16];
    numbers.iter().for_each(|number| strand[usize::from(*number) / 8] |= 1 << (number % 8));
    Evidence {
        strand: StrandId(strand),
        source: Source("key".to_owned()),
        revision: 0,
        trust: Trust::Server,
        anchor: identifiers[0].id,
        identifiers,
        alias: false,
        from_mail: false,
        days: BTreeSet::from([Day(day)]),
        first_names: BTreeMap::new(),
        birth_dates: BTreeMap::new(),
        identified_at: None,
    }
}

fn write(batch: &mut Batch<'_>, effects: &Effects) {
    PARTITION.write(effects.vertices.clone(), effects.writes.clone(), batch);
}

/// Does all pending work in both graphs and compares every decision.
fn drain(store: &Store, memory: &mut Memory, rules: &Rules) {
    for _ in 0..STEPS_MAX {
        let mut batch = store.batch(GROUP);
        let wanted = Resolver::new(&*memory, rules).step().unwrap();
        let found = Resolver::new(&Graph::new(&batch, PARTITION), rules).step().unwrap();
        assert_eq!(found, wanted);
        write(&mut batch, &found);
        memory.apply(wanted);
        batch.commit().unwrap();
        if !found.pending {
            return;
        }
    }
    panic!("work is pending after {STEPS_MAX} steps");
}

/// Applies evidence to both graphs, in batches of several commands, and compares every decision.
fn check(steps: &[(BTreeSet<u8>, u32)]) {
    let dir = tempfile::tempdir().unwrap();
    let mut options = StoreOptions::new(dir.path());
    options.sync = false;
    let store = Store::open(&options).unwrap();
    let (mut rules, mut memory) = (Rules::standard(&NAMES), Memory::default());
    // A small limit leaves work for later steps after most commands.
    rules.work_max = 2;
    for commands in steps.chunks(3) {
        let mut batch = store.batch(GROUP);
        for (numbers, day) in commands {
            let new = [evidence(numbers, *day)];
            let wanted = Resolver::new(&memory, &rules).observe(&new).unwrap();
            let found =
                Resolver::new(&Graph::new(&batch, PARTITION), &rules).observe(&new).unwrap();
            assert_eq!(found, wanted);
            write(&mut batch, &found);
            memory.apply(wanted);
        }
        batch.commit().unwrap();
    }
    drain(&store, &mut memory, &rules);
    let fact = Fact {
        id: FactId([1; 16]),
        statement: Statement::NeverLink(identifier(0), identifier(1)),
        author: "a".to_owned(),
        reason: "b".to_owned(),
        at_ms: 1,
    };
    let view = store.view();
    let graph = Graph::new(&view, PARTITION);
    let (stored, in_memory) = (Resolver::new(&graph, &rules), Resolver::new(&memory, &rules));
    assert_eq!(stored.fact(&fact).unwrap(), in_memory.fact(&fact).unwrap());
    for number in 0..12 {
        let one = identifier(number);
        let vertex = rules.matching.key_of(one.rank, &one.canonical).vertex;
        assert_eq!(stored.lookup(vertex).unwrap(), in_memory.lookup(vertex).unwrap());
        for prefix in [
            RowPrefix::Links(vertex),
            RowPrefix::Identifiers(vertex),
            RowPrefix::EvidenceUnder(vertex),
            RowPrefix::Evidence,
            RowPrefix::VertexEvidence(vertex),
            RowPrefix::Profiles,
            RowPrefix::Vertices,
            RowPrefix::Members(vertex),
            RowPrefix::AllMembers,
            RowPrefix::AllCandidates,
            RowPrefix::Attributions,
            RowPrefix::CoOccurrences(vertex),
            RowPrefix::PendingOf(vertex.0),
        ] {
            check_pages(&graph, &memory, &prefix);
        }
    }
    for (numbers, day) in steps {
        let Evidence { anchor, strand, .. } = evidence(numbers, *day);
        let found = graph.evidence_of(anchor, strand, 2).unwrap();
        assert!(found.len() == 1 && found == memory.evidence_of(anchor, strand, 2).unwrap());
    }
    let found = PartitionDigest::of(&graph).unwrap();
    assert_eq!(found, PartitionDigest::of(&memory).unwrap());
    assert!(!found.pending);
    // Other workspaces, groups and epochs contain none of the rows.
    for partition in [
        PartitionId { workspace: WorkspaceId(8), ..PARTITION },
        PartitionId { group: GroupId::Identity(1), ..PARTITION },
        PartitionId { epoch: 4, ..PARTITION },
    ] {
        let other = Graph::new(&view, partition);
        assert_eq!(other.scan(&RowPrefix::Vertices, None, 10).unwrap(), []);
    }
    check_revoked(&store, &mut memory, &rules);
}

/// After its only source is revoked, the graph is empty and the evidence is kept as withheld.
fn check_revoked(store: &Store, memory: &mut Memory, rules: &Rules) {
    let source = Source("key".to_owned());
    let fact = Fact {
        id: FactId([2; 16]),
        statement: Statement::Revoke(source.clone()),
        author: "a".to_owned(),
        reason: "b".to_owned(),
        at_ms: 2,
    };
    let mut batch = store.batch(GROUP);
    let wanted = Resolver::new(&*memory, rules).fact(&fact).unwrap().unwrap();
    let found = Resolver::new(&Graph::new(&batch, PARTITION), rules).fact(&fact).unwrap().unwrap();
    assert_eq!(found, wanted);
    write(&mut batch, &found);
    memory.apply(wanted);
    batch.commit().unwrap();
    drain(store, memory, rules);
    let view = store.view();
    let graph = Graph::new(&view, PARTITION);
    for prefix in [RowPrefix::Withheld(source.id()), RowPrefix::AllWithheld] {
        check_pages(&graph, memory, &prefix);
        assert!(!graph.scan(&prefix, None, 1).unwrap().is_empty());
    }
    assert_eq!(graph.scan(&RowPrefix::Vertices, None, 1).unwrap(), []);
}

fn check_pages(
    graph: &impl Reader<Error = acquaint_storage::Error>,
    memory: &Memory,
    prefix: &RowPrefix,
) {
    let mut after = None;
    loop {
        let page = graph.scan(prefix, after.as_ref(), 2).unwrap();
        assert_eq!(
            page,
            memory.scan(prefix, after.as_ref(), 2).unwrap(),
            "{prefix:?} after {after:?}"
        );
        match page.last() {
            Some((last, _)) => after = Some(*last),
            None => return,
        }
    }
}

/// One repair finishes the tasks of all three vertices, which an earlier command has left.
#[test]
fn no_task_is_left_after_the_last_step() {
    check(&[(BTreeSet::from([2, 5, 8]), 0)]);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 20, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn the_stored_graph_is_the_graph_in_memory(
        steps in prop::collection::vec((prop::collection::btree_set(0..12u8, 1..4), 0..4u32), 1..20),
    ) {
        check(&steps);
    }
}
