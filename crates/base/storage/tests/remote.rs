//! A view with remote groups reads what a view of the whole store reads, or fails.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use acquaint_profile::{IdentifierId, StrandId, WorkspaceId};
use acquaint_storage::row::PositionRow;
use acquaint_storage::{
    Error, GroupId, HeldView, Key, KeyRange, Order, Read, ReadBudget, RemoteRows, RemoteView,
    RowAnswer, RowQuestion, Slot, SlotMap, Store, StoreOptions, codec,
};
use serde::{Deserialize, Serialize};
use tempfile::TempDir;

const REMOTE: [GroupId; 2] = [GroupId::Anchors(0), GroupId::Anchors(2)];
const LAST: PositionRow = PositionRow { term: 1, node: 1, index: 1 };

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Text(String);

impl codec::Stored for Text {
    const NAME: &'static str = "Text";
    const VERSION: u8 = 1;
}

/// Another store, with the number of rounds to it.
struct Host<T>(T, Arc<AtomicUsize>);

impl RemoteRows for Host<Store> {
    fn view(&self) -> Box<dyn RemoteView> {
        Box::new(Host(HeldView::new(self.0.clone()), self.1.clone()))
    }
}

impl RemoteView for Host<HeldView> {
    fn ask(&mut self, questions: Vec<(GroupId, RowQuestion)>) -> Result<Vec<RowAnswer>, Error> {
        self.1.fetch_add(1, Ordering::Relaxed);
        questions.iter().map(|(_, question)| self.0.answer(question)).collect()
    }
}

fn key(slot: u16) -> Key {
    let (anchor, strand) = (IdentifierId([1; 16]), StrandId([2; 16]));
    Key::Strand { slot: Slot::new(slot).unwrap(), workspace: WorkspaceId(1), anchor, strand }
}

/// A store whose groups exceed one answer each.
fn whole() -> (TempDir, Store) {
    let directory = tempfile::tempdir().unwrap();
    let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
    let mut batch = store.batch(GroupId::Registry);
    for slot in (0..Slot::COUNT).filter(|slot| slot % 7 != 3) {
        batch.put(&key(slot), &Text(format!("{slot:04}").repeat(400)));
    }
    for group in (0..4).map(GroupId::Anchors) {
        batch.put(&Key::Outbox { group, index: 1, seq: 0 }, &LAST);
    }
    batch.commit().unwrap();
    (directory, store)
}

fn drop_remote(store: &Store) {
    for group in REMOTE {
        store.set_remote(group, &SlotMap::new(4), true);
        store.drop_group(group, &SlotMap::new(4), LAST).unwrap();
        store.reclaim(group, &SlotMap::new(4)).unwrap();
        assert_eq!(
            store
                .own_view()
                .scan_keys(&KeyRange::outbox(group), Order::Ascending, 1)
                .unwrap()
                .len(),
            0
        );
    }
}

#[test]
fn remote_rows_equal_local_ones() {
    let ((_one, host), (_other, node), rounds) = (whole(), whole(), Arc::<AtomicUsize>::default());
    drop_remote(&node);
    node.read_remote_with(Box::new(Host(host.clone(), rounds.clone())));
    let (expected, view) = (host.view(), node.view());
    assert_eq!(
        view.multi_contains(&[0, 3, 1_024, 2_048].map(key)).unwrap(),
        [true, false, true, true]
    );
    assert_eq!(rounds.load(Ordering::Relaxed), 1);

    // The view outlasts the move of its groups.
    drop_remote(&host);
    let keys: Vec<Key> = (0..Slot::COUNT).rev().map(key).collect();
    assert!(view.multi_get::<Text>(&keys).unwrap() == expected.multi_get(&keys).unwrap());
    assert_eq!(view.get::<Text>(&key(1)).unwrap(), expected.get(&key(1)).unwrap());
    let all = KeyRange::replicated;
    for range in [all(), all().after(&key(1_000)).before(&key(2_050)), KeyRange::outbox(REMOTE[1])]
    {
        for order in [Order::Ascending, Order::Descending] {
            for limit in [1, 900, usize::MAX] {
                let read = |view: &acquaint_storage::View<'_>| {
                    let keys = view.scan_keys(&range, order, limit).unwrap();
                    (keys, view.scan_bytes(&range, order, limit).unwrap())
                };
                assert!(read(&view) == read(&expected), "{range:?} {order:?} {limit}");
            }
        }
    }
}

#[test]
fn remote_rows_are_neither_missing_nor_cached() {
    let ((_one, host), (_other, node)) = (whole(), whole());
    let footprint = |slot| {
        let view = node.recording_view();
        assert!(view.contains(&key(slot)).unwrap());
        view.footprint()
    };
    let before = footprint(0).unwrap();
    drop_remote(&node);
    assert!(!node.holds(&before));
    assert!(matches!(node.view().contains(&key(0)), Err(Error::Unreachable { .. })));
    let scanned = node.view().scan_keys(&KeyRange::replicated(), Order::Ascending, 1);
    assert!(matches!(scanned, Err(Error::Unreachable { .. })));

    node.read_remote_with(Box::new(Host(host, Arc::default())));
    assert!(footprint(0).is_none() && footprint(1_024).is_some());
    let mut view = node.view();
    view.limit(ReadBudget { bytes_max: u64::MAX, memory_only: true, cancelled: None });
    assert!(matches!(view.contains(&key(0)), Err(Error::NotInMemory)));
}
