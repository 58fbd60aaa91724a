//! Adds up the interactions under anchors.
//!
//! ```text
//! any anchor, whole             one rollup                             one get for all anchors
//! weak anchor, on some days     its rollups of those days              one range
//! strong anchor, on some days   its interactions of those days         one range
//! any anchor, one strand        the interactions of the strand         one range, one get for each
//! any anchor, without some      its other interactions                 one range
//! ```
//!
//! - All ways give the same sum for the same interactions, because a rollup is such a sum, and each
//!   interaction names the version of the function that gives its own.
//! - A large rollup has an overflow row, which takes one more get. The two count as one row.
//! - All rows count against one limit on their number, and one on their size.

pub(crate) mod anchor_consents;
pub(crate) mod attribution;
pub(crate) mod compared;
pub(crate) mod extent;
pub(crate) mod kept;
pub(crate) mod shelves;

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hasher};
use std::ops::{ControlFlow, RangeInclusive};
use std::sync::Arc;

use acquaint_access::{Memo, Workspace};
use acquaint_error::Error;
use acquaint_profile::rollup::{PartReader, Parts};
use acquaint_profile::{
    Day, IdentifierId, Kind, Monoid, Profile, Rollup, StrandId, Strength, Timestamp,
};
use acquaint_replica::rollups::rollup_in;
use acquaint_storage::row::{InteractionRow, RollupRow};
use acquaint_storage::{Anchor, Key, KeyRange, Order, RollupId, Span, View, codec};

use self::anchor_consents::AnchorConsents;
use self::extent::Part;
use self::kept::{KeptRows, Row, TimelinePosition, position_of};
use self::shelves::{Depth, Shelves};

/// The size of a large rollup, with as many traits as an anchor can have.
const ROLLUP_BYTES: usize = 1 << 20;
/// The size of a large interaction.
const INTERACTION_BYTES: usize = 256 << 10;
/// Rows in one read, at most.
const ROWS_AT_ONCE_MAX: usize = 256;

/// The error for a profile whose interactions are not on this node.
pub fn lags() -> Error {
    let message = "this node has not applied all interactions of the profile yet";
    Error::Unavailable { message: message.to_owned() }
}

/// The result of a fold.
pub struct Folded {
    /// The profile.
    pub profile: Profile,
    /// The parts that it was folded from.
    pub parts: Vec<Part>,
    /// Whether the limit of the rows or of their size was reached.
    pub truncated: bool,
    /// Whether an interaction of the profile may have a note or a text.
    pub has_texts: bool,
    /// The interactions that were read for it.
    pub(crate) rows: RefCell<KeptRows>,
    /// The same for the index of its notable interactions.
    pub(crate) shelves: RefCell<Option<(Depth, Arc<Shelves>)>>,
    /// The same for its ties to accounts, which `query` reads.
    pub ties: Memo,
}

impl Folded {
    /// Whether the customer has a `group` message.
    pub fn has_groups(&self) -> bool {
        self.profile.rollup.kinds.entries.contains_key(&Kind::Group)
    }

    /// A hash of its parts.
    pub fn hash_of_parts(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        for part in &self.parts {
            part.hash_selection(&mut hasher);
        }
        hasher.finish()
    }

    /// One of its interactions. The store is read only if no earlier reader has kept the row.
    pub fn row(&self, view: &View<'_>, key: &Key) -> Result<Arc<Row>, Error> {
        self.rows.borrow_mut().get(view, key)
    }

    /// The number of times that one of its interactions was read from the store.
    pub fn interactions_read(&self) -> u64 {
        self.rows.borrow().reads
    }
}

impl From<Fold<'_>> for Folded {
    fn from(sum: Fold<'_>) -> Self {
        let truncated = sum.is_full() || sum.lacks_things;
        let has_texts = sum.has_texts || truncated;
        let profile =
            Profile { rollup: sum.rollup, purposes: Arc::clone(&sum.workspace.consent_purposes) };
        Self {
            truncated,
            has_texts,
            profile,
            parts: sum.parts,
            rows: RefCell::default(),
            shelves: RefCell::default(),
            ties: Memo::default(),
        }
    }
}

/// A sum, with the number of rows and bytes that it may still read.
pub struct Fold<'a> {
    view: &'a View<'a>,
    workspace: &'a Workspace,
    /// The sum so far.
    pub rollup: Rollup,
    /// Whether an added interaction may have a note or a text.
    pub has_texts: bool,
    /// The consents of the added rows, which count by their anchors.
    pub consents: AnchorConsents,
    /// The parts of stored rollups that it needs.
    pub(crate) reader: PartReader,
    /// The parts of its profile.
    pub(crate) parts: Vec<Part>,
    /// Whether a limit has left out some of the profile's things.
    pub(crate) lacks_things: bool,
    /// The interactions that the added parts lack.
    without: BTreeSet<TimelinePosition>,
    pub(crate) rows_left: usize,
    bytes_left: usize,
    bytes_max: usize,
}

impl<'a> Fold<'a> {
    /// An empty sum.
    pub fn new(
        view: &'a View<'a>,
        workspace: &'a Workspace,
        rows_max: usize,
        bytes_max: usize,
    ) -> Self {
        Self {
            view,
            workspace,
            rollup: Rollup::empty(),
            has_texts: false,
            consents: AnchorConsents::default(),
            reader: PartReader::new(Parts::ALL),
            parts: Vec::new(),
            lacks_things: false,
            without: BTreeSet::new(),
            rows_left: rows_max,
            bytes_left: bytes_max,
            bytes_max,
        }
    }

    /// Whether a limit is reached, so that no more rows are added.
    pub fn is_full(&self) -> bool {
        self.rows_left == 0 || self.bytes_left == 0
    }

    /// Fails if fewer rollups were found than there are anchors, unless a limit ended the read.
    pub(crate) fn check_found(&self, found: usize, anchors: &[IdentifierId]) -> Result<(), Error> {
        if found < anchors.len() && !self.is_full() {
            return Err(lags());
        }
        Ok(())
    }

    /// Adds a part of a profile.
    pub(crate) fn add_part(&mut self, part: &Part) -> Result<(), Error> {
        self.without.extend(&part.without);
        let Some(ranges) = &part.days else {
            return match part.strand {
                Some(strand) => self.add_strand(part.anchor, strand, None),
                None if part.without.is_empty() => self.add_whole(&[part.anchor]).map(drop),
                None => self.add_interactions(part.anchor, None),
            };
        };
        for days in ranges {
            if self.is_full() {
                break;
            }
            let days = days.clone();
            match (part.strand, part.strength) {
                (Some(strand), _) => self.add_strand(part.anchor, strand, Some(days))?,
                (None, Strength::Weak) if part.without.is_empty() => {
                    self.add_days(part.anchor, days)?;
                }
                (None, _) => self.add_interactions(part.anchor, Some(days))?,
            }
        }
        Ok(())
    }

    /// Adds everything under anchors. Returns the number of anchors with a rollup.
    pub fn add_whole(&mut self, anchors: &[IdentifierId]) -> Result<usize, Error> {
        let mut found = 0;
        for anchors in anchors.chunks(rollups_at_once(self.bytes_max)) {
            if self.is_full() {
                break;
            }
            let stored = Vec::from_iter(anchors.iter().map(|anchor| self.anchor(*anchor)));
            let rows = Anchor::totals(&stored, self.view, &self.reader)?;
            for (anchor, row) in anchors.iter().zip(rows) {
                if let Some(main) = row
                    && !self.is_full()
                {
                    let id = RollupId::of(self.anchor(*anchor), None);
                    let (row, row_bytes) = id.complete(self.view, main, &self.reader)?;
                    self.add(*anchor, row, row_bytes);
                    found += 1;
                }
            }
        }
        Ok(found)
    }

    /// Adds the interactions under a weak anchor on these days.
    pub fn add_days(
        &mut self,
        anchor: IdentifierId,
        days: RangeInclusive<Day>,
    ) -> Result<(), Error> {
        let stored = self.anchor(anchor);
        self.add_range(anchor, stored.earlier_days(&days), |sum, key, row| {
            let Key::Rollup { workspace, anchor, day, .. } = Key::decode(key)? else {
                return Err(Error::Inconsistent("a range of rollups has another row".into()));
            };
            let id = RollupId { workspace, anchor, day };
            let main = (RollupRow::decode_parts(row, &sum.reader)?, row.len());
            Ok(id.complete(sum.view, main, &sum.reader)?)
        })?;
        if !self.is_full()
            && let Some((last, row, bytes)) = stored.last_day_in(&days, self.view)?
        {
            self.view.spend(bytes)?;
            let id = RollupId::of(stored, Some(last));
            let (row, bytes) = id.complete(self.view, (row, bytes), &self.reader)?;
            self.add(anchor, row, bytes);
        }
        Ok(())
    }

    /// Adds the interactions under an anchor, on these days or on all, where no rollup has them.
    fn add_interactions(
        &mut self,
        anchor: IdentifierId,
        days: Option<RangeInclusive<Day>>,
    ) -> Result<(), Error> {
        let (from, to) = days.map(|days| (days.start().start(), after(*days.end()))).unzip();
        let range = KeyRange::interactions_between(self.workspace.id, &anchor, from, to);
        self.add_range(anchor, range, |sum, key, row| {
            if !sum.without.is_empty() && sum.lacks(&Key::decode(key)?) {
                return Ok((RollupRow::new(Rollup::empty(), false), row.len()));
            }
            Ok((sum_of_one(codec::decode(row)?, sum.workspace)?, row.len()))
        })
    }

    /// Whether the interaction with this key belongs to no added part.
    fn lacks(&self, key: &Key) -> bool {
        position_of(key).is_ok_and(|position| self.without.contains(&position))
    }

    /// Adds the rows of a range, one after the other, until a limit is reached. `rollup` turns a
    /// key and its row into a rollup with its stored size.
    fn add_range(
        &mut self,
        anchor: IdentifierId,
        range: KeyRange,
        rollup: impl Fn(&Self, &[u8], &[u8]) -> Result<(RollupRow, usize), Error>,
    ) -> Result<(), Error> {
        let view = self.view;
        let mut decoded = Ok(());
        view.for_each(&range, Order::Ascending, |key, row| {
            if self.is_full() {
                return ControlFlow::Break(());
            }
            match rollup(self, key, row) {
                Ok((rollup, bytes)) => {
                    self.add(anchor, rollup, bytes);
                    ControlFlow::Continue(())
                }
                Err(error) => {
                    decoded = Err(error);
                    ControlFlow::Break(())
                }
            }
        })?;
        decoded
    }

    /// Adds the interactions of a strand, on these days or on all.
    pub fn add_strand(
        &mut self,
        anchor: IdentifierId,
        strand: StrandId,
        days: Option<RangeInclusive<Day>>,
    ) -> Result<(), Error> {
        let (from, to) = days.map(|days| (days.start().start(), after(*days.end()))).unzip();
        let (stored, span) = (self.anchor(anchor), Span::between(from, to));
        let places =
            stored.positions(Some(strand), span, Order::Ascending, self.rows_left, self.view)?;
        for places in places.chunks(interactions_at_once(self.bytes_max)) {
            if self.is_full() {
                break;
            }
            let own = places.iter().filter(|place| !self.without.contains(place));
            let keys = Vec::from_iter(own.map(|place| stored.interaction_key(*place)));
            for row in self.view.multi_get_encoded(&keys)? {
                let row = row.ok_or_else(astray)?;
                if !self.is_full() {
                    self.add(anchor, sum_of_one(codec::decode(&row)?, self.workspace)?, row.len());
                }
            }
        }
        Ok(())
    }

    /// Adds a rollup under an anchor, with the size of the rows that it comes from.
    fn add(&mut self, anchor: IdentifierId, row: RollupRow, row_bytes: usize) {
        self.consents.add(anchor, &row.rollup);
        self.rollup.absorb(row.rollup);
        self.has_texts |= row.has_texts;
        self.rows_left = self.rows_left.saturating_sub(1);
        self.bytes_left = self.bytes_left.saturating_sub(row_bytes);
    }

    fn anchor(&self, id: IdentifierId) -> Anchor {
        Anchor::new(self.workspace.id, id)
    }
}

/// The rollup of a single interaction.
fn sum_of_one(
    row: InteractionRow,
    workspace: &Workspace,
) -> Result<RollupRow, acquaint_storage::Error> {
    Ok(RollupRow::new(rollup_in(workspace, &row.interaction), row.interaction.has_texts()))
}

/// The number of rows in one read, so that large ones exceed `bytes_max` at most twice.
fn rows_at_once(bytes_max: usize, row_bytes: usize) -> usize {
    (bytes_max.saturating_mul(2) / row_bytes).clamp(1, ROWS_AT_ONCE_MAX)
}

/// The same for rollups.
pub(crate) fn rollups_at_once(bytes_max: usize) -> usize {
    rows_at_once(bytes_max, ROLLUP_BYTES)
}

/// The same for interactions.
pub fn interactions_at_once(bytes_max: usize) -> usize {
    rows_at_once(bytes_max, INTERACTION_BYTES)
}

/// The first moment after a day.
pub(crate) fn after(day: Day) -> Timestamp {
    // The last possible day has no next one. No interaction is so late.
    Day(day.0.saturating_add(1)).start()
}

/// The error for an index row without its interaction.
pub fn astray() -> Error {
    Error::Inconsistent("a strand refers to a missing interaction".into())
}
