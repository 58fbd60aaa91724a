//! The events of a customer as measures and conditions count them: each order once.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_profile::Timestamp;
use acquaint_profile::reading::{OrderStep, Role};
use acquaint_story::Story;

use super::Event;
use super::event::PAYMENTS;

/// The name of all placed orders, also of cancelled and unpaid ones: each ends a cart. No condition
/// can have this name, because it is not plain.
pub(crate) const ORDERED: &str = "#ordered";

/// The details that tell whether two payments are for the same, best first.
const PAID_FOR: [&str; 3] = ["order_id", "invoice_id", "payment_id"];

/// Events by their plain names, in the order of time.
pub(super) type ByName<'a> = BTreeMap<&'a str, Vec<&'a Event>>;

/// Those of sorted events that count, and the same by their names.
pub(super) fn counted<'a>(events: &[&'a Event], story: &Story) -> (Vec<&'a Event>, ByName<'a>) {
    let orders = story.orders.iter().filter(|order| order.settlement.is_of_counted_source());
    let origins = BTreeMap::from_iter(orders.map(|order| {
        let (time, message_id) = &order.origin;
        ((time, message_id, &order.sender), order.settlement.counts())
    }));
    let mut by_name = ByName::new();
    let mut kept = Vec::with_capacity(events.len());
    // The routine events of a page of a record share their shapes, which spares finding their
    // lists.
    let is_alike =
        |one: &&Event, next: &&Event| one.report.is_none() && Arc::ptr_eq(&one.shape, &next.shape);
    for same in events.chunk_by(is_alike) {
        let event = same[0];
        let mut list = |name: &'a str| by_name.entry(name).or_default().extend(same);
        let placed = event.report.as_ref().filter(|_| event.role == Role::Order(OrderStep::Placed));
        let order = placed.and_then(|one| origins.get(&(&one.time, &one.message_id, &one.sender)));
        let counts = placed.is_none() || order == Some(&true);
        // The invoice of an order is no further order, but it is still `Invoice Paid`.
        let is_payment = placed.is_some_and(|report| !report.name.contains("order"));
        if counts {
            list(&event.name);
        }
        if counts || is_payment {
            event.other_names.iter().for_each(|name| list(name));
        }
        if order.is_some() && !is_payment {
            list(ORDERED);
        }
        if placed.is_none() || order.is_some() {
            kept.extend(same);
        }
    }
    (kept, by_name)
}

/// The times of the payments that are no orders, each once.
pub(super) fn payments(by_name: &ByName<'_>) -> Vec<Timestamp> {
    let named = PAYMENTS.iter().filter_map(|name| by_name.get(*name)).flatten().copied();
    let mut events = Vec::from_iter(named.filter(|one| one.is_payment));
    events.sort();
    let mut paid = BTreeSet::new();
    let mut times = Vec::new();
    for event in events {
        let details = event.report.as_ref().map(|report| &report.details);
        let id = PAID_FOR.iter().find_map(|name| details?.get(*name));
        if paid.insert(id.ok_or(event.time)) {
            times.push(event.time);
        }
    }
    times
}
