//! The requests and answers between nodes.
//!
//! - The message types are independent of openraft, like the rows on disk, and carry the version of
//!   the codec. The common version of two nodes is negotiated when they connect.
//! - Each request names its group, because all groups share one connection.
//! - A request that fails gets a [`Refusal`] with the reason. No answer means that the connection
//!   is lost.

use std::sync::Arc;

use acquaint_storage::codec::{self, Stored};
use acquaint_storage::row::{EntryRow, PositionRow, VoteRow};
use acquaint_storage::{GroupId, Manifest, StateDigest, StreamPage};
use acquaint_transport::NodeId;
use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::group::comparison::Comparison;
use crate::group::membership::Change;
use crate::group::status::Description;
use crate::links::LinkReport;
use crate::placement::Topic;

/// A request to another node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Request {
    /// Appends entries to a follower's log. Without entries it is a heartbeat.
    Append {
        group: GroupId,
        vote: VoteRow,
        previous: Option<PositionRow>,
        entries: Vec<EntryRow>,
        committed: Option<PositionRow>,
    },
    /// Asks for a vote, or, with `is_pre_vote`, whether the vote would be granted. In a transfer,
    /// the lease of the leader `transfer_from` does not count.
    Vote {
        group: GroupId,
        vote: VoteRow,
        last: Option<PositionRow>,
        transfer_from: Option<VoteRow>,
        is_pre_vote: bool,
    },
    /// Asks a follower to become the leader.
    TransferLeader { group: GroupId, from: VoteRow, to: NodeId, last: Option<PositionRow> },
    /// Proposes a command to the leader, for the requests of clients with these ids.
    Propose { group: GroupId, command: Bytes, requests: Vec<u128> },
    /// Asks the leader for a change of the members of its group.
    Change { group: GroupId, change: Change },
    /// Asks a leader for the read indexes of its groups.
    ReadIndexes { groups: Vec<GroupId>, lease: bool },
    /// Asks the leader to compare the replicas of its group.
    Compare { group: GroupId },
    /// Asks for the digest of the state at the mark with this index.
    Digest { group: GroupId, index: u64 },
    /// Reports that the receiver's state at this mark differs from most replicas.
    Diverged { group: GroupId, index: u64 },
    /// Asks whether the node would accept the leadership.
    WouldLead { group: GroupId },
    /// Names a committed entry that the receiver has confirmed. It stops if it lacks the entry.
    Confirmed { group: GroupId, entry: PositionRow },
    /// Asks for the index of the last applied entry.
    Progress { group: GroupId },
    /// Asks a leader for the description of its group.
    Describe { group: GroupId },
    /// Asks the leader to remove the sender, a learner, and to confirm that it is no member.
    Leave { group: GroupId },
    /// Asks a service, once the receiver has applied the entry at `index`.
    Call { group: GroupId, index: u64, topic: Topic, question: Bytes },
    /// Takes a step of a streamed snapshot, which the vote and the serial number name.
    Stream { group: GroupId, vote: VoteRow, serial: u64, step: StreamStep },
    /// Asks for the state of the receiver's links.
    Probe,
}

/// A step of a streamed snapshot. Each one may be repeated.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum StreamStep {
    /// Announces the state, and the format of its store. The manifest has no files.
    Begin { format: u32, manifest: Box<Manifest> },
    /// Sends the next page.
    Page(StreamPage),
    /// Asks for the install. The answer is `Done` while it runs, and then `Installed`.
    Install,
}

/// An answer to a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Answer {
    /// The entries are on disk.
    Appended,
    /// The entry before the appended ones does not match the log.
    Conflict,
    /// The receiver has seen a higher vote.
    HigherVote(VoteRow),
    /// The result of a vote request.
    Voted { vote: VoteRow, last: Option<PositionRow>, granted: bool },
    /// The follower starts an election, or explains why it does not.
    Transferred(Result<(), NotTransferred>),
    /// The command was applied.
    Applied { index: u64, outcome: Bytes },
    /// The change of members takes effect at this index.
    Changed { index: u64 },
    /// The read index of each group, or its leader if it is another node.
    ReadIndexes(Vec<(GroupId, ReadIndex)>),
    /// The result of a comparison.
    Compared(Comparison),
    /// The digest, if it is known.
    Digest(Option<StateDigest>),
    /// The request was carried out.
    Done,
    /// The vote of the receiver after the installation. The leader compares it with its own.
    Installed { vote: VoteRow },
    /// The request was not carried out.
    Refused(Refusal),
    /// The index of the last applied entry.
    Progress { applied: u64 },
    /// The description of a group.
    Described(Arc<Description>),
    /// The answer of a service, and the last entry that it may show.
    Served { shown: u64, answer: Bytes },
    /// The confirmed entry was dropped when the group moved away.
    Dropped,
    /// The state of the links of the node.
    Probed(LinkReport),
}

/// The read index of a group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum ReadIndex {
    /// Everything acknowledged before the request is at or before this index.
    At(u64),
    /// This node is not the leader.
    NotLeader { leader: Option<NodeId> },
    /// This node leads the group, but could not confirm it.
    Unavailable { reason: String },
}

/// The reason why a follower does not become the leader.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum NotTransferred {
    VoteChanged { expected: VoteRow, actual: VoteRow },
    LogNotFlushed { expected: Option<PositionRow>, actual: Option<PositionRow> },
}

/// The reason for a refused request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Refusal {
    /// The node does not have this group, or not yet.
    NoGroup,
    /// Another node leads the group. Nothing was proposed.
    NotLeader { leader: Option<NodeId> },
    /// The group has too many commands in flight. Nothing was proposed.
    QueueFull { in_flight_bytes: u64, in_flight_bytes_max: u64 },
    /// The command exceeds the size limit. Nothing was proposed.
    CommandTooLarge { bytes: u64, bytes_max: u64 },
    /// The command was proposed, and its outcome is unknown.
    Unknown { reason: String },
    /// The group rejects the request in its current state. Nothing was changed.
    Rejected { reason: String },
    /// The group has stopped.
    Stopped { reason: String },
    /// The request could not be decoded.
    Malformed { reason: String },
}

impl Stored for Request {
    const NAME: &'static str = "Request";
    const VERSION: u8 = 1;
}

impl Stored for Answer {
    const NAME: &'static str = "Answer";
    const VERSION: u8 = 1;
}

impl Request {
    pub(crate) fn encode(&self) -> Bytes {
        codec::encode(self).into()
    }
}

impl Answer {
    pub(crate) fn encode(&self) -> Bytes {
        codec::encode(self).into()
    }
}
