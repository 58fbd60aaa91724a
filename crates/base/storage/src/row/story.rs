//! The rows for the stories of customers.

use std::collections::BTreeSet;

use acquaint_profile::WorkspaceId;
use acquaint_profile::reading::Aliases;
use serde::{Deserialize, Serialize};

use super::stored;

/// An entry of the index of notable interactions. The key contains all data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NotableRow;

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

stored!(NotableRow, Aliases);
