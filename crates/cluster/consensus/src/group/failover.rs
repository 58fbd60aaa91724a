//! Elects a successor early when the link to the leader is broken.
//!
//! ```text
//! last message ── lease ──┬── random timeout ── pre-vote     openraft's timer
//!                         └ pre-vote                         a closed connection or a broken link
//! ```
//!
//! - The lease is never shortened: a broken link does not prove that the leader has stopped, and
//!   beacons rely on it.
//! - A pre-vote changes no term, and voters that still hear the leader refuse it. So one broken
//!   link causes no election: the leader hands over, see `handover`.
//! - The voters take turns. They try several times, because their leases end at different times
//!   and only one with a complete log can win.

use std::time::Duration;

use acquaint_transport::NodeId;
use openraft::ServerState;

use super::Group;
use crate::runtime::{Runtime, WatchReceiver, WatchReceiverOf};

/// The turns of voters within one interval of heartbeats.
const TURNS_PER_HEARTBEAT: u32 = 5;
/// The turns after which only openraft's timer remains. They outlast the leases of other voters.
const TURNS: u32 = 4 * TURNS_PER_HEARTBEAT;

/// Watches the links of the leader of one group until the node stops.
pub(crate) async fn run<R: Runtime>(group: Group<R>, mut stopped: WatchReceiverOf<R, bool>) {
    R::select2(stopped.changed(), Box::pin(group.watch_leader())).await;
}

impl<R: Runtime> Group<R> {
    async fn watch_leader(&self) {
        let heartbeat = Duration::from_millis(self.inner.starter.config.heartbeat_interval);
        let lease = Duration::from_millis(self.inner.starter.config.election_timeout_max);
        let mut handled = None;
        loop {
            R::sleep(heartbeat).await;
            Box::pin(self.yield_to_better_leader()).await;
            if self.is_damaged() {
                Box::pin(self.set_election_timer()).await;
                Box::pin(self.yield_to_intact_voter()).await;
            }
            let Some(leader) = self.disconnected_leader() else { continue };
            let Some(heard) = self.last_heard(leader).await else { continue };
            if handled.replace(heard) != Some(heard) {
                R::sleep_until(heard + lease).await;
                self.campaign(leader, heard, heartbeat / TURNS_PER_HEARTBEAT).await;
            }
        }
    }

    /// The leader, if this node is a follower and its link to it is broken.
    fn disconnected_leader(&self) -> Option<NodeId> {
        let metrics = self.raft().server_metrics();
        let metrics = metrics.borrow_watched();
        let leader = metrics.current_leader.filter(|_| metrics.state == ServerState::Follower)?;
        (!self.transport().is_connected(leader) || self.links().is_broken(leader)).then_some(leader)
    }

    /// The time of the last message of a leader. `None` once this node has voted for another one.
    async fn last_heard(&self, leader: NodeId) -> Option<R::Instant> {
        let raft = self.raft();
        let heard = raft.with_raft_state(move |state| {
            let vote = state.vote_ref();
            let is_followed = vote.committed && vote.leader_id.node_id == leader;
            state.vote_last_modified().filter(|_| is_followed)
        });
        heard.await.ok()?
    }

    /// Asks for pre-votes in each turn of this node, while nothing follows the message at `heard`.
    /// A new connection does not end this, because a restarted node no longer leads.
    async fn campaign(&self, leader: NodeId, heard: R::Instant, turn: Duration) {
        let mut voters: Vec<NodeId> = self.own_members().voters.into_iter().collect();
        voters.retain(|voter| *voter != leader);
        // Each group begins with another voter, which spreads the leaderships.
        let first = usize::from(self.id().number());
        for number in first..first + TURNS as usize {
            let voter = number.checked_rem(voters.len()).map(|place| voters[place]);
            let is_willing = self.may_campaign() && self.leadership_refusal().is_none();
            if voter == Some(self.node_id()) && is_willing {
                let raft = self.raft();
                if self.last_heard(leader).await != Some(heard)
                    || raft.trigger().elect(true).await.is_err()
                {
                    return;
                }
            }
            R::sleep(turn).await;
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::collections::BTreeMap;
    use std::sync::Arc;

    use acquaint_storage::{GroupId, SlotMap, Store, StoreOptions};
    use acquaint_transport::{ClusterId, TcpOptions, TcpTransport};

    use super::*;
    use crate::machine::{Machine, Nothing};
    use crate::{Consensus, Options};

    #[tokio::test(flavor = "multi_thread")]
    async fn a_leader_is_replaced_without_a_timer_once_a_majority_has_lost_its_connection() {
        let directories = [(); 3].map(|()| tempfile::tempdir().unwrap());
        let (ids, mut book) = ([1, 2, 3].map(NodeId), BTreeMap::new());
        let (mut transports, mut nodes, mut groups) = (Vec::new(), Vec::new(), Vec::new());
        for id in ids {
            let options = TcpOptions::new(([127, 0, 0, 1], 0).into(), ClusterId([7; 16]), id);
            let transport = TcpTransport::bind(options).await.unwrap();
            book.insert(id, transport.local_addr().to_string());
            transports.push(transport);
        }
        for (place, id) in ids.into_iter().enumerate() {
            let mut options = StoreOptions::new(directories[place].path());
            options.sync = false;
            let machines = vec![(GroupId::Registry, Arc::new(Nothing) as Arc<dyn Machine>)];
            let store = Store::open(&options).unwrap();
            let mut options = Options::new(id, store, SlotMap::new(1), machines);
            transports[place].set_peers(book.clone());
            options.transport = Arc::<TcpTransport>::clone(&transports[place]);
            options.form = (place == 2).then(|| book.clone());
            let node = Consensus::start_on_tokio(options).await.unwrap();
            let group = node.group(GroupId::Registry).unwrap().clone();
            group.raft().runtime_config().elect(place == 2);
            groups.push(group);
            nodes.push(node);
        }
        let index = groups[2].propose("first".into()).await.unwrap().index;
        for group in &groups {
            group.wait_applied(index, Duration::from_secs(20)).await.unwrap();
        }

        transports[2].shutdown().await;
        groups[1].propose_repeatable("second".into()).await.unwrap();
        assert_ne!(groups[1].leader(), Some(ids[2]));
        for node in nodes {
            node.shutdown().await;
        }
    }
}
