//! The place of an anchor in the store.

use acquaint_profile::{IdentifierId, Timestamp, WorkspaceId};

use super::{InteractionId, Key, ShortKey};
use crate::Slot;

/// The position of an interaction in a timeline.
pub type Position = (Timestamp, InteractionId);

/// An anchor of a workspace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Anchor {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The identifier under which its interactions are stored.
    pub id: IdentifierId,
}

impl Anchor {
    /// The anchor with this id.
    pub fn new(workspace: WorkspaceId, id: IdentifierId) -> Self {
        Self { workspace, id }
    }

    /// The slot.
    pub fn slot(self) -> Slot {
        Slot::of(&self.id)
    }

    /// The key of its head.
    pub fn head_key(self) -> Key {
        Key::Head { slot: self.slot(), workspace: self.workspace, anchor: self.id }
    }

    pub(crate) fn short_key(self) -> ShortKey {
        ShortKey::of_head(self.slot(), self.workspace, &self.id)
    }

    /// The key of one of its interactions.
    pub fn interaction_key(self, (time, row): Position) -> Key {
        Key::Interaction {
            slot: self.slot(),
            workspace: self.workspace,
            anchor: self.id,
            time,
            row,
        }
    }
}
