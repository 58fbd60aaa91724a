//! Moves a group to the nodes of the layout.
//!
//! ```text
//! new node   asks to become a learner ─► receives a snapshot and the log ─► reads its own replica
//! leader     hands over if it leaves ─► changes the voters; the old ones stay as learners
//! old node   reads remotely ─► asks to be removed ─► drops the group: see `departure`
//! ```
//!
//! - Each step follows from the membership and the layout alone, so a move continues after any
//!   crash or change of the layout.
//! - A node receives one group at a time.
//! - Only anchors groups move. Of the others, only the voters change.

use std::collections::BTreeSet;
use std::time::Duration;

use acquaint_storage::GroupId;
use acquaint_storage::row::Hosts;
use acquaint_transport::NodeId;
use openraft::ChangeMembers;

use super::Group;
use super::membership::Change;
use super::status::{Description, Follower};
use super::visibility::Source;
use crate::error::Error;
use crate::placement::Goal;
use crate::runtime::{Runtime, Select2, WatchReceiver, WatchReceiverOf};

/// The pauses between two steps of a move, and between two looks at a group that is in its place.
const MOVING_PAUSE: Duration = Duration::from_millis(200);
const SETTLED_PAUSE: Duration = Duration::from_secs(1);
/// The time in which a replica that has caught up applies what the leader has.
const LAG_MAX: Duration = Duration::from_secs(1);

/// The state of a group after a step.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    Settled,
    Moving,
    /// The leader has confirmed that this node is no member.
    Removed,
}

/// Takes the steps of one group until the node stops.
pub(crate) async fn run<R: Runtime>(group: Group<R>, mut stopped: WatchReceiverOf<R, bool>) {
    let mut pause = Duration::ZERO;
    loop {
        let next = async {
            R::sleep(pause).await;
            let within = group.limits().propose_timeout;
            R::timeout(within, group.step()).await.map_err(|_| group.timed_out(within))?
        };
        let Select2::Second(step) = R::select2(stopped.changed(), Box::pin(next)).await else {
            return;
        };
        pause = if matches!(step, Ok(Step::Settled)) { SETTLED_PAUSE } else { MOVING_PAUSE };
        match step {
            // A stop waits for this.
            Ok(Step::Removed) => {
                if let Err(error) = group.drop_replica().await {
                    return group.report(format!("cannot drop {}: {error}", group.id()));
                }
            }
            Ok(_) => {}
            Err(error) => tracing::debug!(group = %group.id(), %error, "a step of a move failed"),
        }
        group.set_closed(false);
        if group.dropped().is_some() {
            Box::pin(group.set_election_timer()).await;
        }
    }
}

impl<R: Runtime> Group<R> {
    /// Reads from other nodes if the own replica is incomplete, as at the start of a new node.
    pub(crate) fn check_source(&self) {
        let is_placed = self.goal().is_some() || self.dropped().is_some();
        if is_placed && self.is_movable() && self.is_local() && !self.is_complete() {
            self.set_source(Source::Remote);
        }
    }

    pub(super) fn is_movable(&self) -> bool {
        matches!(self.id(), GroupId::Anchors(_))
    }

    /// Whether the state names this node as a member, and has all that the node has shown.
    fn is_complete(&self) -> bool {
        let stored = self.state().membership();
        stored.is_ok_and(|stored| stored.membership().get_node(&self.node_id()).is_some())
            && self.applied() <= self.own_applied()
    }

    async fn step(&self) -> Result<Step, Error> {
        let Some(goal) = self.goal() else { return Ok(Step::Settled) };
        let (before, found) = (self.description(), self.locate().await);
        let (Some(hosts), Some(found)) = (goal.layout.groups.get(&self.id()), found) else {
            self.inner.placement.end_turn(self.id());
            return Ok(Step::Settled);
        };
        self.confirmations().retain(&found.members);
        if self.is_movable() && !found.members.contains(self.node_id()) {
            self.set_source(Source::Remote);
        }
        if found.layout > goal.layout.version {
            return Ok(Step::Moving);
        }
        let voters: BTreeSet<NodeId> = hosts.voters.iter().copied().map(NodeId).collect();
        let is_elected = found.members.voters == voters && !found.members.is_changing;
        let step = match self.is_movable() {
            true => self.follow(&goal, hosts, &found, is_elected).await?,
            false => Step::Settled,
        };
        if step == Step::Removed || (is_elected && voters.contains(&found.leader)) {
            return Ok(step);
        }
        if found.leader == self.node_id() {
            self.lead(voters, &found, before.as_ref().unwrap_or(&found).applied).await?;
        }
        Ok(Step::Moving)
    }

    /// Takes the next step of this node's own replica.
    async fn follow(
        &self,
        goal: &Goal,
        hosts: &Hosts,
        found: &Description,
        is_elected: bool,
    ) -> Result<Step, Error> {
        let (node, placement) = (self.node_id(), &self.inner.placement);
        let (is_wanted, is_member) = (hosts.contains(node.0), found.members.contains(node));
        if is_wanted && !self.is_local() {
            let has_turn = placement.take_turn(self.id());
            if is_member {
                self.arrive(found).await;
            } else if has_turn {
                let address = goal.nodes.get(&node).cloned().unwrap_or_default();
                self.change(Change::AddLearner { node, address }).await?;
            }
            return Ok(Step::Moving);
        }
        placement.end_turn(self.id());
        if is_wanted || (!is_member && self.is_empty()) {
            return Ok(Step::Settled);
        }
        let is_needed = found.members.voters.contains(&node) || found.leader == node;
        // A complete copy stays until the new voters have theirs.
        if is_needed || (self.is_local() && !is_elected) {
            return Ok(Step::Moving);
        }
        // Its state then has the membership that the leader has described.
        if self.is_local() {
            let _ = self.wait_own(found.applied, LAG_MAX).await;
        }
        if self.holds_earlier_log() {
            return Ok(Step::Moving);
        }
        self.ask_to_leave(found.leader).await?;
        Ok(Step::Removed)
    }

    /// Turns reads to this node's replica, if it has caught up.
    async fn arrive(&self, found: &Description) {
        if self.wait_own(found.applied, LAG_MAX).await.is_err() {
            return self.set_source(Source::Remote);
        }
        self.set_source(Source::Arriving);
        if self.wait_own(self.shown(), LAG_MAX).await.is_err() || !self.is_complete() {
            return self.set_source(Source::Remote);
        }
        self.set_source(Source::Local);
        self.inner.placement.end_turn(self.id());
        tracing::info!(group = %self.id(), "the group has arrived on this node");
    }

    /// Takes the next step towards these voters. A new one must have the entry at `needed`.
    async fn lead(
        &self,
        mut voters: BTreeSet<NodeId>,
        found: &Description,
        needed: u64,
    ) -> Result<(), Error> {
        let (me, members) = (self.node_id(), &found.members);
        let is_fit = |one: &&Follower| one.is_caught_up() && one.matched >= Some(needed);
        let fit = found.followers.iter().filter(is_fit).map(|one| one.node).chain([me]);
        let fit: BTreeSet<NodeId> = fit.filter(|node| voters.contains(node)).collect();
        let is_ready = fit.len() * 2 > voters.len() && (&voters - &members.voters).is_subset(&fit);
        // An earlier handover would interrupt the snapshots.
        if !voters.contains(&me) && (is_ready || members.is_changing) {
            for to in &fit & &members.voters {
                if self.change_here(Change::TransferLeader { to }).await.is_ok() {
                    return Ok(());
                }
            }
            // It can hand over to a voter only.
            voters.insert(me);
        }
        if members.is_changing {
            self.change_members(ChangeMembers::AddVoterIds(BTreeSet::new()), true).await?;
        } else if is_ready && voters != members.voters {
            tracing::info!(group = %self.id(), ?voters, "changing the voters of the group");
            self.change_members(ChangeMembers::ReplaceAllVoters(voters), true).await?;
        }
        Ok(())
    }
}
