//! The measures of a customer by their names in conditions.

use acquaint_profile::reading::MatterKind::{Promise, Ticket};
use acquaint_profile::{Money, Timestamp};

use self::Formula::{Age, Amount, Class, Count, Decimal, Flag, Last, Predicted, Text, Time};
use crate::customer::Survey;
use crate::{Data, Moment, Number, Worth};

const ORDERS: &[Data] = &[Data::Orders];
const PRODUCTS: &[Data] = &[Data::Orders, Data::Interactions, Data::Texts];
const SURVEYS: &[Data] = &[Data::Surveys];
const SENTIMENT: &[Data] = &[Data::Sentiment, Data::Interactions];
const LABELS: &[Data] = &[Data::Sentiment, Data::Interactions, Data::Texts];
const ACTIVITY: &[Data] = &[Data::Activity];
const EVENTS: &[Data] = &[Data::Interactions];

/// The computation of a measure, by the type of its value.
#[derive(Clone, Copy)]
pub(crate) enum Formula {
    Count(fn(&Moment<'_>) -> usize),
    Decimal(fn(&Moment<'_>) -> Option<Number>),
    /// The UTC days since a time.
    Age(fn(&Moment<'_>) -> Option<Timestamp>),
    Amount(fn(&Worth) -> Option<Money>),
    /// The predicted value, which unlike other amounts changes each day.
    Predicted,
    Last(Survey),
    Class(Survey),
    Text(fn(&Moment<'_>) -> Option<String>),
    Time(fn(&Moment<'_>) -> Option<Timestamp>),
    Flag(fn(&Moment<'_>) -> bool),
}

/// The name of each measure, the data that it reads, and its formula.
pub(crate) static NAMED: &[(&str, &[Data], Formula)] = &[
    ("nps.last", SURVEYS, Last(Survey::Nps)),
    ("nps.class", SURVEYS, Class(Survey::Nps)),
    ("csat.last", SURVEYS, Last(Survey::Csat)),
    ("csat.class", SURVEYS, Class(Survey::Csat)),
    ("ces.last", SURVEYS, Last(Survey::Ces)),
    ("ces.class", SURVEYS, Class(Survey::Ces)),
    ("last_asked", EVENTS, Time(|m| m.last_asked())),
    ("orders", ORDERS, Count(|m| m.orders() as usize)),
    ("aov", ORDERS, Amount(|worth| worth.aov)),
    ("clv", ORDERS, Amount(|worth| Some(worth.historic))),
    ("clv.historic", ORDERS, Amount(|worth| Some(worth.historic))),
    ("clv.predicted", ORDERS, Predicted),
    ("expected_orders", ORDERS, Decimal(|m| m.expected_orders())),
    ("mean_gap", ORDERS, Decimal(|m| m.mean_gap_days())),
    ("next_order_at", ORDERS, Time(|m| m.next_order_at())),
    ("days_since_order", ORDERS, Age(|m| m.last_order())),
    ("days_since_first_order", ORDERS, Age(|m| m.first_order())),
    ("days_since_anniversary", ORDERS, Age(|m| m.last_anniversary())),
    ("days_since_seen", ACTIVITY, Age(|m| m.last_seen())),
    ("days_since_first_seen", ACTIVITY, Age(|m| m.first_seen())),
    ("rfm", ORDERS, Text(|m| Some(m.rfm()?.map(|class| class.to_string()).concat()))),
    ("rfm.recency", ORDERS, Decimal(|m| Some(Number::whole(m.rfm()?[0])))),
    ("rfm.frequency", ORDERS, Decimal(|m| Some(Number::whole(m.rfm()?[1])))),
    ("rfm.monetary", ORDERS, Decimal(|m| Some(Number::whole(m.rfm()?[2])))),
    ("preferred_category", PRODUCTS, Text(|m| Some(m.categories().into_iter().next()?.0))),
    ("preferred_channel", EVENTS, Text(|m| Some(m.channels().into_iter().next()?.0))),
    ("cart_abandoned", EVENTS, Flag(|m| m.has_abandoned_cart())),
    ("open_cases", EVENTS, Count(|m| m.open(Ticket).count())),
    ("open_promises", EVENTS, Count(|m| m.open(Promise).count())),
    ("overdue_promises", EVENTS, Count(|m| m.overdue_promises())),
    ("contacts_7d", EVENTS, Count(|m| m.contacts(7))),
    ("contacts_30d", EVENTS, Count(|m| m.contacts(30))),
    ("invites", EVENTS, Count(|m| m.events("invite_sent", None).len())),
    ("emotion.last", SENTIMENT, Decimal(|m| m.emotion().last)),
    ("emotion.mean", SENTIMENT, Decimal(|m| m.emotion().mean)),
    ("emotion.trend", SENTIMENT, Decimal(|m| m.trend())),
    ("emotion.peak", SENTIMENT, Decimal(|m| m.emotion().peak)),
    ("emotion.peak_end", SENTIMENT, Decimal(|m| m.emotion().peak_end)),
    ("emotion.label", LABELS, Text(|m| m.emotion().label)),
    ("friction", Data::EXPERIENCE, Count(|m| m.friction().score as usize)),
    ("bad_experiences", Data::EXPERIENCE, Count(|m| m.bad_experiences().len())),
    ("risk", Data::EXPERIENCE, Count(|m| m.risk().score as usize)),
];

/// The names of the measures that a condition can compare.
pub fn customer_measures() -> impl Iterator<Item = &'static str> {
    NAMED.iter().map(|(name, ..)| *name)
}
