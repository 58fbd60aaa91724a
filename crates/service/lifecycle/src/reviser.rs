//! Proposes changes of stored interactions, and follows them until the graph has them.
//!
//! An anchor that has all changes of a read, and more rows, is held until its reader has passed it.
//! Its rollups and its evidence are then computed once, so a long history takes linear time.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use acquaint_access::now;
use acquaint_error::Error;
use acquaint_profile::{IdentifierId, StrandId, WorkspaceId};
use acquaint_storage::command::{
    AnchorsCommand, ChangeHold, Edit, HoldChange, Revise, Revision, StrandPlace,
};
use acquaint_storage::row::{Hold, RefoldsRow, StrandRow, Sweep};
use acquaint_storage::{Anchor, GroupId, Key, Read, Slot, codec};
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
    /// The anchors that the read has changed or left, each with the end of its hold.
    passed: BTreeMap<IdentifierId, HoldChange>,
    /// The anchor in which the next read continues.
    unfinished: Option<IdentifierId>,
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
            Edit::Unmark(_) => {}
        }
        self.list.push(Revision { anchor, time, row, edit });
        self.pass(anchor, false);
    }

    /// Notes that the read has left an anchor, and whether it has removed a person from all of it.
    pub(crate) fn pass(&mut self, anchor: IdentifierId, is_erased: bool) {
        let release = self.passed.entry(anchor).or_insert(HoldChange::Release);
        if is_erased {
            *release = HoldChange::ReleaseVacated;
        }
    }

    /// Notes the anchors in which the read began and ended, if it did so within one.
    pub(crate) fn moved_between(&mut self, from: Option<IdentifierId>, to: Option<IdentifierId>) {
        from.into_iter().for_each(|anchor| self.pass(anchor, false));
        self.unfinished = to;
    }

    /// The unfinished anchor, if the changes began in it too.
    fn long_anchor(&self) -> Option<IdentifierId> {
        self.unfinished.filter(|anchor| self.list.first().is_some_and(|one| one.anchor == *anchor))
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
        if let Some(anchor) = revisions.long_anchor() {
            self.hold(workspace, anchor).await?;
        }
        for revision in &revisions.list {
            let edit = match revision.edit {
                Edit::Erase => "erase",
                Edit::Expire => "expire",
                Edit::Replace(_) => "replace",
                Edit::Withdraw | Edit::Unmark(_) => "withdraw",
            };
            self.metrics.revisions.with_label_values(&[edit]).inc();
        }
        let Revisions { list, mut strands, mut passed, unfinished, .. } = revisions;
        let groups = self.by_group(list, |revision| revision.anchor);
        try_join_all(groups.into_iter().map(|(group, revisions)| async move {
            let command = Revise { workspace, revisions, retracted: Vec::new() };
            self.local.propose(group, &AnchorsCommand::Revise(command)).await?;
            self.refold_down_to(group, QUEUED_MAX).await
        }))
        .await?;
        // A vacated anchor that is erased must not wait for further places under it.
        passed.retain(|anchor, release| {
            Some(*anchor) != unfinished || *release == HoldChange::ReleaseVacated
        });
        for (group, passed) in self.by_group(Vec::from_iter(passed), |(anchor, _)| *anchor) {
            let refolds = self.refolds(group).await?;
            for (anchor, release) in passed {
                let Some(hold) = refolds.hold(workspace, anchor) else { continue };
                strands.extend(hold.strands.iter().map(|&strand| StrandPlace { anchor, strand }));
                self.change_hold(workspace, anchor, release).await?;
            }
        }
        Ok(strands)
    }

    /// Begins the hold of an anchor, or renews it when that is due.
    async fn hold(&self, workspace: WorkspaceId, anchor: IdentifierId) -> Result<(), Error> {
        let refolds = self.refolds(self.local.slot_map().group_of(Slot::of(&anchor))).await?;
        let time = now();
        if refolds.hold(workspace, anchor).is_none_or(|hold| hold.is_due(time)) {
            self.change_hold(workspace, anchor, HoldChange::Begin(time)).await?;
        }
        Ok(())
    }

    pub(crate) async fn change_hold(
        &self,
        workspace: WorkspaceId,
        anchor: IdentifierId,
        change: HoldChange,
    ) -> Result<(), Error> {
        let group = self.local.slot_map().group_of(Slot::of(&anchor));
        let command = AnchorsCommand::Hold(ChangeHold { workspace, anchor, change });
        self.local.propose(group, &command).await.map(drop)
    }

    /// Releases the anchors of a workspace that are not vacated, and waits until the graph has
    /// their changes.
    pub(crate) async fn release_holds(&self, workspace: WorkspaceId) -> Result<(), Error> {
        let mut revisions = Revisions::default();
        for anchor in self.held(workspace, |hold| !hold.is_vacated()).await? {
            revisions.pass(anchor, false);
        }
        let strands = self.revise(workspace, revisions).await?;
        self.finish_revisions(workspace, strands).await
    }

    /// The anchors of a workspace with such a hold.
    pub(crate) async fn held(
        &self,
        workspace: WorkspaceId,
        is_wanted: fn(&Hold) -> bool,
    ) -> Result<Vec<IdentifierId>, Error> {
        let mut anchors = Vec::new();
        for group in self.local.replica().anchors_groups() {
            for (own, anchor, hold) in self.refolds(group).await?.holds() {
                anchors.extend((own == workspace && is_wanted(hold)).then_some(anchor));
            }
        }
        Ok(anchors)
    }

    async fn refolds(&self, group: GroupId) -> Result<RefoldsRow, Error> {
        let row = self.local.read_rows(move |view| view.get(&Key::Refolds { group })).await?;
        Ok(row.unwrap_or_default())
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
            for places in Vec::from_iter(strands).chunks(COMMAND_ROWS) {
                let stored =
                    places.iter().map(|place| (context.anchor(place.anchor), place.strand));
                let is_empty = |row: &StrandRow| row.sources.is_empty();
                let found = Anchor::read_strands(&Vec::from_iter(stored), &context.view, is_empty)?;
                for (place, is_empty) in places.iter().zip(found) {
                    empty.extend((is_empty == Some(true)).then_some(*place));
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

    /// Computes the rollups and the evidence of all revised interactions, except in held anchors.
    pub(crate) async fn finish_refolds(&self) -> Result<(), Error> {
        let groups = self.local.replica().anchors_groups();
        try_join_all(groups.map(|group| self.refold_down_to(group, 0))).await.map(drop)
    }

    /// The same until about this time, as long as such work is left. Returns whether none is.
    pub(crate) async fn refold_until(
        &self,
        end: Instant,
        is_awaited: &(dyn Fn(&Sweep) -> bool + Sync),
    ) -> Result<bool, Error> {
        let groups = self.local.replica().anchors_groups().map(|group| async move {
            let is_left = |sweep: &Sweep| sweep.is_revised() && is_awaited(sweep);
            while self.refolds(group).await?.sweeps.iter().any(is_left) {
                if Instant::now() >= end {
                    return Ok::<_, Error>(false);
                }
                self.local.replica().refold(group, None, self.local.wait_max()).await?;
            }
            Ok(true)
        });
        Ok(!try_join_all(groups).await?.contains(&false))
    }

    async fn refold_down_to(&self, group: GroupId, queued: usize) -> Result<(), Error> {
        while self.refolds(group).await?.revised() > queued {
            self.local.replica().refold(group, None, self.local.wait_max()).await?;
        }
        Ok(())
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
