//! Customers who are probably one person, although they share no identifier.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::{IntoParams, ToSchema};

use crate::profiles::WithheldBody;

/// The page of duplicates to return.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct DuplicatesQuery {
    /// The lowest probability, 0.05 to 1; by default 0.5.
    pub above: Option<f64>,
    /// The page size, 1 to 1,000; by default 20.
    pub limit: Option<usize>,
    /// The `next` token of the previous page.
    pub page: Option<String>,
}

/// A page of the likely duplicates that no operator has decided on, the most likely first.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct DuplicatesBody {
    /// The pairs.
    pub pairs: Vec<DuplicateBody>,
    /// The compared fields, each with the number of profiles that have it.
    pub fields: BTreeMap<String, u32>,
    /// Whether pairs of recently changed profiles can be missing.
    pub pending: bool,
    /// The token of the next page. Absent on the last page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// Two profiles that may be one person.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct DuplicateBody {
    /// The profiles.
    pub profiles: [ComparedProfileBody; 2],
    /// The probability that they are one person.
    pub score: f64,
    /// The parts of the score.
    pub parts: Vec<MatchPartBody>,
    /// The reason why they are not merged in bulk.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hold: Option<MergeHoldBody>,
    /// All reasons against a bulk merge, including those that the request accepts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub reasons: Vec<String>,
}

impl DuplicateBody {
    /// The values side by side, the name first. A missing one is empty.
    pub fn rows(&self) -> Vec<(&str, [&str; 2])> {
        let both = || self.profiles.each_ref().map(|profile| &profile.values);
        let mut names: Vec<&str> = both().into_iter().flatten().map(|(name, _)| &**name).collect();
        names.sort_by_key(|name| (*name != "name", *name != "birth_date", *name));
        names.dedup();
        let row = |name| (name, both().map(|values| values.get(name).map_or("", String::as_str)));
        names.into_iter().map(row).collect()
    }
}

/// A profile with its compared values.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ComparedProfileBody {
    /// The profile id.
    pub id: String,
    /// The identifier that a fact should name, `namespace:value`. If the purpose hides it, the id.
    pub key: String,
    /// The values as they were sent: `name`, `birth_date`, `address`, `email` and others.
    pub values: BTreeMap<String, String>,
}

/// A part of a score. The sum of the weights is the binary logarithm of the odds.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct MatchPartBody {
    /// A field such as `last_name`, or `prior`, or `household` for what relatives share, too.
    pub field: String,
    /// The agreement of a field: `equal`, `variant`, `typo`, `similar`, `partial` or `different`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub level: Option<String>,
    /// The weight in bits.
    pub weight: f64,
}

impl std::fmt::Display for MatchPartBody {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} ", self.field.replace('_', " "))?;
        self.level.iter().try_for_each(|level| write!(f, "{level} "))?;
        write!(f, "{:+.1}", self.weight)
    }
}

/// A reason for which a person has to decide, whatever the score.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MergeHoldBody {
    /// The reason, such as `first_names` or `possible_twin`.
    pub reason: String,
    /// The same as a sentence.
    pub detail: String,
}

/// The traits of a person to find.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct MatchRequest {
    /// The traits, as in an `identify` message.
    pub traits: BTreeMap<String, Value>,
    /// The lowest probability, 0.05 to 1; by default 0.05.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub above: Option<f64>,
    /// The number of customers, 1 to 50; by default 10.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limit: Option<usize>,
}

/// The customers who may be a person.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct MatchesBody {
    /// The customers, the most likely first.
    pub matches: Vec<MatchBody>,
    /// The traits of the request that were not compared: unknown, unreadable or hidden ones.
    pub ignored: Vec<String>,
    /// The fields that a purpose or a mask restricts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub withheld: Vec<WithheldBody>,
}

/// A customer who may be a person.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct MatchBody {
    /// The customer.
    pub profile: ComparedProfileBody,
    /// The probability that this is the person.
    pub score: f64,
    /// The parts of the score.
    pub parts: Vec<MatchPartBody>,
    /// A sign that this is a relative of the person.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hold: Option<MergeHoldBody>,
}

/// A step of a bulk merge, or of its preview.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct BulkMergeRequest {
    /// The lowest probability, 0.5 to 1; by default 0.99.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub above: Option<f64>,
    /// The reasons that hold no pair back in this step, such as `little_evidence`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub accept: Vec<String>,
    /// The `next` token of the previous step.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub page: Option<String>,
}

/// The result of such a step.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct BulkMergeBody {
    /// The id that undoes all steps. Absent in a preview, and if this step merged nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub run: Option<String>,
    /// The pairs that get a `must_link`.
    pub merged: Vec<DuplicateBody>,
    /// The pairs that are left to an operator.
    pub held: Vec<DuplicateBody>,
    /// The token of the next step. Absent after the last one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// The bulk merges.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MergeRunsBody {
    /// The latest 1,000 runs, the latest first.
    pub runs: Vec<MergeRunBody>,
    /// Whether there are earlier ones.
    pub truncated: bool,
}

/// A bulk merge.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MergeRunBody {
    /// The id.
    pub id: String,
    /// The start, RFC 3339.
    pub time: String,
    /// The key that made it, or `matcher` for an automatic one.
    pub author: String,
    /// The number of its facts in force.
    pub links: u64,
    /// The number of its undone facts.
    pub undone: u64,
}
