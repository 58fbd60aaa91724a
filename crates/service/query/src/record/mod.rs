//! The record of a customer: an entry for each interaction that an evaluation reads.
//!
//! ```text
//! stored record ─┬─ other members, or a revision ──► read the history again
//!                └─ fewer entries than the profile ─► walk its keys, decode the missing ones
//! ```
//!
//! - The count in the rollups shows every addition, so no reader needs the feed for those. The
//!   feed only has to end a record when stored interactions change or go.
//! - The evaluator of segments writes a record together with the row of its customer. Other readers
//!   complete it in memory.
//! - The evaluation from stored interactions is the fallback, and gives the same results.

pub(crate) mod lookup;
mod pages;
pub(crate) mod past;

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use acquaint_customer_view::timeline::Merge;
use acquaint_customer_view::{Depth, Folded, Part, ReadContext, Row, TimelineOptions};
use acquaint_error::Error;
use acquaint_experience_model::{Definitions, Entry, History};
use acquaint_experience_rows::records::{Coverage, Records};
use acquaint_experience_rows::{HasExperience, Write};
use acquaint_identity::{IdentifierId, ProfileView};
use acquaint_profile::Interaction;
use acquaint_profile::reading::Reading;
use acquaint_storage::{Key, Order};
use xxhash_rust::xxh3::Xxh3;

use self::pages::Pages;
use crate::Past;
use crate::accounts::ties::ties_of;
use crate::record::past::{past_with, statements, visit_past};

/// The missing entries from which on one pass over the history is cheaper than finding them.
const MISSING_MAX: u64 = 1_000;

/// New entries, each with the row that it was made from.
type Added = Vec<(Entry, Arc<Row>)>;

/// A record that has all interactions of one view.
pub struct Record<'a> {
    id: IdentifierId,
    coverage: Coverage,
    pages: Pages<'a>,
    /// The interactions that the stored record lacked. None if this one was built anew.
    added: Option<Added>,
}

impl Record<'_> {
    /// The interactions that the stored record lacked, and others of the same times. None if the
    /// history was read again.
    pub fn added(&self) -> Option<impl ExactSizeIterator<Item = (&Entry, &Interaction)>> {
        Some(self.added.as_ref()?.iter().map(|(entry, row)| (entry, &row.interaction)))
    }

    /// The writes that store it.
    pub fn writes(&mut self) -> Result<Vec<Write>, Error> {
        if self.added.as_ref().is_some_and(Vec::is_empty) {
            return Ok(Vec::new());
        }
        self.pages.writes(self.coverage)
    }
}

/// The record of a profile that was folded from this view. It continues the stored one, unless
/// that `is_outdated` or does not fit.
pub fn current_record<'r>(
    context: &ReadContext<'_>,
    records: Records<'r>,
    view: &ProfileView,
    folded: &Folded,
    is_outdated: bool,
) -> Result<Record<'r>, Error> {
    let definitions = &context.workspace.experience().definitions;
    let mut replaced = Vec::new();
    if let Some((coverage, pages)) = Pages::read(records, view.canonical)? {
        replaced = pages.stored_numbers().to_vec();
        let mut record = Record { id: view.canonical, coverage, pages, added: None };
        if !is_outdated && complete(context, &mut record, view, folded, definitions)? {
            // No stored `group` message has changed either.
            ties_of(context, view, folded, true)?;
            return Ok(record);
        }
    }
    let mut entries = Vec::new();
    let floor = visit_past(context, folded, Depth::Notable, |row| {
        entries.extend(entry(context, row, definitions));
    })?;
    let count = match floor {
        Some(_) => folded.profile.rollup.seen.count,
        // During a refold, the rollups can have another count. The next read then starts anew.
        None => entries.len() as u64,
    };
    // The sort is stable, so the entries of one time keep the order of the timeline.
    entries.reverse();
    entries.sort_by_key(|entry| entry.time);
    let members = signature(view, &folded.parts);
    Ok(Record {
        id: view.canonical,
        coverage: Coverage { members, count, floor, added_bytes: 0 },
        pages: Pages::new(records, view.canonical, entries, replaced),
        added: None,
    })
}

/// The past in a record of this profile. `note` gets each entry that it rests on.
pub fn past_in<'a>(
    context: &'a ReadContext<'_>,
    record: Record<'_>,
    view: &ProfileView,
    folded: &'a Folded,
    definitions: &'a Definitions,
    depth: Depth,
    note: impl FnMut(&Entry),
) -> Result<Past<'a>, Error> {
    debug_assert_eq!(record.id, view.canonical);
    let (entries, latest) = record.pages.select(depth, context.part_bytes_max)?;
    entries.iter().for_each(note);
    let interactions = entries.len() as u64;
    let notable = entries.iter().filter(|entry| entry.shelf().is_some());
    let notable_bytes = notable.map(|entry| entry.arrival.bytes).sum();
    let mut history = History::of_entries(entries.into_iter().rev(), definitions);
    history.truncated |= record.coverage.floor.is_some() || latest < record.coverage.count;
    let mut past = past_with(context, view, folded, definitions, history)?;
    (past.interactions, past.notable_bytes) = (interactions, notable_bytes);
    Ok(past)
}

/// Adds the interactions that a stored record lacks. Returns whether it then fits the profile.
fn complete(
    context: &ReadContext<'_>,
    record: &mut Record<'_>,
    view: &ProfileView,
    folded: &Folded,
    definitions: &Definitions,
) -> Result<bool, Error> {
    let parts = &folded.parts;
    let count = folded.profile.rollup.seen.count;
    let Coverage { members, count: recorded, added_bytes, .. } = record.coverage;
    // Entries that have left the latest ones go only with a new build.
    let is_overgrown = added_bytes > context.part_bytes_max;
    let missing = count.checked_sub(recorded).filter(|missing| *missing <= MISSING_MAX);
    // A fold that has reached its limit has no true count.
    let Some(missing) = missing.filter(|_| !folded.truncated && !is_overgrown) else {
        return Ok(false);
    };
    if members != signature(view, parts) {
        return Ok(false);
    }
    record.added = match missing {
        0 => Some(Vec::new()),
        _ => find_missing(context, record, parts, folded, missing as usize, definitions)?,
    };
    record.coverage.count = count;
    Ok(record.added.is_some())
}

/// Walks the keys of the timeline, and decodes the times that have more rows than entries.
/// None unless it finds exactly the missing number.
fn find_missing(
    context: &ReadContext<'_>,
    record: &mut Record<'_>,
    parts: &[Part],
    folded: &Folded,
    mut missing: usize,
    definitions: &Definitions,
) -> Result<Option<Added>, Error> {
    let options = TimelineOptions { limit: missing, ..TimelineOptions::default() };
    let mut merge = Merge::new(context, parts, &options, Order::Descending)?;
    let mut added = Vec::new();
    while missing > 0 {
        let Some((time, keys)) = merge.take_moment()? else { return Ok(None) };
        // From there on, the record has only notable interactions.
        if Some(time) <= record.coverage.floor || keys.len() > MISSING_MAX as usize {
            return Ok(None);
        }
        let known = record.pages.count_at(time)?;
        if keys.len() == known {
            continue;
        }
        let found = entries_of(context, &keys, folded, definitions)?;
        let further = found.len().checked_sub(known).filter(|further| *further <= missing);
        let bytes: usize = found.iter().map(|(entry, _)| entry.arrival.bytes).sum();
        record.coverage.added_bytes += bytes;
        let Some(further) =
            further.filter(|_| record.coverage.added_bytes <= 2 * context.part_bytes_max)
        else {
            return Ok(None);
        };
        missing -= further;
        record.pages.replace(time, found.iter().rev().map(|(entry, _)| entry.clone()))?;
        added.extend(found);
    }
    Ok(Some(added))
}

fn entries_of(
    context: &ReadContext<'_>,
    keys: &[Key],
    folded: &Folded,
    definitions: &Definitions,
) -> Result<Added, Error> {
    let mut found = Vec::new();
    for key in keys {
        let row = folded.row(&context.view, key)?;
        found.extend(entry(context, &row, definitions).map(|entry| (entry, row)));
    }
    Ok(found)
}

fn entry(context: &ReadContext<'_>, row: &Row, definitions: &Definitions) -> Option<Entry> {
    let reading = Reading::of(&row.interaction, &context.workspace.story.aliases);
    let mut entry = Entry::of(&reading, row.bytes, definitions)?;
    entry.statements = statements(context, &row.interaction, definitions);
    Some(entry)
}

/// A hash of the identifiers of a profile, and of the parts that its interactions come from.
fn signature(view: &ProfileView, parts: &[Part]) -> u64 {
    let mut hasher = Xxh3::new();
    (view.pending, view.truncated, view.capped).hash(&mut hasher);
    for identifier in view.members.iter().flat_map(|member| &member.identifiers) {
        identifier.id.0.hash(&mut hasher);
    }
    for part in parts {
        part.hash_selection(&mut hasher);
    }
    hasher.finish()
}
