//! The function from an interaction to its rollup, by its version.
//!
//! - Replicas store what it computes, so they have to compute the same. Each interaction names the
//!   version in its flags, which the node that received it has set.
//! - A version has the number of the command version that introduced it. New messages have the
//!   newest one that every node knows.
//! - A change of the function is a new version: the old ones stay, because stored interactions are
//!   read again. A test with frozen results (`profile/tests/laws/frozen.rs`) notices it.

use std::sync::OnceLock;

use acquaint_access::Workspace;
use acquaint_profile::reading::{OptOuts, Reading, Shelf};
use acquaint_profile::rollup::TraitRules;
use acquaint_profile::{IdentifierId, Interaction, Rollup, Trust, WorkspaceId};
use acquaint_storage::row::ReadingRow;
use acquaint_storage::{Error, InteractionId, Key, Slot, Store};

use crate::machine::members::FIRST_COMMANDS;
use crate::proposals;

/// A function from an interaction to its rollup.
type Function = fn(&Interaction) -> Rollup;

/// A later version with its function. Only tests of upgrades set it.
pub static LATER: OnceLock<(u16, Function)> = OnceLock::new();

/// The rollup of one interaction. This is the only caller of [`Rollup::of`] in this crate.
#[expect(clippy::disallowed_methods, reason = "the version is known here")]
pub fn rollup_of(interaction: &Interaction) -> Result<Rollup, Error> {
    match (interaction.flags.rollup_version(), LATER.get()) {
        (1, _) => Ok(Rollup::of(interaction)),
        (version, Some((later, function))) if version == *later => Ok(function(interaction)),
        (version, later) => {
            Err(Error::UnknownRollup { version, known: later.map_or(1, |(later, _)| *later) })
        }
    }
}

/// The rollup of one interaction with its part in the story and its opt-out, and its shelf if it is
/// notable. A group that has no index yet has no rules.
pub fn indexed(
    interaction: &Interaction,
    rules: Option<&ReadingRow>,
) -> Result<(Rollup, Option<Shelf>), Error> {
    let Some(rules) = rules else { return Ok((rollup_of(interaction)?, None)) };
    let reading = Reading::by(rules.edition, interaction, &rules.aliases);
    Ok((rollup_by(&reading, rules.opt_outs.as_ref(), &rules.trait_rules)?, reading.role.shelf()))
}

/// The rollup that the groups have for an interaction once they follow the rules of its workspace.
pub fn rollup_in(workspace: &Workspace, interaction: &Interaction) -> Result<Rollup, Error> {
    let reading = Reading::of(interaction, &workspace.story.aliases);
    rollup_by(&reading, Some(&workspace.opt_outs), &workspace.trait_rules)
}

fn rollup_by(
    reading: &Reading<'_>,
    opt_outs: Option<&OptOuts>,
    trait_rules: &TraitRules,
) -> Result<Rollup, Error> {
    let mut rollup = rollup_of(reading.interaction)?.with_story(reading);
    rollup.apply_trait_rules(trait_rules);
    if let Some(opt_outs) = opt_outs {
        rollup = rollup.with_opt_out(reading, opt_outs);
    }
    Ok(rollup.with_decisions(reading.interaction))
}

/// The key of an interaction on a shelf of the index.
pub(crate) fn notable_key(
    (workspace, anchor, row): (WorkspaceId, IdentifierId, InteractionId),
    interaction: &Interaction,
    shelf: Shelf,
) -> Key {
    let (public, time) = (interaction.trust != Trust::Server, interaction.time);
    Key::Notable { slot: Slot::of(&anchor), workspace, anchor, public, shelf, time, row }
}

/// The version for new messages.
pub fn version_of_new(store: &Store) -> Result<u16, acquaint_error::Error> {
    match LATER.get() {
        Some((later, _)) if *later <= proposals::allowed(store)? => Ok(*later),
        _ => Ok(FIRST_COMMANDS),
    }
}
