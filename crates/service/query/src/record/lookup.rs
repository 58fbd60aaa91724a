//! The use of a record by a request, whose view is ahead of the evaluator.

use acquaint_error::Error;
use acquaint_experience_model::Definitions;
use acquaint_experience_rows::records::Records;
use acquaint_feed::{Feed, FeedCursor};
use acquaint_identity::ProfileView;
use acquaint_storage::{Error as StorageError, Slot};

use super::Record;
use super::pages::Pages;
use crate::fold::extent::{Part, extent};
use crate::timeline::SHORT_ROWS_MAX;
use crate::{Depth, Folded, Past, ReadContext};

/// The interactions that cost as much as the walk of one anchor, by which a record is completed.
const ROWS_PER_PART: usize = 12;
/// The bytes for which an entry counts against the budget of a read. A long record thus leaves the
/// thread of its request.
const ENTRY_BYTES: usize = 64;

impl ReadContext<'_> {
    /// Like [`past`](Self::past), and from the record of the customer if that is possible.
    pub fn recorded_past<'a>(
        &'a self,
        view: &ProfileView,
        folded: &'a Folded,
        definitions: &'a Definitions,
        depth: Depth,
    ) -> Result<Past<'a>, Error> {
        let spent = self.view.spent();
        let past = match self.past_from_store(view, folded, definitions, depth) {
            Err(error @ Error::Storage(StorageError::Derived { .. })) => {
                self.derived.iter().for_each(|derived| derived.note(&error));
                None
            }
            past => past?,
        };
        // These rows are not a part of the response.
        self.view.refund(self.view.spent().saturating_sub(spent));
        past.map_or_else(|| self.past(view, folded, definitions, depth, |_| ()), Ok)
    }

    fn past_from_store<'a>(
        &'a self,
        view: &ProfileView,
        folded: &'a Folded,
        definitions: &'a Definitions,
        depth: Depth,
    ) -> Result<Option<Past<'a>>, Error> {
        let (count, parts) =
            (folded.profile.rollup.seen.count, extent(&self.workspace.namespaces, view));
        // A short history is one range for each anchor, and is often in the cache of rows.
        let is_short = count <= (ROWS_PER_PART * parts.len()).min(SHORT_ROWS_MAX) as u64;
        // The rows of a remote group can have a revision that the local feed lacks yet.
        if is_short || self.view.has_remote_groups() {
            return Ok(None);
        }
        let Some(store) = self.derived.and_then(|derived| derived.store()) else { return Ok(None) };
        let records = Records { view: &store.view(), workspace: self.workspace.id };
        let aliases = &self.workspace.story.aliases;
        let Some(basis) = records.basis()?.filter(|row| row.basis.covers(definitions, aliases))
        else {
            return Ok(None);
        };
        let Some((coverage, pages)) = Pages::read(records, view.canonical)? else {
            return Ok(None);
        };
        self.view.spend(depth.latest_max().min(count as usize) * ENTRY_BYTES)?;
        let mut record = Record { id: view.canonical, coverage, pages, added: None };
        if !self.is_unrevised(&parts, &basis.cursor)?
            || !self.complete(&mut record, view, folded, definitions)?
        {
            return Ok(None);
        }
        self.past_in(record, view, folded, definitions, depth, |_| ()).map(Some)
    }

    /// Whether no stored interaction of a profile has changed after a cursor.
    fn is_unrevised(&self, parts: &[Part], cursor: &FeedCursor) -> Result<bool, Error> {
        let Some(local) = self.local else { return Ok(false) };
        // The footprint of the fold covers every row of these anchors. A row of the feed would end
        // it, and keep the response out of the cache.
        let footprint = self.view.footprint();
        let mut is_unrevised = true;
        for &Part { anchor, .. } in parts {
            let group = local.slot_map().group_of(Slot::of(&anchor));
            let latest = match local.replica().feed_news.revisions.latest(group, anchor) {
                Some(index) => index,
                // Any change before the start of the node can be one.
                None => Feed::last_before(self.workspace.id, group, u64::MAX, &self.view)?
                    .map_or(0, |(index, _)| index),
            };
            // A snapshot can bring revisions that the feed does not have.
            is_unrevised &= latest.max(self.view.feed_span(group)?.after) <= cursor.at(group);
        }
        footprint.iter().for_each(|footprint| self.view.begin_footprint(footprint));
        Ok(is_unrevised)
    }
}
