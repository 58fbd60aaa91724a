//! Changes of single nodes under a layout.
//!
//! They keep the number of replicas. A node that is drained for a restart keeps its groups.

use std::time::{Duration, Instant};

use acquaint_api::cluster::NodeRole;
use acquaint_consensus::NodeId;
use acquaint_error::Error;
use acquaint_storage::command::RegistryCommand;

use super::survey::ClusterSurvey;
use crate::Node;

const PAUSE: Duration = Duration::from_millis(200);

impl Node {
    /// Replicates every group to a node without a vote.
    pub async fn add_read_replica(&self, node: NodeId) -> Result<(), Error> {
        let survey = self.survey().await?;
        if survey.nodes.contains_key(&node) && (survey.votes(node) > 0 || survey.is_to_vote(node)) {
            return Err(Error::conflict(format!(
                "node {node} is a voter: restart it with cluster.read_replica = true, and apply a new layout"
            )));
        }
        self.add_learner(node).await?;
        self.set_reading(&survey, node, true).await
    }

    /// Adds a node to the learners of all groups of the layout, or takes it out.
    async fn set_reading(
        &self,
        survey: &ClusterSurvey,
        node: NodeId,
        reads: bool,
    ) -> Result<(), Error> {
        let (mut row, mut is_changed) = (survey.current(), false);
        for hosts in row.groups.values_mut() {
            is_changed |= match reads {
                true => hosts.learners.insert(node.0),
                false => hosts.learners.remove(&node.0),
            };
        }
        if survey.layout.is_none() || !is_changed {
            return Ok(());
        }
        row.version += 1;
        self.change_layout(RegistryCommand::SetLayout(row)).await
    }

    /// Sets a layout in which a learner has its share of the votes.
    pub(crate) async fn give_share(&self, node: NodeId) -> Result<(), Error> {
        let mut survey = self.survey().await?;
        if survey.is_to_vote(node) {
            return Ok(());
        }
        let mut nodes = survey.candidates(|other| survey.is_to_vote(other));
        for one in &mut nodes {
            one.is_read_replica &= one.id != node.0;
        }
        let (replicas, purpose) = (survey.current().replicas, format!("promote node {node}"));
        let row = self.next_layout(&mut survey, nodes, replicas, &purpose).await?;
        if !row.groups.values().any(|hosts| hosts.voters.contains(&node.0)) {
            return Err(Error::conflict(format!(
                "cannot {purpose}: it is drained or down, or no group would gain from a move to it"
            )));
        }
        self.change_layout(RegistryCommand::SetLayout(row)).await
    }

    /// Sets a layout without a node, and returns once other nodes have all its votes.
    pub(crate) async fn take_share(
        &self,
        mut survey: ClusterSurvey,
        node: NodeId,
    ) -> Result<(), Error> {
        if survey.is_to_vote(node) {
            let mut nodes = survey.candidates(|other| survey.is_to_vote(other));
            nodes.retain(|one| one.id != node.0);
            let (replicas, purpose) = (survey.current().replicas, format!("remove node {node}"));
            let row = self.next_layout(&mut survey, nodes, replicas, &purpose).await?;
            // No other plan may choose it meanwhile.
            self.local
                .register(RegistryCommand::SetDraining { node: node.0, draining: true })
                .await?;
            self.change_layout(RegistryCommand::SetLayout(row)).await?;
        } else {
            self.set_reading(&survey, node, false).await?;
        }
        let begun = Instant::now();
        loop {
            let survey = self.survey().await?;
            // A node that runs deletes its groups only while it is a member.
            let is_moving =
                survey.report(&survey.current()).moves.iter().any(|one| one.node == node.0);
            let is_known = survey.groups.values().all(|state| state.leader.is_some());
            let is_free =
                is_known && survey.role(node) != NodeRole::Voter && !survey.is_to_vote(node);
            let is_late = begun.elapsed() > self.local.wait_max();
            if is_free && (is_late || !is_moving) {
                return Ok(());
            }
            if is_late {
                return Err(Error::conflict(format!(
                    "the groups of node {node} are moving to other nodes: remove it again when the layout has settled"
                )));
            }
            tokio::time::sleep(PAUSE).await;
        }
    }
}
