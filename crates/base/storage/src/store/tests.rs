//! The column families together against one map: reads, writes and loads.

#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::path::Path;

use acquaint_identity::{KeyId, Rank, RowKey};
use acquaint_profile::{IdentifierId, StrandId, Timestamp, WorkspaceId};
use bytes::Bytes;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use crate::*;

type Model = BTreeMap<Vec<u8>, Vec<u8>>;
type Changes = Vec<(Key, Option<Vec<u8>>)>;

const ANCHORS: GroupId = GroupId::Anchors(0);
const TABLES: u8 = 12;

fn key(table: u8, scope: u8, id: u8, number: u8) -> Key {
    let (slot, workspace) = (Slot::new(u16::from(scope) * 255).unwrap(), WorkspaceId(1));
    let (anchor, vertex, other) = (IdentifierId([id; 16]), KeyId([id; 16]), [number; 16]);
    let (time, row, strand) = (Timestamp(number.into()), InteractionId(other), StrandId(other));
    let graph = |row| Key::identity(GroupId::Identity(0), workspace, u32::from(scope) + 1, row);
    match table {
        0 => Key::Interaction { slot, workspace, anchor, time, row },
        1 => Key::Seen { slot, workspace, anchor, message: MessageHash(other), strand: None },
        2 => Key::Head { slot, workspace, anchor },
        3 => Key::Strand { slot, workspace, anchor, strand },
        4 => Key::StrandInteraction { slot, workspace, anchor, strand, time, row },
        5 => Key::RollupOverflow { slot, workspace, anchor, day: None },
        6 => Key::Vertex { group: GroupId::Identity(0), workspace, epoch: 1, vertex },
        7 => graph(RowKey::Link { vertex, rank: Rank(1), neighbour: KeyId(other) }),
        8 => graph(RowKey::Spelling { id: acquaint_identity::IdentifierId(anchor.0) }),
        9 => graph(RowKey::Candidate { vertex, other: KeyId(other) }),
        10 => Key::Outbox { group: ANCHORS, index: id.into(), seq: number.into() },
        _ => Key::Node { node: number.into() },
    }
}

fn any_key() -> impl Strategy<Value = Key> {
    let id = prop::sample::select(&[0, 7, 255][..]);
    (0..TABLES, 0..2_u8, id, 0..4_u8).prop_map(|(a, b, c, d)| key(a, b, c, d))
}

fn any_changes() -> impl Strategy<Value = Changes> {
    let bytes = prop::sample::select(&[2, 2, 127, 600, 900, 5_000][..]);
    let value = (bytes, 0..2_u8).prop_map(|(bytes, byte)| vec![byte; bytes]);
    prop::collection::vec((any_key(), prop::option::weighted(0.7, value)), 1..150)
}

fn any_range() -> impl Strategy<Value = (KeyRange, bool, usize)> {
    let bound = || {
        let bytes = prop::sample::select(&[0, 2, 3, 7, 11, 12, 23, 24, 28, 99, 99][..]);
        (any_key(), bytes).prop_map(|(key, bytes)| key.encode().into_iter().take(bytes).collect())
    };
    let between =
        |(a, b): (Vec<u8>, Vec<u8>)| KeyRange { from: a.clone().min(b.clone()), to: a.max(b) };
    let range = prop_oneof![
        bound().prop_map(KeyRange::with_prefix),
        (bound(), bound()).prop_map(between),
        (any_key(), 0..29_usize, any::<bool>()).prop_map(|(key, bytes, is_after)| {
            let range = KeyRange::with_prefix(key.encode().into_iter().take(bytes).collect());
            if is_after { range.after(&key) } else { range.before(&key) }
        }),
    ];
    (range, any::<bool>(), prop::sample::select(&[1, 3, usize::MAX][..]))
}

fn options(path: &Path) -> StoreOptions {
    StoreOptions { sync: false, ..StoreOptions::new(path) }
}

fn stage<'a>(store: &'a Store, model: &mut Model, changes: Changes) -> Batch<'a> {
    let mut batch = store.batch(ANCHORS);
    for (key, value) in changes {
        model.remove(&key.encode());
        model.extend(value.clone().map(|value| (key.encode(), value)));
        batch.set_bytes(&key, value);
    }
    batch
}

fn every_key() -> Vec<Key> {
    let ids = (0..TABLES).flat_map(|table| [0, 7, 255].map(|id| (table, id)));
    ids.flat_map(|(table, id)| (0..8).map(move |n| key(table, n % 2, id, n / 2))).collect()
}

fn check(rows: &impl Read, model: &Model, ranges: &[(KeyRange, bool, usize)]) {
    let all = (KeyRange::with_prefix(Vec::new()), true, usize::MAX);
    for (range, is_ascending, limit) in ranges.iter().chain([&all]) {
        let mut wanted: Vec<_> = model.clone().into_iter().collect();
        wanted.retain(|(key, _)| (&range.from..&range.to).contains(&key));
        let order = if *is_ascending { Order::Ascending } else { Order::Descending };
        if !is_ascending {
            wanted.reverse();
        }
        wanted.truncate(*limit);
        assert!(rows.scan_bytes(range, order, *limit).unwrap() == wanted, "{range:?} {order:?}");
    }
    for key in every_key() {
        let found = rows.get_bytes(&key, |bytes| Ok(bytes.to_vec())).unwrap();
        assert!(found.as_ref() == model.get(&key.encode()), "{key}");
    }
}

/// Loads rows in pages of three.
fn load<'a>(
    store: &Store,
    rows: impl IntoIterator<Item = (&'a Vec<u8>, &'a Vec<u8>)>,
) -> Result<(), Error> {
    let row =
        |(key, value): (&Vec<u8>, &Vec<u8>)| (Bytes::from(key.clone()), Bytes::from(value.clone()));
    let rows = Vec::from_iter(rows.into_iter().map(row));
    store.load_rows(rows.chunks(3).map(|page| Ok(page.to_vec())))
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 24,
        rng_seed: RngSeed::Fixed(64),
        max_shrink_iters: 32,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_loaded_store_is_a_map_of_rows_and_ends_without_records(
        first in any_changes(),
        batches in prop::collection::vec(any_changes(), 4),
        ranges in prop::collection::vec(any_range(), 40),
    ) {
        let directory = tempfile::tempdir().unwrap();
        let first = first.into_iter().filter_map(|(key, value)| Some((key.encode(), value?)));
        let mut model: Model = first.collect();
        let store = Store::open(&options(directory.path())).unwrap();
        load(&store, &model).unwrap();
        for (number, changes) in batches.into_iter().enumerate() {
            let (view, before) = (store.view(), model.clone());
            let batch = stage(&store, &mut model, changes);
            check(&batch, &model, &ranges);
            batch.commit().unwrap();
            if number == 1 {
                store.shrink().unwrap();
            }
            check(&view, &before, &ranges);
            let keys = every_key();
            let wanted = keys.iter().map(|key| model.get(&key.encode()).cloned());
            prop_assert!(wanted.eq(store.view().multi_get_encoded(&keys).unwrap()));
        }
        for keys in every_key().chunks(5) {
            let changes = keys.iter().map(|key| (key.clone(), None)).collect();
            stage(&store, &mut model, changes).commit().unwrap();
        }
        prop_assert_eq!(store.count_records().unwrap(), 0);
    }
}

#[test]
fn a_cached_history_is_that_of_its_view_and_needs_no_disk() {
    let directory = tempfile::tempdir().unwrap();
    let store = Store::open(&options(directory.path())).unwrap();
    let (workspace, anchor) = (WorkspaceId(1), IdentifierId([7; 16]));
    let write = |number: u8, bytes: Option<usize>| {
        let (time, row) = (Timestamp(number.into()), InteractionId([number; 16]));
        let key = Key::Interaction { slot: Slot::of(&anchor), workspace, anchor, time, row };
        let changes = vec![(key, bytes.map(|bytes| vec![1; bytes]))];
        stage(&store, &mut Model::new(), changes).commit().unwrap();
    };
    let history = |view: &View<'_>, limit: usize| {
        let mut rows = Vec::new();
        let read = view.history(workspace, &anchor, |key, value| {
            rows.push((key.to_vec(), value.to_vec()));
            if rows.len() < limit { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        });
        read.map(|()| rows).unwrap()
    };
    let range = KeyRange::interactions_between(workspace, &anchor, None, None);
    let changes = [(5, Some(9)), (3, Some(9)), (4, Some(20_000)), (4, None), (5, Some(2))];
    for (number, bytes) in changes {
        let before = store.view();
        write(number, bytes);
        for limit in [1, 9, 9, 1] {
            for view in [&before, &store.view()] {
                let stored = view.scan_bytes(&range, Order::Ascending, limit).unwrap();
                assert!(history(view, limit) == stored, "{number} {bytes:?} {limit}");
            }
        }
    }
    store.flush().unwrap();
    let mut view = store.view();
    view.limit(ReadBudget { bytes_max: 1_000, memory_only: true, cancelled: None });
    assert!(view.scan_bytes(&range, Order::Ascending, 9).is_err());
    assert_eq!(history(&view, 9).len(), 2);
}

#[test]
fn a_load_refuses_rows_that_are_not_in_order() {
    let directory = tempfile::tempdir().unwrap();
    let store = Store::open(&options(directory.path())).unwrap();
    let model = Model::from([0, 7].map(|id| (key(2, 0, id, 0).encode(), vec![1])));
    let error = load(&store, model.iter().rev()).unwrap_err();
    assert!(error.to_string().ends_with("not in order"), "{error}");
}
