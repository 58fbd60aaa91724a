//! Compares the replicas of every group at regular intervals, where the registry is led.
//!
//! A replica whose state differs from that of the majority stops ([`Node::compare_states`]).

use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_consensus::{Group, TokioRuntime};
use acquaint_error::Error;
use acquaint_replica::{Progress, Worker};
use acquaint_storage::GroupId;
use tokio::time::Instant;

use crate::Node;

/// The worker that compares replicas.
pub(crate) struct Comparison {
    node: Weak<Node>,
    registry: Group<TokioRuntime>,
    interval: Duration,
    /// The time of the next comparison. An error does not bring it forward: a comparison reads the
    /// whole state of every replica.
    due: Instant,
}

impl Comparison {
    /// None where `cluster.compare_interval_s` is zero.
    pub(crate) fn new(node: &Arc<Node>) -> Result<Option<Self>, Error> {
        let interval = Duration::from_secs(node.local.config().cluster.compare_interval_s);
        Ok((!interval.is_zero()).then_some(Self {
            node: Arc::downgrade(node),
            registry: node.local.group(GroupId::Registry)?.clone(),
            interval,
            due: Instant::now() + interval,
        }))
    }
}

impl Worker for Comparison {
    fn name(&self) -> String {
        "comparison".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        if !self.registry.is_leader() {
            return Ok(Progress::Standby);
        }
        if Instant::now() < self.due {
            return Ok(Progress::Idle);
        }
        let Some(node) = self.node.upgrade() else {
            return Ok(Progress::Finished);
        };
        self.due = Instant::now() + self.interval;
        node.compare_states().await?;
        Ok(Progress::Idle)
    }

    async fn wait(&mut self) {
        if self.registry.is_leader() {
            tokio::time::sleep_until(self.due).await;
        } else {
            self.registry.wait_for_leadership().await;
        }
    }
}
