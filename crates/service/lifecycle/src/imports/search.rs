//! The part of one request in a pass through the interactions of a workspace.
//!
//! An index of the runs would cost each imported message a row, and most runs are never undone.

use std::ops::ControlFlow;
use std::time::{Duration, Instant};

use acquaint_access::Action;
use acquaint_api::PageToken;
use acquaint_api::imports::{ImportPage, ImportRun};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_profile::{IdentifierId, Timestamp, WorkspaceId};
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{InteractionId, Key, KeyRange, Order, Read, Slot};

use crate::rows::PAGE_ROWS;

/// The reads of one view.
const VIEW_READS: usize = 512;
/// The findings of one request.
const FOUND_MAX: usize = 2_048;
/// The time after which a request opens no further view.
const REQUEST_TIME: Duration = Duration::from_secs(5);

/// The search for imported interactions.
pub(super) struct Search {
    /// The digest in its tokens. The token of a dry run must not make an undo skip messages.
    query: u32,
    /// `None` at the end of the pass.
    slot: Option<Slot>,
    /// The last interaction that was read in the slot.
    after: Option<Key>,
    /// The last one that this request has read in any slot.
    reached: Option<ImportPage>,
    found: usize,
    began: Instant,
}

impl Search {
    /// Begins a pass for a run or a snapshot, or continues it after a page.
    pub(super) fn new(
        workspace: WorkspaceId,
        subject: &str,
        action: Action,
        page: Option<&str>,
    ) -> Result<Self, Error> {
        let query = PageToken::digest([action.as_str(), subject]);
        let began = Instant::now();
        let start = Self { query, slot: Slot::new(0), after: None, reached: None, found: 0, began };
        let Some(page) = page else { return Ok(start) };
        let Some(page) = page.parse::<ImportPage>().ok().filter(|page| page.query == query) else {
            return Err(Error::unknown_page());
        };
        let anchor = IdentifierId(page.anchor);
        let (slot, time, row) = (Slot::of(&anchor), Timestamp(page.time), InteractionId(page.row));
        let after = Key::Interaction { slot, workspace, anchor, time, row };
        Ok(Self { slot: Some(slot), after: Some(after), ..start })
    }

    /// Whether the request goes on. It reads at least one interaction, so that a pass ends.
    pub(super) fn continues(&self) -> bool {
        let has_time = self.reached.is_none() || self.began.elapsed() < REQUEST_TIME;
        self.slot.is_some() && self.found < FOUND_MAX && has_time
    }

    /// The anchor in which the pass continues.
    pub(super) fn anchor(&self) -> Option<IdentifierId> {
        if let Some(Key::Interaction { anchor, .. }) = self.after { Some(anchor) } else { None }
    }

    /// The token of the next request, unless the pass is complete.
    pub(super) fn next_page(&self) -> Option<String> {
        self.slot.and(self.reached).map(|page| page.to_string())
    }

    /// Calls `visit` with the next interactions of a run, until it breaks or a limit is reached.
    pub(super) fn advance_in_run(
        &mut self,
        context: &ReadContext<'_>,
        run: ImportRun,
        mut visit: impl FnMut(&Key, &InteractionRow) -> Result<ControlFlow<()>, Error>,
    ) -> Result<(), Error> {
        self.advance(context, |key, row| {
            match row.interaction.import_runs().contains(&run.number()) {
                true => Ok((1, visit(key, row)?)),
                false => Ok((0, ControlFlow::Continue(()))),
            }
        })
    }

    /// The same for all interactions. `visit` says how many findings each one counts for.
    pub(super) fn advance(
        &mut self,
        context: &ReadContext<'_>,
        mut visit: impl FnMut(&Key, &InteractionRow) -> Result<(usize, ControlFlow<()>), Error>,
    ) -> Result<(), Error> {
        for _ in 0..VIEW_READS {
            let Some(slot) = self.slot else { break };
            let all = KeyRange::workspace_interactions(slot, context.workspace.id);
            let range = self.after.iter().fold(all, KeyRange::after);
            let rows = context.view.scan::<InteractionRow>(&range, Order::Ascending, PAGE_ROWS)?;
            for (key, row) in &rows {
                self.pass(key);
                let (found, flow) = visit(key, row)?;
                self.found += found;
                if flow.is_break() || self.found >= FOUND_MAX {
                    return Ok(());
                }
            }
            if rows.len() < PAGE_ROWS {
                (self.slot, self.after) = (Slot::new(slot.number() + 1), None);
            }
        }
        Ok(())
    }

    fn pass(&mut self, key: &Key) {
        if let Key::Interaction { anchor, time, row, .. } = key {
            let query = self.query;
            self.reached = Some(ImportPage { query, anchor: anchor.0, time: time.0, row: row.0 });
            self.after = Some(key.clone());
        }
    }
}
