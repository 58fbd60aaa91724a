//! The interactions that were read for one fold, so that its story, its measures and its search
//! document read and decode each row once.
//!
//! - A kept row counts against the budget of a read like a stored one, so no result depends on it.
//! - Beyond [`BYTES_MAX`], further rows are not kept.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;

use acquaint_error::Error;
use acquaint_profile::{IdentifierId, Interaction, Timestamp, WorkspaceId};
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{InteractionId, Key, KeyRange, Order, Read, View, codec};

use super::astray;

/// The stored size of the kept rows of one customer.
const BYTES_MAX: usize = 1 << 20;
/// The stored size of a history that is read whole, although a page may need only a part of it.
const WHOLE_BYTES_MAX: usize = 96 << 10;

/// The position of an interaction in a timeline.
pub type TimelinePosition = (Timestamp, InteractionId);

/// An interaction with its place in the store.
pub struct Row {
    /// The key of the row.
    pub key: Key,
    /// Its position in a timeline.
    pub position: TimelinePosition,
    /// The interaction.
    pub interaction: Interaction,
    /// The stored size.
    pub bytes: usize,
}

impl Row {
    pub(crate) fn decode(key: Key, bytes: &[u8]) -> Result<Self, Error> {
        let InteractionRow { interaction, .. } = codec::decode(bytes)?;
        Ok(Self { position: position_of(&key)?, key, interaction, bytes: bytes.len() })
    }
}

/// A part of a short history.
pub(crate) enum Stretch {
    /// All of an anchor that will probably be read again without a change.
    Anchor(WorkspaceId, IdentifierId),
    Range(KeyRange),
}

/// The kept rows of a customer.
#[derive(Default)]
pub(crate) struct KeptRows {
    /// The start of the timeline, without a gap.
    latest: Vec<Arc<Row>>,
    /// Whether this is the whole timeline.
    is_whole: bool,
    /// Rows that were read by their keys.
    others: BTreeMap<TimelinePosition, Arc<Row>>,
    /// The size of all rows that were offered.
    bytes: usize,
    /// The rows that were read from the store.
    pub(crate) reads: u64,
}

impl KeptRows {
    pub(crate) fn latest(&self) -> &[Arc<Row>] {
        &self.latest
    }

    pub(crate) fn is_whole(&self) -> bool {
        self.is_whole
    }

    /// Reads a short history from its parts, unless it is large.
    pub(crate) fn read_whole(
        &mut self,
        view: &View<'_>,
        stretches: impl Iterator<Item = Stretch>,
        bytes_max: usize,
    ) -> Result<(), Error> {
        if self.reads > 0 {
            return Ok(());
        }
        let (bytes_max, spent) = (WHOLE_BYTES_MAX.min(bytes_max), view.spent());
        let decode = |key: &[u8], value: &[u8]| Row::decode(Key::decode(key)?, value).map(Arc::new);
        let (mut rows, mut bytes) = (Vec::new(), 0);
        for stretch in stretches {
            let add = |key: &[u8], value: &[u8]| {
                bytes += value.len();
                if bytes > bytes_max {
                    return ControlFlow::Break(());
                }
                rows.push(decode(key, value));
                ControlFlow::Continue(())
            };
            match stretch {
                Stretch::Anchor(workspace, anchor) => view.history(workspace, &anchor, add)?,
                Stretch::Range(range) => view.for_each(&range, Order::Ascending, add)?,
            }
            // Each row counts when it is used.
            view.refund(view.spent() - spent);
            if bytes > bytes_max {
                return Ok(());
            }
        }
        self.latest = rows.into_iter().collect::<Result<_, Error>>()?;
        self.latest.sort_unstable_by_key(|row| Reverse(row.position));
        self.reads = self.latest.len() as u64;
        self.bytes = bytes;
        self.is_whole = true;
        Ok(())
    }

    /// Adds the next row of the timeline.
    pub(crate) fn push_latest(&mut self, row: &Arc<Row>, is_last: bool) {
        if self.admit(row) {
            self.latest.push(Arc::clone(row));
            self.is_whole = is_last;
        }
    }

    /// The interaction with a key.
    pub(crate) fn get(&mut self, view: &View<'_>, key: &Key) -> Result<Arc<Row>, Error> {
        let position = position_of(key)?;
        let place = self.latest.binary_search_by(|row| position.cmp(&row.position));
        let kept =
            place.ok().map(|place| &self.latest[place]).or_else(|| self.others.get(&position));
        if let Some(row) = kept {
            view.spend(row.bytes)?;
            return Ok(Arc::clone(row));
        }
        let stored = view.get_bytes(key, |bytes| Ok(Row::decode(key.clone(), bytes)))?;
        let row = Arc::new(stored.ok_or_else(astray)??);
        if self.admit(&row) {
            self.others.insert(position, Arc::clone(&row));
        }
        Ok(row)
    }

    /// The keys of the latest interactions, or of those at one moment. None if the store can have
    /// further ones.
    pub(crate) fn latest_keys(&self, at: Option<Timestamp>, limit: usize) -> Option<Vec<Key>> {
        let wanted = self.latest.iter().filter(|row| at.is_none_or(|at| row.position.0 == at));
        let keys = Vec::from_iter(wanted.take(limit).map(|row| row.key.clone()));
        let has_earlier = self.latest.last().is_some_and(|row| Some(row.position.0) < at);
        (self.is_whole || has_earlier || keys.len() == limit).then_some(keys)
    }

    /// Counts a row from the store. After the first one without room, none has any.
    fn admit(&mut self, row: &Row) -> bool {
        self.reads += 1;
        self.bytes = self.bytes.saturating_add(row.bytes);
        self.bytes <= BYTES_MAX
    }
}

/// The position of the interaction with this key.
pub fn position_of(key: &Key) -> Result<TimelinePosition, Error> {
    match key {
        Key::Interaction { time, row, .. } => Ok((*time, *row)),
        _ => Err(Error::Inconsistent("unexpected key among the interactions".into())),
    }
}
