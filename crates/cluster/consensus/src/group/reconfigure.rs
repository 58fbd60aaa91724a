//! Changes of the members and of the leader of a group.
//!
//! ```text
//! any node ─► leader: is it safe? ─► next step of the change, through the log ─► its index
//!                └ new leader: caught up? willing? ─► transfer by openraft ─► it leads
//! ```
//!
//! - A change is rejected if the group would lose its majority, or would be without a leader for
//!   longer than a transfer takes. Nothing is changed then.
//! - A node that is draining, damaged, about to stop or at the end of a cut link refuses to become
//!   a leader. It is asked before each transfer.
//! - A transfer that does not end in time leads to an election.

use std::collections::BTreeSet;
use std::time::Duration;

use acquaint_transport::NodeId;
use futures::future::BoxFuture;
use openraft::errors::{ChangeMembershipError, ClientWriteError, RaftError};
use openraft::raft::VoteRequest;
use openraft::{BasicNode, ChangeMembers};

use crate::error::Error;
use crate::group::Group;
use crate::group::membership::{self, Change, Members};
use crate::group::propose::RetryPolicy;
use crate::group::status::{CAUGHT_UP_ENTRIES, Role, SILENCE_MAX, Status};
use crate::rpc::protocol::{Answer, Refusal, Request};
use crate::runtime::{Runtime, WatchReceiver};
use crate::type_config::{Types, Vote};

/// The time limit for the answer of the new leader.
const WOULD_LEAD_TIMEOUT: Duration = Duration::from_secs(2);

/// The best transfer target: the live voter with the least lag that is not in `exclude`.
#[must_use]
pub fn transfer_target(
    status: &Status,
    members: &Members,
    exclude: &BTreeSet<NodeId>,
) -> Option<NodeId> {
    let fit = status.followers.iter().filter(|follower| {
        members.voters.contains(&follower.node)
            && !exclude.contains(&follower.node)
            && follower.is_caught_up()
    });
    let best = fit.min_by_key(|follower| (follower.lag_entries, follower.silence));
    best.map(|follower| follower.node)
}

impl<R: Runtime> Group<R> {
    /// Changes the members or the leader of the group, and returns the log index of the change.
    #[inline(never)]
    pub fn change(&self, change: Change) -> BoxFuture<'_, Result<u64, Error>> {
        Box::pin(async move {
            let attempt = |within| self.change_once(change.clone(), within);
            // Changes are idempotent: a repeated one finds nothing left to do.
            self.with_retry(attempt, RetryPolicy::Repeatable).await
        })
    }

    async fn change_once(&self, change: Change, within: Duration) -> Result<u64, Error> {
        let Some(leader) = self.remote_leader()? else {
            return self.change_here(change).await;
        };
        let group = self.id();
        let request = Request::Change { group, change };
        match self.forward(leader, &request, within).await? {
            Answer::Changed { index } => Ok(index),
            other => Err(self.unexpected_answer(other)),
        }
    }

    /// Makes a change at this node. Fails if it is not the leader.
    pub(crate) async fn change_here(&self, change: Change) -> Result<u64, Error> {
        if !self.is_leader() {
            return Err(self.not_leader(self.leader()));
        }
        if let Change::TransferLeader { to } = change {
            return self.transfer_leadership(to).await;
        }
        if self.goal().is_some() && self.members().is_changing {
            // Any other change would complete this one too, and remove the former voters.
            self.change_members(ChangeMembers::AddVoterIds(BTreeSet::new()), true).await?;
        }
        let members = self.members();
        let Some(step) = membership::step(&change, &members) else {
            return Ok(self.applied());
        };
        match &change {
            Change::Promote { nodes } => {
                for node in nodes.difference(&members.voters) {
                    self.check_caught_up(*node).await?;
                }
            }
            Change::Remove { node } => {
                self.await_heartbeats().await;
                self.check_majority_without(*node, &members)?;
                if *node == self.node_id() {
                    return Err(self.transfer_away(&members).await?);
                }
            }
            Change::AddLearner { node, .. } => {
                self.confirmations().forget(*node);
                if self.goal().is_some() && self.is_movable() {
                    self.purge_start().await?;
                }
            }
            Change::TransferLeader { .. } => {}
        }
        let retain = self.goal().is_some() && !matches!(step, ChangeMembers::RemoveVoters(_));
        self.change_members(step, retain).await
    }

    /// Commits a change. With `retain`, former voters stay as learners.
    pub(super) async fn change_members(
        &self,
        step: ChangeMembers<NodeId, BasicNode>,
        retain: bool,
    ) -> Result<u64, Error> {
        match self.raft().change_membership(step, retain).await {
            Ok(response) => {
                self.wait_for_members(response.log_id.index).await;
                Ok(response.log_id.index)
            }
            Err(RaftError::APIError(ClientWriteError::ChangeMembershipError(error))) => {
                Err(match error {
                    // A new leader commits its first entry in a moment, so the change is repeated.
                    ChangeMembershipError::UncommittedLeaderLog(_) => self.not_leader(None),
                    error => self.rejected(error.to_string()),
                })
            }
            Err(RaftError::APIError(refusal)) => Err(self.refused(refusal)),
            Err(RaftError::Fatal(fatal)) => Err(self.stopped(&fatal)),
        }
    }

    /// Waits until the metrics show the membership at this index. They are updated after the log.
    async fn wait_for_members(&self, index: u64) {
        let mut metrics = self.raft().metrics();
        let seen = metrics.wait_until(|metrics| {
            let shown = metrics.membership_config.log_id().as_ref();
            shown.is_some_and(|id| id.index >= index)
        });
        // The change is committed in any case.
        let _ = R::timeout(self.limits().propose_timeout, seen).await;
    }

    /// The status with the followers. A former leader knows none, and must not call them silent.
    fn status_as_leader(&self) -> Result<Status, Error> {
        let status = self.status();
        if status.role == Role::Leader { Ok(status) } else { Err(self.not_leader(self.leader())) }
    }

    /// Checks that a new voter or leader has caught up. One that lags far behind could block the
    /// group.
    async fn check_caught_up(&self, node: NodeId) -> Result<(), Error> {
        self.await_replication(node).await;
        let status = self.status_as_leader()?;
        let follower = status.followers.iter().find(|follower| follower.node == node);
        let lag = follower.filter(|follower| follower.matched.is_some());
        match lag.map(|follower| follower.lag_entries) {
            Some(entries) if entries <= CAUGHT_UP_ENTRIES => Ok(()),
            Some(entries) => Err(self.rejected(format!("node {node} is {entries} entries behind"))),
            None => Err(self.rejected(format!("node {node} has not answered yet"))),
        }
    }

    /// A new leader has no heartbeat responses yet. Waits for them before judging which followers
    /// are alive.
    async fn await_heartbeats(&self) {
        let mut metrics = self.raft().metrics();
        let heard = metrics.wait_until(|metrics| {
            let heard = metrics.heartbeat.as_ref();
            heard.is_none_or(|heard| heard.values().all(Option::is_some))
        });
        // Followers without a response by now count as silent.
        let _ = R::timeout(SILENCE_MAX, heard).await;
    }

    /// A new leader does not know the log of a follower yet. Waits for its first response, or for
    /// the end of the leadership.
    async fn await_replication(&self, follower: NodeId) {
        let mut metrics = self.raft().metrics();
        let matched = metrics.wait_until(|metrics| {
            let logs = metrics.replication.as_ref();
            logs.and_then(|logs| logs.get(&follower)).is_none_or(Option::is_some)
        });
        // The check reports a follower without a response.
        let _ = R::timeout(SILENCE_MAX, matched).await;
    }

    /// Checks that the remaining voters can form a majority, also for the change itself.
    fn check_majority_without(&self, node: NodeId, members: &Members) -> Result<(), Error> {
        let status = self.status_as_leader()?;
        let works = |voter: &NodeId| {
            let mut followers = status.followers.iter();
            *voter == self.node_id()
                || followers.any(|follower| follower.node == *voter && follower.is_alive())
        };
        let left = members.voters.iter().copied();
        let left = left.filter(|voter| *voter != node);
        let (working, silent): (Vec<NodeId>, Vec<NodeId>) = left.partition(works);
        if !members.voters.contains(&node) || working.len() > silent.len() {
            return Ok(());
        }
        let silent: Vec<String> = silent.iter().map(NodeId::to_string).collect();
        Err(self.rejected(format!(
            "without node {node} there is no majority, because node {} does not answer",
            silent.join(", ")
        )))
    }

    /// Transfers the leadership to another voter, and returns the error that redirects the caller
    /// to it.
    async fn transfer_away(&self, members: &Members) -> Result<Error, Error> {
        let (status, unwilling) = (self.status_as_leader()?, self.links().connectivity().unwilling);
        // The refusal of a voter may have ended since its last report.
        let to = transfer_target(&status, members, &unwilling)
            .or_else(|| transfer_target(&status, members, &BTreeSet::new()));
        let to =
            to.ok_or_else(|| self.rejected("no other voter can lead the group".to_string()))?;
        self.transfer_leadership(to).await?;
        Ok(self.not_leader(Some(to)))
    }

    /// Transfers the leadership to a voter, and waits until it leads.
    pub(super) async fn transfer_leadership(&self, to: NodeId) -> Result<u64, Error> {
        if to == self.node_id() {
            return Ok(self.applied());
        }
        if !self.members().voters.contains(&to) {
            return Err(self.rejected(format!("node {to} is not a voter of the group")));
        }
        // The group accepts no writes during a transfer, so check the new leader first.
        self.check_caught_up(to).await?;
        self.check_would_lead(to).await?;
        self.complete_transfer(to).await
    }

    /// The same without asking the voter whether it would lead.
    pub(super) async fn impose_leadership(&self, to: NodeId) -> Result<u64, Error> {
        self.check_caught_up(to).await?;
        self.complete_transfer(to).await
    }

    async fn complete_transfer(&self, to: NodeId) -> Result<u64, Error> {
        // In a task of its own: it must come to an end even if the caller stops waiting.
        let group = self.clone();
        let handed = R::spawn(async move { group.hand_over(to).await }).await;
        handed.unwrap_or_else(|gone| Err(self.stopped_because(gone.to_string())))
    }

    async fn hand_over(&self, to: NodeId) -> Result<u64, Error> {
        let (me, term) = (self.node_id(), self.status().term);
        let triggered = self.raft().trigger().transfer_leader(to).await;
        triggered.map_err(|fatal| self.stopped(&fatal))?;
        let mut metrics = self.raft().metrics();
        let led = metrics.wait_until(|metrics| metrics.current_leader.is_some_and(|id| id != me));
        match R::timeout(self.limits().transfer_timeout, led).await {
            Ok(_changed) => {
                match self.own_leader() {
                    Some(other) if other != to => Err(self
                        .rejected(format!("node {other} became the leader instead of node {to}"))),
                    _ => Ok(self.applied()),
                }
            }
            Err(_elapsed) => {
                self.end_transfer(term, to)
                    .await
                    .map_err(|error| self.stopped_because(error.to_string()))?;
                Err(self.rejected(format!("node {to} did not become the leader in time")))
            }
        }
    }

    /// Ends the term of a failed transfer. openraft refuses writes until then, and a leader can
    /// neither cancel a transfer nor start an election. So this node first grants the vote that
    /// the new leader would have asked for.
    async fn end_transfer(&self, term: u64, to: NodeId) -> Result<(), RaftError<Types<R>>> {
        let raft = self.raft();
        let (vote, last) = raft
            .with_raft_state(|state| (*state.vote_ref(), state.log_ids.last().copied()))
            .await?;
        if vote != Vote::new_committed(term, self.node_id()) {
            return Ok(());
        }
        let mut request = VoteRequest::new(Vote::new(term + 1, to), last);
        request.leadership_transfer_from = Some(vote);
        if raft.vote(request).await?.vote_granted {
            raft.trigger().elect(false).await?;
        }
        Ok(())
    }

    async fn check_would_lead(&self, to: NodeId) -> Result<(), Error> {
        let group = self.id();
        let request = Request::WouldLead { group };
        let answer = self.ask(to, &request, WOULD_LEAD_TIMEOUT);
        match answer.await {
            Ok(Answer::Done) => Ok(()),
            Ok(Answer::Refused(Refusal::Rejected { reason })) => {
                Err(self.rejected(format!("node {to} refuses to lead: {reason}")))
            }
            Ok(other) => Err(self.rejected(format!("unexpected answer from node {to}: {other:?}"))),
            Err(error) => Err(self.rejected(format!("node {to} does not answer: {error}"))),
        }
    }
}
