//! Runs pending erasures, many at a time, until answers are free of their people.
//!
//! A plan is final before the first removal, and is never made again: the days of a person on a
//! shared tablet would by then belong to the partner.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use acquaint_access::now;
use acquaint_api::cluster::Consistency;
use acquaint_api::limits::ERASURE_MEMBERS_MAX;
use acquaint_error::Error;
use acquaint_profile::WorkspaceId;
use acquaint_replica::{ErasurePlace, Progress, ReadGuarantee, Worker};
use acquaint_storage::command::{AnchorsCommand, LifecycleCommand};
use acquaint_storage::row::{ErasurePlan, ErasureProgress, ErasureRow, FenceRow};
use acquaint_storage::{GroupId, Key, Read};
use futures::future::{BoxFuture, try_join_all};
use tokio::time::timeout;

use super::plan::Person;
use super::survey;
use crate::Lifecycle;

/// The erasures that run together.
pub(super) const BATCH_ERASURES: usize = 256;
/// The pause between two looks for a new leadership.
const INTERVAL: Duration = Duration::from_millis(500);
/// The time of other nodes to write their last audit records and transitions about a person.
const LAST_TRACES: Duration = Duration::from_millis(500);
/// The longest wait for the ledger before a removal. It gets the plans later otherwise.
const LEDGER_WAIT: Duration = Duration::from_secs(2);

/// The worker that runs erasures on the leader of the registry.
pub struct Eraser(Arc<Lifecycle>);

impl Eraser {
    /// Creates the worker.
    pub fn new(lifecycle: &Arc<Lifecycle>) -> Self {
        Self(Arc::clone(lifecycle))
    }
}

impl Worker for Eraser {
    fn name(&self) -> String {
        "eraser".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        if !self.0.leads() {
            return Ok(Progress::Standby);
        } else if !self.0.has_pending() {
            return Ok(Progress::Idle);
        }
        self.0.erase_pending().await?;
        Ok(Progress::More)
    }

    async fn wait(&mut self) {
        // Either end of the wait begins the next round.
        let _ = timeout(INTERVAL, self.0.local.workspaces().erasures().changed.notified()).await;
    }
}

impl Lifecycle {
    /// Applies the erasures that a starting node has missed. A restored node without peers runs
    /// them itself, and a restored share waits for the leader.
    pub async fn catch_up_with_erasures(&self, is_alone: bool) -> Result<(), Error> {
        if self.local.workspaces().erasures().any_open(|progress| progress.files.is_none()) {
            self.local.catch_up().await?;
            while is_alone && self.local.row().generation > 0 && self.has_pending() {
                self.erase_pending().await?;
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
            self.wait_for_earlier(workspace.id, |progress| progress.answers.is_some()).await?;
        }
        self.local.catch_up().await.map(drop)
    }

    fn has_pending(&self) -> bool {
        self.local.workspaces().erasures().any_open(|progress| progress.answers.is_none())
    }

    /// Runs the oldest erasures of each workspace. A failure in one stops no other.
    fn erase_pending(&self) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async {
            let mut result = Ok(());
            for workspace in self.local.workspaces().all() {
                let places = self.local.workspaces().erasures().read(workspace.id, |own| {
                    let pending =
                        own.open.iter().filter(|(_, progress)| progress.answers.is_none());
                    Vec::from_iter(pending.map(|(place, _)| *place).take(BATCH_ERASURES))
                });
                if let Some(places) = places.filter(|places| !places.is_empty()) {
                    result = result.and(self.erase_batch(workspace.id, places).await);
                }
            }
            result
        })
    }

    async fn erase_batch(
        &self,
        workspace: WorkspaceId,
        places: Vec<ErasurePlace>,
    ) -> Result<(), Error> {
        let mut rows = self.load(workspace, places).await?;
        self.fence(workspace, &rows).await?;
        self.settle(workspace).await?;
        if rows.iter().any(|row| !row.is_planned) {
            let marks =
                |rows: &[ErasureRow]| rows.iter().map(|row| row.plan.own.len()).sum::<usize>();
            let before = marks(&rows);
            rows = self.complete_plans(workspace, rows).await?;
            // The next round fences new marks, or reads the plans of another leader.
            if !self.save(&mut rows).await? || marks(&rows) > before {
                return Ok(());
            }
        }
        // The tracker repeats a failed attempt, and reports its error.
        let _ = timeout(LEDGER_WAIT, self.add_to_ledger(&mut rows)).await;
        let turn = self.safeguard_erasures(workspace, &rows).await?;
        self.remove(workspace, rows.clone()).await?;
        self.end_turn(turn).await?;
        self.trim_outboxes().await?;
        tokio::join!(self.wait_for_search(), tokio::time::sleep(LAST_TRACES));
        self.blank_traces(workspace, rows.clone()).await?;
        let milestones = self.milestones(workspace).await?;
        for row in &mut rows {
            row.progress.answers.get_or_insert(now().max(row.time));
            milestones.apply(&self.backup, &mut row.progress);
        }
        if self.save(&mut rows).await? {
            tracing::info!(
                workspace = workspace.0,
                erasures = rows.len(),
                "erased people from all answers"
            );
        }
        Ok(())
    }

    async fn complete_plans(
        &self,
        workspace: WorkspaceId,
        mut rows: Vec<ErasureRow>,
    ) -> Result<Vec<ErasureRow>, Error> {
        let slots = *self.local.slot_map();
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
            survey::complete(context, &slots, &mut open)?;
            Ok(rows)
        })
        .await
    }

    /// Reads as many of these erasures as fit into a command.
    pub(super) async fn load(
        &self,
        workspace: WorkspaceId,
        places: Vec<ErasurePlace>,
    ) -> Result<Vec<ErasureRow>, Error> {
        self.read(workspace, move |context| {
            let (mut rows, mut members) = (Vec::new(), 0);
            for (_, id) in places {
                if members < ERASURE_MEMBERS_MAX
                    && let Some(row) =
                        context.view.get::<ErasureRow>(&Key::Erasure { workspace, id })?
                {
                    members += size(&row.plan);
                    rows.push(row);
                }
            }
            Ok(rows)
        })
        .await
    }

    /// Stores the next revisions of erasures. Returns false if one has changed meanwhile.
    pub(super) async fn save(&self, rows: &mut [ErasureRow]) -> Result<bool, Error> {
        rows.iter_mut().for_each(|row| row.revision += 1);
        self.register(LifecycleCommand::SaveErasures(rows.to_vec())).await
    }

    /// Gives the present marks of these erasures to every anchors group.
    pub(super) async fn fence(
        &self,
        workspace: WorkspaceId,
        rows: &[ErasureRow],
    ) -> Result<(), Error> {
        // The marks in memory change before the applied index does.
        self.local.barrier().await?;
        let index = self.local.group(GroupId::Registry)?.applied();
        let marks = self.local.workspaces().erasures().read(workspace, |own| {
            let marks = rows.iter().flat_map(ErasureRow::marks);
            marks
                .filter_map(|(id, _)| Some(((workspace, id), (index, *own.marks.get(&id)?))))
                .collect()
        });
        let command = AnchorsCommand::Fence(FenceRow(marks.unwrap_or_default()));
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

/// The size of a plan in members. The hash of a message has a quarter of their bytes.
fn size(plan: &ErasurePlan) -> usize {
    let surveyed = plan.survey.iter().map(|survey| {
        let messages: usize = survey.messages.values().map(BTreeSet::len).sum();
        messages / 4 + survey.kept.len() + survey.texts.len() + survey.guest_messages.len()
    });
    plan.parts.len() + plan.own.len() + surveyed.sum::<usize>()
}
