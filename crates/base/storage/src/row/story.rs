//! The rows for the stories of customers.

use std::collections::BTreeSet;

use acquaint_profile::WorkspaceId;
use acquaint_profile::reading::{Aliases, Edition, OptOuts};
use acquaint_profile::rollup::TraitRules;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::stored;
use crate::Error;
use crate::codec::{Stored, broken, decode_body, extended};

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

/// The name of the setting that says that a workspace has messages under the ids of things.
#[must_use]
pub fn things_setting(workspace: WorkspaceId) -> String {
    format!("things-{workspace}")
}

/// The rules by which an anchors group reads the interactions of a workspace.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReadingRow {
    /// The workspace's own names of events and properties.
    pub aliases: Aliases,
    /// `None` while a replica may have a program that reads no opt-outs.
    pub opt_outs: Option<OptOuts>,
    /// The newest edition that every replica knows.
    pub edition: Edition,
    /// The rules for traits.
    pub trait_rules: TraitRules,
}

/// Version 1 was the aliases alone. Version 2 had no edition, and version 3 no rules for traits.
impl Stored for ReadingRow {
    const NAME: &'static str = "ReadingRow";
    const VERSION: u8 = 4;

    fn version(&self) -> u8 {
        match (self.edition, &self.opt_outs) {
            _ if !self.trait_rules.is_empty() => Self::VERSION,
            (Edition::First, None) => 1,
            (Edition::First, Some(_)) => 2,
            _ => 3,
        }
    }

    fn decode_old(version: u8, body: &[u8]) -> Result<Self, Error> {
        match version {
            1 => Ok(Self { aliases: decode_body(Self::NAME, version, body)?, ..Self::default() }),
            2 => {
                let (aliases, opt_outs) = decode_body(Self::NAME, version, body)?;
                Ok(Self { aliases, opt_outs: Some(opt_outs), ..Self::default() })
            }
            3 => {
                let (aliases, opt_outs, edition) = decode_body(Self::NAME, version, body)?;
                Ok(Self { aliases, opt_outs, edition, ..Self::default() })
            }
            _ => Err(broken::<Self>(version, "expected version 1 to 4".to_owned())),
        }
    }
}

impl Serialize for ReadingRow {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { aliases, opt_outs, edition, trait_rules } = self;
        match self.version() {
            1 | 2 => extended(aliases, opt_outs.as_ref(), serializer),
            3 => (aliases, opt_outs, edition).serialize(serializer),
            _ => (aliases, opt_outs, edition, trait_rules).serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for ReadingRow {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (aliases, opt_outs, edition, trait_rules) = Deserialize::deserialize(deserializer)?;
        Ok(Self { aliases, opt_outs, edition, trait_rules })
    }
}

stored!(NotableRow);
