//! The rows for the stories of customers.

use std::collections::BTreeSet;

use acquaint_profile::WorkspaceId;
use acquaint_profile::reading::{Aliases, Fingerprint, OptOuts, ThingEntry};
use acquaint_profile::rollup::TraitRules;
use serde::{Deserialize, Serialize};

use super::stored;
use crate::codec::Stored;

/// An entry of the index of notable interactions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NotableRow {
    /// The entries of the interaction in the index of things.
    pub things: Vec<ThingEntry>,
}

/// An entry of the index of things, with the fingerprint of its message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OfThingRow(pub Fingerprint);

/// The settings of a workspace for its stories.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct StoryRules {
    /// The workspace's own names of events and properties.
    pub aliases: Aliases,
    /// The sources whose order ids are their own.
    pub separate_orders: BTreeSet<String>,
}

impl StoryRules {
    /// The name of the setting with the rules of a workspace.
    #[must_use]
    pub fn setting(workspace: WorkspaceId) -> String {
        format!("story-rules-{workspace}")
    }
}

/// The name of the setting with the purposes of a workspace's opt-outs.
#[must_use]
pub fn opt_outs_setting(workspace: WorkspaceId) -> String {
    format!("opt-outs-{workspace}")
}

/// The name of the setting with the consent purposes of a workspace.
#[must_use]
pub fn consent_purposes_setting(workspace: WorkspaceId) -> String {
    format!("consent-purposes-{workspace}")
}

/// The name of the setting with a workspace's rules for traits.
#[must_use]
pub fn trait_rules_setting(workspace: WorkspaceId) -> String {
    format!("trait-rules-{workspace}")
}

/// The name of the setting that says that a workspace has messages under the ids of things, or
/// orders that can move.
#[must_use]
pub fn things_setting(workspace: WorkspaceId) -> String {
    format!("things-{workspace}")
}

/// The rules by which an anchors group reads the interactions of a workspace. A group without this
/// row reads them by the default rules.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadingRow {
    /// The workspace's own names of events and properties.
    pub aliases: Aliases,
    /// The purposes that its opt-outs refuse.
    pub opt_outs: OptOuts,
    /// The rules for traits.
    pub trait_rules: TraitRules,
}

impl Stored for ReadingRow {
    const NAME: &'static str = "ReadingRow";
    const VERSION: u8 = 5;
}

stored!(NotableRow, OfThingRow);
