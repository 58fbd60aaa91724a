//! Keeps a node a member of its cluster as the registry describes it.
//!
//! ```text
//! every second, and after every write of the registry:
//!   addresses of the registry ─► transport
//!   addresses, program, site  ─► registry, if they differ
//!   draining or stopping      ─► transfer the leaderships of this node
//! where the registry is led:
//!   uneven leaderships        ─► transfer one, from the node with most to the node with fewest
//!   all know newer commands   ─► allow them
//! ```
//!
//! - It compares the actual state with the wanted one, and repeats this: a failed change is
//!   proposed again.
//! - One leadership moves at a time, and only to a voter that responded recently and has little
//!   lag. The ends of a cut link get none: their leaderships have just moved away.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use acquaint_consensus::{Change, NodeId};
use acquaint_error::Error;
use acquaint_replica::members::members;
use acquaint_replica::version::PROGRAM;
use acquaint_replica::{Progress, STOPPING, Worker, proposals};
use acquaint_storage::command::{COMMANDS, RegistryCommand, RegistryOutcome};
use acquaint_storage::row::MemberRow;
use acquaint_storage::{GroupId, Key, Read};
use tokio::sync::watch;

use crate::Node;
use crate::admin::layout::ClusterSurvey;

/// The longest pause between two rounds.
const INTERVAL: Duration = Duration::from_secs(1);
/// The age of a node at which it begins to balance leaderships: nodes that start together all get
/// ready first.
const REBALANCE_DELAY: Duration = Duration::from_secs(5);

/// The reason of a drained node to refuse leaderships.
const DRAINED: &str = "it is drained";

/// The worker that reconciles a node with the registry.
pub(crate) struct MembershipReconciler {
    node: Weak<Node>,
    registered: watch::Receiver<u64>,
    started: Instant,
}

impl Worker for MembershipReconciler {
    /// A refused command is an entry of the registry's log too, so the hint of its own write must
    /// not cause the next attempt.
    const BACKOFF_MIN: Duration = INTERVAL;

    fn name(&self) -> String {
        "membership".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(node) = self.node.upgrade() else {
            return Ok(Progress::Finished);
        };
        self.reconcile(&node).await?;
        Ok(Progress::Idle)
    }

    async fn wait(&mut self) {
        // Either end of the wait begins the next round.
        let _ = tokio::time::timeout(INTERVAL, self.registered.changed()).await;
    }
}

impl MembershipReconciler {
    pub(crate) fn new(node: &Arc<Node>) -> Self {
        Self {
            node: Arc::downgrade(node),
            registered: node.local.replica().registered(),
            started: Instant::now(),
        }
    }

    async fn reconcile(&self, node: &Node) -> Result<(), Error> {
        let known: BTreeMap<NodeId, MemberRow> =
            members(&node.local.store().view())?.into_iter().collect();
        node.reach(&known)?;
        if !node.is_ready() {
            return Ok(());
        }
        announce(node).await?;
        let draining = node.draining()?;
        let drains = draining.contains(&node.local.id());
        node.local.replica().consensus().set_leadership_refusal(match node.local.is_stopping() {
            true => Some(STOPPING),
            false => drains.then_some(DRAINED),
        });
        if drains || node.local.is_stopping() {
            node.transfer_leaderships(&draining).await;
        }
        if !node.local.group(GroupId::Registry)?.is_leader() {
            return Ok(());
        }
        allow_commands(node).await?;
        if self.started.elapsed() > REBALANCE_DELAY {
            balance(node, &draining).await?;
        }
        Ok(())
    }
}

/// The newest version of commands that this program knows.
fn known_commands(node: &Node) -> u16 {
    node.local.config().cluster.commands.unwrap_or(COMMANDS)
}

/// Registers the description of this node, where it differs from the registry.
pub(crate) async fn announce(node: &Node) -> Result<(), Error> {
    announce_member(node).await?;
    node.announce_certificate().await?;
    node.announce_site().await
}

async fn announce_member(node: &Node) -> Result<(), Error> {
    let (id, cluster) = (node.local.row().node, &node.local.config().cluster);
    let known: Option<MemberRow> = node.local.store().view().get(&Key::Node { node: id })?;
    let member = MemberRow {
        peer_address: cluster.peer_address.clone(),
        http_address: cluster.http_address.clone(),
        program: PROGRAM.to_owned(),
        commands: known_commands(node),
        draining: known.as_ref().is_some_and(|known| known.draining),
    };
    if known.as_ref() == Some(&member) {
        return Ok(());
    }
    let command = RegistryCommand::Announce { node: id, member };
    match node.local.register(command).await? {
        RegistryOutcome::Done => Ok(()),
        RegistryOutcome::Refused { reason } => Err(Error::conflict(reason)),
        RegistryOutcome::UnknownNode => Err(Error::conflict(
            "this node was removed from the cluster: stop it; it can join again with an empty data_dir",
        )),
        other => {
            Err(Error::Inconsistent(format!("unexpected outcome of an announcement: {other:?}")))
        }
    }
}

/// Lets newer commands be proposed once every node that has started can apply them.
pub(crate) async fn allow_commands(node: &Node) -> Result<(), Error> {
    let mut known = BTreeMap::from_iter(members(&node.local.store().view())?);
    let version = match node.transport() {
        Some(_) => known_by_all(&known),
        None => {
            let (id, commands) = (node.local.id(), known_commands(node));
            // A single node that once had a peer address still has its row as a member.
            if let Some(old) = known.remove(&id).filter(|old| old.commands < commands) {
                let member = MemberRow { commands, program: PROGRAM.to_owned(), ..old };
                node.local.register(RegistryCommand::Announce { node: id.0, member }).await?;
            }
            Some(commands)
        }
    };
    match version {
        Some(version) if version > proposals::allowed(node.local.store())? => {
            node.local.register(RegistryCommand::AllowCommands(version)).await?;
            Ok(())
        }
        _ => Ok(()),
    }
}

/// The newest version of commands that every node knows that has started.
fn known_by_all(members: &BTreeMap<NodeId, MemberRow>) -> Option<u16> {
    members.values().map(|member| member.commands).filter(|commands| *commands > 0).min()
}

/// Moves one leadership, if some node leads two more than another one could.
async fn balance(node: &Node, draining: &BTreeSet<NodeId>) -> Result<(), Error> {
    let links = node.local.replica().consensus().connectivity();
    // A damaged node leads nothing, so every round would choose it, and be refused.
    let unfit = &(draining | &links.unsteady) | &links.unwilling;
    let Some((group, to)) = next_transfer(&node.own_survey()?, &unfit) else {
        return Ok(());
    };
    let group = node.local.group(group)?;
    match group.change(Change::TransferLeader { to }).await {
        // A node that stops or drains says so before others can know it.
        Err(acquaint_consensus::Error::Rejected { reason, .. }) => {
            tracing::debug!(group = %group.id(), to = to.0, reason, "the leadership was not transferred");
            Ok(())
        }
        moved => Ok(moved.map(|_| ())?),
    }
}

/// The group whose leader has most leaderships beyond those of another voter, with this voter.
fn next_transfer(survey: &ClusterSurvey, unfit: &BTreeSet<NodeId>) -> Option<(GroupId, NodeId)> {
    // Every node follows the registry, which this node leads.
    let registry = survey.groups.get(&GroupId::Registry)?;
    let alive = registry.followers.iter().filter(|one| one.is_caught_up()).map(|one| one.node);
    let leads =
        |node: NodeId| survey.groups.values().filter(|one| one.leader == Some(node)).count();
    let fit = alive.chain(registry.leader).filter(|node| !unfit.contains(node));
    let led: BTreeMap<NodeId, usize> = fit.map(|node| (node, leads(node))).collect();
    let mut transfers = Vec::new();
    for (&group, state) in &survey.groups {
        let Some(most) = state.leader.and_then(|leader| led.get(&leader)) else { continue };
        // Another leader would begin the snapshots of a move again.
        let hosts = survey.layout.as_ref().and_then(|layout| layout.groups.get(&group));
        if hosts.is_some_and(|hosts| !survey.moves(group, hosts).is_empty()) {
            continue;
        }
        for (&to, fewer) in &led {
            if *most >= fewer + 2 && state.members.voters.contains(&to) {
                transfers.push((most - fewer, group, Reverse(to)));
            }
        }
    }
    // The last group, and not the registry: that is where this is decided.
    transfers.into_iter().max().map(|(_, group, Reverse(to))| (group, to))
}
