//! Proposes changes of stored interactions, and follows them until the graph has them.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use acquaint_error::Error;
use acquaint_profile::{IdentifierId, StrandId, WorkspaceId};
use acquaint_storage::command::{AnchorsCommand, Edit, Revise, Revision, StrandPlace};
use acquaint_storage::row::{RefoldsRow, StrandRow};
use acquaint_storage::{GroupId, Key, Read, Slot, codec};
use futures::future::try_join_all;

use crate::Lifecycle;

/// The interactions or strands at which a command is full.
const COMMAND_ROWS: usize = 256;
/// The size of the new rows at which it is full.
const COMMAND_BYTES: usize = 1 << 20;
/// The anchors and strands that can wait in a group. Each of its commands reads their list.
const QUEUED_MAX: usize = 64;
/// The pause between two looks at the pending work of identity, and the number of looks.
const SETTLING: (Duration, usize) = (Duration::from_millis(20), 100);

/// The changes that one read has found.
#[derive(Default)]
pub(crate) struct Revisions {
    list: Vec<Revision>,
    bytes: usize,
    /// The strands that may have no interactions afterwards.
    pub(crate) strands: BTreeSet<StrandPlace>,
}

impl Revisions {
    /// Adds a change of the interaction with this key.
    pub(crate) fn push(&mut self, key: &Key, strand: StrandId, edit: Edit) {
        let Key::Interaction { anchor, time, row, .. } = *key else { return };
        match &edit {
            Edit::Replace(new) => self.bytes += codec::encode(&**new).len(),
            Edit::Erase | Edit::Expire | Edit::Withdraw => {
                self.strands.insert(StrandPlace { anchor, strand });
            }
        }
        self.list.push(Revision { anchor, time, row, edit });
    }

    pub(crate) fn is_full(&self) -> bool {
        self.list.len() >= COMMAND_ROWS || self.bytes >= COMMAND_BYTES
    }
}

impl Lifecycle {
    /// Applies changes. Returns their strands, for [`Self::finish_revisions`].
    pub(crate) async fn revise(
        &self,
        workspace: WorkspaceId,
        revisions: Revisions,
    ) -> Result<BTreeSet<StrandPlace>, Error> {
        for revision in &revisions.list {
            let edit = match revision.edit {
                Edit::Erase => "erase",
                Edit::Expire => "expire",
                Edit::Replace(_) => "replace",
                Edit::Withdraw => "withdraw",
            };
            self.metrics.revisions.with_label_values(&[edit]).inc();
        }
        let groups = self.by_group(revisions.list, |revision| revision.anchor);
        try_join_all(groups.into_iter().map(|(group, revisions)| async move {
            let command = Revise { workspace, revisions, retracted: Vec::new() };
            self.local.propose(group, &AnchorsCommand::Revise(command)).await?;
            self.refold_down_to(group, QUEUED_MAX).await
        }))
        .await?;
        Ok(revisions.strands)
    }

    /// Waits until rollups and graph have all changes, then deletes the emptied strands.
    pub(crate) async fn finish_revisions(
        &self,
        workspace: WorkspaceId,
        strands: BTreeSet<StrandPlace>,
    ) -> Result<(), Error> {
        self.finish_refolds().await?;
        // They are read first, so that the wait includes their retractions.
        let empty = self.read(workspace, move |context| {
            let mut empty = Vec::new();
            let key = |&StrandPlace { anchor, strand }: &StrandPlace| Key::Strand {
                slot: Slot::of(&anchor),
                workspace,
                anchor,
                strand,
            };
            for places in Vec::from_iter(strands).chunks(COMMAND_ROWS) {
                let keys = Vec::from_iter(places.iter().map(key));
                for (place, row) in places.iter().zip(context.view.multi_get::<StrandRow>(&keys)?) {
                    empty.extend(row.is_some_and(|row| row.sources.is_empty()).then_some(*place));
                }
            }
            Ok(empty)
        });
        let empty = empty.await?;
        self.settle(workspace).await?;
        for (group, places) in self.by_group(empty, |place| place.anchor) {
            for places in places.chunks(COMMAND_ROWS) {
                let command =
                    Revise { workspace, revisions: Vec::new(), retracted: places.to_vec() };
                self.local.propose(group, &AnchorsCommand::Revise(command)).await?;
            }
        }
        Ok(())
    }

    /// Waits until this node has all acknowledged writes, and a moment for the pending work of
    /// identity. Under load, that work need not ever be empty.
    pub(crate) async fn settle(&self, workspace: WorkspaceId) -> Result<(), Error> {
        self.local.catch_up().await?;
        let (workspace, (pause, looks)) = (self.local.workspace(workspace)?, SETTLING);
        for _ in 0..looks {
            if self.local.serving(&workspace)?.1.pending_rows == 0 {
                break;
            }
            tokio::time::sleep(pause).await;
        }
        Ok(())
    }

    /// Computes the rollups and the evidence of all revised interactions.
    pub(crate) async fn finish_refolds(&self) -> Result<(), Error> {
        let groups = self.local.replica().anchors_groups();
        try_join_all(groups.map(|group| self.refold_down_to(group, 0))).await.map(drop)
    }

    async fn refold_down_to(&self, group: GroupId, queued: usize) -> Result<(), Error> {
        loop {
            let row =
                self.local.read_rows(move |view| view.get::<RefoldsRow>(&Key::Refolds { group }));
            if row.await?.is_none_or(|row| row.revised() <= queued) {
                return Ok(());
            }
            self.local.replica().refold(group, None, self.local.wait_max()).await?;
        }
    }

    /// Divides items by the groups of their anchors.
    pub(crate) fn by_group<T>(
        &self,
        items: Vec<T>,
        anchor: fn(&T) -> IdentifierId,
    ) -> BTreeMap<GroupId, Vec<T>> {
        let mut groups = BTreeMap::<_, Vec<T>>::new();
        for item in items {
            let group = self.local.slot_map().group_of(Slot::of(&anchor(&item)));
            groups.entry(group).or_default().push(item);
        }
        groups
    }
}
