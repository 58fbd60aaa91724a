//! The keys of CF log and CF meta.
//!
//! ```text
//! log   group (2) | index (8)
//! meta  group (2) | kind (1)         of a group
//!       0xFFFF    | kind (1)         of the store
//! ```
//!
//! Numbers are big endian. Kinds are readable letters, which are never reused.

use super::hex;
use crate::{Error, GroupId};

/// Metadata of a group's log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LogMeta {
    /// The vote of the node in the group's elections.
    Vote,
    /// The last position known to be committed.
    Committed,
    /// The last purged entry.
    Purged,
    /// The last entry of a replica that this node has dropped.
    Dropped,
}

/// Metadata of a group's state, written in the same batch as the state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StateMeta {
    /// The last applied entry.
    Applied,
    /// The membership at that entry.
    Membership,
    /// The applied entry of the last installed snapshot. This node has no feed of the entries up to
    /// it.
    Installed,
    /// The span of the feed, once this node has copied a part of it from others.
    Copied,
}

/// A kind of metadata in CF meta.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Meta {
    /// The last applied position.
    Applied,
    /// The last position known to be committed.
    Committed,
    /// The span of a copied feed.
    Copied,
    /// The last position of a dropped replica.
    Dropped,
    /// The applied position of the last installed snapshot.
    Installed,
    /// The snapshot being installed.
    Installing,
    /// The membership at the last applied position.
    Membership,
    /// The last purged position.
    Purged,
    /// The vote.
    Vote,
}

impl Meta {
    const ALL: [(Self, u8, &'static str); 9] = [
        (Self::Applied, b'a', "applied"),
        (Self::Committed, b'c', "committed"),
        (Self::Copied, b'f', "copied"),
        (Self::Dropped, b'd', "dropped"),
        (Self::Installed, b'r', "installed"),
        (Self::Installing, b'i', "installing"),
        (Self::Membership, b'm', "membership"),
        (Self::Purged, b'p', "purged"),
        (Self::Vote, b'v', "vote"),
    ];

    /// The key of this metadata for a group.
    pub(crate) fn key(self, group: GroupId) -> [u8; 3] {
        let [high, low] = group.number().to_be_bytes();
        let kind =
            Self::ALL.iter().find(|(meta, _, _)| *meta == self).map_or(0, |(_, kind, _)| *kind);
        [high, low, kind]
    }

    /// The name in the output of `acquaint inspect`.
    pub(crate) fn name(self) -> &'static str {
        Self::ALL.iter().find(|(meta, _, _)| *meta == self).map_or("", |(_, _, name)| *name)
    }

    /// Decodes a key into its group and kind.
    pub(crate) fn parse(key: &[u8]) -> Result<(GroupId, Self), Error> {
        let bad = |message| Error::BadKey { key: hex(key), message };
        let [high, low, kind] = *key else {
            return Err(bad("expected 3 bytes"));
        };
        let group = GroupId::from_number(u16::from_be_bytes([high, low]))
            .ok_or_else(|| bad("unknown group"))?;
        let (meta, _, _) = Self::ALL
            .iter()
            .find(|(_, byte, _)| *byte == kind)
            .ok_or_else(|| bad("unknown kind"))?;
        Ok((group, *meta))
    }
}

impl From<LogMeta> for Meta {
    fn from(meta: LogMeta) -> Self {
        match meta {
            LogMeta::Vote => Self::Vote,
            LogMeta::Committed => Self::Committed,
            LogMeta::Purged => Self::Purged,
            LogMeta::Dropped => Self::Dropped,
        }
    }
}

impl From<StateMeta> for Meta {
    fn from(meta: StateMeta) -> Self {
        match meta {
            StateMeta::Applied => Self::Applied,
            StateMeta::Membership => Self::Membership,
            StateMeta::Installed => Self::Installed,
            StateMeta::Copied => Self::Copied,
        }
    }
}

/// The key of the format marker.
pub(crate) const FORMAT_MARKER_KEY: [u8; 3] = [0xFF, 0xFF, b's'];

/// The key of the row that identifies the node and its cluster.
pub(crate) const NODE_KEY: [u8; 3] = [0xFF, 0xFF, b'n'];

/// The key of a log entry.
pub(crate) fn log_key(group: GroupId, index: u64) -> [u8; 10] {
    let mut key = [0; 10];
    key[..2].copy_from_slice(&group.number().to_be_bytes());
    key[2..].copy_from_slice(&index.to_be_bytes());
    key
}

/// The end (exclusive) of the keys of a group's log.
pub(crate) fn log_key_end(group: GroupId) -> [u8; 10] {
    let mut key = [0; 10];
    key[..2].copy_from_slice(&(group.number() + 1).to_be_bytes());
    key
}

/// Decodes a key of CF log into its group and index.
pub(crate) fn parse_log_key(key: &[u8]) -> Result<(GroupId, u64), Error> {
    let bad = |message| Error::BadKey { key: hex(key), message };
    let (number, index) = key.split_first_chunk::<2>().ok_or_else(|| bad("expected 10 bytes"))?;
    let index: [u8; 8] = index.try_into().map_err(|_| bad("expected 10 bytes"))?;
    let group =
        GroupId::from_number(u16::from_be_bytes(*number)).ok_or_else(|| bad("unknown group"))?;
    Ok((group, u64::from_be_bytes(index)))
}
