//! The corrections for a ticket, a subscription or an order whose row has another state than the
//! last imported step.
//!
//! The import marks the message that has the state of its row, and names the aspects for which its
//! table has columns. A correction follows the last imported step by a millisecond, unless the row
//! has the time of its last change. So what other sources have reported since then still holds.

use std::cmp::Reverse;

use acquaint_api::imports::{Aspect, RowState, STATE_MEMBER};
use acquaint_api::tracking::Message;
use acquaint_profile::reading::{AMOUNTS, Aliases, ID_SYSTEM, OrderStep, Reading};
use acquaint_profile::{Interaction, Money, Timestamp, Value};
use serde_json::{Map, Value as Json, json};

use super::{correction_id, is_correction_for};

/// The events with which a row begins its thing.
const STARTS: [&str; 3] = ["Ticket Opened", "Subscription Started", "Order Completed"];
/// The properties by which a step names its thing.
const NAMING: [&str; 5] = ["ticket_id", "subscription_id", "plan", "order_id", ID_SYSTEM];
/// The members of the context that a correction takes from its row.
const OF_CUSTOMER: [&str; 4] = ["externalIds", "traits", "channel", STATE_MEMBER];
/// The time by which earlier corrections can have passed the last change of their row.
const DRIFT_MS: i64 = 1_000;

/// The value of an aspect. Of two steps at one time, the story takes the greater one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum State {
    Open,
    Solved,
    WaitsForUs,
    WaitsForCustomer,
    Running,
    Paused,
    Terminated,
    Ended,
    Placed,
    Unpaid,
    Paid,
    Cancelled,
    Total(Money),
    RefundedPart(Reverse<Money>),
    RefundedWhole,
}

const NOT_REFUNDED: State = State::RefundedPart(Reverse(Money(0)));

impl State {
    fn of(aspect: Aspect, step: &Interaction) -> Option<Self> {
        let text = |name: &str| step.properties.get(name).and_then(Value::as_str);
        Some(match (aspect, step.tracked_event()?) {
            (Aspect::Ticket, "Ticket Opened" | "Ticket Reopened") => Self::Open,
            (Aspect::Ticket, "Ticket Solved") => Self::Solved,
            (Aspect::Wait, "Ticket Opened") => Self::WaitsForUs,
            (Aspect::Wait, "Ticket Reopened") if text("from").is_some() => Self::WaitsForUs,
            (Aspect::Wait, "Ticket Updated") if text("status") == Some(RowState::WAITING) => {
                Self::WaitsForCustomer
            }
            (Aspect::Subscription, "Subscription Started" | "Subscription Resumed") => {
                Self::Running
            }
            (Aspect::Subscription, "Subscription Paused") => Self::Paused,
            (Aspect::Subscription, "Subscription Cancelled") => Self::Terminated,
            (Aspect::Subscription, "Subscription Ended") => Self::Ended,
            (Aspect::Status, "Order Completed") => Self::of_placement(step),
            (Aspect::Status, "Order Pending") => Self::Unpaid,
            (Aspect::Status, "Order Paid") => Self::Paid,
            (Aspect::Status, "Order Cancelled") => Self::Cancelled,
            (Aspect::Items, _) if !step.properties.contains_key("products") => return None,
            (Aspect::Total | Aspect::Items, "Order Completed" | "Order Updated") => {
                let total = AMOUNTS.iter().find_map(|name| step.properties.get(*name))?;
                // With a negative total, the row is a refund.
                Self::Total(Money::parse(total).filter(|total| total.0 >= 0)?)
            }
            (Aspect::Refunds, "Order Refunded") => {
                let amount = step.properties.get("refund_amount").and_then(Money::parse);
                match (text("refund_id")?, amount) {
                    ("part", Some(amount)) => Self::RefundedPart(Reverse(amount)),
                    ("whole", None) => Self::RefundedWhole,
                    _ => return None,
                }
            }
            _ => return None,
        })
    }

    fn of_placement(order: &Interaction) -> Self {
        let aliases = Aliases::default();
        match Reading::of(order, &aliases).status_entry().map(|entry| entry.step) {
            None => Self::Placed,
            Some(OrderStep::Unpaid) => Self::Unpaid,
            Some(OrderStep::Void) => Self::Cancelled,
            Some(_) => Self::Paid,
        }
    }

    /// Whether both have the same effect. An order without a known status counts as a paid one.
    fn agrees(self, other: Self) -> bool {
        let counts = |state: Self| matches!(state, Self::Placed | Self::Paid);
        self == other || counts(self) && counts(other)
    }

    /// The events that lead from `last` to this state, without the properties that name the thing.
    fn events(self, last: Self, own: &Interaction) -> Vec<(&'static str, Json)> {
        let refund = |id: &str, amount: Money| {
            let units = amount.0 as f64 / 1e6;
            ("Order Refunded", json!({"refund_id": id, "refund_amount": units}))
        };
        vec![match self {
            Self::Open => ("Ticket Reopened", json!({})),
            Self::Solved => ("Ticket Solved", json!({"first_response": "unknown"})),
            Self::WaitsForUs => ("Ticket Reopened", json!({"from": "customer"})),
            Self::WaitsForCustomer => ("Ticket Updated", json!({"status": RowState::WAITING})),
            Self::Running => ("Subscription Resumed", json!({})),
            Self::Paused => ("Subscription Paused", json!({})),
            Self::Terminated => ("Subscription Cancelled", json!({})),
            Self::Ended => ("Subscription Ended", json!({})),
            Self::Placed | Self::Paid => ("Order Paid", json!({})),
            Self::Unpaid => ("Order Pending", json!({})),
            Self::Cancelled => ("Order Cancelled", json!({})),
            Self::Total(_) => {
                let names = [AMOUNTS, &["currency", "products"]].concat();
                ("Order Updated", Json::Object(properties(own, &names)))
            }
            Self::RefundedPart(Reverse(amount)) if last == Self::RefundedWhole => {
                return vec![refund("whole", Money(0)), refund("part", amount)];
            }
            Self::RefundedPart(Reverse(amount)) => refund("part", amount),
            Self::RefundedWhole => ("Order Refunded", json!({"refund_id": "whole"})),
        }]
    }
}

/// The messages to send for a row that is stored as `own`.
pub(super) fn corrections(
    row: &Message,
    own: &Interaction,
    stored: &[Interaction],
) -> Vec<Message> {
    let mark = row.context.get(STATE_MEMBER).cloned();
    let Some(mark) = mark.and_then(|mark| serde_json::from_value::<RowState>(mark).ok()) else {
        return Vec::new();
    };
    let updated = mark.updated.and_then(|text| Timestamp::parse_rfc3339(&text).ok());
    let steps = steps_of_table(own, stored);
    let mut messages = Vec::new();
    for aspect in mark.of {
        // An order that has the mark of its refunds has none.
        let unstated = (aspect == Aspect::Refunds).then_some(NOT_REFUNDED);
        let Some(state) = State::of(aspect, own).or(unstated) else { continue };
        let stated = steps.iter().filter_map(|step| Some((State::of(aspect, step)?, *step)));
        let Some((last_state, last)) = stated.max_by_key(|(state, step)| (step.time, *state))
        else {
            continue;
        };
        if state.agrees(last_state) {
            let standing = steps.iter().filter(|step| step.time == last.time);
            let standing = standing.filter(|step| is_correction_for(own, step));
            messages.extend(standing.map(|step| repetition(row, step)));
            continue;
        }
        // The file is older than the one that has the last step.
        if updated.is_some_and(|updated| updated.0 + DRIFT_MS < last.time.0) {
            continue;
        }
        let next = Timestamp(last.time.0 + 1);
        let time = updated.map_or(next, |updated| updated.max(next));
        for (part, (event, details)) in state.events(last_state, own).into_iter().enumerate() {
            let mut all = properties(own, &NAMING);
            all.extend(details.as_object().cloned().unwrap_or_default());
            let id = correction_id(own, last, &format!("{state:?} {part}"));
            messages.push(step_message(row, id, event, time, all));
        }
    }
    messages
}

/// The steps that exports of the row's table have stated on its thing.
fn steps_of_table<'a>(own: &Interaction, stored: &'a [Interaction]) -> Vec<&'a Interaction> {
    let starts = Vec::from_iter(stored.iter().filter(|one| is_start(one)));
    // A start at another time is another thing under the id: a renewal, or a plan taken again.
    let dated = || starts.iter().filter(|one| is_dated_start(one)).map(|one| one.time);
    let from = dated().filter(|time| *time <= own.time).max();
    let until = dated().filter(|time| *time > own.time).min();
    let is_in_period = |time: Timestamp| from <= Some(time) && until.is_none_or(|end| time < end);
    // A step without the mark is one of a log, unless it has come with its start.
    let is_of_table = |step: &Interaction| {
        let runs = step.import_runs();
        let is_beside = |start: &&Interaction| {
            start.time == step.time || start.import_runs().iter().any(|run| runs.contains(run))
        };
        step.message_id == own.message_id
            || step.context.contains_key(STATE_MEMBER)
            || starts.iter().any(is_beside)
    };
    stored.iter().filter(|step| is_in_period(step.time) && is_of_table(step)).collect()
}

fn is_start(step: &Interaction) -> bool {
    step.tracked_event().is_some_and(|event| STARTS.contains(&event))
}

/// Whether a step begins a thing at a time of its own. Earlier steps belong to another thing.
pub(super) fn is_dated_start(step: &Interaction) -> bool {
    is_start(step) && step.time != step.received
}

fn properties(step: &Interaction, names: &[&str]) -> Map<String, Json> {
    let wanted = step.properties.iter().filter(|(name, _)| names.contains(&name.as_str()));
    wanted.map(|(name, value)| (name.clone(), value.to_json())).collect()
}

/// A stored correction as a message.
fn repetition(row: &Message, stored: &Interaction) -> Message {
    let all = stored.properties.iter().map(|(name, value)| (name.clone(), value.to_json()));
    let event = stored.tracked_event().unwrap_or_default();
    step_message(row, stored.message_id.to_string(), event, stored.time, all.collect())
}

/// An event of the row's customer. It repeats none of the row's traits and consents.
fn step_message(
    row: &Message,
    id: String,
    event: &str,
    time: Timestamp,
    properties: Map<String, Json>,
) -> Message {
    let mut message = Message {
        message_id: Some(id),
        event: Some(event.to_owned()),
        timestamp: Some(time.to_string()),
        original_timestamp: None,
        sent_at: None,
        properties,
        notes: Vec::new(),
        ..row.clone()
    };
    message.traits.retain(|name, _| ["email", "phone"].contains(&name.as_str()));
    message.context.retain(|name, _| OF_CUSTOMER.contains(&name.as_str()));
    message
}
