//! The worker that sends the words of customers to a language model.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The state of annotation in a workspace.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct AnnotationStatusBody {
    /// The model. Absent if annotation is off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub model: Option<String>,
    /// The time for which the next new text has waited.
    pub lag_seconds: u64,
    /// The reason why texts wait.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub problem: Option<String>,
    /// The tokens since midnight UTC.
    pub tokens_today: u64,
    /// Their limit.
    pub tokens_per_day: u64,
    /// The outcomes of new texts.
    pub counts: AnnotationCounts,
    /// The latest pass through the stored texts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub history: Option<AnnotationHistoryBody>,
}

/// The numbers of texts by their outcome.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct AnnotationCounts {
    /// The answer is stored.
    pub annotated: u64,
    /// The answer was invalid, or the endpoint refuses the text.
    pub dropped: u64,
    /// The purpose or its consent forbids the request.
    pub withheld: u64,
}

/// A pass through the stored texts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct AnnotationHistoryBody {
    /// The time of the request.
    pub requested: String,
    /// Whether it is neither complete nor cancelled.
    pub running: bool,
    /// The share of the customers that are done, from 0 to 100.
    pub percent: u32,
    /// The outcomes so far.
    pub counts: AnnotationCounts,
}

/// A selection of the stored texts that have no annotation.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AnnotationHistoryRequest {
    /// The greatest age of a text in days, at least 1. By default, any age.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub days: Option<u32>,
}

/// The volume of a pass through the stored texts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct AnnotationPreviewBody {
    /// The texts that would be sent, each in one request.
    pub texts: u64,
    /// The texts that the purpose or its consent keeps in the cluster.
    pub withheld: u64,
    /// The approximate tokens of all requests and answers.
    pub tokens: u64,
    /// The approximate duration under the configured limits, without the time of the model.
    pub seconds: u64,
    /// Whether the numbers are extrapolated from a sample, because the workspace is large.
    pub estimated: bool,
}
