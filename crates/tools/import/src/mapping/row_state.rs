//! The mark of the message that has the present state of a row's ticket, subscription or order.
//!
//! By it, a node lets a later export win over an earlier one. It names only the aspects for which
//! the table has a column, so a table of items takes back no refund. No derived id depends on it.

use acquaint_api::imports::{Aspect, RowState, STATE_MEMBER};
use csv::StringRecord;
use serde_json::{Value, json};

use super::columns::Columns;
use super::draft::{Draft, Members, object};
use super::orders::{AMOUNTS, ORDER_EVENT, REFUND_EVENT};

/// The targets that tell whether a ticket is solved.
const OF_TICKET: [&str; 5] = ["status", "solved", "minutes", "hours", "days"];
const OF_SUBSCRIPTION: [&str; 3] = ["status", "cancelled", "ended"];
const OF_ORDER: [&str; 3] = ["status", "outcome", "cancelled"];
const STATUS_PROPERTIES: [&str; 4] =
    ["status", "order_status", "payment_status", "financial_status"];

/// The aspects for which a table has columns.
pub(crate) fn aspects(columns: &Columns) -> Vec<Aspect> {
    let has = |root: &str, names: &[&str]| {
        let mut targets = columns.targets.iter().flatten();
        targets.any(|target| names.iter().any(|name| target.is_at(&[root, name])))
    };
    let is_order_event = columns
        .constants
        .iter()
        .any(|(target, text)| target.is_at(&["event"]) && text == ORDER_EVENT);
    let has_orders = (columns.is_orders || is_order_event) && has("properties", &["order_id"]);
    let has_status = has("order", &OF_ORDER) || has("properties", &STATUS_PROPERTIES);
    let has_total = has("properties", &AMOUNTS);
    let all = [
        (Aspect::Ticket, has("ticket", &OF_TICKET)),
        (Aspect::Wait, has("ticket", &["status"])),
        (Aspect::Subscription, has("subscription", &OF_SUBSCRIPTION)),
        (Aspect::Status, has_orders && has_status),
        (Aspect::Total, has_orders && has_total),
        (Aspect::Items, has_orders && !has_total && has("item", &["price", "total"])),
        (Aspect::Refunds, has_orders && has("order", &["refunded"])),
    ];
    all.into_iter().filter_map(|(aspect, is_known)| is_known.then_some(aspect)).collect()
}

/// Marks the messages of a row. The marks wait beside `context` until the ids are derived.
pub(crate) fn mark(row: &mut Draft, aspects: &[Aspect], updated: Option<String>) {
    let has_further = |event: &str| row.further.iter().any(|one| event_of(one) == event);
    let is_solved = event_of(&row.message) == "Ticket Solved" || has_further("Ticket Solved");
    // A whole refund needs no column of its own. A cell that cannot be read is not an empty one.
    let knows_refunds = has_further(REFUND_EVENT) && aspects.contains(&Aspect::Status)
        || aspects.contains(&Aspect::Refunds)
            && (has_further(REFUND_EVENT) || row.remarks.is_empty());
    let mut wanted = aspects.to_vec();
    wanted.retain(|aspect| *aspect != Aspect::Refunds && !(*aspect == Aspect::Wait && is_solved));
    wanted.extend(knows_refunds.then_some(Aspect::Refunds));
    // A credit is no state of the order that it names.
    if is_credit(&row.message) {
        return;
    }
    // The last message that speaks of an aspect has its state.
    for message in row.further.iter_mut().rev().chain([&mut row.message]) {
        let event = event_of(message).to_owned();
        let of = Vec::from_iter(wanted.extract_if(.., |aspect| speaks_of(&event, *aspect)));
        if !of.is_empty() {
            let state = RowState { of, updated: updated.clone() };
            message.insert(STATE_MEMBER.to_owned(), json!(state));
        }
    }
}

/// Takes the mark from a message, whose id is derived next.
pub(crate) fn take(message: &mut Members) -> Option<Value> {
    message.remove(STATE_MEMBER)
}

/// Adds a mark to a message that has its id.
pub(crate) fn add(message: &mut Members, mark: Option<Value>) {
    if let Some(mark) = mark
        && let Ok(context) = object(message, "context")
    {
        context.insert(STATE_MEMBER.to_owned(), mark);
    }
}

fn event_of(message: &Members) -> &str {
    message.get("event").and_then(Value::as_str).unwrap_or_default()
}

fn is_credit(message: &Members) -> bool {
    let properties = message.get("properties");
    let total = AMOUNTS.iter().find_map(|name| properties?.get(*name)?.as_f64());
    event_of(message) == REFUND_EVENT || total.is_some_and(|total| total < 0.0)
}

fn speaks_of(event: &str, aspect: Aspect) -> bool {
    match aspect {
        Aspect::Ticket => matches!(event, "Ticket Opened" | "Ticket Solved"),
        Aspect::Wait => matches!(event, "Ticket Opened" | "Ticket Updated"),
        Aspect::Subscription => event.starts_with("Subscription "),
        Aspect::Status => matches!(event, ORDER_EVENT | "Order Cancelled"),
        Aspect::Total | Aspect::Items => event == ORDER_EVENT,
        Aspect::Refunds => matches!(event, ORDER_EVENT | REFUND_EVENT),
    }
}

impl Columns {
    /// The name that the rows of one ticket, subscription or order share, in a table without items.
    /// Another customer can have a thing with the same id.
    pub(crate) fn thing(&self, record: &StringRecord) -> Option<String> {
        let is_mapped = |root: &str| self.targets.iter().flatten().any(|one| one.is_at(&[root]));
        let names: &[&str] = match (is_mapped("ticket"), is_mapped("subscription")) {
            (true, _) => &["ticket_id"],
            (false, true) => &["subscription_id", "plan"],
            (false, false) => &["order_id"],
        };
        let id = names.iter().find_map(|name| self.cell(record, &["properties", name]))?;
        let customer = self.customer(record).unwrap_or_default().to_lowercase();
        Some(format!("`{id}` of {customer}"))
    }

    /// The login of a row, else its email address, else its first identifier.
    fn customer<'a>(&'a self, record: &'a StringRecord) -> Option<&'a str> {
        let identifiers = self.cells(record).filter(|(_, target, _)| target.is_identifier());
        let strongest = identifiers.min_by_key(|(_, target, _)| {
            (!target.is_user_id(), target.namespace() != Some("email"))
        });
        strongest.map(|(_, _, text)| text)
    }

    /// The last moment that the time of a row's last change can mean.
    pub(crate) fn updated(&self, record: &StringRecord) -> Option<String> {
        let roots = ["ticket", "subscription"];
        let text = roots.iter().find_map(|root| self.cell(record, &[root, "updated"]))?;
        let dates = &self.formats.dates;
        let time = dates.latest(text).or_else(|| dates.time(text).ok())?;
        // Without a zone, a day is read as its midnight in UTC.
        Some(time.replace("T00:00:00Z", "T23:59:59.999Z"))
    }

    fn cell<'a>(&'a self, record: &'a StringRecord, path: &[&str]) -> Option<&'a str> {
        self.cells(record).find(|(_, target, _)| target.is_at(path)).map(|(_, _, text)| text)
    }
}
