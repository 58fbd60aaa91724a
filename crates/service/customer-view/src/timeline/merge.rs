//! Merges the parts of a profile by the keys of their rows.

use std::collections::{BTreeSet, BinaryHeap, VecDeque};

use acquaint_error::Error;
use acquaint_profile::{StrandId, Timestamp};
use acquaint_storage::{Anchor, InteractionId, Key, KeyRange, Order, Span};

use super::{PAGE_ROWS_MAX, SHORT_ROWS_MAX};
use crate::TimelineOptions;
use crate::context::ReadContext;
use crate::fold::after;
use crate::fold::extent::Part;
use crate::fold::kept::TimelinePosition;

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
            let Cursor { anchor, buffer, .. } = &mut self.cursors[number];
            let empty = || Error::Inconsistent("a timeline has an empty buffer".into());
            let position = buffer.pop_front().ok_or_else(empty)?;
            taken.push((position, anchor.interaction_key(position)));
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

/// Iterates over the positions of the interactions of one part, in the order of the timeline.
struct Cursor {
    anchor: Anchor,
    strand: Option<StrandId>,
    /// The unread spans, the next one last.
    spans: Vec<Span>,
    /// The interactions in them that the part lacks.
    without: BTreeSet<TimelinePosition>,
    buffer: VecDeque<TimelinePosition>,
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
        Self {
            anchor: context.anchor(part.anchor),
            strand: part.strand,
            spans: spans(part, options),
            without: part.without.clone(),
            buffer: VecDeque::new(),
            chunk,
            order,
            is_earliest_first: options.is_earliest_first,
        }
    }

    /// The next positions of a span. The rest of the span is kept for later.
    fn read(
        &mut self,
        context: &ReadContext<'_>,
        span: Span,
    ) -> Result<Vec<TimelinePosition>, Error> {
        let Self { anchor, strand, .. } = *self;
        let first = |order, limit| anchor.positions(strand, span, order, limit, &context.view);
        if self.order == Order::Ascending {
            let mut positions = first(Order::Ascending, SHORT_ROWS_MAX + 1)?;
            if positions.len() <= SHORT_ROWS_MAX {
                positions.reverse();
                return Ok(positions);
            }
            self.order = Order::Descending;
        }
        let order = if self.is_earliest_first { Order::Ascending } else { Order::Descending };
        let positions = first(order, self.chunk)?;
        if let Some(last) = positions.last()
            && positions.len() == self.chunk
        {
            let rest = if self.is_earliest_first { Span::after } else { Span::before };
            self.spans.push(rest(span, *last));
        }
        if !positions.is_empty() {
            self.chunk = CHUNK_KEYS_MAX.min(2 * self.chunk);
        }
        Ok(positions)
    }

    /// The position of the next interaction. Reads ahead if the buffer is empty.
    fn head(&mut self, context: &ReadContext<'_>) -> Result<Option<TimelinePosition>, Error> {
        while self.buffer.is_empty()
            && let Some(span) = self.spans.pop()
        {
            let positions = self.read(context, span)?.into_iter();
            self.buffer.extend(positions.filter(|position| !self.without.contains(position)));
        }
        Ok(self.buffer.front().copied())
    }
}

/// The spans of a part in the period of `options` and after its page, the first to read last: one,
/// or one for each range of days.
fn spans(part: &Part, options: &TimelineOptions) -> Vec<Span> {
    let end = options.page.map(|page| (Timestamp(page.time), InteractionId(page.row)));
    let span = |from, to| match end {
        Some(end) if options.is_earliest_first => Span::between(from, to).after(end),
        Some(end) => Span::between(from, to).before(end),
        None => Span::between(from, to),
    };
    let mut spans = match &part.days {
        None => vec![span(options.from, options.to)],
        Some(days) => days
            .iter()
            .map(|days| {
                let (first, next) = (days.start().start(), after(*days.end()));
                let from = options.from.map_or(first, |from| from.max(first));
                let to = options.to.map_or(next, |to| to.min(next));
                span(Some(from), Some(to))
            })
            .collect(),
    };
    if options.is_earliest_first {
        spans.reverse();
    }
    spans
}

/// The ranges of the interactions of a contiguous part in the period of `options`, below its page.
pub fn ranges(context: &ReadContext<'_>, part: &Part, options: &TimelineOptions) -> Vec<KeyRange> {
    debug_assert!(part.is_contiguous(), "the ranges would have other interactions too");
    let anchor = context.anchor(part.anchor);
    spans(part, options).into_iter().map(|span| anchor.interactions(span)).collect()
}
