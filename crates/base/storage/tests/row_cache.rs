//! Reads of the rows that pass a cache, compared with what was written.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use acquaint_identity::{RowKey, SourceId};
use acquaint_profile::{IdentifierId, WorkspaceId};
use acquaint_storage::row::StoredBytesRow as Number;
use acquaint_storage::{Error, GroupId, Key, Read, ReadBudget, Slot, Store, StoreOptions};
use proptest::prelude::*;
use tempfile::TempDir;

const GROUP: GroupId = GroupId::Anchors(0);
const KEYS: usize = 8;

fn open() -> (TempDir, Store, [Key; KEYS]) {
    let directory = tempfile::tempdir().unwrap();
    let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
    let (workspace, identity) = (WorkspaceId(1), GroupId::Identity(0));
    let head = |byte| {
        let anchor = IdentifierId([byte; 16]);
        Key::Head { slot: Slot::of(&anchor), workspace, anchor }
    };
    let of_graph = |row| Key::identity(identity, workspace, 1, row);
    let keys = [
        head(0),
        head(1),
        head(2),
        Key::StoredBytes { group: GROUP, workspace },
        Key::Watermark { identity, from: GROUP },
        of_graph(RowKey::Epochs),
        of_graph(RowKey::PendingCount),
        of_graph(RowKey::Revoked { source: SourceId([1; 16]) }),
    ];
    (directory, store, keys)
}

fn write(store: &Store, keys: &[Key], row: Option<Number>) -> Result<(), Error> {
    let mut batch = store.batch(GROUP);
    for key in keys {
        match &row {
            Some(row) => batch.put(key, row),
            None => batch.delete(key),
        }
    }
    batch.commit()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 16, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn every_view_reads_the_rows_of_its_time(
        steps in prop::collection::vec((0..6, 0..KEYS, any::<Option<u64>>(), 0..3_usize), 300),
    ) {
        let (_directory, store, keys) = open();
        let mut model = [None; KEYS];
        let mut views = [(); 3].map(|()| (store.view(), model));
        for (step, key, value, number) in steps {
            let (view, then) = &views[number];
            match step {
                0 => {
                    model[key] = value.map(|bytes| Number { bytes });
                    write(&store, &keys[key..=key], model[key]).unwrap();
                }
                1 => views[number] = (store.view(), model),
                2 => prop_assert_eq!(view.get(&keys[key]).unwrap(), then[key]),
                3 => prop_assert_eq!(view.multi_get(&keys).unwrap(), then.to_vec()),
                _ => {
                    let batch = store.batch(GROUP);
                    prop_assert_eq!(batch.get(&keys[key]).unwrap(), model[key]);
                }
            }
        }
    }
}

#[test]
fn a_reader_beside_a_writer_sees_whole_batches_in_order() {
    let (_directory, store, keys) = open();
    std::thread::scope(|scope| {
        let writer = scope.spawn(|| {
            for bytes in 0..20_000 {
                write(&store, &keys, Some(Number { bytes })).unwrap();
                assert_eq!(store.batch(GROUP).get(&keys[0]).unwrap(), Some(Number { bytes }));
            }
        });
        let mut last = None;
        while !writer.is_finished() {
            let rows = store.view().multi_get::<Number>(&keys).unwrap();
            assert_eq!(rows, [rows[0]; KEYS]);
            let now = rows[0].map(|row| row.bytes);
            assert!(std::mem::replace(&mut last, now) <= now);
        }
    });
}

#[test]
fn a_written_row_is_in_memory_and_counts_against_the_budget() {
    let (_directory, store, keys) = open();
    write(&store, &keys, Some(Number { bytes: 7 })).unwrap();
    store.flush().unwrap();
    let read = |key, bytes_max| {
        let mut view = store.view();
        view.limit(ReadBudget { bytes_max, memory_only: true, cancelled: None });
        view.get(key)
    };
    for key in &keys {
        assert_eq!(read(key, 100).unwrap(), Some(Number { bytes: 7 }), "{key}");
        assert!(matches!(read(key, 1), Err(Error::ReadTooLarge { .. })), "{key}");
    }
}

#[test]
fn a_failed_write_is_not_read() {
    let (_directory, store, keys) = open();
    store.fail_writes(true);
    assert!(write(&store, &keys, Some(Number { bytes: 7 })).is_err());
    assert_eq!(store.view().get::<Number>(&keys[0]).unwrap(), None);
}
