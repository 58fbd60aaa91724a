//! The layout against a map of rows: reads, spills, snapshots and conversions.

#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::path::Path;

use acquaint_identity::{KeyId, Rank, RowKey};
use acquaint_profile::{Day, IdentifierId, StrandId, Timestamp, WorkspaceId};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use rocksdb::{DB, IteratorMode, SstFileWriter, WriteBatch};

use super::Pack;
use crate::keys::FORMAT_MARKER_KEY;
use crate::store::engine::{self, FAMILIES, FLAT, META, PACKS, family};
use crate::store::format_marker::FormatMarker;
use crate::*;

pub(super) type Model = BTreeMap<Vec<u8>, Vec<u8>>;
pub(super) type Changes = Vec<(Key, Option<Vec<u8>>)>;

pub(super) const ANCHORS: GroupId = GroupId::Anchors(0);
pub(super) const TABLES: u8 = 12;

pub(super) fn key(table: u8, scope: u8, id: u8, number: u8) -> Key {
    let (slot, workspace) = (Slot::new(u16::from(scope) * 255).unwrap(), WorkspaceId(1));
    let (anchor, vertex, other) = (IdentifierId([id; 16]), KeyId([id; 16]), [number; 16]);
    let (time, row, strand) = (Timestamp(number.into()), InteractionId(other), StrandId(other));
    let graph = |row| Key::identity(GroupId::Identity(0), workspace, u32::from(scope) + 1, row);
    match table {
        0 => Key::Interaction { slot, workspace, anchor, time, row },
        1 => Key::Seen { slot, workspace, anchor, message: MessageHash(other), strand: None },
        2 => {
            Key::Rollup { slot, workspace, anchor, day: u32::from(number).checked_sub(1).map(Day) }
        }
        3 => Key::Strand { slot, workspace, anchor, strand },
        4 => Key::StrandInteraction { slot, workspace, anchor, strand, time, row },
        5 => Key::RollupOverflow { slot, workspace, anchor, day: None },
        6 => graph(RowKey::Vertex { vertex }),
        7 => graph(RowKey::Link { vertex, rank: Rank(1), neighbour: KeyId(other) }),
        8 => graph(RowKey::Identifier { id: acquaint_identity::IdentifierId(anchor.0) }),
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

pub(super) fn options(path: &Path) -> StoreOptions {
    StoreOptions { sync: false, ..StoreOptions::new(path) }
}

pub(super) fn stage<'a>(store: &'a Store, model: &mut Model, changes: Changes) -> Batch<'a> {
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

pub(super) fn check(rows: &impl Read, model: &Model, ranges: &[(KeyRange, bool, usize)]) {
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

/// A store of format 1, which has the first `families` column families.
fn write_flat(path: &Path, model: &Model, families: usize) -> DB {
    let db = DB::open_cf(&engine::database_options(), path.join("db"), &FAMILIES[..families]);
    let (db, marker) = (db.unwrap(), FormatMarker { format: 1, ..FormatMarker::ours() });
    db.put_cf(family(&db, META).unwrap(), FORMAT_MARKER_KEY, codec::encode(&marker)).unwrap();
    for (key, value) in model {
        db.put_cf(family(&db, FLAT).unwrap(), key, value).unwrap();
    }
    db
}

/// Rows of every table. Those of one id spill.
fn sample() -> Model {
    let keys = every_key().into_iter().map(|key| key.encode());
    keys.map(|key| (key.clone(), key.repeat(if key.contains(&7) { 40 } else { 1 }))).collect()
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
    fn a_converted_store_is_a_map_of_rows_and_ends_without_records(
        first in any_changes(),
        batches in prop::collection::vec(any_changes(), 4),
        ranges in prop::collection::vec(any_range(), 40),
    ) {
        let directory = tempfile::tempdir().unwrap();
        let first = first.into_iter().filter_map(|(key, value)| Some((key.encode(), value?)));
        let mut model: Model = first.collect();
        write_flat(directory.path(), &model, 4);
        let store = Store::open(&options(directory.path())).unwrap();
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
fn a_small_anchor_is_one_record_and_a_kiosk_keeps_a_small_head() {
    let directory = tempfile::tempdir().unwrap();
    let store = Store::open(&options(directory.path())).unwrap();
    for number in 0..=255 {
        let changes = (1..=4).map(|table| (key(table, 0, 7, number), Some(vec![number; 50])));
        stage(&store, &mut Model::new(), changes.collect()).commit().unwrap();
        assert!(number > 2 || store.count_records().unwrap() == 1);
    }
    let mut packs = store.db().iterator_cf(family(store.db(), PACKS).unwrap(), IteratorMode::Start);
    let (key, record) = packs.next().unwrap().unwrap();
    let head = Pack::decode(&key, &record).unwrap();
    assert_eq!(head.rows().map(|row| row.value).collect::<Vec<_>>(), [[0; 50]], "the total");
    assert_eq!(store.count_records().unwrap(), 4 * 256);
}

#[test]
fn an_interrupted_conversion_begins_again() {
    for families in 4..=FAMILIES.len() {
        let (directory, model) = (tempfile::tempdir().unwrap(), sample());
        let db = write_flat(directory.path(), &model, families);
        for name in &FAMILIES[4..families] {
            db.put_cf(family(&db, name).unwrap(), b"\0\0 of another attempt", b"").unwrap();
        }
        drop(db);
        check(&Store::open(&options(directory.path()).read_only()).unwrap().view(), &model, &[]);
        for _ in 0..2 {
            let store = Store::open(&options(directory.path())).unwrap();
            check(&store.view(), &model, &[]);
            assert_eq!(store.property(FLAT, "rocksdb.total-sst-files-size").unwrap(), Some(0));
        }
    }
}

#[test]
fn a_conversion_resumes_at_each_place_of_its_progress() {
    let noise = |number: u32| xxhash_rust::xxh3::xxh3_64(&number.to_le_bytes()).to_le_bytes();
    let large = Vec::from_iter((0..5_000).flat_map(noise));
    let mut model = sample();
    model.values_mut().step_by(2).for_each(|value| value.clone_from(&large));
    let whole = tempfile::tempdir().unwrap();
    drop(write_flat(whole.path(), &model, FAMILIES.len()));
    let store = Store::open(&options(whole.path())).unwrap();
    // The log of the database has the batches of the conversion, each with its progress.
    let updates = store.db().get_updates_since(model.len() as u64).unwrap();
    let batches = Vec::from_iter(updates.map(|update| update.unwrap().1));
    let has_progress = |batch: &WriteBatch| batch.data().windows(10).any(|at| at == b"conversion");
    let batches = Vec::from_iter(batches.into_iter().take_while(has_progress));
    assert!(batches.len() >= 3, "{}", batches.len());
    for written in 1..=batches.len() {
        let directory = tempfile::tempdir().unwrap();
        let db = write_flat(directory.path(), &model, FAMILIES.len());
        for batch in &batches[..written] {
            db.write(WriteBatch::from_data(batch.data())).unwrap();
        }
        // A conversion that began again would write this first row.
        let first = model.first_key_value().unwrap().0;
        db.put_cf(family(&db, FLAT).unwrap(), first, b"changed").unwrap();
        drop(db);
        let resumed = Store::open(&options(directory.path())).unwrap();
        check(&resumed.view(), &model, &[]);
        assert_eq!(resumed.count_records().unwrap(), store.count_records().unwrap());
    }
}

#[test]
fn a_conversion_without_space_leaves_the_store_to_the_earlier_program() {
    let directory = tempfile::tempdir().unwrap();
    write_flat(directory.path(), &sample(), 4);
    let mut options = options(directory.path());
    options.disk_space_probe = DiskSpaceProbe::new(|_| Ok((1 << 30) + 100));
    assert!(matches!(Store::open(&options), Err(Error::NoSpaceToConvert { .. })));
    let found = DB::list_cf(&engine::database_options(), directory.path().join("db")).unwrap();
    assert_eq!(found.len(), 4, "{found:?}");
}

#[test]
fn snapshots_of_both_formats_replace_the_rows_of_their_group() {
    let (directory, slot_map) = (tempfile::tempdir().unwrap(), SlotMap::new(1));
    let mut model = sample();
    model.retain(|key, _| key[0] >> 4 & 1 == 0);
    let (path, defaults) = (directory.path().join("flat.sst"), engine::database_options());
    let mut table = SstFileWriter::create(&defaults);
    table.open(&path).unwrap();
    model.iter().for_each(|(key, value)| table.put(key, value).unwrap());
    table.finish().unwrap();
    let content = std::fs::read(path).unwrap();
    let (name, crc32) = ("000000.sst".to_owned(), crc32fast::hash(&content));
    let file = SnapshotFile { name, bytes: content.len() as u64, crc32, rows: model.len() as u64 };
    let manifest =
        Manifest { group: ANCHORS, slot_map, applied: None, membership: None, files: vec![file] };

    let [first, second] = ["first", "second"].map(|name| {
        let store = Store::open(&options(&directory.path().join(name))).unwrap();
        let replaced = (0..6).map(|table| (key(table, 0, 7, 9), Some(vec![1; 1_500])));
        stage(&store, &mut Model::new(), replaced.collect()).commit().unwrap();
        stage(&store, &mut model, vec![(key(6, 0, 7, 0), Some(vec![1]))]).commit().unwrap();
        store
    });
    let incoming = first.receive(manifest).unwrap();
    incoming.write(0, 0, &content).unwrap();
    first.install(&incoming.finish().unwrap()).unwrap();
    check(&first.view(), &model, &[]);
    let folder = first.snapshot_dir(ANCHORS, "packed");
    second
        .install(&first.checkpoint().unwrap().export(ANCHORS, &slot_map, &folder).unwrap())
        .unwrap();
    check(&second.view(), &model, &[]);
}
