//! Errors of the consensus layer. Each variant says whether the command may have been applied.

use std::time::Duration;

use acquaint_storage::GroupId;
use acquaint_transport::NodeId;

/// An error of the consensus layer.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// No node that holds the group has answered a read.
    #[error("no replica of {group} answers: {reason}")]
    NoHost {
        /// The group.
        group: GroupId,
        /// The last failure.
        reason: String,
    },

    /// This node does not lead the group. Nothing was proposed.
    #[error("this node does not lead {group}: the leader is {}", leader.map_or("unknown".to_string(), |id| format!("node {id}")))]
    NotLeader {
        /// The group.
        group: GroupId,
        /// The current leader, if known.
        leader: Option<NodeId>,
    },

    /// The group has too many commands in flight. Nothing was proposed; retry later.
    #[error(
        "{group} has {in_flight_bytes} bytes of commands in flight: the limit is {in_flight_bytes_max}"
    )]
    QueueFull {
        /// The group.
        group: GroupId,
        /// Bytes of commands in flight.
        in_flight_bytes: u64,
        /// The limit, `in_flight_bytes_max` of the options.
        in_flight_bytes_max: u64,
    },

    /// The command exceeds the size limit. Nothing was proposed, and a retry fails too.
    #[error("command of {bytes} bytes exceeds the limit of {bytes_max}")]
    CommandTooLarge {
        /// The size of the command.
        bytes: u64,
        /// The limit, `command_bytes_max` of the options.
        bytes_max: u64,
    },

    /// The leader of the group cannot be reached. Nothing was proposed.
    #[error("cannot reach the leader of {group}: {reason}")]
    Unreachable {
        /// The group.
        group: GroupId,
        /// The reason.
        reason: String,
    },

    /// The group cannot make this change in its current state. Nothing was changed.
    #[error("{group} rejected the change: {reason}")]
    Rejected {
        /// The group.
        group: GroupId,
        /// The reason.
        reason: String,
    },

    /// The leader could not confirm how far the group is committed, so a read could return stale
    /// data.
    #[error("cannot establish a read index for {group}: {reason}")]
    ReadIndexUnavailable {
        /// The group.
        group: GroupId,
        /// The reason.
        reason: String,
    },

    /// The queue for read barriers is full.
    #[error("read barrier queue is full ({readers_max} waiting)")]
    TooManyReaders {
        /// The limit.
        readers_max: usize,
    },

    /// The command is empty. Empty commands are reserved for digest marks. Nothing was proposed.
    #[error("empty command")]
    EmptyCommand,

    /// No answer came in time. The command may still be applied.
    #[error("{group} did not answer within {after:?}; the command may still be applied")]
    Timeout {
        /// The group.
        group: GroupId,
        /// The timeout.
        after: Duration,
    },

    /// The leader changed while the command was in flight. The command may still be applied.
    #[error("{group} changed its leader while the command was in flight; it may still be applied")]
    LeaderLost {
        /// The group.
        group: GroupId,
    },

    /// The group has stopped, by a shutdown or a fatal error. A command in flight may be in the
    /// log, and would be applied after the next start.
    #[error("{group} has stopped: {reason}")]
    Stopped {
        /// The group.
        group: GroupId,
        /// The reason.
        reason: String,
    },

    /// The group found no leader, or did not apply its committed entries, in time.
    #[error("{group} did not recover within {after:?}: {reason}")]
    NotRecovered {
        /// The group.
        group: GroupId,
        /// The timeout.
        after: Duration,
        /// The condition that was not met.
        reason: String,
    },

    /// A group is listed twice in the options.
    #[error("duplicate group {0}")]
    DuplicateGroup(GroupId),

    /// The options are not valid for openraft.
    #[error("invalid group options: {0}")]
    Config(String),

    /// The stored log or state of a group is inconsistent.
    #[error("the log of {group} is damaged: {reason}")]
    Damaged {
        /// The group.
        group: GroupId,
        /// The inconsistency.
        reason: String,
    },

    /// The store lacks entries that this node has confirmed to a peer.
    #[error(
        "the data directory of node {node} is older than its last run, as after a restore from a \
         backup; replace this node: run `acquaint cluster remove {node}` at another member, and \
         join again with an empty data directory"
    )]
    Outdated {
        /// This node.
        node: NodeId,
    },

    /// A snapshot does not match the group that should send or install it.
    #[error("unusable snapshot of {group}: {reason}")]
    Snapshot {
        /// The group.
        group: GroupId,
        /// The mismatch.
        reason: String,
    },

    /// The system refused a new thread.
    #[error("cannot start a thread: {0}")]
    Thread(#[source] std::io::Error),

    /// The store failed.
    #[error(transparent)]
    Storage(#[from] acquaint_storage::Error),
}

impl Error {
    /// Whether the command may have been applied, or may be applied later. Retry only idempotent
    /// commands.
    #[must_use]
    pub fn outcome_unknown(&self) -> bool {
        matches!(self, Error::Timeout { .. } | Error::LeaderLost { .. } | Error::Stopped { .. })
    }

    /// Whether nothing was proposed, and a retry may succeed.
    #[must_use]
    pub fn changed_nothing(&self) -> bool {
        matches!(
            self,
            Error::NotLeader { .. }
                | Error::Unreachable { .. }
                | Error::ReadIndexUnavailable { .. }
        )
    }

    /// Whether the local replica has stopped.
    pub(crate) fn is_stopped(&self) -> bool {
        matches!(self, Error::Stopped { .. })
    }
}
