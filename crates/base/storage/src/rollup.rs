//! The rows of a rollup. A large one has two, so that most messages write only the small one.
//!
//! ```text
//! main row       counts, orders, sentiment, consents, days, the newest traits every message
//! overflow row   preferences, groups, the other traits, the ledgers           only if it changes
//! ```
//!
//! - Both rows are rollups, and the whole one is their sum.
//! - A reader gets both or neither. The main row can hold the claim of a public key that a
//!   statement in the overflow row overrules.
//! - With more than a few orders or answers, both ledgers move to the overflow row, so a click
//!   writes neither.
//! - The division depends on the traits, preferences, groups and the ledgers alone. Equal rollups
//!   therefore have equal rows, whatever the order of their interactions.
//! - The main row is written whenever the overflow row is, so its footprint covers both.
//! - The limits here are a part of the stored format: replicas must divide alike.

use std::{cmp::Reverse, mem};

use acquaint_profile::rollup::{PartReader, Parts};
use acquaint_profile::{Day, IdentifierId, Monoid, Rollup, WorkspaceId};

use crate::row::RollupRow;
use crate::{Batch, Error, Key, Read, Slot, View, codec};

/// The encoded size of traits, preferences, groups and ledger up to which a rollup has one row.
const UNDIVIDED_BYTES_MAX: usize = 4 << 10;
/// The encoded size of the traits that stay in the main row. Many sources repeat a few traits, such
/// as the email address, in every message.
const NEWEST_TRAITS_BYTES_MAX: usize = 2 << 10;
/// The encoded size of a ledger that stays in the main row: about six orders.
const LEDGER_BYTES_MAX: usize = 256;
/// The same for the ledger of answers: about ten.
const ANSWERS_BYTES_MAX: usize = 768;

/// The id of a stored rollup.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RollupId {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The anchor.
    pub anchor: IdentifierId,
    /// The UTC day, or `None` for the total.
    pub day: Option<Day>,
}

impl RollupId {
    /// The key of the main row.
    pub fn key(self) -> Key {
        let Self { workspace, anchor, day } = self;
        Key::Rollup { slot: Slot::of(&anchor), workspace, anchor, day }
    }

    /// Adds the overflow row to a main row from this view, if it has one. Their stored sizes in
    /// bytes are added too. An absent overflow row is [`Error::MissingRow`].
    pub fn complete(
        self,
        view: &View<'_>,
        (mut row, bytes): (RollupRow, usize),
        reader: &PartReader,
    ) -> Result<(RollupRow, usize), Error> {
        let overflow_bytes = self.join(view, &mut row, reader, <[u8]>::len)?;
        Ok((row, bytes + overflow_bytes.unwrap_or(0)))
    }

    /// Deletes both rows.
    pub fn delete(self, batch: &mut Batch<'_>) -> Result<(), Error> {
        for key in [self.key(), self.overflow_key()] {
            if batch.contains(&key)? {
                batch.delete(&key);
            }
        }
        Ok(())
    }

    fn overflow_key(self) -> Key {
        let Self { workspace, anchor, day } = self;
        Key::RollupOverflow { slot: Slot::of(&anchor), workspace, anchor, day }
    }

    /// Adds the overflow row to a main row, if it has one, and calls `read` with its bytes.
    fn join<T>(
        self,
        rows: &impl Read,
        main: &mut RollupRow,
        reader: &PartReader,
        read: impl FnOnce(&[u8]) -> T,
    ) -> Result<Option<T>, Error> {
        if !main.has_overflow {
            return Ok(None);
        }
        let key = self.overflow_key();
        let found = rows.get_bytes(&key, |bytes| {
            let overflow = RollupRow::decode_parts(bytes, reader)?;
            // The smaller maps are inserted into the larger ones.
            let smaller = mem::replace(&mut main.rollup, overflow.rollup);
            main.rollup.absorb(smaller);
            main.has_overflow = false;
            Ok(read(bytes))
        })?;
        found.map(Some).ok_or_else(|| Error::MissingRow { key: key.to_string() })
    }
}

/// A stored rollup to which a command adds interactions.
pub struct RollupUpdate {
    id: RollupId,
    row: RollupRow,
    /// The bytes of the stored overflow row, once `row` includes it.
    overflow: Option<Vec<u8>>,
}

impl RollupUpdate {
    /// Reads the main row. A missing rollup is empty.
    pub fn begin(id: RollupId, batch: &Batch<'_>) -> Result<Self, Error> {
        let row = batch.get(&id.key())?.unwrap_or_else(|| RollupRow::new(Rollup::empty(), false));
        Ok(Self { id, row, overflow: None })
    }

    /// Replaces a rollup, if it is stored.
    pub fn replace(id: RollupId, row: RollupRow, batch: &mut Batch<'_>) -> Result<(), Error> {
        if batch.contains(&id.key())? {
            let overflow = batch.get_bytes(&id.overflow_key(), |bytes| Ok(bytes.to_vec()))?;
            Self { id, row, overflow }.write(batch);
        }
        Ok(())
    }

    /// The sum so far, with all parts that `added` can change. An absent overflow row is
    /// [`Error::MissingRow`].
    pub fn sum_before(&mut self, added: &Rollup, batch: &Batch<'_>) -> Result<&Rollup, Error> {
        if self.row.has_overflow && can_change_overflow(added) {
            let reader = PartReader::new(Parts::ALL);
            self.overflow = self.id.join(batch, &mut self.row, &reader, <[u8]>::to_vec)?;
        }
        Ok(&self.row.rollup)
    }

    /// Adds the rollup of an interaction. Returns whether the earlier sum
    /// [overrules](Rollup::overrules) it.
    pub fn add(&mut self, added: &RollupRow, batch: &Batch<'_>) -> Result<bool, Error> {
        let is_overruled = self.sum_before(&added.rollup, batch)?.overrules(&added.rollup);
        self.row.rollup.merge(&added.rollup);
        self.row.has_texts |= added.has_texts;
        Ok(is_overruled)
    }

    /// Writes the main row, and the overflow row if it has changed.
    pub fn write(mut self, batch: &mut Batch<'_>) {
        let has_long_ledger = has_long_ledger(&self.row.rollup);
        if !self.row.has_overflow && self.overflow.is_none() && !has_long_ledger {
            let whole = codec::encode(&self.row);
            // Most rows are so small that their parts need not be measured.
            if whole.len() <= UNDIVIDED_BYTES_MAX {
                return batch.set_bytes(&self.id.key(), Some(whole));
            }
        }
        if !self.row.has_overflow {
            let overflow = take_overflow(&mut self.row.rollup)
                .or_else(|| has_long_ledger.then(|| take_ledger(&mut self.row.rollup)));
            let overflow = overflow.map(|rollup| codec::encode(&RollupRow::new(rollup, false)));
            self.row.has_overflow = overflow.is_some();
            if overflow != self.overflow {
                batch.set_bytes(&self.id.overflow_key(), overflow);
            }
        }
        batch.put(&self.id.key(), &self.row);
    }
}

/// Whether a rollup has traits, preferences, groups, orders or answers, or has dropped one.
fn can_change_overflow(added: &Rollup) -> bool {
    added.traits != Monoid::empty()
        || added.preferences != Monoid::empty()
        || added.groups != Monoid::empty()
        || !added.story.ledger.is_empty()
        || !added.surveys.is_empty()
}

fn has_long_ledger(rollup: &Rollup) -> bool {
    let orders = &rollup.story.ledger;
    let answers = &rollup.surveys;
    !orders.is_empty() && codec::body_bytes(orders) > LEDGER_BYTES_MAX
        || !answers.is_empty() && codec::body_bytes(answers) > ANSWERS_BYTES_MAX
}

fn take_ledger(main: &mut Rollup) -> Rollup {
    let mut overflow = Rollup::empty();
    mem::swap(&mut overflow.story.ledger, &mut main.story.ledger);
    mem::swap(&mut overflow.surveys, &mut main.surveys);
    overflow
}

/// Removes the content of the overflow row from a whole rollup. `None` if it is small.
fn take_overflow(main: &mut Rollup) -> Option<Rollup> {
    let ledger = &main.story.ledger;
    let ledger_bytes = if ledger.is_empty() { 0 } else { codec::body_bytes(ledger) };
    let other_bytes = codec::body_bytes(&(&main.traits, &main.preferences, &main.groups));
    if ledger_bytes + other_bytes <= UNDIVIDED_BYTES_MAX {
        return None;
    }
    let mut overflow = take_ledger(main);
    mem::swap(&mut overflow.traits, &mut main.traits);
    mem::swap(&mut overflow.preferences, &mut main.preferences);
    mem::swap(&mut overflow.groups, &mut main.groups);

    let mut newest: Vec<_> = overflow.traits.entries.iter().collect();
    // The sort is stable, so the key breaks a tie.
    newest.sort_by_key(|(_, entry)| Reverse(entry.time));
    let mut bytes = 0;
    let fitting = newest.into_iter().take_while(|statement| {
        bytes += codec::body_bytes(statement);
        bytes <= NEWEST_TRAITS_BYTES_MAX
    });
    let keys: Vec<_> = fitting.map(|(key, _)| key.clone()).collect();
    main.traits
        .entries
        .extend(keys.iter().flat_map(|key| overflow.traits.entries.remove_entry(key)));
    Some(overflow)
}
