//! Segments: their definitions, their members, and the reason of a membership.

use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::{IntoParams, ToSchema};

use crate::Position;

/// The definition of a segment.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SegmentRequest {
    /// The name. It must be that in the path.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// A description for people.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub says: Option<String>,
    /// The condition. Without one, a known segment keeps all that the request does not name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub when: Option<Value>,
    /// Whether the segment is evaluated; by default true.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub enabled: Option<bool>,
    /// The limits on the transitions that fire. By default there are none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trigger: Option<TriggerBody>,
}

/// The transitions of a segment that fire: only these reach webhooks.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct TriggerBody {
    /// The consent that a customer must have granted, also to be in a list of the members.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub purpose: Option<String>,
    /// The shortest time between two entries of a customer that fire, such as `7d`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cooldown: Option<String>,
    /// Whether only the first entry of a customer fires.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub once: bool,
    /// Whether a new or changed definition and an import of history fire too.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub backfill: bool,
}

/// The segments of a workspace.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SegmentsBody {
    /// The segments that the caller may read, by name.
    pub segments: Vec<SegmentBody>,
}

/// A segment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SegmentBody {
    /// The name.
    pub name: String,
    /// A description for people.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub says: String,
    /// The condition.
    pub when: Value,
    /// The limits on the transitions that fire.
    pub trigger: TriggerBody,
    /// The number of conditions that it has had. 0 for a stock definition that was never stored.
    pub version: u32,
    /// The state on the node that responds.
    pub state: SegmentState,
    /// The number of members.
    pub total: u64,
    /// The progress in thousandths while the node is still evaluating customers. Until then, the
    /// response is incomplete.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub building: Option<u16>,
    /// The bounds that the evaluation has reached.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub bounds: Vec<EvaluationBound>,
}

/// A bound of the evaluation of customers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum EvaluationBound {
    /// A customer has more interactions than an evaluation reads.
    CustomerInteractions,
    /// The condition needs more work for a customer than the budget has. This customer is no
    /// member.
    CustomerWork,
    /// The workspace has used up its turn, so that changed customers wait.
    WorkspaceTurn,
    /// A preview has ended at the limit of its sample.
    Sample,
}

impl EvaluationBound {
    /// A sentence for people.
    pub fn says(self) -> &'static str {
        match self {
            Self::CustomerInteractions => {
                "a customer has more interactions than an evaluation reads"
            }
            Self::CustomerWork => "a customer exceeds the budget of work, and counts as no member",
            Self::WorkspaceTurn => "changed customers wait for the next turn of the workspace",
            Self::Sample => "the preview has ended at the limit of its sample",
        }
    }
}

/// The state of a segment.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum SegmentState {
    /// It is not evaluated, and has no members.
    Disabled,
    /// Some customers are not evaluated yet.
    Building,
    /// All customers are evaluated.
    Ready,
}

impl SegmentState {
    /// The name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Disabled => "disabled",
            Self::Building => "building",
            Self::Ready => "ready",
        }
    }
}

/// The page of members to return.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct MembersQuery {
    /// The page size, 1 to 1,000; by default 100.
    pub limit: Option<usize>,
    /// The `next` token of the previous page.
    pub page: Option<String>,
    /// Whether to list the members without the consent of the segment's trigger too.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub all: bool,
}

/// A page of the customers of a segment or of a measure.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct MembersBody {
    /// The customers, in a fixed order.
    pub members: Vec<SegmentMemberBody>,
    /// The number of customers on all pages.
    pub total: u64,
    /// The token of the next page, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// The progress in thousandths while the node is still evaluating customers. Until then, the
    /// response is incomplete.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub building: Option<u16>,
    /// Whether `total` is an estimate from a sample. Only in a preview.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub sampled: bool,
    /// Whether some customers have more interactions, or need more work, than an evaluation allows.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub truncated: bool,
    /// The bounds that the evaluation has reached.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub bounds: Vec<EvaluationBound>,
    /// The position that the page includes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub position: Option<Position>,
    /// The fields that the condition names. Only in a preview.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub fields: Vec<FieldCoverageBody>,
    /// The names that no customer has, the values that were not compared, or a changed period.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
}

/// A field of a condition among the customers that a preview has evaluated.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct FieldCoverageBody {
    /// The place of its leaf in the definition, as a JSON pointer.
    pub pointer: String,
    /// The kind, such as `trait`, `event` or `property`.
    pub kind: String,
    /// The name in the condition.
    pub name: String,
    /// The number of evaluated customers.
    pub evaluated: u64,
    /// The number of those who have the field.
    pub customers: u64,
    /// The number of values that could not be compared, such as `many` with a number.
    pub not_compared: u64,
    /// The most similar name that customers have, if none has this one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nearest: Option<String>,
}

/// A customer in a list, as far as the caller may see.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SegmentMemberBody {
    /// The profile id.
    pub id: String,
    /// The user id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user_id: Option<String>,
    /// The email address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// The name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The time of the entry into the segment, once its transition is recorded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since: Option<String>,
}

/// The reason why a customer is a member of a segment, or is none.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct MembershipBody {
    /// The profile id.
    pub id: String,
    /// The name of the segment.
    pub segment: String,
    /// Whether the condition holds.
    pub member: bool,
    /// The single conditions of the definition.
    pub conditions: Vec<ConditionBody>,
    /// The earliest time at which the result can change without a message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_change: Option<String>,
    /// Whether the customer has more interactions, or needs more work, than an evaluation allows.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub truncated: bool,
    /// The bounds that the evaluation has reached.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub bounds: Vec<EvaluationBound>,
}

/// The result of a single condition.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ConditionBody {
    /// The place in the definition, as a JSON pointer.
    pub pointer: String,
    /// The condition.
    pub condition: Value,
    /// Whether it holds.
    pub holds: bool,
    /// Whether it decides the membership.
    pub decides: bool,
    /// The value of the customer that was compared.
    pub value: Value,
    /// The time of that value.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since: Option<String>,
    /// Whether it rests on a value that a language model has inferred.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub inferred: bool,
}

/// The measured facts about the members of a segment.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct PersonaBody {
    /// The name of the segment.
    pub segment: String,
    /// Its description.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub says: String,
    /// The number of members.
    pub total: u64,
    /// The number of members that the counts below are taken from.
    pub sample: u64,
    /// The members by preferred channel, most first.
    pub channels: Vec<CountBody>,
    /// The members by category of their orders, most first.
    pub categories: Vec<CountBody>,
    /// The members by cause of friction, most first.
    pub friction: Vec<CountBody>,
    /// The members by their last answers, such as `nps promoter`, most first.
    pub answers: Vec<CountBody>,
    /// The progress in thousandths while the node is still evaluating customers. Until then, the
    /// response is incomplete.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub building: Option<u16>,
}

/// A name with a count.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct CountBody {
    /// The name.
    pub name: String,
    /// The count.
    pub count: u64,
}
