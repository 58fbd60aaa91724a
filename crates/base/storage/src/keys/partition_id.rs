//! The place of an identity graph in the store.

use acquaint_identity::{KeyId, RowKey};
use acquaint_profile::WorkspaceId;

use super::{Key, ShortKey};
use crate::GroupId;

/// The identity partition of a workspace under the rules of one epoch. Its rows include the inputs,
/// which all epochs share.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PartitionId {
    /// The Raft group that stores the rows.
    pub group: GroupId,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The epoch of the rules.
    pub epoch: u32,
}

impl PartitionId {
    /// The key of a loose row.
    pub fn key(&self, row: RowKey) -> Key {
        Key::identity(self.group, self.workspace, self.epoch, row)
    }

    /// The key of the record of a vertex.
    pub fn vertex_key(&self, vertex: KeyId) -> Key {
        let Self { group, workspace, epoch } = *self;
        Key::Vertex { group, workspace, epoch, vertex }
    }

    pub(crate) fn short_key(&self, vertex: KeyId) -> ShortKey {
        ShortKey::of_vertex(self.group, self.workspace, self.epoch, vertex)
    }
}
