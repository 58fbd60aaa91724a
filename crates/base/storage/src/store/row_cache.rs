//! The cache of rows in front of RocksDB, in which each read searches a write buffer.
//!
//! It holds heads and vertices, which are read several times within a second of a message: by the
//! next lookup, the search indexer and the next message. It also holds the few rows that every
//! command reads, and short histories of anchors.
//!
//! - An entry is a row, or its absence, at a time on the clock of the footprints. A reader uses it
//!   only if the row has not changed since that time, nor since its own view was taken.
//! - Entries are therefore never invalidated, and no order of insertion gives a wrong row.
//! - A row that has changed since its read is not added. It would replace the entry of the write.

use std::sync::Arc;

use quick_cache::sync::{Cache, DefaultLifecycle};
use quick_cache::{DefaultHashBuilder, OptionsBuilder, Weighter};

use super::engine::CURRENT;
use super::footprint::{Changes, cell, cell_by_hash, is_of_every_command};
use super::place::family_of;
use crate::Error;
use crate::keys::ShortKey;

/// The largest cached row.
pub(crate) const ROW_BYTES_MAX: usize = 16 << 10;
/// The size of an entry without its value.
const ENTRY_BYTES: usize = 128;
/// The typical size of an entry, for the number of entries.
const ENTRY_BYTES_USUAL: usize = 512;
/// The share of the cache for rows that were read again. A new row waits for that in the rest.
const REUSED_SHARE: f64 = 0.5;

/// The cached rows, by their place.
pub(crate) struct RowCache(Cache<Place, CachedRow, Bytewise>);

/// The cell of an entry in the footprints, and whether it is the history beside a head.
type Place = (u32, bool);

/// A value or its absence.
pub(crate) type Cached = Option<Arc<[u8]>>;

/// The key of a record that the cache can hold.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct CacheKey {
    key: ShortKey,
    cell: u32,
    is_history: bool,
}

impl CacheKey {
    /// The key of the interactions of an anchor, by the start that their keys share.
    pub(crate) fn of_history(owner: ShortKey) -> Self {
        Self { key: owner, cell: cell_by_hash(&owner), is_history: true }
    }

    pub(crate) fn of_row(key: &[u8]) -> Option<Self> {
        let is_cached = family_of(key) == CURRENT || is_of_every_command(key);
        let key = is_cached.then(|| ShortKey::joined(&[key]))??;
        Some(Self { key, cell: cell(&key)?, is_history: false })
    }

    fn place(self) -> Place {
        (self.cell, self.is_history)
    }
}

#[derive(Clone)]
struct CachedRow {
    /// The time of the view or the write that it comes from.
    at: u64,
    key: CacheKey,
    value: Cached,
}

/// Weighs entries by their size in memory.
#[derive(Clone)]
struct Bytewise;

impl Weighter<Place, CachedRow> for Bytewise {
    fn weight(&self, _place: &Place, row: &CachedRow) -> u64 {
        (ENTRY_BYTES + row.value.as_deref().map_or(0, <[u8]>::len)) as u64
    }
}

impl RowCache {
    /// Creates a cache of about this size.
    pub(crate) fn new(bytes_max: usize) -> Result<Self, Error> {
        let options = OptionsBuilder::new()
            .weight_capacity(bytes_max as u64)
            .estimated_items_capacity(bytes_max / ENTRY_BYTES_USUAL)
            .hot_allocation(REUSED_SHARE)
            .build()
            .map_err(|error| Error::Engine {
                action: "create the cache of rows",
                message: error.to_string(),
            })?;
        let (hasher, lifecycle) = (DefaultHashBuilder::default(), DefaultLifecycle::default());
        Ok(Self(Cache::with_options(options, Bytewise, hasher, lifecycle)))
    }

    /// The approximate size of all entries.
    pub(crate) fn bytes(&self) -> u64 {
        self.0.weight()
    }

    /// The row for a reader that began at the time `at`.
    pub(crate) fn get(&self, changes: &Changes, key: CacheKey, at: u64) -> Option<Cached> {
        let row = self.0.get(&key.place())?;
        (row.key == key && changes.is_row_unchanged(key.cell, row.at.min(at))).then_some(row.value)
    }

    /// Adds a row, unless it has changed since `at`: the start of its read, or the end of its
    /// write.
    pub(crate) fn add(&self, changes: &Changes, key: CacheKey, value: Cached, at: u64) {
        let is_small = value.as_deref().is_none_or(|value| value.len() <= ROW_BYTES_MAX);
        if is_small && changes.is_row_unchanged(key.cell, at) {
            self.0.insert(key.place(), CachedRow { at, key, value });
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    fn key(number: u32) -> CacheKey {
        CacheKey::of_row(&[&b"\x20\x00b"[..], &number.to_be_bytes()].concat()).unwrap()
    }

    #[test]
    fn rows_of_one_cell_are_not_confused() {
        let (cache, changes) = (RowCache::new(1 << 20).unwrap(), Changes::new());
        let mut keys = std::collections::BTreeMap::new();
        let pair = |number| Some((keys.insert(key(number).cell, number)?, number));
        let (one, other) = (0..100_000).find_map(pair).unwrap();
        cache.add(&changes, key(one), Some(b"one"[..].into()), 0);
        assert_eq!(cache.get(&changes, key(one), 0).unwrap().as_deref(), Some(&b"one"[..]));
        assert!(cache.get(&changes, key(other), 0).is_none());
    }

    #[test]
    fn a_row_is_unusable_from_the_start_of_a_write_or_an_install() {
        let (cache, changes, key) = (RowCache::new(1 << 20).unwrap(), Changes::new(), key(1));
        let is_usable = || cache.get(&changes, key, changes.now()).is_some();
        for is_install in [false, true] {
            cache.add(&changes, key, None, changes.now());
            assert!(is_usable());
            let changing = match is_install {
                true => changes.begin_all(),
                false => changes.begin([&key.key[..]].into_iter()),
            };
            assert!(!is_usable());
            cache.add(&changes, key, None, changes.now());
            drop(changing);
            assert!(!is_usable(), "it may have been read before the write");
        }
    }

    #[test]
    fn a_reader_of_an_earlier_view_does_not_replace_a_written_row() {
        let (cache, changes, key) = (RowCache::new(1 << 20).unwrap(), Changes::new(), key(1));
        let view = changes.now();
        let written = changes.begin([&key.key[..]].into_iter()).end();
        cache.add(&changes, key, Some(b"new"[..].into()), written);
        assert!(cache.get(&changes, key, view).is_none());
        cache.add(&changes, key, Some(b"old"[..].into()), view);
        assert_eq!(cache.get(&changes, key, written).unwrap().as_deref(), Some(&b"new"[..]));
    }

    #[test]
    fn the_size_is_bounded() {
        let (cache, changes) = (RowCache::new(1 << 20).unwrap(), Changes::new());
        cache.add(&changes, key(0), Some([0; ROW_BYTES_MAX + 1].into()), 0);
        assert_eq!(cache.bytes(), 0);
        (0..10_000).for_each(|number| cache.add(&changes, key(number), Some([0; 1_000].into()), 0));
        assert!((1 << 19..=1 << 20).contains(&cache.bytes()));
    }
}
