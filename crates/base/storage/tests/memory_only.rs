//! A view that is restricted to memory reads nothing from the disk, with any kind of read.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use acquaint_storage::row::StoredBytesRow as Number;
use acquaint_storage::{
    Error, GroupId, Key, KeyRange, Order, Read, ReadBudget, Store, StoreOptions, View,
};

const GROUP: GroupId = GroupId::Anchors(0);
const ROWS: u64 = 8;

fn key(index: u64) -> Key {
    Key::Outbox { group: GROUP, index, seq: 0 }
}

/// Checks a read of rows that are only in a file. It must find some.
fn assert_needs_the_disk(name: &str, read: impl Fn(&View<'_>) -> Result<usize, Error>) {
    let directory = tempfile::tempdir().unwrap();
    let open = || Store::open(&StoreOptions::new(directory.path())).unwrap();
    let store = open();
    let mut batch = store.batch(GROUP);
    (0..ROWS).for_each(|index| batch.put(&key(index), &Number { bytes: index }));
    batch.commit().unwrap();
    store.flush().unwrap();
    drop(store);

    let store = open();
    let in_memory = || {
        let mut view = store.view();
        view.limit(ReadBudget { bytes_max: u64::MAX, memory_only: true, cancelled: None });
        read(&view)
    };
    let cold = in_memory();
    assert!(matches!(cold, Err(Error::NotInMemory)), "{name}: {cold:?}");
    let found = read(&store.view()).unwrap();
    assert!(found > 0, "{name}");
    assert_eq!(in_memory().unwrap(), found, "{name}");
}

#[test]
fn rows_on_the_disk_are_not_read() {
    assert_needs_the_disk("get", |view| Ok(view.get::<Number>(&key(0))?.iter().count()));
    for count in 1..=ROWS {
        let keys: Vec<Key> = (0..count).map(key).collect();
        assert_needs_the_disk(&format!("multi_get of {count}"), |view| {
            Ok(view.multi_get::<Number>(&keys)?.iter().flatten().count())
        });
    }
    let range = KeyRange::outbox(GROUP);
    for order in [Order::Ascending, Order::Descending] {
        assert_needs_the_disk("scan", |view| Ok(view.scan_bytes(&range, order, 100)?.len()));
        assert_needs_the_disk("scan_keys", |view| Ok(view.scan_keys(&range, order, 100)?.len()));
    }
}
