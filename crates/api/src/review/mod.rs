//! The review of identity decisions: open cases, the effect of a fact, and merges.

pub mod duplicates;
mod merges;
pub mod wrong_merge;

use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::profiles::RefusalBody;

pub use merges::{MergeBody, MergeDoubt, MergedProfileBody, MergesBody, MergesQuery};

/// The page of candidates or hubs to return.
///
/// The work for a page is bounded. A page can therefore be short or empty, and have a next one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct ReviewQuery {
    /// The page size, 1 to 100; by default 20.
    pub limit: Option<usize>,
    /// The `next` token of the previous page.
    pub page: Option<String>,
}

/// A page of the refused links that no operator has decided on.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MergeCandidatesBody {
    /// The candidates: one for each pair of profiles.
    pub candidates: Vec<MergeCandidateBody>,
    /// The token of the next page. Absent on the last page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// Two profiles that evidence links and a rule keeps apart.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MergeCandidateBody {
    /// The profile ids of the two ends of the link.
    pub profiles: [String; 2],
    /// The strongest refused link between them.
    pub refusal: RefusalBody,
}

/// A page of the hubs that are neither blocked nor split off.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct HubsBody {
    /// The hubs.
    pub hubs: Vec<HubBody>,
    /// The token of the next page. Absent on the last page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// An identifier that occurs with too many others to link them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct HubBody {
    /// The identifier, `namespace:value`.
    pub key: String,
    /// Its profile id. A lookup of it names the customers that share the hub.
    pub id: String,
    /// The strongest namespace in which it has too many neighbours.
    pub namespace: String,
    /// The number of these neighbours.
    pub neighbours: u32,
    /// The number of neighbours that may link.
    pub limit: u32,
}

/// The effect that a fact would have. `before` and `after` are empty if it would change no profile.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PreviewBody {
    /// The profiles that the fact changes, as they are.
    pub before: Vec<PreviewedProfileBody>,
    /// The profiles that take their place.
    pub after: Vec<PreviewedProfileBody>,
    /// Whether this is the whole effect. Otherwise a limit was reached, or other identity work is
    /// pending.
    pub complete: bool,
    /// Each consent that would change.
    #[serde(default)]
    pub consents: Vec<ConsentChangeBody>,
}

/// A consent that a fact would change.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ConsentChangeBody {
    /// The identifier whose consent changes, as `namespace:value`.
    pub key: String,
    /// The id of its profile with the fact.
    pub profile_id: String,
    /// The purpose.
    pub purpose: String,
    /// Whether the purpose is granted now. Absent without a decision.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before: Option<bool>,
    /// Whether it would be granted. Absent without a decision.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<bool>,
}

impl ConsentChangeBody {
    /// A consent without a decision on either side.
    pub fn new(key: String, profile_id: String, purpose: String) -> Self {
        Self { key, profile_id, purpose, before: None, after: None }
    }
}

/// A profile with or without a fact.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PreviewedProfileBody {
    /// The profile id.
    pub id: String,
    /// The identifiers as `namespace:value`, strongest first, at most 100.
    pub identifiers: Vec<String>,
    /// Whether identifiers are left out.
    pub truncated: bool,
}
