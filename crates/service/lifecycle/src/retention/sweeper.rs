//! Runs the sweeps of retention, on the leader of the registry. Workspaces take turns.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_error::Error;
use acquaint_profile::WorkspaceId;
use acquaint_replica::{Progress, Worker};
use acquaint_storage::Slot;
use acquaint_storage::command::LifecycleCommand;
use acquaint_storage::row::RetentionRow;

use super::sweep::Sweep;
use super::{INTERVAL_MS, is_on, is_paused};
use crate::Lifecycle;

/// The pause between two looks for a due sweep.
const INTERVAL: Duration = Duration::from_millis(500);
/// The turn of a workspace, after which its progress is stored.
const TURN: Duration = Duration::from_secs(5);

/// The worker that removes expired interactions.
pub struct RetentionSweeper {
    lifecycle: Arc<Lifecycle>,
    sweeps: BTreeMap<WorkspaceId, Sweep>,
}

impl RetentionSweeper {
    /// Creates the worker.
    pub fn new(lifecycle: &Arc<Lifecycle>) -> Self {
        Self { lifecycle: Arc::clone(lifecycle), sweeps: BTreeMap::new() }
    }

    async fn turn(&mut self, workspace: WorkspaceId, row: RetentionRow) -> Result<(), Error> {
        let known = self.sweeps.remove(&workspace).filter(|sweep| sweep.row() == row);
        if known.is_none() {
            // The safeguards of a new sweep need the removals of an interrupted one in the graph.
            self.lifecycle.release_holds(workspace).await?;
        }
        let (lifecycle, mut sweep) = (&self.lifecycle, known.unwrap_or_else(|| Sweep::new(row)));
        let (began, mut strands) = (Instant::now(), BTreeSet::new());
        while !sweep.is_done() && began.elapsed() < TURN {
            let step = Instant::now();
            lifecycle.local.catch_up().await?;
            // Another policy stops the sweep at once.
            if lifecycle.local.workspace(workspace)?.retention != Some(row) {
                lifecycle.release_holds(workspace).await?;
                return lifecycle.finish_revisions(workspace, strands).await;
            }
            let (found, expired);
            ((found, expired), sweep) = lifecycle
                .read(workspace, move |context| Ok((sweep.advance(context)?, sweep)))
                .await?;
            let (turn, gone) = lifecycle.safeguard_expiry(workspace, expired).await?;
            sweep.remember(gone);
            strands.extend(lifecycle.revise(workspace, found).await?);
            lifecycle.end_turn(turn).await?;
            // It leaves half of the time to requests.
            tokio::time::sleep(step.elapsed()).await;
        }
        lifecycle.finish_revisions(workspace, strands).await?;
        lifecycle.register(LifecycleCommand::SaveRetention(workspace, sweep.next_row())).await?;
        self.sweeps.insert(workspace, sweep);
        Ok(())
    }
}

impl Worker for RetentionSweeper {
    fn name(&self) -> String {
        "retention".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        if !self.lifecycle.leads() {
            self.sweeps.clear();
            return Ok(Progress::Standby);
        }
        let mut result = Ok(Progress::Idle);
        if !self.lifecycle.local.clock().is_confirmed() {
            return result;
        }
        for workspace in self.lifecycle.local.workspaces().all() {
            let as_of = self.lifecycle.local.clock().steady();
            let Some(row) = workspace.retention.filter(|row| is_on(row) && !is_paused(row, as_of))
            else {
                continue;
            };
            if row.slot < Slot::COUNT {
                result = result
                    .and(Box::pin(self.turn(workspace.id, row)).await.map(|()| Progress::More));
            } else if (as_of.0 - row.as_of.0).abs() >= INTERVAL_MS {
                // A sweep of the future is that of a wrong clock, and must not stop the schedule.
                let next = RetentionRow {
                    revision: row.revision + 1,
                    as_of,
                    slot: 0,
                    counts: [0; 4],
                    ..row
                };
                self.lifecycle
                    .register(LifecycleCommand::SaveRetention(workspace.id, next))
                    .await?;
            }
        }
        result
    }

    async fn wait(&mut self) {
        tokio::time::sleep(INTERVAL).await;
    }
}
