//! The latest revisions of stored interactions, by anchor, in memory.
//!
//! A read learns from them whether derived data at a cursor still holds, and reads no feed for it.
//! A revision is noted before its rows are written, so no view has one that is missing here.

use std::collections::BTreeMap;

use acquaint_profile::IdentifierId;
use acquaint_storage::GroupId;
use acquaint_storage::row::FeedChange;
use parking_lot::RwLock;

/// Anchors share the cells of a group by their last byte, which costs a longer read at worst.
const CELLS: usize = 256;

/// The revisions of all groups of a node.
#[derive(Debug, Default)]
pub struct Revisions {
    /// For each cell a log index after which its anchors have no revision.
    groups: RwLock<BTreeMap<GroupId, [u64; CELLS]>>,
}

impl Revisions {
    /// Begins to follow a group, whose feed has unknown changes up to this index.
    pub(crate) fn begin(&self, group: GroupId, through: u64) {
        self.groups.write().insert(group, [through; CELLS]);
    }

    /// Forgets a group whose state is replaced.
    pub(crate) fn forget(&self, group: GroupId) {
        self.groups.write().remove(&group);
    }

    pub(crate) fn note(&self, group: GroupId, index: u64, change: &FeedChange) {
        let FeedChange::Interactions(added) = change else { return };
        let mut revised = added.iter().filter(|one| one.is_revision()).peekable();
        if revised.peek().is_some()
            && let Some(cells) = self.groups.write().get_mut(&group)
        {
            revised.for_each(|one| cells[cell(one.anchor)] = index);
        }
    }

    /// A log index after which an anchor has no revision. None if its group has not written to the
    /// feed since the start of the node, or since a snapshot.
    pub fn latest(&self, group: GroupId, anchor: IdentifierId) -> Option<u64> {
        Some(self.groups.read().get(&group)?[cell(anchor)])
    }
}

fn cell(IdentifierId([.., last]): IdentifierId) -> usize {
    last.into()
}
