//! A simulated clock, and short forms of messages.

mod messages;

use acquaint_experience_model::{
    Condition, Contribution, Definitions, Measure, Outcome, Question, Settings, Sum,
};
use acquaint_profile::{Day, Interaction, Timestamp};
pub(crate) use messages::{message, with_customer, with_history};
use serde_json::{Value as Json, json};

pub(crate) const HOUR: i64 = 3_600_000;
pub(crate) const DAY: i64 = 24 * HOUR;
/// The start and the noon of 29 February 2024.
pub(crate) const TODAY: i64 = 19_782 * DAY;
pub(crate) const NOW: i64 = TODAY + 12 * HOUR;

pub(crate) fn event(time: i64, name: &str) -> Interaction {
    message(time, name, json!({}))
}

pub(crate) fn order(time: i64, revenue: i64) -> Interaction {
    let products = json!([{"name": "Tent", "category": "camping"}]);
    let fields =
        json!({"order_id": time, "total": revenue, "currency": "EUR", "products": products});
    message(time, "Order Completed", fields)
}

pub(crate) fn answer(time: i64, survey: &str, score: i64) -> Interaction {
    message(time, "Survey Answered", json!({"survey": survey, "score": score}))
}

pub(crate) fn condition(when: &Json) -> Condition {
    Condition::parse(when).unwrap_or_else(|error| panic!("{when}: {error}"))
}

pub(crate) fn in_zone(name: &str) -> Definitions {
    Definitions::new(Settings::parse(&json!({"time_zone": name})).unwrap(), None, [].into())
}

/// A question about all days.
pub(crate) fn ever(name: &str) -> Question {
    Question::new(Measure::parse(name).unwrap(), Day(0), Timestamp(NOW).day(), Timestamp(NOW))
}

pub(crate) fn ask(all: &[Contribution], question: Question) -> Outcome {
    let mut sum = Sum::new(question).unwrap();
    all.iter().for_each(|one| sum.add(one));
    sum.finish()
}
