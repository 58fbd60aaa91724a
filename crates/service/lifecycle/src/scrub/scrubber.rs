//! The worker that scrubs this node. On the leader of the registry, it also keeps the schedule.
//!
//! Nodes take turns by their ids. A turn has a time limit, so a node that is down stops no other.

use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_access::now;
use acquaint_error::Error;
use acquaint_profile::Timestamp;
use acquaint_replica::{Progress, Worker, scrubs};
use acquaint_storage::ScrubStep;
use acquaint_storage::command::LifecycleCommand;
use acquaint_storage::row::ScrubRow;

use super::PAUSE;
use super::run::Run;
use crate::Lifecycle;
use crate::erasure::progress::Scrubs;

/// The pause between two looks for a new round.
const IDLE_PAUSE: Duration = Duration::from_millis(500);
/// The time of a turn: a fixed part, and the size of the store at this speed.
const TURN_MS_MIN: u64 = 5_000;
const TURN_BYTES_PER_MS: u64 = 20_000;
/// The longest wait for all earlier turns.
const TURNS_MS_MAX: u64 = 2 * 86_400_000;

/// The worker of the scrub.
pub struct Scrubber {
    lifecycle: Weak<Lifecycle>,
    run: Option<Run>,
    /// The start of the first round for which this node awaits its turn.
    since: Option<Timestamp>,
}

impl Scrubber {
    /// A worker that begins with the latest round, unless this node has reported it.
    pub fn new(lifecycle: &Arc<Lifecycle>) -> Self {
        Self { lifecycle: Arc::downgrade(lifecycle), run: None, since: None }
    }

    /// Does a step of the latest round. It is done if this node has none left.
    async fn step(&mut self, lifecycle: &Arc<Lifecycle>) -> Result<ScrubStep, Error> {
        let (local, node) = (&lifecycle.local, lifecycle.local.id().0);
        let row = scrubs(&local.store().view())?;
        if lifecycle.leads() && lifecycle.is_round_due(row.round.map(|(_, start)| start)) {
            lifecycle.register(LifecycleCommand::BeginScrub(now())).await?;
        }
        let Some(run) = &mut self.run else { return self.begin(lifecycle, &row).await };
        let step = run.step(lifecycle).await?;
        if step == ScrubStep::Done {
            let report = LifecycleCommand::ReportScrub { node, round: run.round, time: now() };
            lifecycle.register(report).await?;
            tracing::info!(round = run.round, "the scrub of this node is complete");
            self.run = None;
        }
        Ok(step)
    }

    async fn begin(&mut self, lifecycle: &Lifecycle, row: &ScrubRow) -> Result<ScrubStep, Error> {
        let (local, own) = (&lifecycle.local, lifecycle.local.id().0);
        let reported = |node| row.nodes.get(&node).map_or(0, |(round, _)| *round);
        let Some((round, start)) = row.round.filter(|(round, _)| reported(own) < *round) else {
            return Ok(ScrubStep::Done);
        };
        let earlier: Vec<u64> =
            Scrubs::read(&local.store().view())?.members.range(..own).copied().collect();
        let bytes: u64 = local.store().statistics()?.level_bytes.iter().sum();
        let turns_ms = earlier.len() as u64 * (TURN_MS_MIN + bytes / TURN_BYTES_PER_MS);
        // Further rounds do not prolong the wait.
        let waited_ms = now().0.abs_diff(self.since.get_or_insert(start).0);
        if let Some(node) = earlier.last().filter(|node| reported(**node) < round)
            && waited_ms < turns_ms.min(TURNS_MS_MAX)
        {
            return Ok(ScrubStep::Waits(format!("the scrub of node {node}")));
        }
        (self.run, self.since) = (Some(Run::begin(lifecycle, round).await?), None);
        Ok(ScrubStep::More)
    }
}

impl Worker for Scrubber {
    fn name(&self) -> String {
        "scrub".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(lifecycle) = self.lifecycle.upgrade() else { return Ok(Progress::Finished) };
        let step = self.step(&lifecycle).await;
        *lifecycle.scrubbing.lock() = match &step {
            Ok(ScrubStep::Waits(event)) => Some(format!("waits for {event}")),
            Ok(_) => self.run.as_ref().map(|run| run.activity().to_owned()),
            Err(error) => Some(format!("tries again: {error}")),
        };
        Ok(if step? == ScrubStep::More { Progress::More } else { Progress::Idle })
    }

    async fn wait(&mut self) {
        tokio::time::sleep(if self.run.is_some() { PAUSE } else { IDLE_PAUSE }).await;
    }
}
