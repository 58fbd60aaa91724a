//! Rows written and read by the consensus crate: log entries, votes and memberships.
//!
//! They mirror the types of the Raft library, so that the bytes on disk do not change with the
//! library.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::stored;

/// The position of a log entry: the leader that wrote it, and its index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PositionRow {
    /// The term of the leader.
    pub term: u64,
    /// The id of the leader.
    pub node: u64,
    /// The index of the entry.
    pub index: u64,
}

/// A log entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntryRow {
    /// The position.
    pub position: PositionRow,
    /// The content.
    pub payload: PayloadRow,
}

/// The content of a log entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PayloadRow {
    /// No content; the first entry of a new leader.
    Blank,
    /// A command for the state machine of the group.
    Command(Bytes),
    /// A new membership, in force from this entry on.
    Members(MembersRow),
}

/// The voters and learners of a group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MembersRow {
    /// One set of voters, or two during a membership change.
    pub voters: Vec<BTreeSet<u64>>,
    /// The addresses of all voters and learners.
    pub addresses: BTreeMap<u64, String>,
}

/// The membership at the applied position.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MembershipRow {
    /// The log entry with this membership. `None` for a new group.
    pub position: Option<PositionRow>,
    /// The members.
    pub members: MembersRow,
}

/// The vote of a node in the elections of a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VoteRow {
    /// The term.
    pub term: u64,
    /// The candidate that received the vote.
    pub node: u64,
    /// Whether a quorum granted the vote.
    pub committed: bool,
}

stored!(PositionRow, EntryRow, MembershipRow, VoteRow);
