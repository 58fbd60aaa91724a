//! The interactions of a customer, latest or earliest first.
//!
//! Interactions are stored under their anchors in order of time. A timeline merges the parts of a
//! profile: anchors, whole or on some days, and strands under shared anchors.
//!
//! - Days of other customers are skipped, not read, so a shop's shared tablet does not slow the
//!   timelines of its customers.
//! - The order is (time, row). The end of a page therefore stays valid when new interactions
//!   arrive.
//! - The parts are merged by the keys of their rows. An interaction is read when the page reaches
//!   it, so large ones of other parts cost nothing.
//! - A page reads a bounded number of rows and bytes. At these limits it ends early, with a token
//!   for the next page.
//! - One interaction at a time is decoded. A page keeps only its JSON.

use std::collections::{BinaryHeap, VecDeque};

use acquaint_access::Disclosed;
use acquaint_api::profiles::WithheldBody;
use acquaint_api::{PageToken, ProfileKey};
use acquaint_error::Error;
use acquaint_identity::ProfileView;
use acquaint_profile::{Interaction, Timestamp, WorkspaceId};
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{InteractionId, Key, KeyRange, Order, Slot, codec};
use bytes::Bytes;
use serde::Serialize;
use serde_json::value::RawValue;

use crate::context::ReadContext;
use crate::fold::extent::{Part, extent};
use crate::fold::{Folded, after, astray, interactions_at_once};
use crate::options::TimelineOptions;
use crate::render;

/// Rows that one page reads, at most.
const PAGE_ROWS_MAX: usize = 20_000;

/// Keys that are read ahead, at first for all parts together, later for each part. Most parts of a
/// large profile, such as hundreds of browsers, contribute nothing to a page, so one key is enough.
const CHUNK_KEYS_MAX: usize = 64;

/// The interactions of a short history. Its keys are read whole and in ascending order: a step
/// back in a write buffer costs a whole search.
const SHORT_ROWS_MAX: usize = 128;

/// The size of the JSON of a page without its interactions.
const FRAME_BYTES_USUAL: usize = 1_024;

/// The position of an interaction in a timeline.
type TimelinePosition = (Timestamp, InteractionId);

/// A function that gives the share of the JSON of an interaction in the size of a page.
pub(crate) type Weight = fn(&[u8]) -> usize;

/// The serialized form of a [`TimelinePage`](acquaint_api::profiles::TimelinePage).
#[derive(Serialize)]
struct PageJson {
    id: String,
    interactions: Vec<Box<RawValue>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<PageToken>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    withheld: Vec<WithheldBody>,
    pending: bool,
}

/// The digest of the filters. A page token is valid only for the same filters.
pub(crate) fn question(options: &TimelineOptions) -> u32 {
    let time = |time: Option<Timestamp>| time.map_or_else(String::new, |time| time.0.to_string());
    let (from, to) = (time(options.from), time(options.to));
    let [channel, event] = [&options.channel, &options.event].map(|name| name.as_deref());
    let parts = [channel.unwrap_or_default(), event.unwrap_or_default(), &from, &to].into_iter();
    let parts = parts.chain(options.events.iter().flat_map(|events| events.parts()));
    PageToken::digest(parts.chain(options.is_earliest_first.then_some("earliest")))
}

/// A page of a customer's interactions, as JSON.
pub fn json(
    context: &ReadContext<'_>,
    key: &ProfileKey,
    options: &TimelineOptions,
    weight: Weight,
) -> Result<Bytes, Error> {
    let view = context.profile(key)?;
    let disclosed = context.disclosed(&view)?;
    let (mut interactions, mut json_bytes) = (Vec::new(), FRAME_BYTES_USUAL);
    let parts = context.extent(&view)?;
    let next = page(context, &disclosed, &parts, options, Order::Descending, |one| {
        let json = render::interaction(&disclosed, one)?;
        json_bytes += json.get().len() + 1;
        let bytes = weight(json.get().as_bytes());
        interactions.push(json);
        Ok(bytes)
    })?;
    let page = PageJson {
        id: render::profile_id(view.canonical),
        interactions,
        next,
        withheld: disclosed.withheld(|_| false, true),
        pending: view.pending,
    };
    let mut json = Vec::with_capacity(json_bytes);
    serde_json::to_writer(&mut json, &page).map_err(render::unwritten)?;
    Ok(json.into())
}

/// Like `page`, for the latest interactions of a profile that was folded from the same view.
pub fn latest(
    context: &ReadContext<'_>,
    disclosed: &Disclosed<'_>,
    view: &ProfileView,
    folded: &Folded,
    limit: usize,
    add: impl FnMut(&Interaction) -> Result<usize, Error>,
) -> Result<Option<PageToken>, Error> {
    // The fold has found every part of the profile.
    let parts = extent(&context.workspace.namespaces, view);
    let is_short = !folded.truncated && folded.profile.rollup.seen.count <= SHORT_ROWS_MAX as u64;
    let order = if is_short { Order::Ascending } else { Order::Descending };
    let options = TimelineOptions { limit, ..TimelineOptions::default() };
    page(context, disclosed, &parts, &options, order, add)
}

/// Like [`page`], for a history of any length.
pub(crate) fn visit(
    context: &ReadContext<'_>,
    disclosed: &Disclosed<'_>,
    parts: &[Part],
    options: &TimelineOptions,
    add: impl FnMut(&Interaction) -> Result<usize, Error>,
) -> Result<Option<PageToken>, Error> {
    page(context, disclosed, parts, options, Order::Descending, add)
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

/// Calls `add` with a page of the visible interactions of these parts, and returns the token of the
/// next one. `add` returns the size of what it keeps. The order of the reads affects only speed.
fn page(
    context: &ReadContext<'_>,
    disclosed: &Disclosed<'_>,
    parts: &[Part],
    options: &TimelineOptions,
    order: Order,
    mut add: impl FnMut(&Interaction) -> Result<usize, Error>,
) -> Result<Option<PageToken>, Error> {
    if !disclosed.shows_interactions() {
        return Ok(None);
    }
    let question = question(options);
    let mut merge = Merge::new(context, parts, options, order)?;
    let (mut added, mut bytes_kept) = (0, 0);
    let (mut rows_read, mut bytes_read) = (0, 0);
    let rows_at_once = interactions_at_once(context.part_bytes_max);
    loop {
        // Without filters, every row belongs to the page.
        let wanted = options.limit - added;
        let is_filtered = options.channel.is_some()
            || options.event.is_some()
            || options.events.is_some()
            || disclosed.hides_interactions();
        let rows_max = if is_filtered { rows_at_once } else { rows_at_once.min(wanted) };
        let places = merge.take(rows_max.min(PAGE_ROWS_MAX - rows_read))?;
        let keys: Vec<Key> = places.iter().map(|(_, key)| key.clone()).collect();
        let rows = context.view.multi_get_encoded(&keys)?;
        for (place, ((position, _), row)) in places.iter().zip(rows).enumerate() {
            let row = row.ok_or_else(astray)?;
            bytes_read += row.len();
            let row: InteractionRow = codec::decode(&row)?;
            rows_read += 1;
            if matches(disclosed, &row.interaction, options) {
                bytes_kept += add(&row.interaction)?;
                added += 1;
            }
            let is_full = added >= options.limit
                || rows_read >= PAGE_ROWS_MAX
                || bytes_read.max(bytes_kept) >= context.part_bytes_max;
            if is_full {
                let is_last = place + 1 == places.len() && merge.is_empty();
                let (time, row) = position;
                let next = PageToken { query: question, time: time.0, row: row.0 };
                return Ok((!is_last).then_some(next));
            }
        }
        if places.is_empty() {
            return Ok(None);
        }
    }
}

/// Whether an interaction belongs to the page. A filter never finds what is not visible.
fn matches(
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

/// The keys of the interactions of all parts, in the order of the timeline.
pub(crate) struct Merge<'a> {
    context: &'a ReadContext<'a>,
    cursors: Vec<Cursor>,
    /// The position of the next interaction of each part.
    heads: BinaryHeap<(TimelinePosition, usize)>,
}

impl<'a> Merge<'a> {
    pub(crate) fn new(
        context: &'a ReadContext<'a>,
        parts: &[Part],
        options: &TimelineOptions,
        order: Order,
    ) -> Result<Self, Error> {
        let below = options.page.map(|page| (Timestamp(page.time), InteractionId(page.row)));
        let chunk = (CHUNK_KEYS_MAX / parts.len().max(1)).clamp(1, options.limit.saturating_add(1));
        let cursors =
            parts.iter().map(|part| Cursor::new(context, part, options, below, chunk, order));
        let mut merge = Self { context, cursors: cursors.collect(), heads: BinaryHeap::new() };
        for number in 0..merge.cursors.len() {
            merge.advance(number)?;
        }
        Ok(merge)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.heads.is_empty()
    }

    /// The next interactions, with their keys.
    pub(crate) fn take(&mut self, rows_max: usize) -> Result<Vec<(TimelinePosition, Key)>, Error> {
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
        below: Option<TimelinePosition>,
        chunk: usize,
        order: Order,
    ) -> Self {
        let (workspace, is_earliest_first) = (context.workspace.id, options.is_earliest_first);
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
        Self { ranges, buffer: VecDeque::new(), chunk, order, is_earliest_first }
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
                let Key::Interaction { time, row, .. } = key else {
                    return Err(Error::Inconsistent(
                        "unexpected key among the interactions".into(),
                    ));
                };
                self.buffer.push_back(((time, row), key));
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
