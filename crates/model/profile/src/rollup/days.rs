//! Sets of days.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{Day, Monoid, Semilattice};

/// A set of days, stored in blocks of 32 days. Only the latest [`Days::BLOCKS_MAX`] blocks are
/// kept.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Days {
    /// For each non-empty block (day / 32), one bit per day, lowest first.
    blocks: BTreeMap<u32, u32>,
    /// Whether earlier blocks were dropped.
    pub truncated: bool,
}

impl Days {
    /// The maximum number of blocks: at least 4 years, more if there are months without activity.
    pub const BLOCKS_MAX: usize = 48;

    /// Adds a day.
    pub(crate) fn insert(&mut self, day: Day) {
        *self.blocks.entry(day.0 / u32::BITS).or_default() |= 1 << (day.0 % u32::BITS);
        self.bound();
    }

    /// Whether the set contains a day.
    pub fn contains(&self, day: Day) -> bool {
        self.blocks
            .get(&(day.0 / u32::BITS))
            .is_some_and(|bits| bits >> (day.0 % u32::BITS) & 1 == 1)
    }

    /// The number of days.
    pub fn count(&self) -> u32 {
        self.blocks.values().map(|bits| bits.count_ones()).sum()
    }

    /// The days in ascending order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = Day> {
        let days = |(block, bits): (&u32, &u32)| {
            let (block, bits) = (*block, *bits);
            (0..u32::BITS)
                .filter(move |bit| bits >> bit & 1 == 1)
                .map(move |bit| Day(block * u32::BITS + bit))
        };
        self.blocks.iter().flat_map(days)
    }

    fn bound(&mut self) {
        while self.blocks.len() > Self::BLOCKS_MAX {
            self.truncated = true;
            self.blocks.pop_first();
        }
    }
}

impl Monoid for Days {
    fn empty() -> Self {
        Days { blocks: BTreeMap::new(), truncated: false }
    }

    fn merge(&mut self, other: &Self) {
        self.truncated |= other.truncated;
        for (block, bits) in &other.blocks {
            *self.blocks.entry(*block).or_default() |= bits;
        }
        self.bound();
    }
}

impl Semilattice for Days {}
