//! The part of one node in one round.
//!
//! ```text
//! apply all that is committed ─► logs and snapshots ─► old stores ─► store ─► derived data
//! ```
//!
//! The logs come first, because their purge is itself a deletion in the store.
//!
//! Under a layout, a node scrubs whatever it holds: a dropped group is a deletion like any other. A
//! view that it holds for another node delays it as its own views do. A transfer begins again.

use std::mem::take;
use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_api::Position;
use acquaint_backup::{BEFORE_RECOVERY, RESTORING};
use acquaint_error::Error;
use acquaint_priority::Priority;
use acquaint_storage::{FileScrub, GroupId, ScrubStep};

use super::derived::DerivedScrub;
use crate::Lifecycle;

/// The longest wait for a follower that responds, and would need a snapshot after the purge.
const FOLLOWER_WAIT_MAX: Duration = Duration::from_secs(3_600);

/// The progress of this node.
pub(super) struct Run {
    pub(super) round: u64,
    began: Instant,
    position: Position,
    /// The logs that are left, each with the last entry to purge.
    logs: Vec<(GroupId, u64)>,
    files: Files,
}

#[derive(Default)]
struct Files {
    store: FileScrub,
    is_store_done: bool,
    derived: DerivedScrub,
}

impl Run {
    pub(super) async fn begin(lifecycle: &Lifecycle, round: u64) -> Result<Self, Error> {
        let local = &lifecycle.local;
        local.barrier().await?;
        let logs = local.groups().map(|group| (group.id(), group.applied())).collect();
        let (began, position) = (Instant::now(), local.position());
        Ok(Self { round, began, position, logs, files: Files::default() })
    }

    /// The present work.
    pub(super) fn activity(&self) -> &'static str {
        match (self.logs.is_empty(), self.files.is_store_done) {
            (false, _) => "purges its logs",
            (true, false) => "rewrites its store",
            (true, true) => "rewrites its search index and measures",
        }
    }

    /// Does a step. A failed one can be repeated.
    pub(super) async fn step(&mut self, lifecycle: &Arc<Lifecycle>) -> Result<ScrubStep, Error> {
        if let Some(&(group, through)) = self.logs.last() {
            return self.purge(lifecycle, group, through).await;
        }
        let (mut files, position) = (take(&mut self.files), self.position.clone());
        let work = lifecycle
            .local
            .run_blocking(lifecycle, move |lifecycle| (files.step(lifecycle, &position), files));
        let step;
        (step, self.files) = work.await?;
        step
    }

    async fn purge(
        &mut self,
        lifecycle: &Lifecycle,
        id: GroupId,
        through: u64,
    ) -> Result<ScrubStep, Error> {
        let group = lifecycle.local.group(id)?;
        let is_empty = group.is_empty();
        if !is_empty && group.own_applied() < through {
            // Its rows lack the removals, until it has caught up or is dropped.
            return Ok(ScrubStep::Waits(format!("its replica of {id}, which is moving")));
        }
        if !is_empty && group.holds_log(through) {
            return Ok(ScrubStep::Waits("the backup of its logs".to_owned()));
        }
        let mut followers = group.status().followers;
        // The receiver of a move needs a snapshot in any case.
        followers.retain(|one| one.matched.is_some() || !lifecycle.has_layout());
        if let Some(behind) =
            followers.iter().find(|one| one.is_alive() && one.matched < Some(through))
            && self.began.elapsed() < FOLLOWER_WAIT_MAX
        {
            return Ok(ScrubStep::Waits(format!("node {}, which is catching up", behind.node)));
        }
        if !group.scrub_log(through).await? {
            return Ok(ScrubStep::Waits("the purge of its logs".to_owned()));
        }
        self.logs.pop();
        Ok(ScrubStep::More)
    }
}

impl Files {
    fn step(&mut self, lifecycle: &Lifecycle, position: &Position) -> Result<ScrubStep, Error> {
        if self.is_store_done {
            // The threads of a new writer of the search index inherit the priority.
            return Priority::Background
                .run(|| lifecycle.scrub_derived(&mut self.derived, position));
        }
        let store = lifecycle.local.store();
        [BEFORE_RECOVERY, RESTORING].into_iter().try_for_each(|old| store.remove_folder(old))?;
        let step = store.scrub(&mut self.store)?;
        self.is_store_done = step == ScrubStep::Done;
        Ok(if self.is_store_done { ScrubStep::More } else { step })
    }
}
