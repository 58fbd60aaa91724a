//! The status of a group on this node, for metrics and health checks.

use std::time::Duration;

use acquaint_storage::{GroupId, StateDigest};
use acquaint_transport::NodeId;
use openraft::ServerState;
use serde::{Deserialize, Serialize};

use super::membership::Members;

/// The largest lag of a follower that counts as caught up. Closing it takes less time than an
/// election.
pub(super) const CAUGHT_UP_ENTRIES: u64 = 1_000;
/// The longest time without a response of a follower that counts as alive.
pub(super) const SILENCE_MAX: Duration = Duration::from_secs(2);

/// The role of a replica in its group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// Receives entries, but does not vote.
    Learner,
    /// Votes and follows a leader.
    Follower,
    /// Seeks election as leader.
    Candidate,
    /// Leads the group.
    Leader,
    /// The replica has stopped.
    Stopped,
    /// Other nodes hold the group.
    Remote,
}

/// The status of one group on this node at one moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Status {
    /// The group.
    pub group: GroupId,
    /// The role of this node.
    pub role: Role,
    /// The leader, if known.
    pub leader: Option<NodeId>,
    /// The current term.
    pub term: u64,
    /// The index of the last log entry, which may not be on disk yet.
    pub last_log: Option<u64>,
    /// The index up to which entries are known to be committed.
    pub committed: Option<u64>,
    /// The index up to which entries are applied and readable.
    pub applied: Option<u64>,
    /// The index covered by the last snapshot.
    pub snapshot: Option<u64>,
    /// The index up to which the log is purged.
    pub purged: Option<u64>,
    /// Bytes of commands that are accepted but not applied.
    pub in_flight_bytes: u64,
    /// The progress of the followers. Empty unless this node leads.
    pub followers: Vec<Follower>,
    /// The last digest of the state, with its log index.
    pub digest: Option<(u64, StateDigest)>,
}

/// A group as its leader sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Description {
    /// The leader.
    pub leader: NodeId,
    /// Its term.
    pub term: u64,
    /// Its applied index.
    pub applied: u64,
    /// The version of its layout.
    pub layout: u64,
    /// The members.
    pub members: Members,
    /// The progress of the other members.
    pub followers: Vec<Follower>,
}

/// The progress of a follower, as seen by the leader.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Follower {
    /// The id of the follower.
    pub node: NodeId,
    /// The index up to which its log matches the leader's.
    pub matched: Option<u64>,
    /// The number of entries that it lacks.
    pub lag_entries: u64,
    /// The time since its last response, or `None` before the first one.
    pub silence: Option<Duration>,
    /// The bytes that it has received of a running snapshot. They are compressed like tables, so
    /// they end near [`Store::group_bytes`](acquaint_storage::Store::group_bytes).
    pub snapshot_bytes: Option<u64>,
}

impl Follower {
    /// Whether the follower has responded recently.
    #[must_use]
    pub fn is_alive(&self) -> bool {
        self.silence.is_some_and(|silence| silence < SILENCE_MAX)
    }

    /// Whether the follower has responded recently and lags only a little.
    #[must_use]
    pub fn is_caught_up(&self) -> bool {
        self.is_alive() && self.matched.is_some() && self.lag_entries <= CAUGHT_UP_ENTRIES
    }
}

impl Role {
    pub(crate) fn of(state: ServerState) -> Self {
        match state {
            ServerState::Learner => Role::Learner,
            ServerState::Follower => Role::Follower,
            ServerState::Candidate => Role::Candidate,
            ServerState::Leader => Role::Leader,
            ServerState::Shutdown => Role::Stopped,
        }
    }

    /// The name of the role in metrics.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Role::Learner => "learner",
            Role::Follower => "follower",
            Role::Candidate => "candidate",
            Role::Leader => "leader",
            Role::Stopped => "stopped",
            Role::Remote => "remote",
        }
    }
}
