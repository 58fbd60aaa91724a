//! The work of one command of a refold.
//!
//! The limits here are a part of the command's meaning: replicas must end a page at the same row.

use std::collections::BTreeSet;

use acquaint_profile::{Day, IdentifierId, StrandId};
use acquaint_storage::codec::{self, Stored};
use acquaint_storage::row::{AddedInteractions, FactSections, FeedChange, ValueEffects};
use acquaint_storage::{Batch, Error, Key, KeyRange, Order, Read};

/// The cost at which a page ends. A scan and a row cost 1 each.
const COST_MAX: usize = 2_048;
/// The bytes of a row that cost 1 more.
const COST_BYTES: usize = 1_024;
/// The rows of one scan.
const SCAN_ROWS: usize = 16;

/// The cost and the changes of a command so far.
#[derive(Default)]
pub(super) struct Page {
    cost: usize,
    changed: BTreeSet<AddedInteractions>,
}

impl Page {
    pub(super) fn is_full(&self) -> bool {
        self.cost >= COST_MAX
    }

    /// The first rows of a range.
    pub(super) fn scan(
        &mut self,
        range: &KeyRange,
        batch: &Batch<'_>,
    ) -> Result<Vec<(Key, Vec<u8>)>, Error> {
        let rows = batch.scan_bytes(range, Order::Ascending, SCAN_ROWS)?;
        self.cost += 1 + rows.iter().map(|(_, row)| 1 + row.len() / COST_BYTES).sum::<usize>();
        rows.into_iter().map(|(key, row)| Ok((Key::decode(&key)?, row))).collect()
    }

    /// The first entries of a table that may be in heads. `read` gets their number.
    pub(super) fn take<T>(
        &mut self,
        read: impl FnOnce(usize) -> Result<Vec<T>, Error>,
    ) -> Result<Vec<T>, Error> {
        let entries = read(SCAN_ROWS)?;
        self.cost += 1 + entries.len();
        Ok(entries)
    }

    /// The row that a scanned index refers to.
    pub(super) fn get<T: Stored>(
        &mut self,
        key: &Key,
        batch: &Batch<'_>,
    ) -> Result<Option<T>, Error> {
        batch.get_bytes(key, |row| {
            self.cost += 1 + row.len() / COST_BYTES;
            codec::decode(row)
        })
    }

    /// Notes that the customer of these interactions may have changed.
    pub(super) fn note(&mut self, anchor: IdentifierId, strand: StrandId, day: Day) {
        self.changed.insert(AddedInteractions {
            anchor,
            strand,
            day,
            facts: FactSections::ALL,
            effects: ValueEffects::default(),
        });
    }

    /// Notes that the customers of these things may have changed.
    pub(super) fn note_things(&mut self, things: Vec<IdentifierId>) {
        for thing in things {
            self.note(thing, AddedInteractions::OF_THING, Day(0));
        }
    }

    /// The changes for the local feed.
    pub(super) fn change(self) -> Option<FeedChange> {
        (!self.changed.is_empty()).then(|| FeedChange::Interactions(Vec::from_iter(self.changed)))
    }
}
