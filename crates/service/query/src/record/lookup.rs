//! The use of a record by a request, whose view is ahead of the evaluator.

use acquaint_customer_view::timeline::SHORT_ROWS_MAX;
use acquaint_customer_view::{Depth, Folded, Part, ReadContext};
use acquaint_error::Error;
use acquaint_experience_model::Definitions;
use acquaint_experience_rows::records::Records;
use acquaint_feed::{Feed, FeedCursor};
use acquaint_identity::ProfileView;
use acquaint_storage::{Error as StorageError, Slot};

use super::Record;
use super::pages::Pages;
use super::past::latest_max;
use crate::Past;
use crate::record::past::stored_past;
use crate::record::{complete, past_in};

/// The interactions that cost as much as the walk of one anchor, by which a record is completed.
const ROWS_PER_PART: usize = 12;
/// The bytes for which an entry counts against the budget of a read. A long record thus leaves the
/// thread of its request.
const ENTRY_BYTES: usize = 64;

/// Like [`stored_past`](crate::stored_past), and from the record of the customer if that is
/// possible.
pub fn recorded_past<'a>(
    context: &'a ReadContext<'_>,
    view: &ProfileView,
    folded: &'a Folded,
    definitions: &'a Definitions,
    depth: Depth,
) -> Result<Past<'a>, Error> {
    let spent = context.view.spent();
    let past = match past_from_store(context, view, folded, definitions, depth) {
        Err(error @ Error::Storage(StorageError::Derived { .. })) => {
            context.derived.iter().for_each(|derived| derived.note(&error));
            None
        }
        past => past?,
    };
    // These rows are not a part of the response.
    context.view.refund(context.view.spent().saturating_sub(spent));
    past.map_or_else(|| stored_past(context, view, folded, definitions, depth, |_| ()), Ok)
}

fn past_from_store<'a>(
    context: &'a ReadContext<'_>,
    view: &ProfileView,
    folded: &'a Folded,
    definitions: &'a Definitions,
    depth: Depth,
) -> Result<Option<Past<'a>>, Error> {
    let count = folded.profile.rollup.seen.count;
    let parts = &folded.parts;
    // A short history is one range for each anchor, and is often in the cache of rows.
    let is_short = count <= (ROWS_PER_PART * parts.len()).min(SHORT_ROWS_MAX) as u64;
    // The rows of a remote group can have a revision that the local feed lacks yet.
    if is_short || context.view.has_remote_groups() {
        return Ok(None);
    }
    let Some(store) = context.derived.and_then(|derived| derived.store()) else { return Ok(None) };
    let records = Records { view: &store.view(), workspace: context.workspace.id };
    let aliases = &context.workspace.story.aliases;
    let Some(basis) = records.basis()?.filter(|row| row.basis.covers(definitions, aliases)) else {
        return Ok(None);
    };
    let Some((coverage, pages)) = Pages::read(records, view.canonical)? else {
        return Ok(None);
    };
    context.view.spend(latest_max(depth).min(count as usize) * ENTRY_BYTES)?;
    let mut record = Record { id: view.canonical, coverage, pages, added: None };
    if !is_unrevised(context, parts, &basis.cursor)?
        || !complete(context, &mut record, view, folded, definitions)?
    {
        return Ok(None);
    }
    past_in(context, record, view, folded, definitions, depth, |_| ()).map(Some)
}

/// Whether no stored interaction of a profile has changed after a cursor.
fn is_unrevised(
    context: &ReadContext<'_>,
    parts: &[Part],
    cursor: &FeedCursor,
) -> Result<bool, Error> {
    let Some(local) = context.local else { return Ok(false) };
    // The footprint of the fold covers every row of these anchors. A row of the feed would end
    // it, and keep the response out of the cache.
    let footprint = context.view.footprint();
    let mut is_unrevised = true;
    for &Part { anchor, .. } in parts {
        let group = local.slot_map().group_of(Slot::of(&anchor));
        let latest = match local.replica().feed_news.revisions.latest(group, anchor) {
            Some(index) => index,
            // Any change before the start of the node can be one.
            None => Feed::last_before(context.workspace.id, group, u64::MAX, &context.view)?
                .map_or(0, |(index, _)| index),
        };
        // A snapshot can bring revisions that the feed does not have.
        is_unrevised &= latest.max(context.view.feed_span(group)?.after) <= cursor.at(group);
    }
    footprint.iter().for_each(|footprint| context.view.begin_footprint(footprint));
    Ok(is_unrevised)
}
