//! The aggregated parts of a profile.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::Thousandths;

/// A first and a last time, RFC 3339.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SpanBody {
    /// The first time.
    pub first: String,
    /// The last time.
    pub last: String,
}

/// The first and last interaction of a customer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SeenBody {
    /// The time of the first interaction, RFC 3339.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first: Option<String>,
    /// The time of the last act of the customer, RFC 3339.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last: Option<String>,
    /// The first and last time by channel.
    pub by_channel: BTreeMap<String, SpanBody>,
    /// The number of interactions.
    pub interactions: u64,
}

/// The orders and refunds in one currency. Amounts are decimal strings, so that clients do not
/// round them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct MoneyBody {
    /// The number of orders.
    pub orders: u64,
    /// The total of the orders, such as `129.90`.
    pub revenue: String,
    /// The number of refunds.
    pub refunds: u64,
    /// The total of the refunds.
    pub refunded: String,
    /// The number of further orders that do not count, because the orders of other sources count.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub claimed: u64,
    /// The number of cancelled orders, which are in no other figure.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub cancelled: u64,
}

fn is_zero(count: &u64) -> bool {
    *count == 0
}

/// The answers to a survey.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SurveyBody {
    /// The number of answers.
    pub count: u64,
    /// The mean, rounded to a thousandth.
    #[schema(value_type = f64)]
    pub mean: Thousandths,
    /// The lowest score.
    #[schema(value_type = f64)]
    pub min: Thousandths,
    /// The highest score.
    #[schema(value_type = f64)]
    pub max: Thousandths,
    /// The latest score.
    #[schema(value_type = f64)]
    pub last: Thousandths,
    /// The time of the latest answer, RFC 3339.
    pub last_time: String,
}

/// A measurement of the sentiment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SentimentPoint {
    /// The score, from -1 to 1.
    #[schema(value_type = f64)]
    pub score: Thousandths,
    /// The time, RFC 3339.
    pub time: String,
    /// The id of the message with the measurement.
    pub message_id: String,
}

/// The sentiment of a customer, from -1 to 1.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SentimentBody {
    /// The number of measurements.
    pub count: u64,
    /// The mean, rounded to a thousandth.
    #[schema(value_type = f64)]
    pub mean: Thousandths,
    /// The most negative measurement.
    pub most_negative: SentimentPoint,
    /// The most positive measurement.
    pub most_positive: SentimentPoint,
    /// The latest measurement.
    pub last: SentimentPoint,
}

/// The days with a visit, in the time zone of the workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ActiveDaysBody {
    /// The number of days.
    pub count: u64,
    /// The first day, such as `2026-01-31`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first: Option<String>,
    /// The last day.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last: Option<String>,
}
