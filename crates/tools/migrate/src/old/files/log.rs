//! The Raft logs of an old store, and their metadata.
//!
//! ```text
//! log   group (2) | index (8)
//! meta  group (2) | kind (1)
//! ```

use acquaint_storage::row::{EntryRow, MembersRow, MembershipRow, PayloadRow, PositionRow};
use acquaint_storage::{Error as StorageError, GroupId};

use super::{LOG, META, OldStore, Rows};
use crate::Error;
use crate::old::{keys, value};

/// The kinds of metadata.
const APPLIED: u8 = b'a';
const INSTALLING: u8 = b'i';
const MEMBERSHIP: u8 = b'm';
const PURGED: u8 = b'p';

/// The copy of a group on one node.
#[derive(Clone, Debug)]
pub(crate) struct OldReplica {
    /// The last entry of its log, or the last applied one if that is later.
    pub(crate) last: PositionRow,
    /// The newest membership, which can be in an unapplied entry.
    pub(crate) members: MembersRow,
}

/// Decodes a log entry.
pub(crate) fn entry(bytes: &[u8]) -> Result<(PositionRow, PayloadRow), Error> {
    value::decode("log entry", bytes).map(|EntryRow { position, payload }| (position, payload))
}

impl OldStore {
    /// The copy of a group. `None` if the node has no whole one.
    pub(crate) fn replica(&self, group: GroupId) -> Result<Option<OldReplica>, Error> {
        let Some(last) = self.last(group)? else { return Ok(None) };
        if !self.is_whole(group)? {
            return Ok(None);
        }
        let mut members = match self.get(META, &keys::of_group(group, MEMBERSHIP))? {
            Some(bytes) => value::decode::<MembershipRow>("membership", &bytes)?.members,
            None => MembersRow::default(),
        };
        for entry in self.unapplied(group, 0)? {
            if let (_, PayloadRow::Members(later)) = entry? {
                members = later;
            }
        }
        Ok(Some(OldReplica { last, members }))
    }

    /// Whether the rows of a group fit its log. They do not during the install of a snapshot.
    pub(crate) fn is_whole(&self, group: GroupId) -> Result<bool, Error> {
        let index = |kind| Ok::<_, Error>(self.position(group, kind)?.map(|at| at.index));
        let is_installing = self.get(META, &keys::of_group(group, INSTALLING))?.is_some();
        Ok(!is_installing && index(PURGED)? <= index(APPLIED)?)
    }

    /// The last entry that the rows of a group include.
    pub(crate) fn applied(&self, group: GroupId) -> Result<Option<PositionRow>, Error> {
        self.position(group, APPLIED)
    }

    /// The last entry of a group's log, or the last applied one if that is later.
    pub(crate) fn last(&self, group: GroupId) -> Result<Option<PositionRow>, Error> {
        let mut records = self.records(LOG, &keys::number(group))?;
        records.seek_to_last();
        let row = Rows { records, path: &self.path }.next().transpose()?;
        let logged = row.map(|(_, bytes)| entry(&bytes)).transpose()?.map(|(position, _)| position);
        Ok(logged.into_iter().chain(self.applied(group)?).max_by_key(|position| position.index))
    }

    /// The entries that the rows of a group do not include, from an index on. A gap is an error.
    pub(crate) fn unapplied(
        &self,
        group: GroupId,
        from: u64,
    ) -> Result<impl Iterator<Item = Result<(u64, PayloadRow), Error>>, Error> {
        let first = self.applied(group)?.map_or(0, |applied| applied.index + 1).max(from);
        let mut records = self.records(LOG, &keys::number(group))?;
        records.seek([&keys::number(group)[..], &first.to_be_bytes()].concat());
        Ok(Rows { records, path: &self.path }.zip(first..).map(move |(row, index)| {
            match entry(&row?.1)? {
                (position, payload) if position.index == index => Ok((index, payload)),
                _ => Err(StorageError::LogHole { group, index }.into()),
            }
        }))
    }

    fn position(&self, group: GroupId, kind: u8) -> Result<Option<PositionRow>, Error> {
        let bytes = self.get(META, &keys::of_group(group, kind))?;
        bytes.map(|bytes| value::decode("log position", &bytes)).transpose()
    }
}
