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
//! - The head has the main rows of the total and of the latest day. All others are loose.
//! - The limits here are a part of the stored format: replicas must divide alike.

use std::{cmp::Reverse, mem, ops::RangeInclusive};

use acquaint_profile::rollup::{PartReader, Parts};
use acquaint_profile::{Day, IdentifierId, Monoid, Rollup, WorkspaceId};

use crate::row::{Head, RollupRow};
use crate::{Anchor, Batch, Error, Key, KeyRange, Order, Read, Slot, View, codec};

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

impl Anchor {
    /// Whether each anchor has a total.
    pub fn have_totals(anchors: &[Self], view: &View<'_>) -> Result<Vec<bool>, Error> {
        let keys = Vec::from_iter(anchors.iter().map(|anchor| anchor.head_key()));
        let found = view.multi_get_bytes(&keys, |head| {
            view.pass(head);
            Head::has_total(head)
        })?;
        Ok(found.into_iter().map(Option::unwrap_or_default).collect())
    }

    /// Some parts of the main row of each total, with its stored size. Nothing else is decoded, or
    /// counts against the budget.
    pub fn totals(
        anchors: &[Self],
        view: &View<'_>,
        reader: &PartReader,
    ) -> Result<Vec<Option<(RollupRow, usize)>>, Error> {
        let keys = Vec::from_iter(anchors.iter().map(|anchor| anchor.head_key()));
        let totals = view.multi_get_bytes(&keys, |head| {
            let total = Head::decode_total(head, reader)?;
            view.refund((head.len() - total.as_ref().map_or(0, |(_, bytes)| *bytes)) as u64);
            Ok(total)
        })?;
        Ok(totals.into_iter().map(Option::flatten).collect())
    }

    /// The range of the main rows of these days, without the latest day of the anchor.
    pub fn earlier_days(self, days: &RangeInclusive<Day>) -> KeyRange {
        KeyRange::rollups_of_days(self.workspace, &self.id, *days.start(), *days.end())
    }

    /// Its latest day if that is one of these, with the main row and the stored size of that.
    pub fn last_day_in(
        self,
        days: &RangeInclusive<Day>,
        rows: &impl Read,
    ) -> Result<Option<(Day, RollupRow, usize)>, Error> {
        let head = rows.head(self)?;
        let last = head.last_day.as_ref().filter(|(day, _)| days.contains(day));
        Ok(last.map(|(day, row)| (*day, row.clone(), codec::body_bytes(row))))
    }
}

impl RollupId {
    /// The total of an anchor, or its rollup of a day.
    pub fn of(anchor: Anchor, day: Option<Day>) -> Self {
        Self { workspace: anchor.workspace, anchor: anchor.id, day }
    }

    fn owner(self) -> Anchor {
        Anchor::new(self.workspace, self.anchor)
    }

    /// The key that the main row has if it is loose.
    pub(super) fn key(self) -> Key {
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
        let Some(main) = self.take(batch)? else { return Ok(()) };
        if main.has_overflow {
            batch.delete(&self.overflow_key());
        }
        let anchor = self.owner();
        // Taking the total has removed it.
        let Some(day) = self.day else { return Ok(()) };
        if batch.head(anchor)?.last_day.as_ref().is_none_or(|(last, _)| *last != day) {
            batch.delete(&self.key());
            return Ok(());
        }
        // The day before takes its place in the head.
        let earlier =
            batch.scan(&anchor.earlier_days(&(Day(0)..=day)), Order::Descending, 1)?.pop();
        batch.head_mut(anchor)?.last_day = None;
        if let Some((key @ Key::Rollup { day: Some(day), .. }, row)) = earlier {
            batch.delete(&key);
            batch.head_mut(anchor)?.last_day = Some((day, row));
        }
        Ok(())
    }

    /// The main row. One in the head is moved out of it, so it must be put back or deleted.
    fn take(self, batch: &mut Batch<'_>) -> Result<Option<RollupRow>, Error> {
        let head = batch.head_mut(self.owner())?;
        match (self.day, &mut head.last_day) {
            (None, _) => Ok(head.total.take()),
            // The day itself stays, since it tells which days are loose.
            (Some(day), Some((last, row))) if day == *last => Ok(Some(mem::replace(row, empty()))),
            (Some(day), Some((last, _))) if day < *last => batch.get(&self.key()),
            (Some(_), _) => Ok(None),
        }
    }

    /// Writes the main row.
    fn put(self, row: RollupRow, batch: &mut Batch<'_>) -> Result<(), Error> {
        let head = batch.head_mut(self.owner())?;
        match (self.day, &head.last_day) {
            (None, _) => head.total = Some(row),
            (Some(day), Some((last, _))) if day < *last => batch.put(&self.key(), &row),
            (Some(day), _) => {
                let former = head.last_day.replace((day, row));
                if let Some((earlier, row)) = former.filter(|(last, _)| *last < day) {
                    batch.put(&Self { day: Some(earlier), ..self }.key(), &row);
                }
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
    /// Whether a part has changed that the division depends on.
    may_divide: bool,
}

impl RollupUpdate {
    /// Takes the main row out of the batch until [`RollupUpdate::write`]. A missing one is empty.
    pub fn begin(id: RollupId, batch: &mut Batch<'_>) -> Result<Self, Error> {
        let row = id.take(batch)?.unwrap_or_else(empty);
        Ok(Self { id, row, overflow: None, may_divide: false })
    }

    /// Replaces a rollup, if it is stored.
    pub fn replace(id: RollupId, row: RollupRow, batch: &mut Batch<'_>) -> Result<(), Error> {
        if id.take(batch)?.is_none() {
            return Ok(());
        }
        let overflow = batch.get_bytes(&id.overflow_key(), |bytes| Ok(bytes.to_vec()))?;
        Self { id, row, overflow, may_divide: true }.write(batch)
    }

    /// The sum so far, with all parts that `added` can change. An absent overflow row is
    /// [`Error::MissingRow`].
    pub fn sum_before(&mut self, added: &Rollup, batch: &Batch<'_>) -> Result<&Rollup, Error> {
        self.may_divide |= can_change_overflow(added);
        if self.row.has_overflow && self.may_divide {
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
    pub fn write(mut self, batch: &mut Batch<'_>) -> Result<(), Error> {
        if self.may_divide {
            debug_assert!(!self.row.has_overflow, "the row is the whole sum");
            let main = &mut self.row.rollup;
            let overflow =
                take_overflow(main).or_else(|| has_long_ledger(main).then(|| take_ledger(main)));
            let overflow = overflow.map(|rollup| codec::encode(&RollupRow::new(rollup, false)));
            self.row.has_overflow = overflow.is_some();
            if overflow != self.overflow {
                batch.set_bytes(&self.id.overflow_key(), overflow);
            }
        }
        self.id.put(self.row, batch)
    }
}

fn empty() -> RollupRow {
    RollupRow::new(Rollup::empty(), false)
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
