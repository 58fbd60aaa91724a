//! The measures of a customer that a condition can name.

use acquaint_profile::reading::Data;

use super::comparison::Type::{self, Flag, Number, Text, Time};
use crate::settings::MeasuredSurvey;

const ORDERS: &[Data] = &[Data::Orders];
const PURCHASES: &[Data] = &[Data::Orders, Data::Interactions];
const PRODUCTS: &[Data] = &[Data::Orders, Data::Interactions, Data::Texts];
const SURVEYS: &[Data] = &[Data::Surveys];
const FOLLOW_UPS: &[Data] = &[Data::Surveys, Data::Interactions];
const SENTIMENT: &[Data] = &[Data::Sentiment, Data::Interactions];
const LABELS: &[Data] = &[Data::Sentiment, Data::Interactions, Data::Texts];
const ACTIVITY: &[Data] = &[Data::Activity];
const EVENTS: &[Data] = &[Data::Interactions];

/// A measure of a customer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Named {
    Last(MeasuredSurvey),
    Class(MeasuredSurvey),
    LastAsked,
    Orders,
    Purchases,
    DaysSincePurchase,
    Aov,
    ClvHistoric,
    ClvPredicted,
    ExpectedOrders,
    MeanGap,
    NextOrderAt,
    DaysSinceOrder,
    DaysSinceFirstOrder,
    DaysSinceAnniversary,
    DaysSinceSeen,
    DaysSinceFirstSeen,
    Rfm,
    RfmClass(usize),
    PreferredCategory,
    PreferredChannel,
    CartAbandoned,
    OpenCases,
    WaitingCases,
    UndeliveredParcels,
    RunningSubscriptions,
    PausedSubscriptions,
    RunningPlans,
    Cancelled,
    Advocate,
    UnansweredDetractor,
    OpenPromises,
    OverduePromises,
    Contacts(u32),
    Invites,
    EmotionLast,
    EmotionMean,
    EmotionTrend,
    EmotionPeak,
    EmotionPeakEnd,
    EmotionLabel,
    Friction,
    BadExperiences,
    Risk,
    Leaving,
    Topics,
}

/// The name of each measure, the data that it reads, and the type of its value.
pub(super) static NAMED: &[(&str, &[Data], Type, Named)] = &[
    ("nps.last", SURVEYS, Number, Named::Last(MeasuredSurvey::Nps)),
    ("nps.class", SURVEYS, Text, Named::Class(MeasuredSurvey::Nps)),
    ("csat.last", SURVEYS, Number, Named::Last(MeasuredSurvey::Csat)),
    ("csat.class", SURVEYS, Text, Named::Class(MeasuredSurvey::Csat)),
    ("ces.last", SURVEYS, Number, Named::Last(MeasuredSurvey::Ces)),
    ("ces.class", SURVEYS, Text, Named::Class(MeasuredSurvey::Ces)),
    ("last_asked", EVENTS, Time, Named::LastAsked),
    ("orders", ORDERS, Number, Named::Orders),
    ("purchases", PURCHASES, Number, Named::Purchases),
    ("days_since_purchase", PURCHASES, Number, Named::DaysSincePurchase),
    ("aov", ORDERS, Number, Named::Aov),
    ("clv", ORDERS, Number, Named::ClvHistoric),
    ("clv.historic", ORDERS, Number, Named::ClvHistoric),
    ("clv.predicted", ORDERS, Number, Named::ClvPredicted),
    ("expected_orders", ORDERS, Number, Named::ExpectedOrders),
    ("mean_gap", ORDERS, Number, Named::MeanGap),
    ("next_order_at", ORDERS, Time, Named::NextOrderAt),
    ("days_since_order", ORDERS, Number, Named::DaysSinceOrder),
    ("days_since_first_order", ORDERS, Number, Named::DaysSinceFirstOrder),
    ("days_since_anniversary", ORDERS, Number, Named::DaysSinceAnniversary),
    ("days_since_seen", ACTIVITY, Number, Named::DaysSinceSeen),
    ("days_since_first_seen", ACTIVITY, Number, Named::DaysSinceFirstSeen),
    ("rfm", ORDERS, Text, Named::Rfm),
    ("rfm.recency", ORDERS, Number, Named::RfmClass(0)),
    ("rfm.frequency", ORDERS, Number, Named::RfmClass(1)),
    ("rfm.monetary", ORDERS, Number, Named::RfmClass(2)),
    ("preferred_category", PRODUCTS, Text, Named::PreferredCategory),
    ("preferred_channel", EVENTS, Text, Named::PreferredChannel),
    ("cart_abandoned", EVENTS, Flag, Named::CartAbandoned),
    ("open_cases", EVENTS, Number, Named::OpenCases),
    ("waiting_cases", EVENTS, Number, Named::WaitingCases),
    ("undelivered_parcels", PRODUCTS, Number, Named::UndeliveredParcels),
    ("running_subscriptions", PURCHASES, Number, Named::RunningSubscriptions),
    ("paused_subscriptions", PURCHASES, Number, Named::PausedSubscriptions),
    ("running_plans", PRODUCTS, Text, Named::RunningPlans),
    ("cancelled", PURCHASES, Flag, Named::Cancelled),
    ("advocate", Data::EXPERIENCE, Flag, Named::Advocate),
    ("unanswered_detractor", FOLLOW_UPS, Flag, Named::UnansweredDetractor),
    ("open_promises", EVENTS, Number, Named::OpenPromises),
    ("overdue_promises", EVENTS, Number, Named::OverduePromises),
    ("contacts_7d", EVENTS, Number, Named::Contacts(7)),
    ("contacts_30d", EVENTS, Number, Named::Contacts(30)),
    ("invites", EVENTS, Number, Named::Invites),
    ("emotion.last", SENTIMENT, Number, Named::EmotionLast),
    ("emotion.mean", SENTIMENT, Number, Named::EmotionMean),
    ("emotion.trend", SENTIMENT, Number, Named::EmotionTrend),
    ("emotion.peak", SENTIMENT, Number, Named::EmotionPeak),
    ("emotion.peak_end", SENTIMENT, Number, Named::EmotionPeakEnd),
    ("emotion.label", LABELS, Text, Named::EmotionLabel),
    ("friction", Data::EXPERIENCE, Number, Named::Friction),
    ("bad_experiences", Data::EXPERIENCE, Number, Named::BadExperiences),
    ("risk", Data::EXPERIENCE, Number, Named::Risk),
    ("leaving", Data::EXPERIENCE, Flag, Named::Leaving),
    ("topics", &[Data::Surveys, Data::Interactions, Data::Texts], Text, Named::Topics),
];

/// The measures whose values are texts, each with its name and its data.
pub(crate) fn text_measures() -> impl Iterator<Item = (&'static str, &'static [Data], Named)> {
    let texts = NAMED.iter().filter(|(_, _, values, _)| *values == Text);
    texts.map(|(name, data, _, measure)| (*name, *data, *measure))
}

/// The names of the measures that a condition can compare.
pub fn customer_measures() -> impl Iterator<Item = &'static str> {
    NAMED.iter().map(|(name, ..)| *name)
}
