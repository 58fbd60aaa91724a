//! The administration of the cluster: admission, learners, voters, draining, removal and status.
//!
//! - Every node accepts these requests. The leader of each group makes the change
//!   ([`acquaint_consensus::Group::change`]).
//! - A change is made in one group after the other. Repeating the request completes a change that
//!   was interrupted.
//! - A node leaves every group before the registry deletes it.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_api::ErrorCode;
use acquaint_api::cluster::{
    AdmissionBody, AdmitBody, ClusterBody, ComparisonBody, ComparisonsBody, DigestBody,
    FollowerBody, NodeBody, NodeRole, ReplicaBody,
};
use acquaint_consensus::{
    Change, Comparison, Group, NodeId, Status, TokioRuntime, transfer_target,
};
use acquaint_error::Error;
use acquaint_replica::members::members;
use acquaint_replica::proposals;
use acquaint_replica::proposals::{accepted, unexpected};
use acquaint_replica::version::PROGRAM;
use acquaint_storage::command::{RegistryCommand, RegistryOutcome};
use acquaint_storage::row::MemberRow;
use acquaint_storage::{GroupId, Key, Read, StateDigest};
use data_encoding::HEXLOWER;

use super::admission::new_token;
use super::layout::{ClusterSurvey, is_anchors};
use crate::Node;

impl Node {
    /// The status of the cluster, as this node sees it.
    pub async fn cluster(&self) -> Result<ClusterBody, Error> {
        let health = self.health();
        let statuses: Vec<Status> = self.local.groups().map(Group::status).collect();
        let survey = self.own_survey()?;
        let nodes = survey.nodes.iter().map(|(&node, row)| node_body(node, row.clone(), &survey));
        let cluster = &self.local.config().cluster;
        let mut problems = health.problems;
        problems.extend(
            self.silent_nodes().map(|node| {
                format!("node {node} does not answer this node: it is down or cut off")
            }),
        );
        let damaged = self.local.group(GroupId::Registry)?.damaged_peers().await;
        problems.extend(damaged.into_iter().map(|node| {
            format!("the data of node {node} is damaged: replace it; its `/health/ready` says how")
        }));
        let low = self.disks_of_peers().await?.into_iter().filter(|(_, is_low)| *is_low);
        problems.extend(low.map(|(node, _)| {
            format!("the disk of node {node} is low, so it refuses writes: free some space there")
        }));
        problems.extend(proposals::waiting_upgrade(self.local.store())?);
        if cluster.read_replica && survey.votes(self.local.id()) > 0 {
            problems.push("this read replica still votes: plan and apply a layout".to_owned());
        }
        let address = |text: &str| (!text.is_empty()).then(|| text.to_owned());
        Ok(ClusterBody {
            cluster: Some(HEXLOWER.encode(&self.local.row().cluster)),
            node: Some(self.local.row().node),
            peer_address: address(&cluster.peer_address),
            http_address: address(&cluster.http_address),
            program: PROGRAM.to_owned(),
            formed: true,
            ready: health.ready,
            commands: proposals::allowed(self.local.store())?,
            read_replica: cluster.read_replica,
            layout: survey.layout.as_ref().map(|layout| layout.version),
            problems,
            nodes: nodes.collect(),
            groups: statuses.into_iter().map(|status| replica_body(status, &survey)).collect(),
        })
    }

    /// The nodes that answer no probe, except those behind a known cut link.
    fn silent_nodes(&self) -> impl Iterator<Item = NodeId> {
        let (me, links) = (self.local.id(), self.local.replica().consensus().connectivity());
        let silent =
            links.answers.into_iter().filter(|(_, answers)| !answers).map(|(node, _)| node);
        silent.filter(move |node| !links.cuts.contains(&(me.min(*node), me.max(*node))))
    }

    /// Admits a node, and returns what it needs to join.
    pub async fn admit_node(&self, body: AdmitBody) -> Result<AdmissionBody, Error> {
        self.check_is_cluster()?;
        addresses_are_fit(&body)?;
        let (token, key, expires_ms) = new_token();
        let command = RegistryCommand::Admit {
            peer_address: body.peer_address,
            http_address: body.http_address,
            key,
            expires_ms,
        };
        let node = match self.local.register(command).await? {
            RegistryOutcome::Admitted { node } => node,
            RegistryOutcome::Refused { reason } => return Err(Error::conflict(reason)),
            other => return Err(unexpected(&other)),
        };
        Ok(AdmissionBody {
            cluster: HEXLOWER.encode(&self.local.row().cluster),
            generation: self.local.row().generation,
            node,
            anchors_groups: self.local.slot_map().anchors_groups,
            identity_groups: Some(self.local.slot_map().identity_groups).filter(|count| *count > 1),
            commands: proposals::allowed(self.local.store())?,
            open: self.local.workspaces().are_open(),
            token,
            peers: (self.addresses()?.into_iter()).map(|(id, address)| (id.0, address)).collect(),
        })
    }

    pub(super) fn check_is_cluster(&self) -> Result<(), Error> {
        if self.local.config().cluster.is_alone() {
            return Err(Error::conflict(
                "this is a single node: set cluster.peer_listen and restart it",
            ));
        }
        Ok(())
    }

    /// Makes a node a learner of every group. Under a layout, it receives no anchors group yet.
    pub async fn add_learner(&self, node: NodeId) -> Result<(), Error> {
        let address = self.member(node).await?.peer_address;
        let survey = self.survey().await?;
        if survey.votes(node) == survey.groups.len() {
            return Err(Error::conflict(format!("node {node} already votes in every group")));
        }
        let change = Change::AddLearner { node, address };
        for group in self.local.groups() {
            if survey.layout.is_none() || !is_anchors(group.id()) {
                self.change(group, &change).await?;
            }
        }
        Ok(())
    }

    /// Makes a node a voter of every group, once it has caught up. Under a layout, this begins the
    /// moves of its share.
    pub async fn promote_node(&self, node: NodeId) -> Result<(), Error> {
        self.member(node).await?;
        let survey = self.survey().await?;
        if survey.role(node) == NodeRole::Admitted {
            return Err(Error::conflict(format!(
                "node {node} is no learner yet: add it as a learner first"
            )));
        }
        self.check_may_vote(node).await?;
        if survey.layout.is_some() {
            return self.give_share(node).await;
        }
        let nodes = BTreeSet::from([node]);
        // Only the leaders know the progress of a follower.
        self.change_all(&Change::Promote { nodes }).await
    }

    /// Removes a node from every group and from the registry. Its id is never used again.
    ///
    /// Under a layout, its groups move to other nodes first. If that takes long, this fails and the
    /// moves continue.
    pub async fn remove_node(&self, node: NodeId) -> Result<(), Error> {
        if node == self.local.id() && !self.is_only_member()? {
            return Err(Error::conflict(format!(
                "node {node} cannot remove itself: ask another node to do it"
            )));
        }
        let survey = self.survey().await?;
        for group in self.local.groups() {
            if survey.layout.is_none() && group.members().voters == BTreeSet::from([node]) {
                return Err(Error::conflict(format!(
                    "node {node} is the only voter of {}",
                    group.id()
                )));
            }
        }
        self.member(node).await?;
        if survey.layout.is_some() {
            self.take_share(survey, node).await?;
        }
        self.change_all(&Change::Remove { node }).await?;
        done(node, self.local.register(RegistryCommand::Forget { node: node.0 }).await?)
    }

    /// Transfers the leadership of a group to another voter.
    pub async fn transfer_leader(&self, group: &str, to: NodeId) -> Result<(), Error> {
        let group = self.local.groups().find(|known| known.id().to_string() == group);
        self.member(to).await?;
        let group = group.ok_or_else(|| {
            let known: Vec<String> =
                self.local.groups().map(|group| group.id().to_string()).collect();
            Error::conflict(format!("unknown group: expected one of {}", known.join(", ")))
        })?;
        group.change(Change::TransferLeader { to }).await?;
        Ok(())
    }

    /// Drains a node, so that it leads no group, or ends this.
    pub async fn drain_node(&self, node: NodeId, draining: bool) -> Result<(), Error> {
        if draining && !self.has_leaders_without(node)? {
            return Err(Error::conflict(format!(
                "cannot drain node {node}: all other voters are draining; end that for one of them first (drain --off)"
            )));
        }
        let command = RegistryCommand::SetDraining { node: node.0, draining };
        done(node, self.local.register(command).await?)
    }

    /// Compares the states of all replicas of every group. Replicas that differ from the majority
    /// stop.
    pub async fn compare_states(&self) -> Result<ComparisonsBody, Error> {
        let mut groups = Vec::new();
        for group in self.local.groups() {
            let comparison = group.compare().await?;
            groups.push(comparison_body(&comparison));
        }
        Ok(ComparisonsBody { groups })
    }

    /// Transfers the leadership of every group that this node leads, where another voter can take
    /// it, and refuses new ones. For a node that is about to stop.
    pub async fn hand_over(&self) {
        self.local.set_stopping();
        self.transfer_leaderships(&self.draining().unwrap_or_default()).await;
    }

    /// Transfers the leaderships that this node has now, and to no draining node.
    pub(crate) async fn transfer_leaderships(&self, draining: &BTreeSet<NodeId>) {
        let links = self.local.replica().consensus().connectivity();
        let ends: BTreeSet<NodeId> = links.cuts.into_iter().flat_map(<[NodeId; 2]>::from).collect();
        for group in self.local.groups().filter(|group| group.is_leader()) {
            let target = |unfit| transfer_target(&group.status(), &group.members(), unfit);
            let unfit = draining | &ends;
            // A node that has refused lately comes last: its refusal may have ended since.
            let unlikely = &unfit | &links.unwilling;
            let best = target(&unlikely).or_else(|| target(&unfit));
            // The end of a cut link leads no better, unless this node is one too.
            let is_end = ends.contains(&self.local.id());
            if let Some(to) = best.or_else(|| target(draining).filter(|_| is_end)) {
                let handed = group.change(Change::TransferLeader { to }).await;
                if let Err(error) = handed {
                    tracing::warn!(group = %group.id(), to = to.0, %error, "cannot transfer the leadership");
                }
            }
        }
    }

    /// The peer addresses of all nodes that this node knows.
    pub(crate) fn addresses(&self) -> Result<BTreeMap<NodeId, String>, Error> {
        let known = members(&self.local.store().view())?;
        let known = known.into_iter();
        let mut addresses: BTreeMap<NodeId, String> =
            known.map(|(node, member)| (node, member.peer_address)).collect();
        if addresses.is_empty() {
            // A new node has no registry yet.
            let peers = self.local.row().peers.iter();
            addresses = peers.map(|(id, address)| (NodeId(*id), address.clone())).collect();
        }
        addresses.insert(self.local.id(), self.local.config().cluster.peer_address.clone());
        Ok(addresses)
    }

    /// A node of the registry. It may have been admitted through another node a moment ago.
    async fn member(&self, node: NodeId) -> Result<MemberRow, Error> {
        let known = || self.local.store().view().get(&Key::Node { node: node.0 });
        if let Some(row) = known()? {
            return Ok(row);
        }
        self.local.barrier().await?;
        known()?.ok_or_else(|| unknown_node(node))
    }

    /// The draining nodes.
    pub(crate) fn draining(&self) -> Result<BTreeSet<NodeId>, Error> {
        let members = members(&self.local.store().view())?;
        let draining = members.into_iter().filter(|(_, member)| member.draining);
        Ok(draining.map(|(node, _)| node).collect())
    }

    fn is_only_member(&self) -> Result<bool, Error> {
        Ok(members(&self.local.store().view())?.len() == 1)
    }

    /// Whether another voter may lead.
    fn has_leaders_without(&self, node: NodeId) -> Result<bool, Error> {
        let (draining, registry) = (self.draining()?, self.local.group(GroupId::Registry)?);
        let mut voters = registry.members().voters.into_iter();
        Ok(voters.any(|voter| voter != node && !draining.contains(&voter)))
    }

    async fn change_all(&self, change: &Change) -> Result<(), Error> {
        for group in self.local.groups() {
            self.change(group, change).await?;
        }
        Ok(())
    }

    async fn change(&self, group: &Group<TokioRuntime>, change: &Change) -> Result<(), Error> {
        let index = group.change(change.clone()).await?;
        Ok(group.wait_members(index, self.local.wait_max()).await?)
    }
}

/// Checks that other nodes and clients can use the addresses.
fn addresses_are_fit(body: &AdmitBody) -> Result<(), Error> {
    let refused = |message: String| Err(Error::refused(ErrorCode::InvalidRequest, message));
    let peer = &body.peer_address;
    let is_peer = (peer.rsplit_once(':')).is_some_and(|(host, port)| {
        !host.is_empty() && port.parse::<u16>().is_ok_and(|port| port > 0)
    });
    if !is_peer || peer.chars().any(char::is_whitespace) {
        return refused(format!(
            "invalid peerAddress `{peer}`: expected a host and a port, such as node-2.internal:7400"
        ));
    }
    let http = &body.http_address;
    if !http.starts_with("http://") && !http.starts_with("https://") {
        return refused(format!(
            "invalid httpAddress `{http}`: expected a URL, such as http://node-2.internal:8080"
        ));
    }
    Ok(())
}

fn done(node: NodeId, outcome: RegistryOutcome) -> Result<(), Error> {
    match outcome {
        RegistryOutcome::UnknownNode => Err(unknown_node(node)),
        other => accepted(other),
    }
}

fn unknown_node(node: NodeId) -> Error {
    Error::refused(ErrorCode::NodeNotFound, format!("unknown node {node}"))
}

fn replica_body(status: Status, survey: &ClusterSurvey) -> ReplicaBody {
    let state = survey.groups.get(&status.group);
    let members = state.map(|state| state.members.clone()).unwrap_or_default();
    let follower = |follower: &acquaint_consensus::Follower| FollowerBody {
        node: follower.node.0,
        matched: follower.matched,
        lag_entries: follower.lag_entries,
        silent_ms: (follower.silence)
            .map(|silence| u64::try_from(silence.as_millis()).unwrap_or(u64::MAX)),
    };
    ReplicaBody {
        group: status.group.to_string(),
        role: status.role.name().to_owned(),
        leader: status.leader.map(|node| node.0),
        term: status.term,
        last_log: status.last_log,
        committed: status.committed,
        applied: status.applied,
        purged: status.purged,
        voters: members.voters.into_iter().map(|node| node.0).collect(),
        learners: members.learners.into_iter().map(|node| node.0).collect(),
        in_flight_bytes: status.in_flight_bytes,
        followers: status.followers.iter().map(follower).collect(),
        digest: (status.digest).map(|(index, digest)| digest_body(index, &digest)),
    }
}

fn digest_body(index: u64, digest: &StateDigest) -> DigestBody {
    DigestBody { index, hash: format!("{:032x}", digest.hash), rows: digest.rows }
}

fn comparison_body(comparison: &Comparison) -> ComparisonBody {
    let digests = comparison.digests.iter();
    ComparisonBody {
        group: comparison.group.to_string(),
        index: comparison.index,
        agrees: comparison.agrees(),
        digests: digests
            .map(|(node, digest)| {
                let body = digest.as_ref().map(|digest| digest_body(comparison.index, digest));
                (node.0, body)
            })
            .collect(),
        diverged: comparison.diverged.iter().map(|node| node.0).collect(),
    }
}

fn node_body(node: NodeId, row: MemberRow, survey: &ClusterSurvey) -> NodeBody {
    let led = survey.groups.values().filter(|state| state.leader == Some(node));
    let followers = survey.groups.values().flat_map(|state| &state.followers);
    let seen: Vec<_> = followers.filter(|follower| follower.node == node).collect();
    let zone = survey.sites.get(&node).map(|site| site.zone.clone());
    let silence = seen.iter().filter_map(|follower| follower.silence).min();
    NodeBody {
        node: node.0,
        peer_address: row.peer_address,
        http_address: row.http_address,
        program: row.program,
        role: survey.role(node),
        read_replica: survey.is_read_replica(node),
        zone: zone.filter(|zone| !zone.is_empty()),
        draining: row.draining,
        leads: u32::try_from(led.count()).unwrap_or(u32::MAX),
        caught_up: (!seen.is_empty()).then(|| seen.iter().all(|follower| follower.is_caught_up())),
        silent_ms: silence.map(|silence| u64::try_from(silence.as_millis()).unwrap_or(u64::MAX)),
    }
}
