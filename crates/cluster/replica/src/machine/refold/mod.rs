//! Computes rollups again from their interactions, after a change of what counts.
//!
//! ```text
//! first command of the group ──┐
//! first or other aliases ──────┤
//! purposes of opt-outs ────────┤
//! rules for traits ────────────┤
//! edition of the rules ────────┤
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
use acquaint_profile::reading::{Aliases, Edition, OptOuts};
use acquaint_profile::rollup::TraitRules;
use acquaint_profile::{Flags, Interaction, MessageId, WorkspaceId};
use acquaint_storage::command::{AnchorsOutcome, REVOCATIONS_MAX, RevokeStatements};
use acquaint_storage::row::{
    ReadingRow, RefoldsRow, RevokedScope, Selection, StoredBytesRow, Sweep,
};
use acquaint_storage::{Batch, Error, Key, KeyRange, Order, Read, Slot, SlotMap};

use crate::machine::outbox::Output;
use crate::rollups::indexed;
use page::Page;

pub(super) use anchor::add_late;
pub(super) use annotations::{annotate, mark_annotation};
pub(super) use hold::change_hold;
pub(super) use revise::revise;
pub(super) use revised::add_late_evidence;

/// The messages of a source that a revocation covers.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reach {
    Interactions,
    AlsoAnnotations,
}

/// Applies the command.
pub(super) fn apply(
    at: At,
    change: Option<RevokeStatements>,
    reach: Reach,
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
        && !revoke(&mut refolds, change, reach, batch)
    {
        return Ok(AnchorsOutcome::TooManyRevocations);
    }
    if let Some(next) = revised::next(&refolds, batch)? {
        let (workspace, mut page) = (refolds.sweeps[next].workspace, Page::new(output.division()));
        revised::advance(workspace, &mut refolds, &mut page, output, batch)?;
        output.report(workspace, page.change());
    } else if let Some(next) = refolds.sweeps.iter().position(|sweep| !sweep.is_held())
        && let Some(mut sweep) = refolds.sweeps.remove(next)
    {
        let (workspace, mut page) = (sweep.workspace, Page::new(output.division()));
        if !advance(&mut sweep, &mut refolds, slots, &mut page, batch)? {
            refolds.sweeps.push_front(sweep);
        }
        output.report(workspace, page.change());
    }
    batch.put(&key, &refolds);
    Ok(AnchorsOutcome::Refolded)
}

/// Sets the aliases of a workspace, and begins a sweep if it has interactions.
pub(super) fn index_stories(
    workspace: WorkspaceId,
    aliases: &Aliases,
    batch: &mut Batch<'_>,
) -> Result<AnchorsOutcome, Error> {
    let known = reading(workspace, batch)?;
    if known.as_ref().is_none_or(|known| known.aliases != *aliases) {
        let rules = ReadingRow { aliases: aliases.clone(), ..known.unwrap_or_default() };
        read_again(workspace, &rules, Selection::Stories, batch)?;
    }
    Ok(AnchorsOutcome::Refolded)
}

/// Sets the purposes of the opt-outs of an indexed workspace, and begins a sweep in the same way.
pub(super) fn read_opt_outs(
    workspace: WorkspaceId,
    opt_outs: OptOuts,
    batch: &mut Batch<'_>,
) -> Result<AnchorsOutcome, Error> {
    if let Some(known) = reading(workspace, batch)?
        && known.opt_outs.as_ref() != Some(&opt_outs)
    {
        let rules = ReadingRow { opt_outs: Some(opt_outs), ..known };
        read_again(workspace, &rules, Selection::OptOuts, batch)?;
    }
    Ok(AnchorsOutcome::Refolded)
}

/// Sets the edition of an indexed workspace, and begins a sweep in the same way.
pub(super) fn read_by_edition(
    workspace: WorkspaceId,
    edition: Edition,
    batch: &mut Batch<'_>,
) -> Result<AnchorsOutcome, Error> {
    if let Some(known) = reading(workspace, batch)?.filter(|known| known.edition != edition) {
        read_again(workspace, &ReadingRow { edition, ..known }, Selection::Stories, batch)?;
    }
    Ok(AnchorsOutcome::Refolded)
}

/// Sets the rules for the traits of an indexed workspace, and begins a sweep of all its anchors: a
/// rollup does not show the empty values that an earlier rule has ignored.
pub(super) fn rank_traits(
    workspace: WorkspaceId,
    trait_rules: TraitRules,
    batch: &mut Batch<'_>,
) -> Result<AnchorsOutcome, Error> {
    if let Some(known) = reading(workspace, batch)?.filter(|known| known.trait_rules != trait_rules)
    {
        read_again(workspace, &ReadingRow { trait_rules, ..known }, Selection::Stories, batch)?;
    }
    Ok(AnchorsOutcome::Refolded)
}

fn reading(workspace: WorkspaceId, batch: &Batch<'_>) -> Result<Option<ReadingRow>, Error> {
    batch.get(&Key::Aliases { group: batch.group(), workspace })
}

/// Stores new rules of a workspace, with a sweep of the anchors that they can change.
fn read_again(
    workspace: WorkspaceId,
    rules: &ReadingRow,
    selection: Selection,
    batch: &mut Batch<'_>,
) -> Result<(), Error> {
    let group = batch.group();
    batch.put(&Key::Aliases { group, workspace }, rules);
    let mut refolds = refolds(batch)?;
    if batch.contains(&Key::StoredBytes { group, workspace })? {
        enqueue(&mut refolds, new_sweep(workspace, selection), batch);
    }
    batch.put(&Key::Refolds { group }, &refolds);
    Ok(())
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

/// The work of a group. One without a row has ranked consents by the first rule until now.
fn refolds(batch: &Batch<'_>) -> Result<RefoldsRow, Error> {
    if let Some(refolds) = batch.get(&Key::Refolds { group: batch.group() })? {
        return Ok(refolds);
    }
    let range = KeyRange::stored_bytes(batch.group());
    let mut refolds = RefoldsRow::default();
    for (key, _) in batch.scan::<StoredBytesRow>(&range, Order::Ascending, usize::MAX)? {
        if let Key::StoredBytes { workspace, .. } = key {
            refolds.sweeps.push_back(new_sweep(workspace, Selection::DoubtfulGrants));
        }
    }
    Ok(refolds)
}

fn new_sweep(workspace: WorkspaceId, selection: Selection) -> Sweep {
    Sweep { workspace, selection, slot: 0, after: None, anchor: None }
}

/// Adds a fact to a source, or removes it. Returns false if the workspace has too many.
fn revoke(
    refolds: &mut RefoldsRow,
    change: RevokeStatements,
    reach: Reach,
    batch: &mut Batch<'_>,
) -> bool {
    let RevokeStatements { workspace, source, fact, revoked } = change;
    let sources = refolds.revoked.entry(workspace).or_default();
    let was_revoked = sources.contains_key(&source);
    let facts = &mut sources.entry(source.clone()).or_default().facts;
    match revoked {
        true => facts.insert(fact),
        false => facts.remove(&fact),
    };
    sources.retain(|_, revocation| !revocation.facts.is_empty());
    if sources.values().map(|revocation| revocation.facts.len()).sum::<usize>() > REVOCATIONS_MAX {
        return false;
    }
    if was_revoked != sources.contains_key(&source) {
        let is_whole = matches!(RevokedScope::parse(&source), RevokedScope::Statements(_));
        if is_whole && reach == Reach::AlsoAnnotations {
            enqueue(refolds, new_sweep(workspace, Selection::Annotations(source.clone())), batch);
        }
        enqueue(refolds, new_sweep(workspace, Selection::Source(source)), batch);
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
    let rules = reading(sweep.workspace, batch)?.unwrap_or_default();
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
) -> Result<bool, Error> {
    if let Selection::Annotations(source) = &sweep.selection {
        return Ok(annotations::sweep(interaction, sweep.workspace, source, refolds));
    }
    let Selection::Source(text) = &sweep.selection else { return Ok(false) };
    let scope = RevokedScope::parse(text);
    if scope.source() != interaction.source {
        return Ok(false);
    }
    let before = interaction.flags;
    flag_revoked(interaction, sweep.workspace, refolds, Some(rules))?;
    let revocation = refolds.revoked.get_mut(&sweep.workspace).and_then(|all| all.get_mut(text));
    if let Some(revocation) = revocation.filter(|_| !interaction.message_id.is(MessageId::COPY)) {
        let is_taken_back = match scope {
            RevokedScope::Statements(_) => interaction.is_taken_back(),
            RevokedScope::OptOuts { .. } => {
                scope.flag_of(interaction) != Flags::NONE
                    && interaction.flags.contains(Flags::OPT_OUT_REVOKED)
            }
        };
        revocation.interactions += u64::from(is_taken_back);
        revocation.refusals += indexed(interaction, Some(rules))?.0.refused().count() as u64;
    }
    Ok(interaction.flags != before)
}

/// Gives an interaction the flags of the revocations in force.
pub(super) fn flag_revoked(
    interaction: &mut Interaction,
    workspace: WorkspaceId,
    refolds: &RefoldsRow,
    rules: Option<&ReadingRow>,
) -> Result<(), Error> {
    let flags = refolds.flags_of(workspace, interaction);
    interaction.flags.set(Flags::REVOKED, flags.contains(Flags::REVOKED));
    interaction.flags.set(Flags::OPT_OUT_REVOKED, false);
    // Most messages of such a period have no opt-out, and stay as they are.
    if flags.contains(Flags::OPT_OUT_REVOKED)
        && indexed(interaction, rules)?.0.refused().next().is_some()
    {
        interaction.flags |= Flags::OPT_OUT_REVOKED;
    }
    Ok(())
}
