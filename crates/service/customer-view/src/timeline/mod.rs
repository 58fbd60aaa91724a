//! The interactions of a customer, latest or earliest first.
//!
//! Interactions are stored under their anchors in order of time. A timeline merges the parts of a
//! profile: anchors, whole or on some days, strands under shared anchors, and the steps of things.
//!
//! - Days of other customers are skipped, not read, so a shop's shared tablet does not slow the
//!   timelines of its customers.
//! - The order is (time, row). The end of a page therefore stays valid when new interactions
//!   arrive.
//! - The parts are merged by the keys of their rows. An interaction is read when the page reaches
//!   it, so large ones of other parts cost nothing.
//! - A page reads a bounded number of rows and bytes. At these limits it ends early, with a token
//!   for the next page.
//! - One interaction at a time is decoded. A fold keeps the latest ones for its further readers.

pub(crate) mod event_names;
mod merge;
pub(crate) mod options;
mod repeated;

use std::sync::Arc;

use acquaint_access::Disclosed;
use acquaint_api::PageToken;
use acquaint_error::Error;
use acquaint_profile::{Interaction, Timestamp};
use acquaint_storage::{Key, Order};

pub use merge::{Merge, ranges};
pub use repeated::is_repeated;

use crate::TimelineOptions;
use crate::context::ReadContext;
use crate::fold::extent::Part;
use crate::fold::kept::{KeptRows, Row, Stretch};
use crate::fold::{Folded, astray, interactions_at_once};

/// Rows that one page reads, at most.
const PAGE_ROWS_MAX: usize = 20_000;

/// The interactions of a short history. Its keys are read whole and in ascending order: a step
/// back in a write buffer costs a whole search.
pub const SHORT_ROWS_MAX: usize = 128;

/// A short history is read whole if a page has one of so many of its interactions. A row in a range
/// costs a fraction of a single one.
const WHOLE_FACTOR: usize = 3;

/// The digest of the filters. A page token is valid only for the same filters.
pub fn question(options: &TimelineOptions) -> u32 {
    let time = |time: Option<Timestamp>| time.map_or_else(String::new, |time| time.0.to_string());
    let (from, to) = (time(options.from), time(options.to));
    let [channel, event] = [&options.channel, &options.event].map(|name| name.as_deref());
    let parts = [channel.unwrap_or_default(), event.unwrap_or_default(), &from, &to].into_iter();
    let parts = parts.chain(options.events.iter().flat_map(|events| events.parts()));
    PageToken::digest(parts.chain(options.is_earliest_first.then_some("earliest")))
}

/// Like `visit`, for the latest interactions of a profile that was folded from the same view.
pub fn latest(
    context: &ReadContext<'_>,
    disclosed: &Disclosed<'_>,
    folded: &Folded,
    limit: usize,
    mut add: impl FnMut(&Interaction) -> Result<usize, Error>,
) -> Result<Option<PageToken>, Error> {
    if !disclosed.shows_interactions() {
        return Ok(None);
    }
    let options = TimelineOptions { limit, ..TimelineOptions::default() };
    Page::new(context, disclosed, &folded.parts, &options, &mut |row| add(&row.interaction))
        .fill_from_fold(folded)
}

/// The same with the rows of the interactions, for an evaluation. Rows that were taken back use
/// none of its bytes: a record has no entry for them, and must end at the same interaction.
pub fn latest_rows(
    context: &ReadContext<'_>,
    disclosed: &Disclosed<'_>,
    folded: &Folded,
    limit: usize,
    add: Add<'_>,
) -> Result<Option<PageToken>, Error> {
    if !disclosed.shows_interactions() {
        return Ok(None);
    }
    let options = TimelineOptions { limit, ..TimelineOptions::default() };
    // The fold has found every part of the profile.
    let page = Page::new(context, disclosed, &folded.parts, &options, add);
    Page { counts_taken_back: false, ..page }.fill_from_fold(folded)
}

/// Calls `add` with a page of the visible interactions of these parts, and returns the token of the
/// next one. `add` returns the size of what it keeps.
pub fn visit(
    context: &ReadContext<'_>,
    disclosed: &Disclosed<'_>,
    parts: &[Part],
    options: &TimelineOptions,
    mut add: impl FnMut(&Interaction) -> Result<usize, Error>,
) -> Result<Option<PageToken>, Error> {
    if !disclosed.shows_interactions() {
        return Ok(None);
    }
    let merge = Merge::new(context, parts, options, Order::Descending)?;
    Page::new(context, disclosed, parts, options, &mut |row| add(&row.interaction))
        .fill(merge, None)
}

/// The keys of the latest interactions of these parts, up to the limit of the options.
pub(crate) fn latest_keys(
    context: &ReadContext<'_>,
    parts: &[Part],
    options: &TimelineOptions,
) -> Result<Vec<Key>, Error> {
    let taken = Merge::new(context, parts, options, Order::Descending)?.take(options.limit)?;
    Ok(taken.into_iter().map(|(_, key)| key).collect())
}

type Add<'a> = &'a mut dyn FnMut(&Row) -> Result<usize, Error>;

/// A page that is being filled.
struct Page<'a> {
    context: &'a ReadContext<'a>,
    disclosed: &'a Disclosed<'a>,
    parts: &'a [Part],
    options: &'a TimelineOptions,
    add: Add<'a>,
    added: usize,
    bytes_kept: usize,
    rows_read: usize,
    bytes_read: usize,
    /// Whether the bytes of a row that was taken back count towards the limits.
    counts_taken_back: bool,
}

impl<'a> Page<'a> {
    fn new(
        context: &'a ReadContext<'a>,
        disclosed: &'a Disclosed<'a>,
        parts: &'a [Part],
        options: &'a TimelineOptions,
        add: Add<'a>,
    ) -> Self {
        Self {
            context,
            disclosed,
            parts,
            options,
            add,
            added: 0,
            bytes_kept: 0,
            rows_read: 0,
            bytes_read: 0,
            counts_taken_back: true,
        }
    }

    /// Adds the rows that a fold has kept, and then those of the store.
    fn fill_from_fold(mut self, folded: &Folded) -> Result<Option<PageToken>, Error> {
        let Self { context, parts, .. } = self;
        let count = folded.profile.rollup.seen.count;
        let is_short = !folded.truncated && count <= SHORT_ROWS_MAX as u64;
        let mut kept = folded.rows.borrow_mut();
        if is_short
            && parts.iter().all(Part::is_contiguous)
            && count <= self.options.limit.saturating_mul(WHOLE_FACTOR) as u64
        {
            // The only anchor of a customer changes with each message.
            let stretches =
                parts.iter().flat_map(|part| match part.is_whole() && parts.len() > 1 {
                    true => vec![Stretch::Anchor(context.workspace.id, part.anchor)],
                    false => ranges(context, part, self.options)
                        .into_iter()
                        .map(Stretch::Range)
                        .collect(),
                });
            kept.read_whole(&context.view, stretches, context.part_bytes_max)?;
        }
        for (place, row) in kept.latest().iter().enumerate() {
            context.view.spend(row.bytes)?;
            if self.push(row)? {
                let is_last = kept.is_whole() && place + 1 == kept.latest().len();
                return Ok((!is_last).then(|| self.token_after(row)));
            }
        }
        if kept.is_whole() {
            return Ok(None);
        }
        let page = kept.latest().last().map(|row| self.token_after(row));
        let rest =
            TimelineOptions { page, limit: self.options.limit, ..TimelineOptions::default() };
        let order = if is_short { Order::Ascending } else { Order::Descending };
        self.fill(Merge::new(context, parts, &rest, order)?, Some(&mut kept))
    }

    /// Adds rows of the store until it is full, and returns the token of the next page.
    fn fill(
        mut self,
        mut merge: Merge<'_>,
        mut kept: Option<&mut KeptRows>,
    ) -> Result<Option<PageToken>, Error> {
        while !merge.is_empty() {
            let keys =
                Vec::from_iter(merge.take(self.rows_wanted())?.into_iter().map(|(_, key)| key));
            let rows = self.context.view.multi_get_encoded(&keys)?;
            let count = keys.len();
            for (place, (key, bytes)) in keys.into_iter().zip(rows).enumerate() {
                let row = Arc::new(Row::decode(key, &bytes.ok_or_else(astray)?)?);
                let is_last = place + 1 == count && merge.is_empty();
                if let Some(kept) = &mut kept {
                    kept.push_latest(&row, is_last);
                }
                if self.push(&row)? {
                    return Ok((!is_last).then(|| self.token_after(&row)));
                }
            }
            if count == 0 {
                break;
            }
        }
        Ok(None)
    }

    /// The rows of the next read. Without filters, every row belongs to the page.
    fn rows_wanted(&self) -> usize {
        let rows_at_once = interactions_at_once(self.context.part_bytes_max);
        let is_filtered = self.options.channel.is_some()
            || self.options.event.is_some()
            || self.options.events.is_some()
            || self.disclosed.hides_interactions();
        let missing = if is_filtered { usize::MAX } else { self.options.limit - self.added };
        rows_at_once.min(missing).min(PAGE_ROWS_MAX - self.rows_read)
    }

    /// Adds the next row if it belongs to the page. Returns whether the page is full.
    fn push(&mut self, row: &Row) -> Result<bool, Error> {
        if self.counts_taken_back || !row.interaction.is_taken_back() {
            self.bytes_read += row.bytes;
        } else {
            self.context.view.refund(row.bytes as u64);
        }
        self.rows_read += 1;
        let Self { context, disclosed, parts, options, .. } = *self;
        if matches(disclosed, &row.interaction, options)
            && !is_repeated(context, disclosed, parts, options, &row.interaction)?
        {
            self.bytes_kept += (self.add)(row)?;
            self.added += 1;
        }
        Ok(self.added >= self.options.limit
            || self.rows_read >= PAGE_ROWS_MAX
            || self.bytes_read.max(self.bytes_kept) >= self.context.part_bytes_max)
    }

    fn token_after(&self, row: &Row) -> PageToken {
        let (time, row) = row.position;
        PageToken { query: question(self.options), time: time.0, row: row.0 }
    }
}

/// Whether an interaction belongs to the page. A filter never finds what is not visible.
pub fn matches(
    disclosed: &Disclosed<'_>,
    interaction: &Interaction,
    options: &TimelineOptions,
) -> bool {
    let channel = options.channel.as_deref();
    let event = options.event.as_deref();
    channel.is_none_or(|channel| interaction.channel.as_str() == channel)
        && event.is_none_or(|event| disclosed.event(interaction) == Some(event))
        && options.events.as_ref().is_none_or(|events| events.has(disclosed, interaction))
        && !interaction.is_taken_back()
        && disclosed.shows(interaction)
}
