//! Computes rollups again from their interactions, after a change of what counts.
//!
//! ```text
//! other aliases ───────────────┐
//! purposes of opt-outs ────────┤
//! rules for traits ────────────┤
//! source revoked, or restored ─┴─► queue of sweeps ─► anchor by anchor ─► page by page
//! ```
//!
//! - The progress is a row of the group. Any leader continues, and a command without work changes
//!   nothing.
//! - An interaction of a revoked source has a flag, so readers need no list of sources. Ingest
//!   sets it for later ones.

mod anchor;
mod annotations;
mod hold;
mod page;
mod revise;
mod revised;
mod sweep;

use acquaint_consensus::At;
use acquaint_profile::{Annotation, Flags, Interaction, MessageId, WorkspaceId};
use acquaint_storage::command::{AnchorsOutcome, REVOCATIONS_MAX, RevokeStatements};
use acquaint_storage::row::{ReadingRow, RefoldsRow, RevokedScope, Selection, Sweep};
use acquaint_storage::{Batch, Error, Key, Read, Slot, SlotMap};

use crate::machine::outbox::Output;
use crate::rollups::indexed;
use page::Page;

pub(super) use anchor::add_late;
pub(super) use annotations::{annotate, mark_annotation};
pub(super) use hold::change_hold;
pub(super) use revise::{change_mark, revise};
pub(super) use revised::add_late_evidence;

/// Applies the command.
pub(super) fn apply(
    at: At,
    change: Option<RevokeStatements>,
    output: &mut Output,
    batch: &mut Batch<'_>,
) -> Result<AnchorsOutcome, Error> {
    let map = batch.get::<SlotMap>(&Key::Slots { group: at.group })?;
    let Some(slots) = map.and_then(|map| map.slots(at.group)) else {
        return Ok(AnchorsOutcome::NotOwner { version: 0 });
    };
    let key = Key::Refolds { group: at.group };
    let mut refolds = refolds(batch)?;
    if let Some(change) = change
        && !revoke(&mut refolds, change, batch)
    {
        return Ok(AnchorsOutcome::TooManyRevocations);
    }
    let mut page = Page::default();
    if let Some(next) = revised::next(&refolds, batch)? {
        let workspace = refolds.sweeps[next].workspace;
        revised::advance(workspace, &mut refolds, &mut page, output, batch)?;
        output.report(workspace, page.change());
    } else if let Some(next) = refolds.sweeps.iter().position(|sweep| !sweep.is_held())
        && let Some(mut sweep) = refolds.sweeps.remove(next)
    {
        let workspace = sweep.workspace;
        if !advance(&mut sweep, &mut refolds, slots, &mut page, batch)? {
            refolds.sweeps.push_front(sweep);
        }
        output.report(workspace, page.change());
    }
    batch.put(&key, &refolds);
    Ok(AnchorsOutcome::Refolded)
}

/// Stores the rules of a workspace, with a sweep of the anchors that they can change.
///
/// Messages that arrived before the first rules were read by the default ones. The same sweep reads
/// them again, so the order of messages and rules does not matter.
pub(super) fn set_reading(
    workspace: WorkspaceId,
    rules: &ReadingRow,
    batch: &mut Batch<'_>,
) -> Result<AnchorsOutcome, Error> {
    let known = reading(workspace, batch)?;
    if known == *rules {
        return Ok(AnchorsOutcome::Refolded);
    }
    let group = batch.group();
    batch.put(&Key::Aliases { group, workspace }, rules);
    if batch.contains(&Key::StoredBytes { group, workspace })? {
        // A rollup shows whether it can have an opt-out. It does not show what other aliases would
        // match, or the empty values that a rule for traits has ignored.
        let reaches_all = known.aliases != rules.aliases || known.trait_rules != rules.trait_rules;
        let selection = if reaches_all { Selection::Stories } else { Selection::OptOuts };
        let mut refolds = refolds(batch)?;
        enqueue(&mut refolds, new_sweep(workspace, selection), batch);
        batch.put(&Key::Refolds { group }, &refolds);
    }
    Ok(AnchorsOutcome::Refolded)
}

/// The rules by which the group reads a workspace.
pub(super) fn reading(workspace: WorkspaceId, batch: &Batch<'_>) -> Result<ReadingRow, Error> {
    Ok(batch.get(&Key::Aliases { group: batch.group(), workspace })?.unwrap_or_default())
}

/// Adds a sweep. It covers all anchors of an earlier one with the same selection.
fn enqueue(refolds: &mut RefoldsRow, new: Sweep, batch: &mut Batch<'_>) {
    let is_same = |old: &Sweep| old.workspace == new.workspace && old.selection == new.selection;
    if refolds.sweeps.front().is_some_and(is_same) {
        batch.delete(&Key::RefoldSums { group: batch.group() });
    }
    refolds.sweeps.retain(|old| !is_same(old));
    refolds.sweeps.push_back(new);
}

/// The revocations and the remaining work of the group.
pub(super) fn refolds(batch: &Batch<'_>) -> Result<RefoldsRow, Error> {
    Ok(batch.get(&Key::Refolds { group: batch.group() })?.unwrap_or_default())
}

fn new_sweep(workspace: WorkspaceId, selection: Selection) -> Sweep {
    Sweep { workspace, selection, slot: 0, after: None, anchor: None }
}

/// Adds a fact to a source, or removes it. Returns false if the workspace has too many.
fn revoke(refolds: &mut RefoldsRow, change: RevokeStatements, batch: &mut Batch<'_>) -> bool {
    let RevokeStatements { workspace, scope, fact, revoked } = change;
    let sources = refolds.revoked.entry(workspace).or_default();
    let was_revoked = sources.contains_key(&scope);
    let facts = &mut sources.entry(scope.clone()).or_default().facts;
    match revoked {
        true => facts.insert(fact),
        false => facts.remove(&fact),
    };
    sources.retain(|_, revocation| !revocation.facts.is_empty());
    if sources.values().map(|revocation| revocation.facts.len()).sum::<usize>() > REVOCATIONS_MAX {
        return false;
    }
    if was_revoked != sources.contains_key(&scope) {
        if let RevokedScope::Statements(source) = &scope
            && source.starts_with(Annotation::SOURCE_PREFIX)
        {
            enqueue(refolds, new_sweep(workspace, Selection::Annotations(scope.clone())), batch);
        }
        enqueue(refolds, new_sweep(workspace, Selection::Source(scope)), batch);
    }
    refolds.revoked.retain(|_, sources| !sources.is_empty());
    true
}

/// Continues a sweep until the page is full. Returns whether it is complete.
fn advance(
    sweep: &mut Sweep,
    refolds: &mut RefoldsRow,
    (first, last): (Slot, Slot),
    page: &mut Page,
    batch: &mut Batch<'_>,
) -> Result<bool, Error> {
    sweep.slot = sweep.slot.max(first.number());
    let rules = reading(sweep.workspace, batch)?;
    let has_revoked = refolds.revoked.contains_key(&sweep.workspace);
    let known = sweep::Known { aliases: &rules.aliases, has_revoked };
    while !page.is_full() {
        let Some(slot) = Slot::new(sweep.slot).filter(|slot| *slot <= last) else {
            return Ok(true);
        };
        let Some(anchor) = sweep.anchor else {
            sweep::search(sweep, slot, &known, page, batch)?;
            continue;
        };
        let revise = |interaction: &mut Interaction| mark(interaction, sweep, &rules, refolds);
        if anchor::refold(sweep.workspace, anchor, page, batch, revise)? {
            sweep.anchor = None;
            if refolds.revised() > 0 {
                break;
            }
        }
    }
    Ok(false)
}

/// Sets or clears the flags of an interaction of the sweep's source, and counts it. Returns whether
/// they have changed.
fn mark(
    interaction: &mut Interaction,
    sweep: &Sweep,
    rules: &ReadingRow,
    refolds: &mut RefoldsRow,
) -> bool {
    if let Selection::Annotations(scope) = &sweep.selection {
        return annotations::sweep(interaction, sweep.workspace, scope, refolds);
    }
    let Selection::Source(scope) = &sweep.selection else { return false };
    if scope.source() != interaction.source {
        return false;
    }
    let before = interaction.flags;
    flag_revoked(interaction, sweep.workspace, refolds, rules);
    let revocation = refolds.revoked.get_mut(&sweep.workspace).and_then(|all| all.get_mut(scope));
    if let Some(revocation) = revocation.filter(|_| !interaction.message_id.is(MessageId::COPY)) {
        let is_taken_back = match scope {
            RevokedScope::Statements(_) => interaction.is_taken_back(),
            RevokedScope::OptOuts { .. } => {
                scope.flag_of(interaction) != Flags::NONE
                    && interaction.flags.contains(Flags::OPT_OUT_REVOKED)
            }
        };
        revocation.interactions += u64::from(is_taken_back);
        revocation.refusals += indexed(interaction, rules).0.refused().count() as u64;
    }
    interaction.flags != before
}

/// Gives an interaction the flags of the revocations in force.
pub(super) fn flag_revoked(
    interaction: &mut Interaction,
    workspace: WorkspaceId,
    refolds: &RefoldsRow,
    rules: &ReadingRow,
) {
    let flags = refolds.flags_of(workspace, interaction);
    interaction.flags.set(Flags::REVOKED, flags.contains(Flags::REVOKED));
    interaction.flags.set(Flags::OPT_OUT_REVOKED, false);
    // Most messages of such a period have no opt-out, and stay as they are.
    if flags.contains(Flags::OPT_OUT_REVOKED)
        && indexed(interaction, rules).0.refused().next().is_some()
    {
        interaction.flags |= Flags::OPT_OUT_REVOKED;
    }
}
