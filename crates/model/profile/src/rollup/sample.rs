//! Maps of sums, with a bounded sample of the keys.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

use crate::{Channel, Currency, Kind, Monoid};

/// A sum for each key, for the `MAX` keys with the smallest hashes.
///
/// Keeping the smallest hashes is exact and does not depend on the order of merges: a key that is
/// among the smallest of the total is among the smallest of every part that contains it, so no part
/// of its sum is lost. A key is either complete or absent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sample<K: Ord, V, const MAX: usize> {
    /// The sum of each key.
    pub entries: BTreeMap<K, V>,
    /// Whether data was dropped: a key beyond `MAX`, or a name above its size limit.
    pub truncated: bool,
}

/// A key that can be sampled by hash. Its text is frozen, because it determines which keys a full
/// map keeps.
pub trait SampleKey: Ord + Clone {
    /// The text to hash. Different keys have different texts.
    fn text(&self) -> &str;
}

impl SampleKey for String {
    fn text(&self) -> &str {
        self
    }
}

impl SampleKey for Channel {
    fn text(&self) -> &str {
        self.as_str()
    }
}

impl SampleKey for Currency {
    fn text(&self) -> &str {
        self.as_str()
    }
}

impl SampleKey for Kind {
    fn text(&self) -> &str {
        self.as_str()
    }
}

impl<K: SampleKey, V: Monoid + Clone, const MAX: usize> Sample<K, V, MAX> {
    /// Adds a value to the sum of a key.
    pub(crate) fn add(&mut self, key: K, value: &V) {
        self.entries.entry(key).or_insert_with(V::empty).merge(value);
        self.bound();
    }

    /// The sum of a key.
    pub fn get(&self, key: &K) -> Option<&V> {
        self.entries.get(key)
    }

    fn bound(&mut self) {
        if self.entries.len() <= MAX {
            return;
        }
        self.truncated = true;
        let mut by_hash: Vec<_> =
            self.entries.keys().map(|key| (xxh3_64(key.text().as_bytes()), key)).collect();
        by_hash.sort_unstable();
        let dropped: BTreeSet<K> = by_hash[MAX..].iter().map(|(_, key)| (*key).clone()).collect();
        self.entries.retain(|key, _| !dropped.contains(key));
    }
}

impl<K: SampleKey, V: Monoid + Clone, const MAX: usize> Monoid for Sample<K, V, MAX> {
    fn empty() -> Self {
        Sample { entries: BTreeMap::new(), truncated: false }
    }

    fn merge(&mut self, other: &Self) {
        self.truncated |= other.truncated;
        for (key, value) in &other.entries {
            match self.entries.get_mut(key) {
                Some(held) => held.merge(value),
                None => {
                    self.entries.insert(key.clone(), value.clone());
                }
            }
        }
        self.bound();
    }

    fn absorb(&mut self, other: Self) {
        self.truncated |= other.truncated;
        if self.entries.is_empty() {
            self.entries = other.entries;
            return;
        }
        for (key, value) in other.entries {
            match self.entries.get_mut(&key) {
                Some(held) => held.absorb(value),
                None => {
                    self.entries.insert(key, value);
                }
            }
        }
        self.bound();
    }
}
