//! The erasure of the person who had a profile id.

use acquaint_identity::IdentifierId;
use acquaint_profile::{Timestamp, WorkspaceId};

use crate::Segments;
use crate::profile_id::stored;

/// The latest erasure of an identifier.
#[derive(Clone, Copy)]
pub(crate) struct Erased {
    /// The time of the request.
    pub(crate) time: Timestamp,
    /// Whether a part of the person can still be there.
    pub(crate) is_pending: bool,
}

impl Segments {
    /// The latest erasure of the person who had a profile id.
    pub(crate) fn erased(&self, workspace: WorkspaceId, id: IdentifierId) -> Option<Erased> {
        self.local.workspaces().erasures().read(workspace, |own| {
            let tombstone = own.tombstones.get(&stored(id))?;
            Some(Erased { time: tombstone.time, is_pending: own.is_pending(tombstone) })
        })?
    }
}
