//! One order from the rows of its items.
//!
//! - The values of the order may be in one of its rows, or in all.
//! - Without a total of its own, it has the sum of its items, less the discounts.
//! - A refund, a cancellation, the shipping and the delivery are further events.
//! - The status is newer than the dates beside it.

use std::str::FromStr;

use acquaint_api::limits::MESSAGE_BYTES_MAX;
use jiff::Timestamp;
use serde_json::{Value, json};

use super::draft::{Draft, Members, object};
use super::item_sum;
use super::words::WORDS;

pub(crate) const ORDER_EVENT: &str = "Order Completed";
pub(crate) const REFUND_EVENT: &str = "Order Refunded";
/// The part of a message that its products can take.
const PRODUCTS_BYTES_MAX: usize = MESSAGE_BYTES_MAX / 4 * 3;
/// The properties from which a node takes the amount of an order.
pub(super) const AMOUNTS: [&str; 4] = ["revenue", "total", "value", "amount"];
/// The members in which the rows of an order must agree.
const DECISIVE: [&str; 6] = ["userId", "email", "revenue", "currency", "status", "refunded"];
/// The times of a parcel, each with its event.
const PARCEL_STEPS: [(&str, &str); 2] =
    [("shipped", "Order Shipped"), ("delivered", "Order Delivered")];
/// The statuses that a node reads as a cancellation which no parcel lifts.
const FINAL_STATUSES: [&str; 4] = ["cancelled", "canceled", "voided", "void"];

/// The effect of a row on revenue: a value of `order.outcome`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Outcome {
    Counted,
    Unpaid,
    Cancelled,
    /// The row is an order whose whole amount was paid back.
    Refunded,
    /// The row is a refund, and no order.
    Credit,
}

impl Outcome {
    pub(crate) const ALL: [Self; 5] =
        [Self::Counted, Self::Unpaid, Self::Cancelled, Self::Refunded, Self::Credit];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Counted => "counted",
            Self::Unpaid => "unpaid",
            Self::Cancelled => "cancelled",
            Self::Refunded => "refunded",
            Self::Credit => "credit",
        }
    }

    /// Adds it to the outcomes of a row.
    pub(super) fn put(self, message: &mut Members) -> Result<(), String> {
        object(object(message, "order")?, "outcome")?.insert(self.name().to_owned(), true.into());
        Ok(())
    }
}

impl FromStr for Outcome {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        Self::ALL.into_iter().find(|one| one.name().eq_ignore_ascii_case(text)).ok_or_else(|| {
            format!(
                "unknown outcome `{text}`: expected counted, unpaid, cancelled, refunded or credit; \
                 --value translates it"
            )
        })
    }
}

/// Joins the rows of one order.
pub(crate) fn join(rows: Vec<Draft>) -> Result<Draft, String> {
    let (mut order, mut products) = (Draft::default(), Vec::new());
    for mut row in rows {
        products.extend(row.message.remove("item"));
        order.remarks.append(&mut row.remarks);
        order.latest.append(&mut row.latest);
        merge(&mut order.message, row.message, &mut order.remarks)?;
    }
    let discount = order.message.get("order").and_then(|steps| steps.get("discount")).cloned();
    let properties = object(&mut order.message, "properties")?;
    if !AMOUNTS.iter().any(|name| properties.contains_key(*name))
        && let Some(sum) = item_sum::of(&products, discount.as_ref(), &mut order.remarks)?
    {
        properties.insert("revenue".to_owned(), json!(sum));
    }
    properties.extend(discount.map(|discount| ("discount".to_owned(), discount)));
    let (count, mut bytes) = (products.len(), 0);
    products.retain(|product| {
        bytes += product.to_string().len() + 1;
        bytes <= PRODUCTS_BYTES_MAX
    });
    if products.len() < count {
        let kept = products.len();
        order.remarks.push(format!("only {kept} of {count} items are listed; the total has all"));
    }
    if !products.is_empty() {
        properties.insert("products".to_owned(), products.into());
    }
    add_steps(&mut order)?;
    Ok(order)
}

fn merge(into: &mut Members, row: Members, remarks: &mut Vec<String>) -> Result<(), String> {
    for (name, value) in row {
        match (into.get_mut(&name), value) {
            (None, value) => drop(into.insert(name, value)),
            (Some(Value::Object(held)), Value::Object(more)) => merge(held, more, remarks)?,
            (Some(held), value) if is_same(held, &value) || name == "timestamp" => {}
            (Some(held), value) => {
                let text = format!("the rows of one order differ in `{name}`: {held} and {value}");
                if DECISIVE.contains(&name.as_str()) {
                    let advice = match name.as_str() {
                        "userId" | "email" => "is properties.order_id unique?",
                        _ => "a column of the item needs the target item.<name>",
                    };
                    return Err(format!("{text}; {advice}"));
                }
                // A refusal in any row holds.
                if value == false {
                    *held = value;
                }
                remarks.push(text);
            }
        }
    }
    Ok(())
}

fn is_same(one: &Value, two: &Value) -> bool {
    match (one, two) {
        (Value::String(one), Value::String(two)) => one.eq_ignore_ascii_case(two),
        (Value::Number(one), Value::Number(two)) => one.as_f64() == two.as_f64(),
        _ => one == two,
    }
}

/// The members `order.…` of an order.
struct Steps {
    members: Value,
}

impl Steps {
    fn status(&self) -> &str {
        self.members["status"].as_str().unwrap_or_default()
    }

    fn has_outcome(&self, outcome: Outcome) -> bool {
        self.members["outcome"][outcome.name()] == true
    }

    /// Whether the status or an outcome says so.
    fn is(&self, outcome: Outcome) -> bool {
        self.has_outcome(outcome) || WORDS.status(self.status()) == Some(outcome)
    }

    fn is_cancelled(&self) -> bool {
        self.members.get("cancelled").is_some() || self.is(Outcome::Cancelled)
    }

    fn refunded(&self) -> Option<f64> {
        self.members["refunded"].as_f64().map(f64::abs).filter(|amount| *amount > 0.0)
    }
}

fn add_steps(order: &mut Draft) -> Result<(), String> {
    let Some(members) = order.message.remove("order") else { return Ok(()) };
    let steps = Steps { members };
    let is_credit = steps.is(Outcome::Credit)
        || order.message.get("event").is_some_and(|event| event == REFUND_EVENT);
    let properties = object(&mut order.message, "properties")?;
    properties.extend(
        steps.members.get("status").map(|status| ("order_status".to_owned(), status.clone())),
    );
    let total = AMOUNTS.iter().find_map(|name| properties.get(*name)?.as_f64());
    let is_negative = total.is_some_and(|total| total < 0.0);
    // The status of a refund is not that of the order which it names.
    if (is_credit || is_negative) && (steps.is_cancelled() || steps.is(Outcome::Unpaid)) {
        return Err("the row is a refund that is not paid; --skip leaves such rows out".to_owned());
    }
    if is_credit {
        properties.extend(steps.refunded().map(|sum| ("refund_amount".to_owned(), sum.into())));
        order.message.insert("event".to_owned(), REFUND_EVENT.into());
    }
    if is_credit || is_negative {
        return Ok(());
    }
    add_steps_of_purchase(order, &steps, total)
}

fn add_steps_of_purchase(
    order: &mut Draft,
    steps: &Steps,
    total: Option<f64>,
) -> Result<(), String> {
    let properties = object(&mut order.message, "properties")?;
    let id = properties.get("order_id").cloned();
    if steps.has_outcome(Outcome::Cancelled) || steps.is_cancelled() && id.is_none() {
        properties.insert("payment_status".to_owned(), "cancelled".into());
    } else if steps.has_outcome(Outcome::Unpaid) {
        properties.insert("payment_status".to_owned(), "unpaid".into());
    }
    let refunded = steps.refunded();
    let is_refunded = refunded.is_some() || steps.is(Outcome::Refunded);
    let Some(id) = id else {
        if is_refunded && !steps.is_cancelled() {
            let currency = properties.get("currency");
            let refund = json!({"refund_amount": refunded.or(total), "currency": currency});
            order.add_event(REFUND_EVENT, None, refund);
        }
        return Ok(());
    };
    for (step, event) in PARCEL_STEPS {
        if let time @ Some(_) = steps.members.get(step).filter(|time| instant(time).is_some()) {
            order.add_event(event, time, json!({"order_id": id}));
        }
    }
    if is_refunded {
        // A file has the sum of all refunds. By its id, that of a later file takes its place.
        let refund = match refunded.filter(|amount| total.is_none_or(|total| *amount < total)) {
            Some(amount) => json!({"order_id": id, "refund_id": "part", "refund_amount": amount}),
            None => json!({"order_id": id, "refund_id": "whole"}),
        };
        order.add_event(REFUND_EVENT, None, refund);
    }
    if steps.is_cancelled() {
        add_cancellation(order, steps, &id);
    }
    Ok(())
}

fn add_cancellation(order: &mut Draft, steps: &Steps, id: &Value) {
    let (status, time) = (steps.status(), steps.members.get("cancelled"));
    order.add_event("Order Cancelled", time, json!({"order_id": id}));
    // A node prefers the property `status`.
    let is_final = order.message["properties"].get("status").is_none()
        && FINAL_STATUSES.iter().any(|word| word.eq_ignore_ascii_case(status));
    // A later parcel would lift that cancellation. It keeps its time, on which its id depends.
    let cancelled = time.or(order.message.get("timestamp")).and_then(instant);
    let parcel = PARCEL_STEPS.iter().filter_map(|(step, _)| steps.members.get(step));
    let latest = parcel.max_by_key(|time| instant(time));
    if WORDS.cancelled.has(status) && !is_final && latest.and_then(instant) > cancelled {
        order.add_event("Order Cancelled", latest, json!({"order_id": id}));
    }
}

pub(super) fn instant(time: &Value) -> Option<Timestamp> {
    time.as_str()?.parse().ok()
}
