//! Proposes the steps that do the work which an identity group has deferred.
//!
//! ```text
//! deferred work ─► wake ─► workspaces with pending rows ─► Step, proposed and applied ─► … ─► idle
//! ```
//!
//! - The stored rows alone say which work is left. A wake is a hint.
//! - It works on the node that leads the identity group.
//! - It proposes one step at a time, for each workspace in turn, and pauses between two steps, so
//!   that evidence and facts do not queue behind old work.
//! - Steps that change nothing are repeated after a back-off, as errors are.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acquaint_access::Workspace;
use acquaint_consensus::Group;
use acquaint_consensus::runtime::Runtime;
use acquaint_error::Error;
use acquaint_identity::RowValue;
use acquaint_profile::WorkspaceId;
use acquaint_storage::command::{IdentityCommand, IdentityOutcome};
use acquaint_storage::{Key, Store};
use tokio::sync::Notify;

use crate::machine::left;
use crate::proposals::propose_repeatable;
use crate::serving_rules::Epochs;
use crate::worker::{Progress, Worker};
use crate::workspaces::Workspaces;

/// The pause between two steps: short beside a step, and long enough for waiting commands.
const PAUSE: Duration = Duration::from_millis(1);
/// Steps of one wake. Work that is left after them continues after [`IDLE`].
const STEPS_MAX: u32 = 100_000;
/// The longest wait for a wake. After it the rows are read.
const IDLE: Duration = Duration::from_secs(5);
/// Pending rows that are compared to find out whether a step changed anything: as many as one step
/// processes, since a step may reorder them.
const COMPARED: usize = 1_024;
/// Pending rows of a workspace that the metric counts.
const COUNTED_MAX: usize = 10_000;

/// The resources of the steps.
pub(crate) struct Parts<R: Runtime> {
    pub(crate) identity: Group<R>,
    pub(crate) store: Store,
    pub(crate) workspaces: Arc<Workspaces>,
    pub(crate) epochs: Arc<Epochs>,
    /// Notified when a command has deferred work.
    pub(crate) wake: Arc<Notify>,
}

/// The worker that proposes the steps of one identity group.
pub(crate) struct IdentitySteps<R: Runtime> {
    parts: Parts<R>,
    /// Steps since the last wait.
    steps: u32,
}

/// Pending rows of a workspace, at most `limit`.
pub(crate) fn pending(
    store: &Store,
    workspace: &Workspace,
    epochs: &Epochs,
    limit: usize,
) -> Result<usize, Error> {
    let view = store.view();
    Ok(left(&view, epochs, workspace.identity_group, workspace.id, limit)?.len())
}

/// Pending rows of all workspaces, of which each counts up to a bound.
pub fn pending_of_all(
    store: &Store,
    workspaces: &Workspaces,
    epochs: &Epochs,
) -> Result<usize, Error> {
    let mut count = 0;
    for workspace in workspaces.all() {
        count += pending(store, &workspace, epochs, COUNTED_MAX)?;
    }
    Ok(count)
}

impl<R: Runtime> Worker for IdentitySteps<R> {
    fn name(&self) -> String {
        format!("identity-steps/{}", self.parts.identity.id())
    }

    /// One step for each workspace with pending work.
    async fn work(&mut self) -> Result<Progress, Error> {
        if !self.parts.identity.is_leader() {
            return Ok(Progress::Standby);
        }
        let (mut steps, mut is_progress) = (0, false);
        for workspace in self.parts.workspaces.all() {
            if workspace.identity_group != self.parts.identity.id() {
                continue;
            }
            let before = self.left(&workspace)?;
            if !before.is_empty() {
                self.step(workspace.id).await?;
                steps += 1;
                is_progress |= self.left(&workspace)? != before;
            }
        }
        self.steps += steps;
        Ok(match steps {
            0 => Progress::Idle,
            _ if !is_progress => Progress::Stuck,
            _ if self.steps >= STEPS_MAX => Progress::Idle,
            _ => {
                R::sleep(PAUSE).await;
                Progress::More
            }
        })
    }

    async fn wait(&mut self) {
        self.steps = 0;
        if self.parts.identity.is_leader() {
            let wake = pin!(self.parts.wake.notified());
            // Both ends of the wait have the rows read again.
            let _ = R::timeout(IDLE, wake).await;
        } else {
            self.parts.identity.wait_for_leadership().await;
        }
    }
}

impl<R: Runtime> IdentitySteps<R> {
    pub(crate) fn new(parts: Parts<R>) -> Self {
        Self { parts, steps: 0 }
    }

    /// The first of the pending rows, with their progress.
    fn left(&self, workspace: &Workspace) -> Result<Vec<(Key, RowValue)>, Error> {
        let view = self.parts.store.view();
        let group = workspace.identity_group;
        Ok(left(&view, &self.parts.epochs, group, workspace.id, COMPARED)?)
    }

    async fn step(&self, workspace: WorkspaceId) -> Result<(), Error> {
        let command = IdentityCommand::Step { workspace };
        let committed = propose_repeatable(&self.parts.store, &self.parts.identity, &command);
        match committed.await?.outcome {
            // The next round reads the rows: other commands may have deferred work meanwhile.
            IdentityOutcome::Stepped { .. } => Ok(()),
            other => Err(Error::Inconsistent(format!(
                "unexpected outcome of a step for workspace {}: {other:?}",
                workspace.0
            ))),
        }
    }
}
