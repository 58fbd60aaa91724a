//! Merges the parts of a profile by the keys of their rows.

use std::collections::{BTreeSet, BinaryHeap, VecDeque};

use acquaint_error::Error;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_storage::{InteractionId, Key, KeyRange, Order, Slot};

use super::{PAGE_ROWS_MAX, SHORT_ROWS_MAX};
use crate::TimelineOptions;
use crate::context::ReadContext;
use crate::fold::after;
use crate::fold::extent::Part;
use crate::fold::kept::{TimelinePosition, position_of};

/// Keys that are read ahead, at first for all parts together, later for each part. Most parts of a
/// large profile, such as hundreds of browsers, contribute nothing to a page, so one key is enough.
const CHUNK_KEYS_MAX: usize = 64;

/// The keys of the interactions of all parts, in the order of the timeline.
pub struct Merge<'a> {
    context: &'a ReadContext<'a>,
    cursors: Vec<Cursor>,
    /// The position of the next interaction of each part.
    heads: BinaryHeap<(TimelinePosition, usize)>,
}

impl<'a> Merge<'a> {
    /// Begins at the first interaction that the options select.
    pub fn new(
        context: &'a ReadContext<'a>,
        parts: &[Part],
        options: &TimelineOptions,
        order: Order,
    ) -> Result<Self, Error> {
        let chunk = (CHUNK_KEYS_MAX / parts.len().max(1)).clamp(1, options.limit.saturating_add(1));
        let cursors = parts.iter().map(|part| Cursor::new(context, part, options, chunk, order));
        let mut merge = Self { context, cursors: cursors.collect(), heads: BinaryHeap::new() };
        for number in 0..merge.cursors.len() {
            merge.advance(number)?;
        }
        Ok(merge)
    }

    /// Whether all keys were taken.
    pub fn is_empty(&self) -> bool {
        self.heads.is_empty()
    }

    /// The next interactions, with their keys.
    pub fn take(&mut self, rows_max: usize) -> Result<Vec<(TimelinePosition, Key)>, Error> {
        let mut taken = Vec::with_capacity(rows_max.min(CHUNK_KEYS_MAX));
        while taken.len() < rows_max
            && let Some((_, number)) = self.heads.pop()
        {
            let next = self.cursors[number].buffer.pop_front();
            taken.push(
                next.ok_or_else(|| Error::Inconsistent("a timeline has an empty buffer".into()))?,
            );
            self.advance(number)?;
        }
        Ok(taken)
    }

    /// The next time with the keys of all its interactions. The timeline must be latest first.
    pub fn take_moment(&mut self) -> Result<Option<(Timestamp, Vec<Key>)>, Error> {
        let next_time = |merge: &Self| merge.heads.peek().map(|((time, _), _)| *time);
        let Some(time) = next_time(self) else { return Ok(None) };
        let mut keys = Vec::new();
        while next_time(self) == Some(time) && keys.len() < PAGE_ROWS_MAX {
            keys.extend(self.take(1)?.into_iter().map(|(_, key)| key));
        }
        Ok(Some((time, keys)))
    }

    fn advance(&mut self, number: usize) -> Result<(), Error> {
        let mut head = self.cursors[number].head(self.context)?;
        if self.cursors[number].is_earliest_first {
            // The heap yields the greatest position, and complements have the reverse order.
            head = head
                .map(|(time, row)| (Timestamp(!time.0), InteractionId(row.0.map(|byte| !byte))));
        }
        self.heads.extend(head.map(|position| (position, number)));
        Ok(())
    }
}

/// Iterates over the keys of the interactions of one part, in the order of the timeline.
struct Cursor {
    /// The unread ranges, the next one last: one range, or one for each range of days.
    ranges: Vec<KeyRange>,
    /// The interactions in them that the part lacks.
    without: BTreeSet<TimelinePosition>,
    buffer: VecDeque<(TimelinePosition, Key)>,
    chunk: usize,
    order: Order,
    is_earliest_first: bool,
}

impl Cursor {
    fn new(
        context: &ReadContext<'_>,
        part: &Part,
        options: &TimelineOptions,
        chunk: usize,
        order: Order,
    ) -> Self {
        let (workspace, is_earliest_first) = (context.workspace.id, options.is_earliest_first);
        let below = options.page.map(|page| (Timestamp(page.time), InteractionId(page.row)));
        let end = below.map(|position| position_key(workspace, part, position));
        let range = |from: Option<Timestamp>, to: Option<Timestamp>| {
            let range = match &part.strand {
                Some(strand) => {
                    let anchor = &part.anchor;
                    KeyRange::strand_interactions_between(workspace, anchor, strand, from, to)
                }
                None => KeyRange::interactions_between(workspace, &part.anchor, from, to),
            };
            match &end {
                Some(end) if is_earliest_first => range.after(end),
                Some(end) => range.before(end),
                None => range,
            }
        };
        let mut ranges = match &part.days {
            None => vec![range(options.from, options.to)],
            Some(days) => days
                .iter()
                .map(|days| {
                    let (first, next) = (days.start().start(), after(*days.end()));
                    let from = options.from.map_or(first, |from| from.max(first));
                    let to = options.to.map_or(next, |to| to.min(next));
                    range(Some(from), Some(to))
                })
                .collect(),
        };
        if is_earliest_first {
            ranges.reverse();
        }
        let without = part.without.clone();
        Self { ranges, without, buffer: VecDeque::new(), chunk, order, is_earliest_first }
    }

    /// The next keys of a range. The rest of the range is kept for later.
    fn read(&mut self, context: &ReadContext<'_>, range: KeyRange) -> Result<Vec<Vec<u8>>, Error> {
        if self.order == Order::Ascending {
            let mut keys = context.view.scan_keys(&range, Order::Ascending, SHORT_ROWS_MAX + 1)?;
            if keys.len() <= SHORT_ROWS_MAX {
                keys.reverse();
                return Ok(keys);
            }
            self.order = Order::Descending;
        }
        let order = if self.is_earliest_first { Order::Ascending } else { Order::Descending };
        let keys = context.view.scan_keys(&range, order, self.chunk)?;
        if let Some(last) = keys.last()
            && keys.len() == self.chunk
        {
            let rest = if self.is_earliest_first { KeyRange::after } else { KeyRange::before };
            self.ranges.push(rest(range, &Key::decode(last)?));
        }
        if !keys.is_empty() {
            self.chunk = CHUNK_KEYS_MAX.min(2 * self.chunk);
        }
        Ok(keys)
    }

    /// The position of the next interaction. Reads ahead if the buffer is empty.
    fn head(&mut self, context: &ReadContext<'_>) -> Result<Option<TimelinePosition>, Error> {
        while self.buffer.is_empty()
            && let Some(range) = self.ranges.pop()
        {
            for key in self.read(context, range)? {
                // The index of a strand refers to the interactions.
                let key = match Key::decode(&key)? {
                    Key::StrandInteraction { slot, workspace, anchor, time, row, .. } => {
                        Key::Interaction { slot, workspace, anchor, time, row }
                    }
                    key => key,
                };
                let position = position_of(&key)?;
                if !self.without.contains(&position) {
                    self.buffer.push_back((position, key));
                }
            }
        }
        Ok(self.buffer.front().map(|(position, _)| *position))
    }
}

/// The key of a position in the range of a part.
fn position_key(workspace: WorkspaceId, part: &Part, (time, row): TimelinePosition) -> Key {
    let (slot, anchor) = (Slot::of(&part.anchor), part.anchor);
    match part.strand {
        Some(strand) => Key::StrandInteraction { slot, workspace, anchor, strand, time, row },
        None => Key::Interaction { slot, workspace, anchor, time, row },
    }
}

/// The ranges of the interactions of a contiguous part in the period of `options`, below its page.
pub fn ranges(context: &ReadContext<'_>, part: &Part, options: &TimelineOptions) -> Vec<KeyRange> {
    Cursor::new(context, part, options, 0, Order::Ascending).ranges
}
