//! The rows that describe the epochs of a workspace's rules.

use serde::{Deserialize, Serialize};

use crate::model::{BuildCursor, MatchingRow, Rules};

/// The rules of an epoch.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RulesRow {
    /// The compiled rules, without their matching function.
    pub rules: Rules,
    /// The description of the matching function.
    pub matching: MatchingRow,
    /// The text of the rules file, with its comments.
    pub text: String,
    /// The author.
    pub author: String,
    /// The reason.
    pub reason: String,
    /// The time in milliseconds since the Unix epoch.
    pub at_ms: i64,
}

/// The epochs of a workspace's rules. Epoch numbers only grow, and none is used twice.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EpochsRow {
    /// The serving epoch.
    pub serving: u32,
    /// The epoch that is being built.
    pub building: Option<BuildingEpoch>,
    /// The epoch that is being removed.
    pub retiring: Option<RetiringEpoch>,
    /// The highest epoch number so far.
    pub last: u32,
}

/// An epoch that is being built.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BuildingEpoch {
    /// The number of the epoch.
    pub epoch: u32,
    /// The progress of the build.
    pub cursor: BuildCursor,
}

/// An epoch that is being removed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetiringEpoch {
    /// The number of the epoch.
    pub epoch: u32,
    /// Whether the epoch has served. Its profile ids are then known outside, and their changes are
    /// published.
    pub served: bool,
}
