//! The rollup of an interaction under the rules of its workspace.
//!
//! Replicas store what it computes, so they have to compute the same. A change needs a new store
//! format, whose conversion computes all rollups again. A test with frozen results
//! (`profile/tests/laws/frozen.rs`) notices it.

use acquaint_access::Workspace;
use acquaint_profile::reading::{OptOuts, Reading, Shelf};
use acquaint_profile::rollup::TraitRules;
use acquaint_profile::{Interaction, Rollup};
use acquaint_storage::row::{NotableRow, ReadingRow};

/// The rules by which the anchors groups have to read a workspace.
pub fn reading_of(workspace: &Workspace) -> ReadingRow {
    ReadingRow {
        aliases: workspace.story.aliases.clone(),
        opt_outs: workspace.opt_outs.clone(),
        trait_rules: workspace.trait_rules.clone(),
    }
}

/// The rollup of one interaction with its part in the story and its opt-out, and its shelf with
/// the row there if it is notable.
pub fn indexed(
    interaction: &Interaction,
    rules: &ReadingRow,
) -> (Rollup, Option<(Shelf, NotableRow)>) {
    let reading = Reading::of(interaction, &rules.aliases);
    let notable =
        reading.role.shelf().map(|shelf| (shelf, NotableRow { things: reading.things() }));
    (rollup_by(&reading, &rules.opt_outs, &rules.trait_rules), notable)
}

/// The rollup that the groups have for an interaction once they follow the rules of its workspace.
pub fn rollup_in(workspace: &Workspace, interaction: &Interaction) -> Rollup {
    let reading = Reading::of(interaction, &workspace.story.aliases);
    rollup_by(&reading, &workspace.opt_outs, &workspace.trait_rules)
}

fn rollup_by(reading: &Reading<'_>, opt_outs: &OptOuts, trait_rules: &TraitRules) -> Rollup {
    let mut rollup = Rollup::of(reading.interaction).with_story(reading);
    rollup.apply_trait_rules(trait_rules);
    rollup.with_opt_out(reading, opt_outs).with_decisions(reading.interaction)
}
