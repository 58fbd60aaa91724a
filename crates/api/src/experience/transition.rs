//! The entries into segments and the exits from them.

use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::Position;

/// The page of transitions to return.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct TransitionsQuery {
    /// The `cursor` of the previous page, or `start` for the oldest transition that is kept.
    /// Without it, the page is empty, and its cursor is the current end.
    pub cursor: Option<String>,
    /// The only segment.
    pub segment: Option<String>,
    /// Only the transitions that have fired, or only the others.
    pub fired: Option<bool>,
    /// The number of transitions after which a page ends, 1 to 1,000; by default 100.
    pub limit: Option<usize>,
    /// The time to wait for a transition if there is none yet, 0 to 30 seconds; by default 0.
    pub wait: Option<u64>,
}

/// A page of transitions.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct TransitionsBody {
    /// The transitions, oldest first.
    pub changes: Vec<TransitionBody>,
    /// The cursor of the next page.
    pub cursor: String,
    /// Whether there are more transitions.
    pub more: bool,
}

/// A change of the members of a segment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct TransitionBody {
    /// The id of the transition, which is the same on every node and in every delivery.
    pub id: String,
    /// The name of the segment.
    pub segment: String,
    /// The kind.
    pub kind: TransitionKind,
    /// The profile id.
    pub profile_id: String,
    /// The profile ids from which the customer was merged or split.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub previous_ids: Vec<String>,
    /// The time at which it was recorded.
    pub since: String,
    /// The cause.
    pub cause: TransitionCause,
    /// Whether it is a trigger. Act only on these.
    pub fired: bool,
    /// The reason why it is no trigger.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<TransitionReason>,
    /// Whether only the audience has changed, as by a consent. A copy of the members skips it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub audience_only: bool,
    /// A position with which a read includes the cause.
    #[schema(value_type = String)]
    pub position: Position,
}

/// The kind of a transition. A copy of the members adds the id on `entered` and `inherited`, and
/// removes it on the others.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum TransitionKind {
    /// The customer has become a member, or a member has granted the consent.
    Entered,
    /// The customer is no member any more, has withdrawn the consent, or is erased.
    Exited,
    /// A member has this id after a merge or a split. It never fires.
    Inherited,
    /// The id of a member names no customer any more. It never fires.
    Ended,
}

impl TransitionKind {
    /// The name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Entered => "entered",
            Self::Exited => "exited",
            Self::Inherited => "inherited",
            Self::Ended => "ended",
        }
    }
}

/// The cause of a transition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum TransitionCause {
    /// A new message.
    Message,
    /// Time alone.
    Time,
    /// A merge or a split.
    Identity,
    /// A new, changed or disabled definition.
    Definition,
    /// Messages about the past.
    Import,
    /// A rebuild, a restore, an erasure, retention, a revocation, or other rules of the workspace.
    Rebuild,
}

impl TransitionCause {
    /// The name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Message => "message",
            Self::Time => "time",
            Self::Identity => "identity",
            Self::Definition => "definition",
            Self::Import => "import",
            Self::Rebuild => "rebuild",
        }
    }
}

/// The reason why a transition is no trigger.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum TransitionReason {
    /// The customer has not granted the `purpose` of the trigger.
    NoConsent,
    /// The last entry that fired is within the `cooldown`.
    Cooldown,
    /// An entry has fired before, and the trigger has `once`.
    Once,
    /// A definition or an import has caused it, and the trigger lacks `backfill`.
    NoBackfill,
    /// An erasure, retention, a rebuild or a restore has caused it.
    Maintenance,
    /// The segment is disabled.
    Disabled,
    /// No entry has fired under this profile id.
    NoEntry,
    /// Only the profile id of a member has changed.
    IdChanged,
}

impl TransitionReason {
    /// The name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::NoConsent => "no_consent",
            Self::Cooldown => "cooldown",
            Self::Once => "once",
            Self::NoBackfill => "no_backfill",
            Self::Maintenance => "maintenance",
            Self::Disabled => "disabled",
            Self::NoEntry => "no_entry",
            Self::IdChanged => "id_changed",
        }
    }
}
