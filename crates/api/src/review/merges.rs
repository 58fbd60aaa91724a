//! The merges of a workspace, each with its time, its rule and its message.

use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::changes::{ChangeCause, ChangeKind};
use crate::profiles::LinkBody;

/// The page of merges to return.
///
/// The work for a page is bounded. A page can therefore be short or empty, and have a next one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct MergesQuery {
    /// The page size, 1 to 100; by default 20.
    pub limit: Option<usize>,
    /// The `next` token of the previous page.
    pub page: Option<String>,
    /// Whether to list only the merges and splits that the feed of the node still holds, latest
    /// first.
    pub recent: Option<bool>,
}

/// A page of merges and splits.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MergesBody {
    /// The doubtful merges of the workspace, the gravest doubt first. Then follow the splits and
    /// ended merges that the feed of the node still holds, and then all other merges.
    pub merges: Vec<MergeBody>,
    /// The token of the next page. Absent on the last page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// A link that has joined an identifier with a customer, or a change in which profiles exchanged
/// identifiers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MergeBody {
    /// The kind: `merged`, `split` or `regrouped`.
    pub kind: ChangeKind,
    /// The cause.
    pub cause: ChangeCause,
    /// The id of the fact that an operator stated or undid.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fact: Option<String>,
    /// The time of the fact or of its undo, or else that of the earliest message of the link.
    /// Absent if it is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time: Option<String>,
    /// The link of a merge, with its rule and its message. `b` is the identifier that has joined.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub link: Option<LinkBody>,
    /// The keys for the `never_link` that ends the merge. Absent if the merge has ended, or if
    /// identifiers are masked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keys: Option<[String; 2]>,
    /// Of a split: the ids of two customers whom it has separated, for the report of a wrong merge.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub separated: Option<[String; 2]>,
    /// The signs that the merge may join two people, the gravest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub doubts: Vec<MergeDoubt>,
    /// The name of the customer and that of the joined identifier, if they differ.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub names: Option<[String; 2]>,
    /// The previous profiles, at most 20. A joined identifier has an id even if it never had a
    /// profile of its own.
    pub old: Vec<MergedProfileBody>,
    /// The new profiles, at most 20.
    pub new: Vec<MergedProfileBody>,
    /// Whether profiles are left out.
    pub truncated: bool,
}

/// A sign that a merge may join two people.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum MergeDoubt {
    /// The joined identifier has a name that the customer does not have.
    DifferentName,
    /// One side is a guest: an address without a login, or a further login of a single day.
    Guest,
    /// The link runs over a phone, card, device, browser or mailbox that people can share.
    SharedThing,
}

impl MergeDoubt {
    /// The words that follow "merged".
    pub fn says(self) -> &'static str {
        match self {
            Self::DifferentName => "with a different name",
            Self::Guest => "with a guest",
            Self::SharedThing => "through a shared thing",
        }
    }
}

/// A profile before or after a merge.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MergedProfileBody {
    /// The profile id.
    pub id: String,
    /// Its strongest identifier, `namespace:value`. Absent if no evidence has it any more.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
}
