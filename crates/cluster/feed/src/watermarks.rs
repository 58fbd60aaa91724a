//! The watermarks of all identity groups in all outboxes.
//!
//! ```text
//! rows of an outbox, by identity group    0  1  0  2  0  0  0
//! gap of identity-1                            └─────────────┘
//! gap of identity-2                                  └───────┘
//! ```
//!
//! - An outbox is delivered up to the lowest watermark.
//! - A group that has applied its last row has reached the end of the outbox. It needs no log
//!   entry for this: a node notes the gaps while it writes the rows, or receives them from a host.
//! - Rows from before a start or a snapshot, and rows of an unknown workspace, count for every
//!   group. The stored watermarks pass them.

use std::sync::Arc;

use acquaint_profile::WorkspaceId;
use acquaint_storage::row::FeedPosition;
use acquaint_storage::{GroupId, SlotMap};
use parking_lot::Mutex;

use crate::{Gap, Watermark};

/// The watermarks of a node. `number` is always that of an anchors group.
pub struct Watermarks {
    outboxes: Vec<Destinations>,
    group_of: Box<dyn Fn(WorkspaceId) -> Option<GroupId> + Send + Sync>,
}

/// The identity groups in one outbox, by their numbers.
struct Destinations {
    watermarks: Vec<Arc<Watermark>>,
    /// The gaps at the end of this node's replica. Empty until it has written a row.
    gaps: Mutex<Vec<Gap>>,
}

impl Watermarks {
    /// Watermarks at the start of the outboxes. `group_of` gives the identity group of a workspace.
    pub fn new(
        map: SlotMap,
        group_of: impl Fn(WorkspaceId) -> Option<GroupId> + Send + Sync + 'static,
    ) -> Self {
        let outboxes = (0..map.anchors_groups).map(|_| Destinations {
            watermarks: map.identities().map(|_| Arc::default()).collect(),
            gaps: Mutex::default(),
        });
        Self { outboxes: outboxes.collect(), group_of: Box::new(group_of) }
    }

    /// The watermarks of one identity group, by the number of the anchors group.
    pub fn of_identity(&self, identity: u16) -> Vec<Arc<Watermark>> {
        let all = self.outboxes.iter();
        all.filter_map(|outbox| outbox.watermarks.get(usize::from(identity)).cloned()).collect()
    }

    /// The position up to which all rows are applied. For an unknown group it is the start.
    pub fn at(&self, number: u16) -> FeedPosition {
        self.lowest(number, None)
    }

    /// The position up to which all rows of a workspace are applied.
    pub fn at_workspace(&self, number: u16, workspace: WorkspaceId) -> FeedPosition {
        self.lowest(number, Some(workspace))
    }

    /// A position after which no row is applied.
    pub fn highest(&self, number: u16) -> FeedPosition {
        self.of(number, None).iter().map(|one| one.highest()).max().unwrap_or_default()
    }

    /// Whether the identity group of a workspace has the lowest watermark.
    pub fn is_slowest(&self, number: u16, workspace: WorkspaceId) -> bool {
        self.of(number, Some(workspace)).iter().any(|one| one.at(None) <= self.at(number))
    }

    /// Waits until all rows up to `position` are applied. For an unknown group this never returns.
    pub async fn wait(&self, number: u16, position: FeedPosition) {
        self.wait_for(number, None, position).await;
    }

    /// The same for the rows of one workspace.
    pub async fn wait_workspace(
        &self,
        number: u16,
        workspace: WorkspaceId,
        position: FeedPosition,
    ) {
        self.wait_for(number, Some(workspace), position).await;
    }

    /// Notes the next rows of an outbox on this node, in order. `previous` finds the row before the
    /// first one after a start or a snapshot.
    pub fn written(
        &self,
        number: u16,
        rows: impl Iterator<Item = (FeedPosition, WorkspaceId)>,
        previous: impl Fn(FeedPosition) -> Option<FeedPosition>,
    ) {
        let Some(outbox) = self.outboxes.get(usize::from(number)) else { return };
        let mut gaps = outbox.gaps.lock();
        for (position, workspace) in rows {
            if gaps.is_empty() {
                let after = previous(position).unwrap_or(position);
                gaps.resize(outbox.watermarks.len(), Gap { after, through: after });
            }
            let destination = (self.group_of)(workspace);
            for (identity, gap) in (0..).zip(gaps.iter_mut()) {
                gap.through = position.max(gap.through);
                if destination.is_none_or(|group| group == GroupId::Identity(identity)) {
                    gap.after = position.max(gap.after);
                }
            }
        }
        self.skip(number, &gaps);
    }

    /// Ends the gaps of an outbox, because a snapshot may have added rows.
    pub fn restored(&self, number: u16) {
        if let Some(outbox) = self.outboxes.get(usize::from(number)) {
            outbox.gaps.lock().clear();
        }
    }

    /// The gaps at the end of an outbox on this node, for [`Self::skip`] on another one.
    pub fn gaps(&self, number: u16) -> Vec<Gap> {
        let outbox = self.outboxes.get(usize::from(number));
        outbox.map(|outbox| outbox.gaps.lock().clone()).unwrap_or_default()
    }

    /// Lets each watermark pass its gap.
    pub fn skip(&self, number: u16, gaps: &[Gap]) {
        for (watermark, gap) in self.of(number, None).iter().zip(gaps) {
            watermark.skip(*gap);
        }
    }

    /// The watermark of the group of a workspace, or all if that is unknown.
    fn of(&self, number: u16, workspace: Option<WorkspaceId>) -> &[Arc<Watermark>] {
        let Some(outbox) = self.outboxes.get(usize::from(number)) else { return &[] };
        let all = outbox.watermarks.as_slice();
        match workspace.filter(|_| all.len() > 1).and_then(&self.group_of) {
            Some(GroupId::Identity(k)) => all.get(usize::from(k)).map_or(all, std::slice::from_ref),
            _ => all,
        }
    }

    fn lowest(&self, number: u16, workspace: Option<WorkspaceId>) -> FeedPosition {
        self.of(number, workspace).iter().map(|one| one.at(workspace)).min().unwrap_or_default()
    }

    async fn wait_for(&self, number: u16, workspace: Option<WorkspaceId>, position: FeedPosition) {
        let watermarks = self.of(number, workspace);
        if watermarks.is_empty() {
            return std::future::pending().await;
        }
        for watermark in watermarks {
            watermark.wait(workspace, position).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(index: u64) -> FeedPosition {
        FeedPosition { index, seq: 0 }
    }

    /// Workspaces 0 to 2 have the groups with their numbers.
    fn three() -> Watermarks {
        let group_of = |id: WorkspaceId| (id.0 < 3).then_some(GroupId::Identity(id.0 as u16));
        Watermarks::new(SlotMap::new(1).with_identity_groups(3), group_of)
    }

    fn write(watermarks: &Watermarks, first: u64, workspaces: &[u32]) {
        let rows = (first..).zip(workspaces).map(|(index, id)| (at(index), WorkspaceId(*id)));
        watermarks.written(0, rows, |first| Some(at(first.index - 1)));
    }

    #[test]
    fn a_group_holds_an_outbox_back_only_with_rows_of_its_own() {
        let (host, other) = (three(), three());
        write(&host, 1, &[0, 1, 0, 0]);
        other.skip(0, &host.gaps(0));
        for node in [host, other] {
            node.of_identity(0)[0].raise(at(4));
            assert_eq!((node.at(0), node.highest(0)), (at(0), at(4)));
            assert_eq!(node.at_workspace(0, WorkspaceId(0)), at(4));
            assert_eq!(
                [0, 1, 2].map(|id| node.is_slowest(0, WorkspaceId(id))),
                [false, true, false]
            );
            node.of_identity(1)[0].raise(at(2));
            assert_eq!(node.at(0), at(4));
        }
    }

    #[test]
    fn no_gap_covers_a_snapshot_or_an_unknown_workspace() {
        let node = three();
        let idle = &node.of_identity(2)[0];
        write(&node, 1, &[0]);
        node.restored(0);
        write(&node, 5, &[0]);
        assert_eq!(idle.at(None), at(1));
        idle.raise(at(4));
        write(&node, 6, &[9, 0]);
        assert_eq!(idle.at(None), at(5));
        idle.raise(at(6));
        assert_eq!(idle.at(None), at(7));
    }
}
