//! The scrub: rounds in which each node removes the bytes of deleted data from its files.
//!
//! ```text
//! request or schedule ─► round in the registry ─► each node in its turn ─► report ─► receipts
//! ```
//!
//! A round covers everything that was committed before it began. A node stores no progress: after
//! a crash it finds the round without its report, and begins again.

mod derived;
mod run;
mod scrubber;

use std::time::{Duration, Instant};

use acquaint_access::{Action, Caller, now};
use acquaint_api::scrub::{ScrubBody, ScrubNodeBody};
use acquaint_error::Error;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_storage::command::LifecycleCommand;
use acquaint_storage::row::ErasureProgress;

pub use scrubber::Scrubber;

use crate::Lifecycle;
use crate::erasure::progress::Scrubs;

/// The pause between two looks at something that a scrub waits for.
const PAUSE: Duration = Duration::from_millis(50);

impl Lifecycle {
    /// The latest round.
    pub async fn scrub(&self, caller: &Caller) -> Result<ScrubBody, Error> {
        self.audit.audited_read(caller, Action::ReadCluster, async { self.scrub_body() }).await
    }

    /// Begins a round, once the earlier erasures of the caller's workspace have removed their rows.
    pub async fn begin_scrub(&self, caller: &Caller) -> Result<ScrubBody, Error> {
        let begin = async {
            self.local.barrier().await?;
            self.wait_for_earlier(caller.workspace, |progress| progress.cleared.is_some()).await?;
            self.register(LifecycleCommand::BeginScrub(now())).await?;
            self.scrub_body()
        };
        self.audit.audited_change(caller, Action::BeginScrub, begin).await
    }

    /// Waits until the present erasures of a workspace have reached a step of their removal.
    pub(crate) async fn wait_for_earlier(
        &self,
        workspace: WorkspaceId,
        has_reached: fn(&ErasureProgress) -> bool,
    ) -> Result<(), Error> {
        let (erasures, began) = (self.local.workspaces().erasures(), Instant::now());
        let latest = erasures.latest(workspace);
        let is_removing = || {
            erasures.read(workspace, |own| {
                let mut earlier = own.open.iter().filter(|((time, _), _)| Some(*time) <= latest);
                earlier.any(|(_, progress)| !has_reached(progress))
            })
        };
        while is_removing() == Some(true) {
            if began.elapsed() > self.local.wait_max() {
                let message = "an erasure is still removing rows".to_owned();
                return Err(Error::Unavailable { message });
            }
            tokio::time::sleep(PAUSE).await;
        }
        Ok(())
    }

    /// Whether the schedule has a round after the one with this start. Rounds continue without new
    /// erasures, because a replay can reach the logs.
    fn is_round_due(&self, last: Option<Timestamp>) -> bool {
        let interval_ms = self.local.config().scrub.interval_s * 1_000;
        // A time in the future is that of a wrong clock, and must not stop the schedule.
        let is_old = |time: Timestamp| now().0.abs_diff(time.0) >= interval_ms;
        let workspaces = self.local.workspaces();
        last.is_none_or(is_old)
            && workspaces.all().iter().any(|workspace| {
                let has_erased = workspaces.erasures().read(workspace.id, |own| {
                    last.is_some() || own.open.keys().next().is_some_and(|(time, _)| is_old(*time))
                });
                let has_expired = workspace.retention.is_some_and(|row| {
                    row.interactions_days.or(row.orders_days).or(row.anonymous_days).is_some()
                        || last.is_some_and(|last| last < row.as_of)
                });
                has_erased == Some(true) || has_expired
            })
    }

    fn scrub_body(&self) -> Result<ScrubBody, Error> {
        let Scrubs { members, row } = Scrubs::read(&self.local.store().view())?;
        let round = row.round.map_or(0, |(round, _)| round);
        let node = |node| ScrubNodeBody {
            node,
            round: row.nodes.get(&node).map_or(0, |(round, _)| *round),
            scrubbed: row.nodes.get(&node).map(|(_, time)| time.to_string()),
            activity: self.scrubbing.lock().clone().filter(|_| node == self.local.id().0),
        };
        let nodes: Vec<_> = members.into_iter().map(node).collect();
        Ok(ScrubBody {
            round,
            started: row.round.map(|(_, time)| time.to_string()),
            complete: nodes.iter().all(|node| node.round >= round),
            nodes,
        })
    }
}
