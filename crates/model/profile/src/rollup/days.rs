//! The days with a visit, in any time zone.
//!
//! A rollup does not know the zone of its workspace, which can also change. So it has the days of
//! UTC, each with its first and its last visit. Such a day overlaps two days of a zone, and these
//! two visits show which of them have one.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{Day, Monoid, Semilattice, Timestamp, Zone};

/// The offset of every zone is a multiple of it.
const QUARTER_HOUR_MS: i64 = 900_000;

/// The quarter hours of the first and the last visit of a day.
type Edges = [u8; 2];

/// A set of days, stored in blocks of 32 days. Only the latest [`Days::BLOCKS_MAX`] blocks are
/// kept.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Days {
    /// For each non-empty block (day / 32), one bit per day, lowest first.
    blocks: BTreeMap<u32, u32>,
    /// The edges of each day, in the order of the days.
    edges: Vec<Edges>,
    /// Whether earlier blocks were dropped.
    pub truncated: bool,
}

impl Days {
    /// The maximum number of blocks: at least 4 years, more if there are months without activity.
    pub const BLOCKS_MAX: usize = 48;

    /// Adds a visit.
    pub(crate) fn insert(&mut self, time: Timestamp) {
        let day = time.day();
        let quarter = ((time.0 - day.start().0) / QUARTER_HOUR_MS).clamp(0, 95) as u8;
        self.add(day, [quarter; 2]);
        self.bound();
    }

    /// The days of a zone in ascending order.
    pub fn in_zone(&self, zone: &Zone) -> impl Iterator<Item = Day> {
        let visits = self.iter().zip(&self.edges).flat_map(|(day, edges)| {
            edges.map(|quarter| Timestamp(day.start().0 + i64::from(quarter) * QUARTER_HOUR_MS))
        });
        let mut last = None;
        visits.map(move |time| zone.day(time)).filter(move |day| {
            let is_new = Some(*day) > last;
            last = last.max(Some(*day));
            is_new
        })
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

    /// The days of UTC in ascending order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = Day> {
        let days = |(block, bits): (&u32, &u32)| {
            let (block, bits) = (*block, *bits);
            (0..u32::BITS)
                .filter(move |bit| bits >> bit & 1 == 1)
                .map(move |bit| Day(block * u32::BITS + bit))
        };
        self.blocks.iter().flat_map(days)
    }

    fn add(&mut self, day: Day, [first, last]: Edges) {
        let block = day.0 / u32::BITS;
        let bit = day.0 % u32::BITS;
        // Most visits are on the latest day, so it counts from the end.
        let later: u32 = self.blocks.range(block + 1..).map(|(_, bits)| bits.count_ones()).sum();
        let bits = self.blocks.entry(block).or_default();
        let place = self.edges.len().saturating_sub((later + (*bits >> bit).count_ones()) as usize);
        match self.edges.get_mut(place).filter(|_| *bits >> bit & 1 == 1) {
            Some(own) => *own = [own[0].min(first), own[1].max(last)],
            None => self.edges.insert(place, [first, last]),
        }
        *bits |= 1 << bit;
    }

    fn bound(&mut self) {
        while self.blocks.len() > Self::BLOCKS_MAX {
            self.truncated = true;
            let days = self.blocks.pop_first().map_or(0, |(_, bits)| bits.count_ones() as usize);
            let days = days.min(self.edges.len());
            self.edges.drain(..days);
        }
    }
}

impl Monoid for Days {
    fn empty() -> Self {
        Days { blocks: BTreeMap::new(), edges: Vec::new(), truncated: false }
    }

    fn merge(&mut self, other: &Self) {
        self.truncated |= other.truncated;
        if self.blocks.is_empty() {
            self.blocks.clone_from(&other.blocks);
            self.edges.clone_from(&other.edges);
            return;
        }
        for (day, edges) in other.iter().zip(&other.edges) {
            self.add(day, *edges);
        }
        self.bound();
    }

    fn absorb(&mut self, mut other: Self) {
        // The larger set keeps its memory, and the smaller one is added day by day.
        if other.edges.len() > self.edges.len() {
            std::mem::swap(self, &mut other);
        }
        self.merge(&other);
    }
}

impl Semilattice for Days {}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn the_days_of_any_zone_follow_from_those_of_utc() {
        // About two visits in three days, out of order, over several changes of the clocks.
        let time = |step: i64| Timestamp(1_700_000_000_000 + step * step * 7_654_321 % (1 << 35));
        let times = Vec::from_iter((0..270).map(time));
        let mut days = Days::empty();
        for some in times.chunks(50) {
            let mut own = Days::empty();
            some.iter().for_each(|time| own.insert(*time));
            days.absorb(own);
        }
        for name in ["UTC", "Pacific/Kiritimati", "America/Los_Angeles", "Asia/Kathmandu"] {
            let zone = Zone::named(name).unwrap();
            let expected = BTreeSet::from_iter(times.iter().map(|time| zone.day(*time)));
            assert!(days.in_zone(&zone).eq(expected), "{name}");
        }
    }
}
