//! Brings the configuration into the registry of a cluster, after which the node serves.
//!
//! This takes a majority of the nodes, so a node that starts first repeats it until others respond.
//! It needs the registry, and does without other groups that stay without a majority.

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use acquaint_error::Error;
use acquaint_replica::{Progress, Worker};
use acquaint_storage::GroupId;

use crate::Node;
use crate::reach::LOST_AFTER;

/// The worker that ends the startup of a node.
pub(crate) struct Startup {
    node: Weak<Node>,
    /// The time since which the registry has answered.
    contact: Option<Instant>,
}

impl Startup {
    pub(crate) fn new(node: &Arc<Node>) -> Self {
        Self { node: Arc::downgrade(node), contact: None }
    }

    /// The groups that the node does not wait for. Their time begins with the first answer of the
    /// registry, so that all groups of a starting cluster can elect their leaders.
    fn lost_groups(&mut self, node: &Node) -> BTreeSet<GroupId> {
        let consensus = node.local.replica().consensus();
        let answers = |group| {
            consensus.last_read_index(group).is_some()
                && consensus.unconfirmed_for(group).is_some_and(|age| age <= LOST_AFTER)
        };
        self.contact =
            answers(GroupId::Registry).then(|| self.contact.unwrap_or_else(Instant::now));
        if self.contact.is_none_or(|since| since.elapsed() <= LOST_AFTER) {
            return BTreeSet::new();
        }
        let lost = consensus.groups().filter(|group| {
            // The replica of a new member has no data until its group adds it.
            let is_new = group.is_local() && group.own_applied() == 0;
            !is_new && !answers(group.id()) && !group.reaches_majority()
        });
        lost.map(|group| group.id()).collect()
    }
}

impl Worker for Startup {
    const BACKOFF_MIN: Duration = Duration::from_millis(200);

    fn name(&self) -> String {
        "startup".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        if let Some(node) = self.node.upgrade() {
            let provisioned = node.provision_without(&self.lost_groups(&node)).await;
            // Waiting does not mend this, so the readiness must name it.
            let unfit = match &provisioned {
                Err(Error::Configuration(reason)) => {
                    Some(format!("the node cannot start: {reason}"))
                }
                _ => None,
            };
            let earlier = std::mem::replace(&mut *node.unfit_configuration.lock(), unfit.clone());
            if let Some(problem) = unfit.filter(|problem| earlier.as_ref() != Some(problem)) {
                tracing::error!("{problem}");
            }
            provisioned?;
            if node.damage().is_none() {
                tracing::info!(node = node.local.row().node, "the node is ready");
            }
        }
        Ok(Progress::Finished)
    }

    async fn wait(&mut self) {}

    /// A node that starts before the others is no reason for a warning.
    fn log(&self, error: &Error) {
        tracing::info!(%error, "the node is not ready yet");
    }
}
