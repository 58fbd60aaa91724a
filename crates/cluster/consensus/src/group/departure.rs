//! Drops the replica of a group that has moved to other nodes.
//!
//! Raft relies on a node to keep its log. These rules make the exception safe:
//!
//! - The replica accepts no entry from before it asks to leave until it is dropped.
//! - The leader answers once the removal is committed and a majority has confirmed its leadership.
//! - The node keeps its vote and the position of its last entry, and votes for no shorter log. A
//!   former member with an outdated membership therefore finds no majority.
//! - That includes its own log when the group returns, whose old entries name it as a voter.

use std::sync::atomic::Ordering;
use std::time::Duration;

use acquaint_transport::NodeId;
use openraft::storage::RaftLogStorage;
use openraft::{ChangeMembers, RaftLogReader};

use super::Group;
use super::visibility::Source;
use crate::error::Error;
use crate::log::encoding;
use crate::rpc::protocol::{Answer, ReadIndex, Request};
use crate::runtime::Runtime;
use crate::type_config::{LogId, Types, Vote};

/// The longest wait for the leader. This node confirms no entry meanwhile.
const LEAVE_TIMEOUT: Duration = Duration::from_secs(3);

impl<R: Runtime> Group<R> {
    /// Whether this node has neither rows nor log entries of the group.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.own_applied() == 0 && self.log().last().is_none()
    }

    /// The end of the last log that this node has dropped.
    pub(crate) fn dropped(&self) -> Option<LogId> {
        self.inner.running.read().dropped
    }

    /// Whether this node may start an election: its log is not shorter than a dropped one.
    pub(crate) fn may_campaign(&self) -> bool {
        let running = self.inner.running.read();
        running.log.last() >= running.dropped
    }

    /// Whether the replica refuses the requests of other nodes.
    pub(crate) fn is_closed(&self) -> bool {
        self.inner.is_closed.load(Ordering::SeqCst)
    }

    pub(super) fn set_closed(&self, is_closed: bool) {
        self.inner.is_closed.store(is_closed, Ordering::SeqCst);
    }

    /// Closes the replica, and returns once this node is no member.
    pub(super) async fn ask_to_leave(&self, leader: NodeId) -> Result<(), Error> {
        self.set_source(Source::Remote);
        self.set_closed(true);
        match self.forward(leader, &Request::Leave { group: self.id() }, LEAVE_TIMEOUT).await? {
            Answer::Done => Ok(()),
            other => Err(self.unexpected_answer(other)),
        }
    }

    /// Removes a learner, and confirms that it is no member. Fails if this node is not the leader.
    pub(crate) async fn let_leave(&self, node: NodeId) -> Result<(), Error> {
        let members = self.own_members();
        if members.learners.contains(&node) && !members.is_changing {
            self.change_members(ChangeMembers::RemoveNodes([node].into()), true).await?;
        }
        let ReadIndex::At(index) = self.read_index(false).await else {
            return Err(self.not_leader(None));
        };
        self.wait_own(index, LEAVE_TIMEOUT).await?;
        let raft = self.raft();
        let is_member = raft.with_raft_state(move |state| {
            let both = [state.membership_state.committed(), state.membership_state.effective()];
            both.iter().any(|stored| stored.membership().get_node(&node).is_some())
        });
        match is_member.await.map_err(|fatal| self.stopped(&fatal))? {
            true => Err(self.rejected(format!("node {node} is still a member"))),
            false => Ok(()),
        }
    }

    /// Replaces a closed replica by an empty one.
    pub(super) async fn drop_replica(&self) -> Result<(), Error> {
        // An install can still be running.
        while !self.shutdown().await {}
        self.raise_floor(self.shown());
        let failed = |error: std::io::Error| self.stopped_because(error.to_string());
        self.forget_leader().await.map_err(failed)?;
        // Queued writes of the log must not follow the deletion.
        self.log().store_purge::<R>().await.map_err(failed)?;
        let applied = self.state().applied().map_err(failed)?;
        let last = self.log().last().max(applied).max(self.dropped());
        let state = self.inner.state.clone();
        self.blocking(move || {
            state.discard_snapshots_before(u64::MAX)?;
            if let Some(last) = last.map(encoding::position) {
                state.store.drop_group(state.group, &state.slot_map, last)?;
            }
            state.machine.restored()
        })
        .await??;
        let empty = self.inner.starter.start(&self.inner.state).await?;
        *self.inner.running.write() = empty;
        self.set_closed(false);
        tracing::info!(group = %self.id(), "the group has left this node");
        let state = self.inner.state.clone();
        Ok(self.blocking(move || state.store.reclaim(state.group, &state.slot_map)).await??)
    }

    /// Stores the vote as one for a candidate. An empty replica would report the last leader for
    /// ever, which can be this node.
    async fn forget_leader(&self) -> std::io::Result<()> {
        let mut log = self.log();
        let Some(vote) = RaftLogReader::<Types<R>>::read_vote(&mut log).await? else {
            return Ok(());
        };
        let vote = Vote::new(vote.leader_id.term, vote.leader_id.node_id);
        RaftLogStorage::<Types<R>>::save_vote(&mut log, &vote).await
    }
}
