//! The use of a record by a request, whose view is ahead of the evaluator.

use acquaint_cx::Definitions;
use acquaint_error::Error;
use acquaint_experience_rows::records::Records;
use acquaint_feed::{Feed, FeedCursor, NextChange};
use acquaint_identity::ProfileView;
use acquaint_storage::row::FeedChange;
use acquaint_storage::{Error as StorageError, GroupId};

use super::Record;
use super::pages::Pages;
use crate::fold::extent::extent;
use crate::{Depth, Folded, Past, ReadContext};

/// The longest history whose interactions cost less than the check of its record.
const SHORT_ROWS_MAX: u64 = 12;
/// The changes in the feed that cost as much as decoding one interaction.
const CHANGES_PER_ROW: u64 = 4;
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
        let rows = folded.profile.rollup.seen.count.min(depth.latest_max() as u64);
        // The rows of a remote group can have a revision that the local feed lacks yet.
        if rows <= SHORT_ROWS_MAX || self.view.has_remote_groups() {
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
        self.view.spend(rows as usize * ENTRY_BYTES)?;
        let mut record = Record { id: view.canonical, coverage, pages, added: None };
        if !self.is_unrevised(view, &basis.cursor, rows * CHANGES_PER_ROW)?
            || !self.complete(&mut record, view, folded, definitions)?
        {
            return Ok(None);
        }
        self.past_in(record, view, folded, definitions, depth, |_| ()).map(Some)
    }

    /// Whether the feed shows, within `changes_max`, that no stored interaction of a profile has
    /// changed after a cursor.
    fn is_unrevised(
        &self,
        view: &ProfileView,
        cursor: &FeedCursor,
        changes_max: u64,
    ) -> Result<bool, Error> {
        // The footprint of the fold covers every row of these anchors. A range of the feed would
        // end it, and keep the response out of the cache.
        let footprint = self.view.footprint();
        let is_unrevised = self.search_revision(view, cursor, changes_max);
        footprint.iter().for_each(|footprint| self.view.begin_footprint(footprint));
        is_unrevised
    }

    fn search_revision(
        &self,
        view: &ProfileView,
        cursor: &FeedCursor,
        mut changes_left: u64,
    ) -> Result<bool, Error> {
        let groups = cursor.groups().map(|(group, _)| group);
        let feed = Feed::new(groups.filter(|group| matches!(group, GroupId::Anchors(_))).collect());
        let Some(mut changes) = feed.of_workspace(self.workspace.id, cursor, &self.view)? else {
            return Ok(false);
        };
        let parts = extent(&self.workspace.namespaces, view);
        loop {
            let added = match changes.next_change()? {
                NextChange::Change(FeedChange::Interactions(added)) => added,
                NextChange::End => return Ok(true),
                NextChange::Change(_) | NextChange::Lost => return Ok(false),
            };
            let mut revised = added.iter().filter(|one| one.is_revision());
            let is_own = revised.any(|one| parts.iter().any(|part| part.anchor == one.anchor));
            match changes_left.checked_sub(added.len() as u64).filter(|_| !is_own) {
                Some(left) => changes_left = left,
                None => return Ok(false),
            }
        }
    }
}
