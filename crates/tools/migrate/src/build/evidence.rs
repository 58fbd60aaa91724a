//! Gives an identity group the evidence of all strands, and does the work that follows from it.
//!
//! The strands are complete, so each arrives once, and those of one anchor arrive together.

use acquaint_identity::Evidence;
use acquaint_profile::WorkspaceId;
use acquaint_storage::command::{IdentityCommand, IdentityOutcome, ObserveRow};
use acquaint_storage::row::{Causes, FeedPosition};
use acquaint_storage::{Anchor, GroupId, Key, KeyRange, Slot};

use super::group_build::{GroupBuild, Stage};
use super::identity::{finish_work, for_workspaces};
use super::{Build, SlotProgress};
use crate::Error;

/// The strands of one command. With more, the resolver would exceed its budget, and store tasks
/// only to read them again.
const PAGE_STRANDS: usize = if cfg!(test) { 16 } else { 400 };

pub(super) fn deliver(
    build: &Build<'_>,
    group: &mut GroupBuild<'_>,
    slots: &SlotProgress<'_>,
) -> Result<(), Error> {
    let has_run = group.stage(Stage::Evidence, |group| {
        slots.add(group.at.next as u16);
        loop {
            while let Some(&workspace) = group.at.pending.first() {
                finish_work(group, workspace)?;
                group.at.pending.remove(&workspace);
            }
            let page = next_page(build, group, slots)?;
            if page.is_empty() {
                return Ok(());
            }
            observe(group, page)?;
            group.save_if_full()?;
        }
    })?;
    if !has_run {
        slots.add(Slot::COUNT);
    }
    group.stage(Stage::Steps, |group| {
        for_workspaces(build, group, |group, workspace| finish_work(group, workspace.id))
    })?;
    Ok(())
}

/// The evidence of the group's next strands. Empty after the last one.
fn next_page(
    build: &Build<'_>,
    group: &mut GroupBuild<'_>,
    slots: &SlotProgress<'_>,
) -> Result<Vec<(WorkspaceId, Evidence)>, Error> {
    let view = build.store.view();
    let mut page = Vec::new();
    while page.len() < PAGE_STRANDS
        && let Some(slot) = Slot::new(group.at.next as u16)
    {
        let after = Some(&group.at.after).filter(|key| !key.is_empty());
        let after = after.map(|key| Key::decode(key)).transpose()?;
        let after = after.as_ref().and_then(Anchor::of_strand_key);
        let wanted = PAGE_STRANDS - page.len();
        let strands = Anchor::strands_in(KeyRange::slot_heads(slot), after, wanted, &view)?;
        match strands.get(wanted - 1) {
            Some((anchor, last, _)) => group.at.after = anchor.strand_key(*last).encode(),
            None => {
                group.go_on_with(group.at.next + 1);
                slots.add(1);
            }
        }
        for (Anchor { workspace, .. }, _, strand) in strands {
            if build.workspace(workspace)?.identity_group == group.id {
                let all = strand.sources.into_values().filter(|evidence| !evidence.is_empty());
                page.extend(all.map(|evidence| (workspace, evidence)));
            }
        }
    }
    Ok(page)
}

/// Applies evidence as the next rows of an outbox. The new cluster gets new watermarks.
fn observe(group: &mut GroupBuild<'_>, page: Vec<(WorkspaceId, Evidence)>) -> Result<(), Error> {
    let workspaces = Vec::from_iter(page.iter().map(|(workspace, _)| *workspace));
    let position = FeedPosition { index: group.at.index + 1, seq: 0 };
    let rows = page.into_iter().map(|(workspace, evidence)| ObserveRow {
        position,
        workspace,
        evidence,
        causes: Causes::MAINTENANCE,
    });
    let command = IdentityCommand::Observe { from: GroupId::Anchors(0), rows: rows.collect() };
    match group.apply(&command)? {
        IdentityOutcome::Observed { pending: true, .. } => group.at.pending.extend(workspaces),
        IdentityOutcome::Observed { pending: false, .. } => {}
        _ => {
            return Err(Error::Refused(format!(
                "cannot convert {}: it lacks the rules of a workspace that has messages; use the \
                 directories of all members, or another restore point",
                group.id
            )));
        }
    }
    Ok(())
}
