//! Orders: all messages with one order id. Each renewal is an order of its own.

mod delivery;
mod revisions;

use std::cmp::Reverse;

use acquaint_profile::reading::OrderStep;
use acquaint_profile::rollup::Sender;
use acquaint_profile::{Channel, MessageId, OrderMessage, OrderRules, Settlement, Timestamp};

pub use delivery::Shipment;

use self::delivery::Delivery;
use crate::fields::{LIST_MAX, extend};
use crate::subscription::Mention;
use crate::{Details, Product, Report};

/// The state of an order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[allow(missing_docs, reason = "the names are those of the API")]
pub enum OrderState {
    Placed,
    Paid,
    Updated,
    Shipped,
    PartiallyDelivered,
    Delivered,
    PartiallyRefunded,
    Refunded,
    Cancelled,
}

/// An order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Order {
    /// The id.
    pub id: Option<String>,
    /// The state.
    pub state: OrderState,
    /// The time of placement, the amounts, and whether it counts.
    pub settlement: Settlement,
    /// The time of the latest step.
    pub updated: Timestamp,
    /// The sender of the message that placed it.
    pub sender: Sender,
    /// The channel of this message.
    pub channel: Channel,
    /// The time and the id of this message.
    pub origin: (Timestamp, MessageId),
    /// The products.
    pub products: Vec<Product>,
    /// The parcels.
    pub parcels: Vec<Shipment>,
    /// The latest steps, oldest first.
    pub steps: Vec<Step>,
    /// The last account that a step has named, without any mask.
    pub account: Option<String>,
    /// Whether it began with the payment of an invoice.
    pub is_invoice: bool,
    /// The subscription that it pays for.
    pub(crate) subscription: Option<Box<Mention>>,
    /// Whether a refund under its id has failed, and is left out.
    pub has_failed_refund: bool,
    /// The times at which a later message can have changed its amounts, or whether it counts.
    pub revised: Vec<Timestamp>,
}

/// A step of an order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Step {
    /// The kind of step.
    pub step: OrderStep,
    /// The time.
    pub time: Timestamp,
    /// The reason.
    pub reason: Option<String>,
    /// The products, if the step is about some of those in the order.
    pub products: Vec<Product>,
    /// The other properties.
    pub details: Details,
}

/// Joins sorted reports. The failures of refunds are among the `events`.
pub(crate) fn join(reports: &[Report], events: &[Report], rules: &OrderRules<'_>) -> Vec<Order> {
    let messages = reports.iter().chain(events).enumerate().filter_map(|(place, one)| {
        let entry = one.entry.as_ref().or(one.failure.as_deref())?;
        Some(OrderMessage::new(place, &one.sender, entry, one.status.as_ref()))
    });
    let mut all = Vec::new();
    OrderMessage::settle(messages.collect(), rules, |messages, settlements| {
        let mut messages = messages.to_vec();
        messages.sort_by_key(|one| one.place);
        let those = |has_failed: bool| {
            let own = messages.iter().filter(|one| one.has_failed == has_failed);
            Vec::from_iter(own.map(|one| &reports[one.place]))
        };
        all.extend(orders(those(false), those(true), settlements, rules));
    });
    all.sort_by_key(|order| Reverse(order.updated));
    all
}

/// An order and its renewals, from its reports that hold and its refunds that have failed.
fn orders(
    mut reports: Vec<&Report>,
    mut failed: Vec<&Report>,
    settlements: Vec<Settlement>,
    rules: &OrderRules<'_>,
) -> Vec<Order> {
    let mut orders = Vec::new();
    for settlement in settlements.into_iter().rev() {
        let is_earlier = |one: &&Report| Some(one.time) < settlement.renewed;
        let is_own = |one: &&Report| !is_earlier(one) && settlement.follows(&one.sender, rules);
        let has_failed_refund = failed.iter().any(is_own);
        failed.retain(is_earlier);
        let own = reports.split_off(reports.partition_point(is_earlier));
        let order = order(own, settlement, rules);
        orders.extend(order.map(|order| Order { has_failed_refund, ..order }));
    }
    // A renewal that names no account has that of the payment before it.
    let mut account = None;
    for order in orders.iter_mut().rev() {
        account = order.account.take().or(account);
        order.account.clone_from(&account);
    }
    orders
}

fn order(
    mut reports: Vec<&Report>,
    settlement: Settlement,
    rules: &OrderRules<'_>,
) -> Option<Order> {
    // A shop states each version of an order with the time of its placement, and its webhooks
    // arrive in any order. The entry of a webhook has no receipt, so its message id breaks a tie.
    reports.sort_by(|a, b| {
        let sequence = |one: &Report| one.entry.as_ref().map(|entry| entry.sequence);
        let moment = |one: &Report| (one.moment(), one.role, sequence(one));
        moment(a).cmp(&moment(b)).then_with(|| a.message_id.cmp(&b.message_id))
    });
    let account = named_account(&reports, rules);
    // A warehouse or a carrier is a server whose orders need not count.
    reports.retain(|report| {
        settlement.follows(&report.sender, rules)
            || !report.sender.public
                && matches!(step(report), OrderStep::Shipped | OrderStep::Delivered)
    });
    let first = *reports.iter().min_by_key(|report| step(report))?;
    let delivery = Delivery::of(&reports);
    let mut order = Order {
        id: first.id.clone(),
        state: state(&reports, &settlement, delivery.state()),
        settlement,
        updated: first.time,
        origin: (first.time, first.message_id.clone()),
        sender: first.sender.clone(),
        channel: first.channel.clone(),
        products: Vec::new(),
        parcels: delivery.parcels,
        steps: Vec::new(),
        account,
        is_invoice: step(first) == OrderStep::Placed && first.name.contains("invoice"),
        subscription: reports.iter().find_map(|one| one.subscription.clone()),
        has_failed_refund: false,
        revised: revisions::times(&reports),
    };
    reports.into_iter().for_each(|report| order.add(report));
    order.steps.drain(..order.steps.len().saturating_sub(LIST_MAX));
    Some(order)
}

/// The last account in sorted reports. A public key moves no order of which a server has spoken.
fn named_account(reports: &[&Report], rules: &OrderRules<'_>) -> Option<String> {
    let has_server = reports.iter().any(|one| !one.sender.public);
    let counts = |sender: &Sender| !sender.public || !has_server && rules.counts(sender);
    reports.iter().rev().filter(|one| counts(&one.sender)).find_map(|one| one.account.clone())
}

/// The state after sorted reports. Cancellation and refunds go before the way of the parcel.
fn state(reports: &[&Report], settlement: &Settlement, way: Option<OrderState>) -> OrderState {
    // Segment also reports the changes during a checkout as updates.
    let is_update =
        |one: &&Report| step(one) == OrderStep::Updated && Some(one.time) >= settlement.placed;
    let refund = reports.iter().find(|report| step(report) == OrderStep::Refunded);
    // Nothing is left to do about an invoice or a renewal that is no order of goods.
    let mut placements = reports.iter().filter(|one| step(one) == OrderStep::Placed).peekable();
    let is_payment =
        placements.peek().is_some() && placements.all(|one| !one.name.contains("order"));
    match (refund, way) {
        _ if settlement.is_cancelled => OrderState::Cancelled,
        (Some(refund), _) if settlement.is_refunded || refund.id.is_none() => OrderState::Refunded,
        (Some(_), _) => OrderState::PartiallyRefunded,
        (None, Some(state)) => state,
        (None, None) if is_payment && !settlement.is_unpaid => OrderState::Paid,
        (None, None) if reports.iter().any(is_update) => OrderState::Updated,
        (None, None) => OrderState::Placed,
    }
}

fn step(report: &Report) -> OrderStep {
    report.entry.as_ref().map_or(OrderStep::Updated, |entry| entry.step.plain())
}

impl Order {
    fn add(&mut self, report: &Report) {
        let (step, time) = (step(report), report.time);
        if !report.products.is_empty() && (step <= OrderStep::Updated || self.products.is_empty()) {
            self.products.clone_from(&report.products);
        }
        let products = report.products.iter().filter(|_| report.products != self.products);
        let products = products.map(|product| self.named(product)).collect();
        let (reason, details) = (report.reason.clone(), report.details.clone());
        // A placement after a cancellation is a step of its own.
        let cancelled = self.steps.iter().rposition(|known| known.step == OrderStep::Cancelled);
        let repeated = self.steps[cancelled.unwrap_or(0)..].iter_mut().find(|known| {
            known.step == step
                && (step == OrderStep::Placed || known.time == time && known.reason == reason)
        });
        match repeated {
            Some(known) => extend(&mut known.details, details),
            None => {
                self.steps.push(Step { step, time, reason, products, details });
                self.updated = time;
            }
        }
    }

    /// A product with the name that it has in this order.
    fn named(&self, product: &Product) -> Product {
        let known = self.products.iter().find(|known| known.id.is_some() && known.id == product.id);
        let name = product.name.clone().or_else(|| known?.name.clone());
        Product { name, ..product.clone() }
    }
}
