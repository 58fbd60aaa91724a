//! Follows erasures after their removal: the last rows of identity, the scrubs, and the backup.

use std::collections::BTreeSet;
use std::ops::Bound;
use std::sync::Arc;
use std::time::Duration;

use acquaint_access::now;
use acquaint_backup::Backup;
use acquaint_error::Error;
use acquaint_identity::{Reader, RowKey};
use acquaint_profile::WorkspaceId;
use acquaint_replica::members::{FIRST_NODE, members};
use acquaint_replica::{Progress, Worker, scrubs};
use acquaint_storage::command::HoldChange;
use acquaint_storage::row::{BackupRow, ErasureProgress, ErasureRow, FeedCursor, Hold, ScrubRow};
use acquaint_storage::{Graph, GroupId, View};

use super::stored::BATCH_ERASURES;
use crate::Lifecycle;

/// The pause between two passes through the open erasures.
const INTERVAL: Duration = Duration::from_secs(1);

/// The members of the cluster, and their scrubs.
pub(crate) struct Scrubs {
    pub(crate) members: BTreeSet<u64>,
    pub(crate) row: ScrubRow,
}

impl Scrubs {
    pub(crate) fn read(view: &View<'_>) -> Result<Self, Error> {
        let started = members(view)?.into_iter().filter(|(_, member)| member.commands > 0);
        let mut members: BTreeSet<_> = started.map(|(node, _)| node.0).collect();
        if members.is_empty() {
            // A single node does not announce itself.
            members.insert(FIRST_NODE);
        }
        Ok(Self { members, row: scrubs(view)? })
    }

    /// Adds the scrubs that began after the last row was removed. A node that joins before the last
    /// of them can get the person from a log, so it counts too.
    pub(super) fn apply(&self, progress: &mut ErasureProgress) {
        if progress.files.is_some() {
            return;
        }
        let cleared = progress.cleared.as_ref().map_or(u64::MAX, |at| at.at(GroupId::Registry));
        for node in &self.members {
            progress.nodes.entry(*node).or_default();
        }
        for (node, done) in &mut progress.nodes {
            let scrub = self.row.nodes.get(node).filter(|(round, _)| *round > cleared);
            *done = done.or(scrub.map(|(_, time)| *time));
        }
        if self.members.iter().all(|node| progress.nodes[node].is_some()) {
            progress.files = progress.nodes.values().copied().max().flatten();
        }
    }
}

/// The state on which the later steps depend.
pub(super) struct Milestones {
    scrubs: Scrubs,
    /// The applied indexes, unless identity has pending work or rows of earlier rules.
    settled: Option<FeedCursor>,
    /// Whether the cluster has recorded a backup, of which this node may know nothing else.
    has_backup: bool,
}

impl Milestones {
    /// Advances an erasure whose removal ended before the state was read.
    pub(super) fn apply(&self, backup: &Backup, progress: &mut ErasureProgress) {
        if progress.cleared.is_none() && progress.searched().is_some() {
            progress.cleared.clone_from(&self.settled);
        }
        self.scrubs.apply(progress);
        let has_none = !self.has_backup && !backup.has_target();
        if progress.cleared.as_ref().is_some_and(|at| has_none || backup.has_only_since(at)) {
            progress.backups.get_or_insert_with(now);
        }
    }
}

/// The worker that completes receipts, on the leader of the registry.
pub struct ErasureTracker(Arc<Lifecycle>);

impl ErasureTracker {
    /// Creates the worker.
    pub fn new(lifecycle: &Arc<Lifecycle>) -> Self {
        Self(Arc::clone(lifecycle))
    }
}

impl Worker for ErasureTracker {
    const BACKOFF_MIN: Duration = INTERVAL;

    fn name(&self) -> String {
        "erasure-tracker".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        if !self.0.leads() {
            return Ok(Progress::Standby);
        }
        let (workspaces, mut ledger) = (self.0.local.workspaces(), Ok(()));
        // A group without a leader holds up no receipt.
        let mut released = Ok(());
        for workspace in workspaces.all() {
            if workspaces.erasures().read(workspace.id, |own| own.open.len()) > Some(0) {
                released = released.and(self.0.release_abandoned(workspace.id).await);
                self.0.track(workspace.id, &mut ledger).await?;
            }
        }
        ledger.and(released).map(|()| Progress::Idle)
    }

    async fn wait(&mut self) {
        tokio::time::sleep(INTERVAL).await;
    }
}

impl Lifecycle {
    pub(super) async fn milestones(&self, workspace: WorkspaceId) -> Result<Milestones, Error> {
        let replica = Arc::clone(self.local.replica());
        self.read(workspace, move |context| {
            let (view, rules) = (&context.view, context.serving_rules());
            let mut is_settled = rules.epochs.retiring.is_none();
            for partition in
                rules.building().map(|(next, _)| next).into_iter().chain([rules.partition])
            {
                is_settled &= Graph::new(view, partition).get(&RowKey::PendingCount)?.is_none();
            }
            // Not the end of the feed: the copy of a remote one can lack the removal.
            let groups = replica.consensus().groups();
            let settled = is_settled.then(|| groups.map(|one| (one.id(), one.shown())).collect());
            let has_backup = BackupRow::read(view)?.is_some();
            Ok(Milestones { scrubs: Scrubs::read(view)?, settled, has_backup })
        })
        .await
    }

    /// Releases the anchors that a deposed leader has vacated after the end of their erasure.
    async fn release_abandoned(&self, workspace: WorkspaceId) -> Result<(), Error> {
        let vacated = self.held(workspace, Hold::is_vacated).await?;
        if vacated.is_empty() {
            return Ok(());
        }
        // The erasure of each of these holds is in the registry by now.
        self.local.barrier().await?;
        if !self.is_erasing(workspace) {
            for anchor in vacated {
                self.change_hold(workspace, anchor, HoldChange::ReleaseVacated).await?;
            }
        }
        Ok(())
    }

    /// Records the progress of the open erasures. `ledger` gets the first error of the backup,
    /// which holds up no other step.
    async fn track(
        &self,
        workspace: WorkspaceId,
        ledger: &mut Result<(), Error>,
    ) -> Result<(), Error> {
        let (before, mut after) = (self.milestones(workspace).await?, Bound::Unbounded);
        loop {
            let page = self.local.workspaces().erasures().read(workspace, |own| {
                let page = own.open.range((after, Bound::Unbounded)).take(BATCH_ERASURES);
                Vec::from_iter(page.map(|(place, progress)| (*place, progress.clone())))
            });
            let mut page = page.unwrap_or_default();
            let Some((last, _)) = page.last() else { return Ok(()) };
            after = Bound::Excluded(*last);
            let claimants = page.iter().flat_map(|(_, known)| known.claimants.open.clone());
            let gone = self.gone_claimants(workspace, claimants.collect()).await?;
            page.retain(|(_, known)| {
                let mut next = known.clone();
                next.claimants.open.retain(|id| !gone.contains(id));
                before.apply(&self.backup, &mut next);
                known.answers.is_some()
                    && (next != *known || ledger.is_ok() && self.lacks_ledger(known))
            });
            tokio::task::yield_now().await;
            if page.is_empty() {
                continue;
            }
            let mut places = page.iter().map(|(place, _)| *place).collect();
            let known = self.load_next(workspace, &mut places).await?;
            let mut rows = known.clone();
            if ledger.is_ok() {
                *ledger = self.add_to_ledger(&mut rows).await;
            }
            // A new leader can have the row before it has the removal.
            self.local.barrier().await?;
            let milestones = self.milestones(workspace).await?;
            for row in &mut rows {
                milestones.apply(&self.backup, &mut row.progress);
                row.progress.claimants.open.retain(|id| !gone.contains(id));
                if row.progress.is_complete() {
                    row.plan.retire();
                }
            }
            if rows != known {
                self.save(&mut rows).await?;
            }
        }
    }

    fn lacks_ledger(&self, progress: &ErasureProgress) -> bool {
        !progress.is_in_ledger && progress.backups.is_none() && self.backup.has_target()
    }

    /// Writes plans beside the backup, so that a restore applies them.
    pub(super) async fn add_to_ledger(&self, rows: &mut [ErasureRow]) -> Result<(), Error> {
        if rows.iter().any(|row| self.lacks_ledger(&row.progress)) {
            self.backup.add_erasures(rows.to_vec()).await?;
            rows.iter_mut().for_each(|row| row.progress.is_in_ledger = true);
        }
        Ok(())
    }
}
