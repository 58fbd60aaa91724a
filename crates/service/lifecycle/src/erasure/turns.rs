//! The order in which erasures and searches get the eraser.
//!
//! ```text
//! round: the first turn of each new removal ─► one turn of the work that has waited longest
//! ```
//!
//! A first turn takes the profiles out of the answers. An erasure with a long history is a removal
//! of its own, so the receipts of others do not wait for it. A search rests half of the time.
//! All of this is in memory only.

use std::collections::{BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use acquaint_error::Error;
use acquaint_profile::WorkspaceId;
use acquaint_replica::ErasurePlace;
use acquaint_storage::row::{ErasureProgress, ErasureRow, TextSearch};
use futures::future::BoxFuture;

use super::removal::{Removal, is_long};
use super::search::Pass;
use super::stored::{BATCH_ERASURES, place};
use crate::Lifecycle;

/// The time after which a removal or a search lets others go first.
const TURN: Duration = Duration::from_secs(2);

/// The work that has begun, in the order of its next turns.
#[derive(Default)]
pub(super) struct Turns(VecDeque<Work>);

enum Work {
    Removal(Box<Removal>),
    /// A search, with the end of its rest.
    Search(Box<Pass>, Instant),
}

impl Turns {
    /// Takes the work that has waited longest. While new erasures wait, only removals of short
    /// histories go on: the profile of a long one is gone already.
    fn next(&mut self, has_backlog: bool) -> Option<Work> {
        let is_due = |work: &Work| match work {
            Work::Removal(removal) => !has_backlog || !removal.erasures().iter().any(is_long),
            Work::Search(_, rested) => !has_backlog && *rested <= Instant::now(),
        };
        self.0.remove(self.0.iter().position(is_due)?)
    }

    /// Whether all work that has begun is resting.
    pub(super) fn is_resting(&self) -> bool {
        let rests = |work: &Work| matches!(work, Work::Search(_, end) if *end > Instant::now());
        !self.0.is_empty() && self.0.iter().all(rests)
    }

    fn is_searching(&self, workspace: WorkspaceId) -> bool {
        self.0
            .iter()
            .any(|work| matches!(work, Work::Search(pass, _) if pass.workspace == workspace))
    }

    fn removing(&self, workspace: WorkspaceId) -> BTreeSet<ErasurePlace> {
        let rows = self.0.iter().flat_map(|work| match work {
            Work::Removal(removal) if removal.workspace == workspace => removal.erasures(),
            _ => &[],
        });
        rows.map(place).collect()
    }
}

impl Lifecycle {
    /// Does one round. A failure in one workspace stops no other, and failed work begins again
    /// from the rows of the registry.
    pub(super) fn erasure_round<'a>(
        &'a self,
        turns: &'a mut Turns,
    ) -> BoxFuture<'a, Result<(), Error>> {
        Box::pin(async move {
            let mut result = Ok(());
            let mut has_backlog = false;
            for workspace in self.local.workspaces().all() {
                let begun = self.begin_removals(workspace.id, turns).await;
                result = result.and(begun.map(|has_more| has_backlog |= has_more));
                result = result.and(self.begin_search(workspace.id, turns).await);
            }
            if let Some(work) = turns.next(has_backlog) {
                result = result.and(self.take_turn(work, turns).await);
            }
            result
        })
    }

    /// Gives the oldest erasures of a workspace that have not begun their first turn. Returns
    /// whether further ones wait.
    async fn begin_removals(
        &self,
        workspace: WorkspaceId,
        turns: &mut Turns,
    ) -> Result<bool, Error> {
        let begun = turns.removing(workspace);
        let places = self.local.workspaces().erasures().read(workspace, |own| {
            let pending = own.open.iter().filter(|(_, progress)| progress.answers.is_none());
            let new = pending.map(|(place, _)| *place).filter(|place| !begun.contains(place));
            Vec::from_iter(new.take(BATCH_ERASURES + 1))
        });
        let Some(places) = places.filter(|places| !places.is_empty()) else { return Ok(false) };
        let waiting = places.len();
        let Some(rows) = self.prepare(workspace, places).await? else { return Ok(true) };
        let mut result = Ok(rows.len() < waiting);
        for rows in batches(rows) {
            let removal = Work::Removal(Box::new(Removal::new(&self.local, workspace, rows)));
            result = self.take_turn(removal, turns).await.and(result);
        }
        result
    }

    async fn begin_search(&self, workspace: WorkspaceId, turns: &mut Turns) -> Result<(), Error> {
        if !turns.is_searching(workspace)
            && let Some(pass) = self.next_pass(workspace).await?
        {
            turns.0.push_back(Work::Search(Box::new(pass), Instant::now()));
        }
        Ok(())
    }

    fn take_turn<'a>(
        &'a self,
        mut work: Work,
        turns: &'a mut Turns,
    ) -> BoxFuture<'a, Result<(), Error>> {
        Box::pin(async move {
            let is_done = match &mut work {
                Work::Removal(removal) => self.continue_erasures(removal, TURN).await?,
                Work::Search(pass, rested) => {
                    let began = Instant::now();
                    let is_done = self.continue_pass(pass, began + TURN).await?;
                    // A restored node serves no requests yet that could use the other half.
                    let is_repeated =
                        |one: &ErasureProgress| matches!(one.search, TextSearch::Repeated(_));
                    if !self.local.workspaces().erasures().any_open(is_repeated) {
                        *rested = Instant::now() + began.elapsed();
                    }
                    is_done
                }
            };
            turns.0.extend((!is_done).then_some(work));
            Ok(())
        })
    }
}

/// Divides erasures into removals: the short histories together, then each long one.
fn batches(rows: Vec<ErasureRow>) -> Vec<Vec<ErasureRow>> {
    let (long, short): (Vec<_>, Vec<_>) = rows.into_iter().partition(is_long);
    let short = (!short.is_empty()).then_some(short);
    short.into_iter().chain(long.into_iter().map(|row| vec![row])).collect()
}
