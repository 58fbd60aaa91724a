//! The measures, the stage and the emotion of one customer.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Number;
use utoipa::ToSchema;

use super::CountBody;

/// The measures of a customer. A member is absent without data, or if the caller may not read its
/// data.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct CustomerMeasuresBody {
    /// The last answer on the likelihood to recommend.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nps: Option<LastScoreBody>,
    /// The last answer on satisfaction.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub csat: Option<LastScoreBody>,
    /// The last answer on effort.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ces: Option<LastScoreBody>,
    /// The time of the last survey that was sent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_asked: Option<String>,
    /// The number of orders.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub orders: Option<u64>,
    /// The lifetime value by currency, the main one first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub clv: Vec<LifetimeValueBody>,
    /// The expected orders of the next 365 days, once the forecast is fitted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<f64>)]
    pub expected_orders: Option<Number>,
    /// The days since the last order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub days_since_order: Option<u32>,
    /// The mean time between two orders.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<f64>)]
    pub mean_gap_days: Option<Number>,
    /// The time of the last order plus that gap.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_order_at: Option<String>,
    /// Recency, frequency and value, each a digit from 1 to 5.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rfm: Option<String>,
    /// The categories of orders, most frequent first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub categories: Vec<CountBody>,
    /// The channel that was used most in 90 days.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub preferred_channel: Option<String>,
    /// `open_cases`, `waiting_cases`, `open_promises`, `overdue_promises`, `contacts_7d`,
    /// `contacts_30d` and `invites`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub counts: BTreeMap<String, u64>,
    /// The friction of 30 days.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub friction: Option<PointsBody>,
    /// The bad experiences of 90 days.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bad_experiences: Option<Vec<BadExperienceBody>>,
    /// The risk that the customer leaves. Absent without any signal.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub risk: Option<PointsBody>,
}

/// The last answer to a survey.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct LastScoreBody {
    /// The score.
    #[schema(value_type = Option<f64>)]
    pub score: Option<Number>,
    /// Its scale, such as `0-10`.
    pub scale: String,
    /// Its class, such as `detractor`.
    pub class: String,
    /// The time.
    pub time: String,
}

/// The lifetime value in one currency. Amounts are decimal strings.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct LifetimeValueBody {
    /// The currency.
    pub currency: String,
    /// The number of orders.
    pub orders: u64,
    /// The revenue less refunds.
    pub historic: String,
    /// The mean value of an order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub aov: Option<String>,
    /// The expected revenue of the next 365 days, once the forecast is fitted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub predicted: Option<String>,
}

/// A score with its reasons.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct PointsBody {
    /// The sum of the points, at most 100.
    pub score: u32,
    /// The reasons.
    pub reasons: Vec<PointsReasonBody>,
}

/// A reason of a score.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct PointsReasonBody {
    /// The stable name.
    pub name: String,
    /// Its points.
    pub points: u32,
    /// The reason in words.
    pub says: String,
    /// Whether it rests on a value that a language model has inferred.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub inferred: bool,
}

/// A bad experience.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct BadExperienceBody {
    /// The time.
    pub time: String,
    /// The cause.
    pub cause: String,
    /// Whether only inferred values show it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub inferred: bool,
}

/// The stage of a customer in the journey.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct StageBody {
    /// The name.
    pub name: String,
    /// The time at which it began.
    pub since: String,
}

/// The emotion of a customer. Scores are from -1 to 1.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct EmotionBody {
    /// The number of scores.
    pub n: u64,
    /// The last score.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<f64>)]
    pub last: Option<Number>,
    /// The mean.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<f64>)]
    pub mean: Option<Number>,
    /// The mean of 30 days less that of the 90 days before, if both have three scores.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<f64>)]
    pub trend: Option<Number>,
    /// The most intense score.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<f64>)]
    pub peak: Option<Number>,
    /// The last score of the same period.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<f64>)]
    pub end: Option<Number>,
    /// The mean of peak and end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<f64>)]
    pub peak_end: Option<Number>,
    /// The newest label.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub label: Option<String>,
    /// The labels with their counts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub labels: Vec<CountBody>,
    /// The number of scores that a language model has inferred, if there are any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inferred: Option<u64>,
    /// The same for the labels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inferred_labels: Option<u64>,
}
