//! The command that adds annotations to stored interactions.

use acquaint_profile::{Annotation, IdentifierId, Interaction, Timestamp, WorkspaceId};
use serde::{Deserialize, Serialize};

use crate::{InteractionId, Key, MessageHash, Slot};

/// Annotations of one workspace, for anchors of one group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Annotate {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The annotations. One whose original is missing or has changed has no effect.
    pub annotations: Vec<(Original, Annotation)>,
}

/// The interaction that an annotation is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Original {
    /// The anchor.
    pub anchor: IdentifierId,
    /// The time in its key.
    pub time: Timestamp,
    /// The id in its key.
    pub row: InteractionId,
    /// The hash of its properties. Retention, erasure or a repeated import can change them while
    /// the model works.
    properties: MessageHash,
}

impl Original {
    /// The interaction under a key. None for a key of another kind.
    pub fn of(key: &Key, stored: &Interaction) -> Option<Self> {
        let Key::Interaction { anchor, time, row, .. } = *key else { return None };
        Some(Self { anchor, time, row, properties: MessageHash::of_properties(stored)? })
    }

    /// The key of its row.
    pub fn key(&self, workspace: WorkspaceId) -> Key {
        let Self { anchor, time, row, .. } = *self;
        Key::Interaction { slot: Slot::of(&anchor), workspace, anchor, time, row }
    }
}
