//! The measures of a population, its journey, and the settings and the forecast behind them.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Number, Value};
use utoipa::{IntoParams, ToSchema};

use super::SegmentMemberBody;

/// The customers and the period to measure.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct PopulationQuery {
    /// Only the present members of this segment.
    pub segment: Option<String>,
    /// The first day in the time zone of the workspace, such as `2026-01-31`.
    pub from: Option<String>,
    /// The last day; by default today.
    pub to: Option<String>,
    /// The length of the period instead of `from`, such as `30d`. Without both, the period has no
    /// start; that of `retention` and `churn` has 30 days.
    pub within: Option<String>,
}

/// The parameters of a measure, and of the list of its customers.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct MeasureQuery {
    /// Only the present members of this segment.
    pub segment: Option<String>,
    /// The first day in the time zone of the workspace, such as `2026-01-31`.
    pub from: Option<String>,
    /// The last day; by default today.
    pub to: Option<String>,
    /// The length of the period instead of `from`, such as `30d`. Without both, the period has no
    /// start; that of `retention` and `churn` has 30 days.
    pub within: Option<String>,
    /// The groups: `day`, `week`, `month`, `channel`, `touchpoint`, `agent`, `nps_class`, `class`,
    /// `stage`, `cause`, `survey` or `topic`.
    pub by: Option<String>,
    /// `responses` (the default), or `customers` for the newest answer of each.
    pub basis: Option<String>,
    /// The currency of amounts; by default the most frequent one.
    pub currency: Option<String>,
    /// The scale of scores, such as `1-5`.
    pub scale: Option<String>,
    /// For the list: only the customers of the group with this key.
    pub group: Option<String>,
    /// For the list: only those of this class.
    pub class: Option<String>,
    /// For the list: the page size, 1 to 1,000, or to 10,000 with an order; by default 100.
    pub limit: Option<usize>,
    /// For the list: the `next` token of the previous page.
    pub page: Option<String>,
}

/// All measures that the caller may read.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct MeasuresBody {
    /// The measures, without groups.
    pub measures: Vec<MeasureBody>,
}

/// A measure of a population.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct MeasureBody {
    /// The name.
    pub name: String,
    /// The meaning.
    pub says: String,
    /// The unit of the value.
    pub unit: String,
    /// The first day, if the period has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// The last day.
    pub to: String,
    /// The value. Null without data.
    #[schema(value_type = Option<f64>)]
    pub value: Option<Number>,
    /// The number of answers, orders, conversations or customers that it rests on.
    pub n: u64,
    /// The number of customers that it rests on.
    pub customers: u64,
    /// The exact numerator.
    #[schema(value_type = Option<f64>)]
    pub num: Option<Number>,
    /// The denominator.
    pub den: u64,
    /// The parts of `n` by class, such as `detractor`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub classes: BTreeMap<String, u64>,
    /// The groups of `by`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub groups: Vec<MeasureGroupBody>,
    /// The currency or scale. Several are never mixed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub measured_in: Option<String>,
    /// The other currencies or scales with data.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub also_in: Vec<String>,
    /// The groups that are left out: agents with an `n` below 5, and names that a mask hides.
    pub hidden_groups: u64,
    /// The scores that are left out, because they are outside their scale.
    pub left_out: u64,
    /// Whether a limit on the groups, or on the interactions of a customer, was reached.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub truncated: bool,
    /// The progress in thousandths while the node is still evaluating customers. Until then, the
    /// response is incomplete.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub building: Option<u16>,
    /// The 95 % confidence interval of a rate or a score.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub interval: Option<IntervalBody>,
    /// The same measure in as many months or days before, if the period has a first day.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub previous: Option<PreviousBody>,
    /// The time zone of the days, such as `UTC` or `Europe/Berlin`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<String>,
    /// The differences between the period and the requested one, in words.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// The number of its terms whose value or topic a language model has inferred, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inferred: Option<u64>,
}

/// A confidence interval, in the unit of its measure.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct IntervalBody {
    /// The lower end.
    #[schema(value_type = f64)]
    pub low: Number,
    /// The upper end.
    #[schema(value_type = f64)]
    pub high: Number,
}

/// A measure in the period before the requested one, in the same currency or scale.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct PreviousBody {
    /// The first day.
    pub from: String,
    /// The last day.
    pub to: String,
    /// The value. Null without data.
    #[schema(value_type = Option<f64>)]
    pub value: Option<Number>,
    /// The number of answers, orders, conversations or customers that it rests on.
    pub n: u64,
    /// The 95 % confidence interval of a rate or a score.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub interval: Option<IntervalBody>,
}

/// A measure of one group.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct MeasureGroupBody {
    /// The day, channel, touchpoint or other value that the group shares.
    pub key: String,
    /// The value. Null without data.
    #[schema(value_type = Option<f64>)]
    pub value: Option<Number>,
    /// The number of answers, orders, conversations or customers that it rests on.
    pub n: u64,
    /// The number of customers that it rests on.
    pub customers: u64,
    /// The exact numerator.
    #[schema(value_type = Option<f64>)]
    pub num: Option<Number>,
    /// The denominator.
    pub den: u64,
    /// The parts of `n` by class, such as `detractor`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub classes: BTreeMap<String, u64>,
    /// The 95 % confidence interval of a rate or a score.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub interval: Option<IntervalBody>,
    /// The number of its terms whose value or topic a language model has inferred, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inferred: Option<u64>,
}

/// The journey of a population.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct JourneyBody {
    /// The stages in their order: the measure `stages` by `stage`.
    pub stages: Vec<JourneyStageBody>,
    /// The steps between stages: the measure `transitions` by `stage`, with keys `from>to`.
    pub transitions: Vec<JourneyStepBody>,
    /// The touchpoints, worst first: by their friction events and detractors for a touch.
    pub touchpoints: Vec<TouchpointBody>,
    /// The progress in thousandths while the node is still evaluating customers. Until then, the
    /// response is incomplete.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub building: Option<u16>,
    /// The differences between the period and the requested one, in words.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
}

/// A stage of the journey.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct JourneyStageBody {
    /// The name.
    pub name: String,
    /// The customers in it.
    pub customers: u64,
}

/// The steps from one stage to another.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct JourneyStepBody {
    /// The earlier stage.
    pub from: String,
    /// The later stage.
    pub to: String,
    /// The number of steps.
    pub count: u64,
}

/// A touchpoint of the journey.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct TouchpointBody {
    /// The name.
    pub name: String,
    /// Whether the settings mark it as decisive.
    pub moment_of_truth: bool,
    /// Its groups in the measures `touches`, `friction`, `drop_offs`, `nps`, `csat`, `ces` and
    /// `peak_end`, as far as it has data.
    pub measures: BTreeMap<String, MeasureGroupBody>,
}

/// The recent comments of dissatisfied customers.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct CommentsBody {
    /// Up to 20 comments, newest first.
    pub comments: Vec<CommentBody>,
    /// The progress in thousandths while the node is still evaluating customers. Until then, the
    /// response is incomplete.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub building: Option<u16>,
    /// The differences between the period and the requested one, in words.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
}

/// The text of a negative answer.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct CommentBody {
    /// The customer.
    pub customer: SegmentMemberBody,
    /// The time.
    pub time: String,
    /// The survey.
    pub survey: String,
    /// The score.
    #[schema(value_type = Option<f64>)]
    pub score: Option<Number>,
    /// The text.
    pub text: String,
    /// The touchpoint.
    pub touchpoint: String,
}

/// The stages, touchpoints, points and thresholds. A missing member has its default.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(value_type = Object)]
pub struct ExperienceSettings(pub serde_json::Value);

/// The settings and the forecast of a workspace.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExperienceBody {
    /// The stages, touchpoints, points and thresholds, with their defaults.
    pub settings: Value,
    /// The forecast, once it is fitted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forecast: Option<ForecastBody>,
}

/// The orders to which the forecast is fitted.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ForecastRequest {
    /// The last day; by default that of the last order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<String>,
    /// The last days, on which a fit to the earlier ones is tested; by default half of all, and at
    /// most 365.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub holdout_days: Option<u32>,
}

/// A fitted BG/NBD model of orders.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ForecastBody {
    /// The parameters `r`, `alpha`, `a` and `b`, for times in weeks.
    #[schema(value_type = BTreeMap<String, f64>)]
    pub parameters: BTreeMap<String, Number>,
    /// The customers with an order.
    pub customers: u64,
    /// The last day.
    pub until: String,
    /// The test, if there were enough orders for one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub holdout: Option<HoldoutBody>,
    /// The parameters that have reached a bound of the fit.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub at_bounds: Vec<String>,
    /// The reasons to doubt the forecast, in words.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
}

/// The test of a forecast on days that its fit has not seen.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct HoldoutBody {
    /// The number of these days.
    pub days: u32,
    /// The customers with an order before them.
    pub customers: u64,
    /// The parameters of the fit to the earlier days.
    #[schema(value_type = BTreeMap<String, f64>)]
    pub parameters: BTreeMap<String, Number>,
    /// The mean absolute error of the orders of a customer.
    #[schema(value_type = Option<f64>)]
    pub mae: Option<Number>,
    /// The predicted orders of all customers.
    #[schema(value_type = Option<f64>)]
    pub predicted: Option<Number>,
    /// Their real orders.
    pub actual: u64,
}
