//! Compares the clock with those of the other nodes, reports it, and saves its steady time.
//!
//! A program that does not know the question refuses it, and its clock is left out.

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_consensus::{NodeId, Service, Topic};
use acquaint_error::Error;
use acquaint_storage::GroupId;
use acquaint_storage::codec::{self, Stored};
use bytes::Bytes;
use futures::future::{self, BoxFuture};
use prometheus::{Gauge, GaugeVec, IntGauge, Opts};
use serde::{Deserialize, Serialize};

use super::comparison::{self, Comparison, Sample};
use super::guard::{Saved, is_small};
use crate::{LocalReplica, Progress, Worker, registered};

/// The pause between two rounds.
const INTERVAL: Duration = Duration::from_secs(1);
/// The longest time for an answer. The error of a comparison is at most half of it.
const ANSWER_MS_MAX: u16 = 1_000;

/// The answer to the question for the time, which is empty.
#[derive(Serialize, Deserialize)]
struct ClockReply {
    wall_ms: i64,
    is_confirmed: bool,
}

impl Stored for ClockReply {
    const NAME: &'static str = "ClockReply";
    const VERSION: u8 = 1;
}

struct ClockService(Weak<LocalReplica>);

impl Service for ClockService {
    fn answer(
        self: Arc<Self>,
        _: NodeId,
        _: GroupId,
        _: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, String>> {
        let reply = self.0.upgrade().map(|local| {
            let reading = local.clock().read();
            let is_confirmed = reading.jump.is_none();
            codec::encode(&ClockReply { wall_ms: reading.wall_ms, is_confirmed }).into()
        });
        Box::pin(future::ready(reply.ok_or_else(|| "it has stopped".to_owned())))
    }
}

/// The worker that watches the clocks.
pub struct ClockWatcher {
    local: Weak<LocalReplica>,
    jump_seconds: Gauge,
    differs: IntGauge,
    peer_lead_seconds: GaugeVec,
    /// The problems that the log has named.
    has_jumped: bool,
    odd: BTreeSet<NodeId>,
    saved: Option<Saved>,
}

impl ClockWatcher {
    /// Creates the worker, and answers the other nodes from now on.
    pub fn new(local: &Arc<LocalReplica>) -> Result<Self, Error> {
        let service = Arc::new(ClockService(Arc::downgrade(local)));
        local.replica().consensus().serve(Topic::Clock, service);
        let jump_seconds = Gauge::new(
            "acquaint_clock_jump_seconds",
            "Size of an unconfirmed jump of the clock, negative for one back; 0 without one.",
        )?;
        let differs = IntGauge::new(
            "acquaint_clock_differs",
            "1 if the clock of this node is not within 2 s of most clocks of the cluster, else 0.",
        )?;
        let peer_lead = Opts::new(
            "acquaint_peer_clock_lead_seconds",
            "Time by which the clock of another node is ahead of that of this one.",
        );
        let registry = local.counters().registry();
        Ok(Self {
            local: Arc::downgrade(local),
            jump_seconds: registered(registry, jump_seconds)?,
            differs: registered(registry, differs)?,
            peer_lead_seconds: registered(registry, GaugeVec::new(peer_lead, &["node"])?)?,
            has_jumped: false,
            odd: BTreeSet::new(),
            saved: None,
        })
    }

    fn report_jump(&mut self, local: &LocalReplica) {
        let jump = local.clock().read().jump;
        self.jump_seconds.set(jump.map_or(0.0, |jump| jump.size_ms as f64 / 1e3));
        match (jump, std::mem::replace(&mut self.has_jumped, jump.is_some())) {
            (Some(jump), false) => tracing::warn!("{jump}"),
            (None, true) => tracing::info!("the clock of this node is confirmed again"),
            _ => {}
        }
    }

    fn report_comparison(&mut self, own: NodeId, own_ms: i64, comparison: &Comparison) {
        self.peer_lead_seconds.reset();
        for (node, sample) in comparison.0.iter().filter(|(node, _)| **node != own) {
            let lead_seconds = (sample.base_ms - own_ms) as f64 / 1e3;
            self.peer_lead_seconds.with_label_values(&[node.to_string()]).set(lead_seconds);
        }
        let odd = comparison.odd_nodes();
        self.differs.set(odd.contains_key(&own).into());
        for (node, lead_ms) in odd.iter().filter(|(node, _)| !self.odd.contains(node)) {
            tracing::warn!("{}", comparison::problem(*node, *lead_ms));
        }
        self.odd = odd.into_keys().collect();
    }

    /// Saves the steady time after a minute, or after an accepted jump.
    async fn save(&mut self, local: &Arc<LocalReplica>) -> Result<(), Error> {
        let new = local.clock().guard.lock().saved(local.clock().uptime_ms());
        if self.saved.is_some_and(|old| is_small(new.steady_ms.saturating_sub(old.steady_ms))) {
            return Ok(());
        }
        self.saved = Some(new);
        // A full disk has its own alert. An older file only makes the next start look later.
        if let Err(error) = local.run_blocking(local, move |local| local.clock().save(new)).await? {
            tracing::warn!(%error, "cannot save the time of the clock");
        }
        Ok(())
    }
}

impl Worker for ClockWatcher {
    fn name(&self) -> String {
        "clock".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(local) = self.local.upgrade() else { return Ok(Progress::Finished) };
        let (clock, links) = (local.clock(), local.replica().consensus().connectivity());
        let peers = links.answers.into_iter().filter(|(_, answers)| *answers);
        let samples = future::join_all(peers.map(|(node, _)| ask(&local, node))).await;
        let mut comparison = Comparison(samples.into_iter().flatten().collect());
        let reading = clock.read();
        let base_ms = reading.wall_ms - clock.uptime_ms();
        comparison.0.insert(local.id(), Sample { base_ms, is_confirmed: reading.jump.is_none() });
        clock.guard.lock().majority_ms = comparison.majority_ms(local.id());
        self.report_jump(&local);
        self.report_comparison(local.id(), base_ms, &comparison);
        *clock.comparison.lock() = comparison;
        self.save(&local).await?;
        Ok(Progress::Idle)
    }

    async fn wait(&mut self) {
        tokio::time::sleep(INTERVAL).await;
    }
}

/// The clock of another node, if it answers in time.
async fn ask(local: &LocalReplica, node: NodeId) -> Option<(NodeId, Sample)> {
    let (registry, sent_ms) = (local.group(GroupId::Registry).ok()?, local.clock().uptime_ms());
    let within = Duration::from_millis(ANSWER_MS_MAX.into());
    let reply = registry.ask_node(node, Topic::Clock, Bytes::new(), within).await.ok()?;
    let ClockReply { wall_ms, is_confirmed } = codec::decode(&reply).ok()?;
    // A busy node can read a timely answer late.
    let took_ms = local.clock().uptime_ms() - sent_ms;
    let base_ms = wall_ms.checked_sub(sent_ms + took_ms / 2)?;
    (took_ms <= ANSWER_MS_MAX.into()).then_some((node, Sample { base_ms, is_confirmed }))
}
