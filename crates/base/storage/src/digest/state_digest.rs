//! The digest of a group's state. Replicas with the same applied position have the same digest.
//!
//! - It covers all rows of the group in key order, but not the logs and not the metadata of the
//!   node.
//! - It reads past the block cache, so that lookups stay fast during a comparison.

use std::ops::ControlFlow;

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::Xxh3;

use crate::{Error, GroupId, SlotMap, View};

/// The digest of a group's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StateDigest {
    /// XXH3-128 over all keys and values, each preceded by its length.
    pub hash: u128,
    /// The number of rows.
    pub rows: u64,
}

impl View<'_> {
    /// Computes the digest of a group's state in this view. This reads every row of the group.
    pub fn digest(&self, group: GroupId, map: &SlotMap) -> Result<StateDigest, Error> {
        let (mut hash, mut rows) = (Xxh3::new(), 0);
        for range in map.ranges(group) {
            self.sweep(&range, |key, value| {
                for part in [key, value] {
                    hash.update(&(part.len() as u64).to_be_bytes());
                    hash.update(part);
                }
                rows += 1;
                ControlFlow::Continue(())
            })?;
        }
        Ok(StateDigest { hash: hash.digest128(), rows })
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

    use super::*;
    use crate::{Key, Order, Store, StoreOptions, row::FeedPosition};

    #[test]
    fn it_is_of_the_rows_of_the_group_and_of_nothing_else() {
        let map = SlotMap::new(2);
        let digest = |rows: &[(u16, u64, u32)]| {
            let dir = tempfile::tempdir().unwrap();
            let store = Store::open(&StoreOptions::new(dir.path())).unwrap();
            for &(number, index, value) in rows {
                let group = GroupId::Anchors(number);
                let mut batch = store.batch(group);
                let key = Key::Outbox { group, index, seq: 0 };
                batch.put(&key, &FeedPosition { index, seq: value });
                batch.commit().unwrap();
            }
            store.view().digest(GroupId::Anchors(0), &map).unwrap()
        };
        let base = digest(&[(0, 1, 7), (0, 2, 8)]);
        assert_eq!(base.rows, 2);
        assert_eq!(digest(&[(0, 2, 8), (1, 9, 9), (0, 1, 7)]), base, "order, another group");
        for other in [&[(0, 1, 7)][..], &[(0, 1, 7), (0, 2, 9)], &[(0, 1, 7), (0, 3, 8)]] {
            assert_ne!(digest(other).hash, base.hash, "{other:?}");
        }
    }

    #[test]
    fn it_leaves_the_block_cache_to_the_lookups() {
        let (map, group) = (SlotMap::new(1), GroupId::Anchors(0));
        let directory = tempfile::tempdir().unwrap();
        let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
        let mut batch = store.batch(group);
        for index in 0..100_000 {
            batch.put(&Key::Outbox { group, index, seq: 0 }, &FeedPosition { index, seq: 1 });
        }
        batch.commit().unwrap();
        store.flush().unwrap();
        let cached = || store.property("history", "rocksdb.block-cache-usage").unwrap().unwrap();
        let before = cached();
        assert_eq!(store.view().digest(group, &map).unwrap().rows, 100_000);
        assert!(cached() < before + (64 << 10), "{before} bytes became {}", cached());
        // The test would notice a read that fills the cache.
        for range in map.ranges(group) {
            let read = |_: &[u8], _: &[u8]| ControlFlow::Continue(());
            store.view().for_each(&range, Order::Ascending, read).unwrap();
        }
        assert!(cached() > before + (256 << 10), "{before} bytes became {}", cached());
    }
}
