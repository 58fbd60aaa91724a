//! The rows for the stories of customers.

use std::collections::BTreeSet;

use acquaint_profile::WorkspaceId;
use acquaint_profile::reading::{Aliases, OptOuts};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::stored;
use crate::Error;
use crate::codec::{Stored, decode_first, extended};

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

/// The name of the setting with the purposes of a workspace's opt-outs.
#[must_use]
pub fn opt_outs_setting(workspace: WorkspaceId) -> String {
    format!("opt-outs-{workspace}")
}

/// The rules by which an anchors group reads the interactions of a workspace.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReadingRow {
    /// The workspace's own names of events and properties.
    pub aliases: Aliases,
    /// `None` while a replica may have a program that reads no opt-outs.
    pub opt_outs: Option<OptOuts>,
}

/// Version 1 was the aliases alone.
impl Stored for ReadingRow {
    const NAME: &'static str = "ReadingRow";
    const VERSION: u8 = 2;

    fn version(&self) -> u8 {
        if self.opt_outs.is_none() { 1 } else { Self::VERSION }
    }

    fn decode_old(version: u8, body: &[u8]) -> Result<Self, Error> {
        Ok(Self { aliases: decode_first::<Self, _>(version, body)?, opt_outs: None })
    }
}

impl Serialize for ReadingRow {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        extended(&self.aliases, self.opt_outs.as_ref(), serializer)
    }
}

impl<'de> Deserialize<'de> for ReadingRow {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (aliases, opt_outs) = Deserialize::deserialize(deserializer)?;
        Ok(Self { aliases, opt_outs: Some(opt_outs) })
    }
}

stored!(NotableRow);
