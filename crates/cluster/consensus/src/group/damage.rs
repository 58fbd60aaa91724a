//! Keeps the leadership away from a node whose store is damaged.
//!
//! - The node still votes and follows, so the group keeps its tolerance of one more failure.
//! - It hands over to a voter that has caught up, refuses transfers, and does not campaign.
//! - It leads as a last resort. Its log may be the only complete one of a majority, and the others
//!   then get no vote from it until it has led them.

use std::time::Duration;

use acquaint_transport::NodeId;
use futures::future::{BoxFuture, join_all};

use super::Group;
use crate::rpc::protocol::{Answer, Refusal, Request};
use crate::runtime::{Instant, Runtime};

/// The reason of a damaged node to refuse a leadership. Its peers recognise this text.
pub(super) const DAMAGED: &str = "its data is damaged";
/// The leases without a leader after which a damaged node campaigns. The others do within two.
const LAST_RESORT_LEASES: u32 = 3;
/// The longest wait for the reason of a peer.
const REASON_TIMEOUT: Duration = Duration::from_secs(1);

impl<R: Runtime> Group<R> {
    pub(super) fn is_damaged(&self) -> bool {
        self.state().store.damage().is_some()
    }

    /// Turns the election timer on or off, as the log and the store of this node allow.
    pub(super) async fn set_election_timer(&self) {
        let is_allowed = self.may_campaign() && (!self.is_damaged() || self.is_last_resort().await);
        self.raft().runtime_config().elect(is_allowed);
    }

    /// Whether the other voters have had their time to elect a leader.
    async fn is_last_resort(&self) -> bool {
        let lease = Duration::from_millis(self.inner.starter.config.election_timeout_max);
        // Each message of a leader and each granted vote renews this time.
        let heard = self.raft().with_raft_state(|state| state.vote_last_modified()).await;
        heard.is_ok_and(|at| at.is_none_or(|at| at.elapsed() >= lease * LAST_RESORT_LEASES))
    }

    /// Transfers the leadership of this damaged node to the first voter that accepts it.
    pub(super) async fn yield_to_intact_voter(&self) {
        if !self.is_leader() || self.is_disk_stalled() {
            return;
        }
        let (voters, mut fit) = (self.own_members().voters, self.own_status().followers);
        fit.retain(|follower| voters.contains(&follower.node) && follower.is_caught_up());
        // Each group begins with another voter, which spreads the leaderships.
        let first = usize::from(self.id().number()).checked_rem(fit.len());
        fit.rotate_left(first.unwrap_or(0));
        for follower in fit {
            let (group, to) = (self.id(), follower.node.0);
            match self.transfer_leadership(follower.node).await {
                Ok(_) => return tracing::warn!(%group, to, "the store is damaged: handed over"),
                Err(error) => tracing::debug!(%group, to, %error, "cannot hand over"),
            }
        }
    }

    /// The other nodes that refuse to lead because their data is damaged.
    #[inline(never)]
    pub fn damaged_peers(&self) -> BoxFuture<'_, Vec<NodeId>> {
        Box::pin(async move {
            let request = &Request::WouldLead { group: self.id() };
            let unwilling = self.links().connectivity().unwilling;
            let asked = unwilling.into_iter().map(|node| async move {
                match self.ask(node, request, REASON_TIMEOUT).await {
                    Ok(Answer::Refused(Refusal::Rejected { reason })) if reason == DAMAGED => {
                        Some(node)
                    }
                    _ => None,
                }
            });
            join_all(asked).await.into_iter().flatten().collect()
        })
    }
}
