//! The measures of a customer in words.

use super::Type::{self, Flag, Number, Text, Time};

/// The name of a measure, its words and its type. The words of a flag follow "who", and begin with
/// a verb that takes "not". The others follow "whose".
type Measure = (&'static str, &'static str, Type);

/// The measures under the headings of their selection.
pub(crate) const TOPICS: [(&str, &[Measure]); 5] = [
    ("Orders", ORDERS),
    ("Surveys", SURVEYS),
    ("Service", SERVICE),
    ("Feelings", FEELINGS),
    ("Visits", VISITS),
];

const ORDERS: &[Measure] = &[
    ("orders", "number of orders", Number),
    ("purchases", "number of orders, or else of payments", Number),
    ("days_since_purchase", "number of days since the last order or payment", Number),
    ("clv", "lifetime value", Number),
    ("aov", "average order value", Number),
    ("clv.predicted", "expected value in the next year", Number),
    ("expected_orders", "expected number of orders in the next year", Number),
    ("days_since_order", "number of days since the last order", Number),
    ("days_since_first_order", "number of days since the first order", Number),
    ("days_since_anniversary", "number of days since the anniversary of the first order", Number),
    ("mean_gap", "average number of days between orders", Number),
    ("next_order_at", "next expected order", Time),
    ("preferred_category", "favorite category", Text),
    ("rfm.recency", "grade for recent orders (1 to 5)", Number),
    ("rfm.frequency", "grade for frequent orders (1 to 5)", Number),
    ("rfm.monetary", "grade for spending (1 to 5)", Number),
    ("rfm", "code of the three grades", Text),
    ("cart_abandoned", "have abandoned a cart", Flag),
    ("undelivered_parcels", "number of parcels on their way", Number),
    ("running_subscriptions", "number of running subscriptions", Number),
    ("paused_subscriptions", "number of paused subscriptions", Number),
    ("running_plans", "plan of a running subscription", Text),
    ("cancelled", "have cancelled their last subscription", Flag),
];

const SURVEYS: &[Measure] = &[
    ("nps.last", "last NPS score", Number),
    ("nps.class", "last NPS answer", Text),
    ("csat.last", "last satisfaction score", Number),
    ("csat.class", "last satisfaction answer", Text),
    ("ces.last", "last effort score", Number),
    ("ces.class", "last effort answer", Text),
    ("last_asked", "last invitation to a survey", Time),
    ("unanswered_detractor", "are unanswered detractors", Flag),
    ("advocate", "are advocates", Flag),
    ("invites", "number of invitations to others", Number),
];

const SERVICE: &[Measure] = &[
    ("open_cases", "number of open tickets", Number),
    ("waiting_cases", "number of unanswered cases", Number),
    ("open_promises", "number of open promises", Number),
    ("overdue_promises", "number of overdue promises", Number),
    ("contacts_7d", "number of new cases in 7 days", Number),
    ("contacts_30d", "number of new cases in 30 days", Number),
    ("topics", "topic in the last 30 days", Text),
];

const FEELINGS: &[Measure] = &[
    ("risk", "risk of leaving (0 to 100)", Number),
    ("friction", "score of recent problems (0 to 100)", Number),
    ("bad_experiences", "number of bad experiences in 90 days", Number),
    ("leaving", "have spoken of leaving", Flag),
    ("emotion.label", "last emotion", Text),
    ("emotion.last", "last sentiment (-1 to 1)", Number),
    ("emotion.mean", "average sentiment (-1 to 1)", Number),
    ("emotion.trend", "recent change of sentiment", Number),
    ("emotion.peak", "strongest sentiment in 90 days (-1 to 1)", Number),
    ("emotion.peak_end", "average of the strongest and the last sentiment", Number),
];

const VISITS: &[Measure] = &[
    ("days_since_seen", "number of days since the last visit", Number),
    ("days_since_first_seen", "number of days since the first contact", Number),
    ("preferred_channel", "favorite channel", Text),
];

fn find(name: &str) -> Option<&'static Measure> {
    let name = if name == "clv.historic" { "clv" } else { name };
    TOPICS.iter().flat_map(|(_, measures)| *measures).find(|(known, ..)| *known == name)
}

pub(crate) fn label(name: &str) -> Option<&'static str> {
    find(name).map(|(_, words, _)| *words)
}

pub(super) fn type_of(name: &str) -> Type {
    find(name).map_or(Type::Any, |(.., compared)| *compared)
}

/// Whether it can be limited to a currency.
pub(super) fn is_amount(name: &str) -> bool {
    name == "aov" || name.starts_with("clv")
}
