//! Builds an anchors group. Its rollups, indexes and strands follow from its interactions.
//!
//! - The rules of reading and the revoked sources come first, so that no sweep is needed.
//! - The tombstones and the fence follow the stored interactions, which they must not change. They
//!   precede the log, whose messages they have rejected.

use acquaint_replica::rollups::reading_of;
use acquaint_storage::command::{AnchorsCommand, AnchorsOutcome, Edit, RevokeStatements};
use acquaint_storage::row::{RefoldsRow, RevokedScope};
use acquaint_storage::{Anchor, Key, Read};

use super::group_build::{GroupBuild, Stage};
use super::messages::Messages;
use super::{Build, SlotProgress, unexpected};
use crate::Error;
use crate::old::anchors::{OldAnchorsCommand, OldMessage, Tombstone, anchor_of, command};

/// The interactions of one command, and their size.
const PAGE_MESSAGES: usize = if cfg!(test) { 16 } else { 1_000 };
const PAGE_BYTES: usize = 4 << 20;

pub(super) fn build(
    build: &Build<'_>,
    group: &mut GroupBuild<'_>,
    progress: &SlotProgress<'_>,
) -> Result<(), Error> {
    let Some((first, last)) = build.slot_map.slots(group.id) else { return Ok(()) };
    let slots = first.number()..last.number() + 1;
    let mut messages = Messages::new(build);
    let release = group.old.release();

    group.stage(Stage::Settings, |group| carry_over_settings(build, group))?;
    let has_run = group.stage(Stage::Interactions, |group| {
        group.at.next = group.at.next.max(slots.start.into());
        progress.add(group.at.next as u16 - slots.start);
        carry_over_interactions(group, &mut messages, slots.end, progress)
    })?;
    if !has_run {
        progress.add(slots.end - slots.start);
    }
    group.stage(Stage::Tombstones, |group| {
        for slot in slots.start.max(group.at.next as u16)..slots.end {
            let old = group.old;
            old.tombstones(slot, |tombstone| add_tombstone(group, tombstone))?;
            group.go_on_with(u64::from(slot) + 1);
            if !group.batch.is_empty() {
                group.save_if_full()?;
            }
        }
        carry_over_fence(group)?;
        repeat_sweeps(group)
    })?;
    group.replay_log(|group, _, bytes| match command(release, bytes)? {
        Some(OldAnchorsCommand::Ingest(logged)) => messages.replay(group, logged),
        Some(OldAnchorsCommand::Living(command)) => replay(group, &mut messages, command),
        None => Ok(()),
    })?;
    // A group of a new cluster can have stopped before it got its slots.
    group.stage(Stage::Slots, |group| {
        group.apply(&AnchorsCommand::SetSlots(build.slot_map)).map(drop)
    })?;
    finish(group)
}

/// Runs the refolds of a group to their end.
pub(super) fn finish(group: &mut GroupBuild<'_>) -> Result<(), Error> {
    finish_refolds(group)?;
    group.save()
}

fn finish_refolds(group: &mut GroupBuild<'_>) -> Result<(), Error> {
    let key = Key::Refolds { group: group.id };
    while group.batch.get::<RefoldsRow>(&key)?.is_some_and(|row| row.has_work()) {
        match group.apply(&AnchorsCommand::Refold(None))? {
            AnchorsOutcome::Refolded => group.save_if_full()?,
            other => return Err(unexpected(&other)),
        }
    }
    Ok(())
}

fn carry_over_settings(build: &Build<'_>, group: &mut GroupBuild<'_>) -> Result<(), Error> {
    // Without its slots, the old group has rejected the messages in its log.
    if let Some(map) = group.old.slots(group.id)? {
        group.apply(&AnchorsCommand::SetSlots(map))?;
    }
    let mut refolds = RefoldsRow::default();
    for one in group.old.revoked_sources(group.id)?.into_iter().filter(|one| one.is_swept) {
        let scopes = refolds.revoked.entry(one.workspace).or_default();
        scopes.insert(RevokedScope::parse(&one.source), one.revocation);
    }
    group.batch.put(&Key::Refolds { group: group.id }, &refolds);
    for workspace in build.workspaces.values() {
        let rules = reading_of(workspace);
        group.apply(&AnchorsCommand::SetReading { workspace: workspace.id, rules })?;
    }
    Ok(())
}

/// Stores the interactions from the checkpoint up to a slot, a page at a time.
fn carry_over_interactions(
    group: &mut GroupBuild<'_>,
    messages: &mut Messages<'_>,
    end: u16,
    progress: &SlotProgress<'_>,
) -> Result<(), Error> {
    let old = group.old;
    let done = group.at.after.clone();
    let mut page: Vec<OldMessage> = Vec::new();
    let mut bytes = 0;
    for slot in group.at.next as u16..end {
        // An amendment can depend on the earlier interactions of its anchor.
        for row in old.interactions(slot, anchor_of(&done))? {
            let (key, size, message) = row?;
            if key <= done {
                messages.recall(message)?;
                continue;
            }
            page.push(message);
            bytes += size;
            if page.len() >= PAGE_MESSAGES || bytes >= PAGE_BYTES {
                messages.store(group, std::mem::take(&mut page))?;
                bytes = 0;
                group.at.next = slot.into();
                group.at.after = key;
                group.save_if_full()?;
            }
        }
        progress.add(1);
    }
    messages.store(group, page)
}

/// Adds the dedup mark of an erased message. The smallest strand of an id has the key without one.
fn add_tombstone(group: &mut GroupBuild<'_>, tombstone: Tombstone) -> Result<(), Error> {
    let Tombstone { place, message, row } = tombstone;
    let (anchor, batch) = (Anchor::new(place.workspace, place.anchor), &mut group.batch);
    let Some(first) = anchor.mark((message, None), batch)? else {
        return Ok(anchor.put_mark((message, None), row, batch)?);
    };
    if first.strand != row.strand {
        let (front, behind) = row.share_id(first);
        anchor.put_mark((message, None), front, batch)?;
        anchor.put_mark((message, Some(behind.strand)), behind, batch)?;
    }
    Ok(())
}

fn carry_over_fence(group: &mut GroupBuild<'_>) -> Result<(), Error> {
    if let Some(fence) = group.old.fence(group.id)? {
        group.apply(&AnchorsCommand::Fence(fence))?;
    }
    Ok(())
}

/// Revokes the sources whose sweeps had not ended. New sweeps count their interactions.
fn repeat_sweeps(group: &mut GroupBuild<'_>) -> Result<(), Error> {
    for one in group.old.revoked_sources(group.id)?.into_iter().filter(|one| !one.is_swept) {
        for fact in one.revocation.facts {
            let scope = RevokedScope::parse(&one.source);
            let change = RevokeStatements { workspace: one.workspace, scope, fact, revoked: true };
            group.apply(&AnchorsCommand::Refold(Some(change)))?;
        }
    }
    Ok(())
}

/// Applies an old command. The living machine rejects what the old one has rejected.
fn replay(
    group: &mut GroupBuild<'_>,
    messages: &mut Messages<'_>,
    mut command: AnchorsCommand,
) -> Result<(), Error> {
    match &mut command {
        // The identity group has ended before it got the fact.
        AnchorsCommand::Revoke(one)
            if one.revoked && !messages.has_fact(one.workspace, one.fact)? =>
        {
            return Ok(());
        }
        AnchorsCommand::Revise(revise) => {
            // Its sender had waited for the refolds that leave these strands empty.
            if !revise.retracted.is_empty() {
                finish_refolds(group)?;
            }
            for revision in &mut revise.revisions {
                if let Edit::Replace(row) = &mut revision.edit {
                    messages.amend_replacement(revise.workspace, row)?;
                }
            }
        }
        _ => {}
    }
    group.apply(&command).map(drop)
}
