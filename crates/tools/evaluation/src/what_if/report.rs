//! The effect of other rules as data.

use acquaint_identity::RuleChange;
use serde::Serialize;

use super::partition::Ownership;

/// The effect of other rules on the profiles.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct WhatIfReport {
    /// The differences between the live and the new rules.
    pub rules: Vec<RuleChange>,
    /// Whether the computed live partition is the node's.
    pub agreement: Agreement,
    /// The partition under the live rules.
    pub before: SideReport,
    /// The partition under the new rules.
    pub after: SideReport,
    /// Profiles that become one.
    pub merges: MergesReport,
    /// Profiles that are divided.
    pub splits: SplitsReport,
    /// Assets that change their owner.
    pub moves: Vec<MovesReport>,
    /// Some of the changes.
    pub examples: Vec<Example>,
}

/// Comparison of the computed live partition with that of the node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Agreement {
    /// Both are equal, byte for byte.
    Same,
    /// They differ, and the node has pending work.
    Pending,
    /// They differ, and the node has no pending work.
    Differs,
}

/// The size of a partition.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SideReport {
    /// Profiles with at least one value that names a person.
    pub profiles: u64,
    /// Identifiers, all spellings counted.
    pub identifiers: u64,
    /// Assets of one person.
    pub assets_owned: u64,
    /// Assets that change hands: each day has one owner.
    pub assets_by_day: u64,
    /// Assets of several people, none of whom dominates.
    pub assets_shared: u64,
    /// Assets seen with no person.
    pub assets_unlinked: u64,
    /// The profiles with most values that name people.
    pub largest_by_people: Vec<LargestProfile>,
    /// The profiles with most identifiers.
    pub largest_by_identifiers: Vec<LargestProfile>,
}

/// One of the largest profiles.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct LargestProfile {
    /// Its strongest identifier.
    pub identifier: String,
    /// Values that name people.
    pub people: u64,
    /// All identifiers, those of its assets included.
    pub identifiers: u64,
}

/// The number of merges.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct MergesReport {
    /// New profiles made from several old ones.
    pub profiles: u64,
    /// The old profiles in them.
    pub of: u64,
}

/// The number of splits.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SplitsReport {
    /// Old profiles that are divided.
    pub profiles: u64,
    /// The new profiles of their people.
    pub into: u64,
}

/// The number of assets with the same change of ownership.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct MovesReport {
    /// Under the live rules.
    pub before: Ownership,
    /// Under the new rules.
    pub after: Ownership,
    /// The number of assets.
    pub identifiers: u64,
}

/// An example of a change.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "change", rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Example {
    /// Several profiles become one.
    Merge {
        /// The strongest identifier of the new profile.
        profile: String,
        /// The old profiles.
        of: Vec<PartExample>,
        /// The weakest link between the first two of them.
        weakest: Option<Link>,
    },
    /// A profile becomes several.
    Split {
        /// The strongest identifier of the old profile.
        profile: String,
        /// The new profiles.
        into: Vec<PartExample>,
        /// The ends of the link that held the first two of them together.
        between: Option<[String; 2]>,
        /// The reason that keeps these ends apart under the new rules.
        refused_by: Option<String>,
    },
    /// An asset changes its owner.
    Move {
        /// The asset.
        identifier: String,
        /// Under the live rules.
        before: Ownership,
        /// Its owners under the live rules.
        owners_before: Vec<String>,
        /// Under the new rules.
        after: Ownership,
        /// Its owners under the new rules.
        owners_after: Vec<String>,
        /// The reason that keeps it from its old owner, if it has no new one.
        refused_by: Option<String>,
    },
}

/// A part of a profile.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PartExample {
    /// Some of the identifiers that name people, the strongest first.
    pub identifiers: Vec<String>,
    /// The number of identifiers that name people.
    pub people: u64,
}

/// An accepted link.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Link {
    /// One end.
    pub a: String,
    /// The other end.
    pub b: String,
    /// The rule that accepted it.
    pub rule: String,
    /// Days with evidence for it.
    pub days: u64,
}
