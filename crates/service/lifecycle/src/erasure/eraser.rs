//! Runs erasures, many at a time, until answers and other messages are free of their people.
//!
//! A plan is final before the first removal, and is never made again: the days of a person on a
//! shared tablet would by then belong to the partner.

use std::sync::Arc;
use std::time::Duration;

use acquaint_access::now;
use acquaint_api::cluster::Consistency;
use acquaint_error::Error;
use acquaint_profile::WorkspaceId;
use acquaint_replica::{ErasurePlace, Progress, ReadGuarantee, Worker};
use acquaint_storage::GroupId;
use acquaint_storage::command::AnchorsCommand;
use acquaint_storage::row::{ErasureProgress, ErasureRow, FenceRow, TextSearch};
use futures::future::try_join_all;
use tokio::time::timeout;

use super::plan::Person;
use super::removal::Removal;
use super::stored::place;
use super::survey;
use super::turns::Turns;
use crate::Lifecycle;

/// The pause between two looks for a new leadership.
const INTERVAL: Duration = Duration::from_millis(500);
/// The time of other nodes to write their last audit records and transitions about a person.
const LAST_TRACES: Duration = Duration::from_millis(500);
/// The longest wait for the ledger before a removal. It gets the plans later otherwise.
const LEDGER_WAIT: Duration = Duration::from_secs(2);

/// The worker that runs erasures on the leader of the registry.
pub struct Eraser {
    lifecycle: Arc<Lifecycle>,
    turns: Turns,
}

impl Eraser {
    /// Creates the worker.
    pub fn new(lifecycle: &Arc<Lifecycle>) -> Self {
        Self { lifecycle: Arc::clone(lifecycle), turns: Turns::default() }
    }
}

impl Worker for Eraser {
    fn name(&self) -> String {
        "eraser".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        if !self.lifecycle.leads() {
            self.turns = Turns::default();
            return Ok(Progress::Standby);
        } else if !self
            .lifecycle
            .local
            .workspaces()
            .erasures()
            .any_open(|one| one.searched().is_none())
        {
            return Ok(Progress::Idle);
        }
        let _erasing = self.lifecycle.erasing.lock().await;
        self.lifecycle.erasure_round(&mut self.turns).await?;
        let is_pending = |one: &ErasureProgress| one.answers.is_none();
        let has_pending = self.lifecycle.local.workspaces().erasures().any_open(is_pending);
        Ok(if self.turns.is_resting() && !has_pending { Progress::Idle } else { Progress::More })
    }

    async fn wait(&mut self) {
        // Either end of the wait begins the next round.
        let _ = timeout(INTERVAL, self.lifecycle.local.workspaces().erasures().changed.notified())
            .await;
    }
}

impl Lifecycle {
    /// Applies the erasures that a starting node has missed. A restored node without peers runs
    /// them itself, and a restored share waits for the leader.
    pub async fn catch_up_with_erasures(&self, is_alone: bool) -> Result<(), Error> {
        if self.local.workspaces().erasures().any_open(|progress| progress.files.is_none()) {
            self.local.catch_up().await?;
            if is_alone && self.local.row().generation > 0 {
                let _erasing = self.erasing.lock().await;
                let mut turns = Turns::default();
                while self.has_pending() {
                    self.erasure_round(&mut turns).await?;
                }
            }
            if self.local.row().generation > 0 && self.has_layout() {
                self.wait_for_pending().await?;
            }
            self.wait_for_search().await;
        }
        Ok(())
    }

    /// Fails if a replica or the index of this node can have an erased person. It replaces
    /// [`Self::catch_up_with_erasures`] while a group has no majority.
    pub fn check_erasures_applied(&self) -> Result<(), Error> {
        let is_restored = self.local.row().generation > 0;
        let is_missing = |progress: &ErasureProgress| match &progress.cleared {
            _ if progress.files.is_some() => false,
            Some(cleared) => {
                let mut own = self.local.groups().filter(|group| group.is_local());
                own.any(|group| group.applied() < cleared.at(group.id()))
                    || self.search.is_behind(cleared)
            }
            None => progress.answers.is_some() || is_restored,
        };
        if self.local.workspaces().erasures().any_open(is_missing) {
            let message = "cannot apply an erasure: a group has no majority".to_owned();
            return Err(Error::Unavailable { message });
        }
        Ok(())
    }

    /// Waits until this node no longer shows the people of the erasures that are pending now.
    async fn wait_for_pending(&self) -> Result<(), Error> {
        for workspace in self.local.workspaces().all() {
            self.wait_for_earlier(workspace.id, |progress| !delays_start(progress)).await?;
        }
        self.local.catch_up().await.map(drop)
    }

    /// Whether an erasure of a workspace has not finished its removal.
    pub(crate) fn is_erasing(&self, workspace: WorkspaceId) -> bool {
        let erasures = self.local.workspaces().erasures();
        erasures.read(workspace, |own| own.open.values().any(|one| one.answers.is_none()))
            == Some(true)
    }

    fn has_pending(&self) -> bool {
        self.local.workspaces().erasures().any_open(delays_start)
    }

    /// Makes the plans of the first of these erasures final. `None` if that needs another round.
    pub(super) async fn prepare(
        &self,
        workspace: WorkspaceId,
        mut places: Vec<ErasurePlace>,
    ) -> Result<Option<Vec<ErasureRow>>, Error> {
        let mut rows = self.load_next(workspace, &mut places).await?;
        self.fence(workspace, &rows).await?;
        self.settle(workspace).await?;
        if rows.iter().any(|row| !row.is_planned) {
            let tombstones =
                |rows: &[ErasureRow]| rows.iter().map(|row| row.plan.own.len()).sum::<usize>();
            let before = tombstones(&rows);
            rows = self.complete_plans(workspace, rows).await?;
            // The next round fences new tombstones, or reads the plans of another leader.
            if !self.save(&mut rows).await? || tombstones(&rows) > before {
                return Ok(None);
            }
        }
        // The tracker repeats a failed attempt, and reports its error.
        let _ = timeout(LEDGER_WAIT, self.add_to_ledger(&mut rows)).await;
        Ok(Some(rows))
    }

    /// Continues a removal for about this time. Returns whether answers are free of its people.
    pub(super) async fn continue_erasures(
        &self,
        removal: &mut Removal,
        time: Duration,
    ) -> Result<bool, Error> {
        if !self.continue_removal(removal, time).await? {
            return Ok(false);
        }
        let (workspace, rows) = (removal.workspace, removal.erasures());
        let is_searched = self.search_at_once(workspace, rows).await?;
        self.trim_outboxes().await?;
        tokio::join!(self.wait_for_search(), tokio::time::sleep(LAST_TRACES));
        self.blank_traces(workspace, rows.to_vec()).await?;
        self.record_removal(workspace, rows, is_searched).await?;
        tracing::info!(
            workspace = workspace.0,
            erasures = rows.len(),
            "erased people from all answers"
        );
        Ok(true)
    }

    async fn record_removal(
        &self,
        workspace: WorkspaceId,
        removed: &[ErasureRow],
        is_searched: bool,
    ) -> Result<(), Error> {
        let milestones = self.milestones(workspace).await?;
        let mut places = Vec::from_iter(removed.iter().map(place));
        while !places.is_empty() {
            let mut rows = self.load_next(workspace, &mut places).await?;
            for row in &mut rows {
                // The ledger lacks what the removal and the search have added to the plan.
                row.progress.is_in_ledger = removed.iter().any(|before| {
                    before.progress.is_in_ledger && before.id == row.id && before.plan == row.plan
                });
                let time = *row.progress.answers.get_or_insert(now().max(row.time));
                if is_searched {
                    row.progress.search.finish(time);
                } else if row.progress.search == TextSearch::Waiting {
                    row.progress.search = TextSearch::Open(0);
                }
                milestones.apply(&self.backup, &mut row.progress);
            }
            let _ = timeout(LEDGER_WAIT, self.add_to_ledger(&mut rows)).await;
            // If another change came first, the erasure stays pending, and its removal is repeated.
            self.save(&mut rows).await?;
        }
        Ok(())
    }

    async fn complete_plans(
        &self,
        workspace: WorkspaceId,
        mut rows: Vec<ErasureRow>,
    ) -> Result<Vec<ErasureRow>, Error> {
        self.read(workspace, move |context| {
            let mut open = Vec::from_iter(rows.iter_mut().filter(|row| !row.is_planned));
            for row in &mut open {
                match Person::complete(context, row) {
                    // The plan of the request has all that was acknowledged before it.
                    Ok(()) | Err(Error::Refused { .. } | Error::Unavailable { .. }) => {
                        row.is_planned = true
                    }
                    Err(error) => return Err(error),
                }
            }
            survey::complete(context, &mut open)?;
            Ok(rows)
        })
        .await
    }

    /// Gives the present tombstones of these erasures to every anchors group.
    pub(super) async fn fence(
        &self,
        workspace: WorkspaceId,
        rows: &[ErasureRow],
    ) -> Result<(), Error> {
        // The tombstones in memory change before the applied index does.
        self.local.barrier().await?;
        let index = self.local.group(GroupId::Registry)?.applied();
        let tombstones = self.local.workspaces().erasures().read(workspace, |own| {
            let tombstones = rows.iter().flat_map(ErasureRow::tombstones);
            tombstones
                .filter_map(|(id, _)| Some(((workspace, id), (index, *own.tombstones.get(&id)?))))
                .collect()
        });
        let command = AnchorsCommand::Fence(FenceRow(tombstones.unwrap_or_default()));
        let groups = self.local.replica().anchors_groups();
        try_join_all(groups.map(|group| self.local.propose(group, &command))).await.map(drop)
    }

    /// Waits until the search index has all that this node has applied. One that is far behind
    /// delays no removal, and has an alert of its own.
    pub(super) async fn wait_for_search(&self) {
        if self.search.has_index() {
            let strong =
                ReadGuarantee { consistency: Consistency::Strong, ..ReadGuarantee::default() };
            let _ = self.search.ensure_indexed(&strong).await;
        }
    }
}

/// Whether a restored node must not serve yet.
fn delays_start(progress: &ErasureProgress) -> bool {
    progress.answers.is_none() || matches!(progress.search, TextSearch::Repeated(_))
}
