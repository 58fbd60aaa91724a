//! Orders: all messages with one order id. Each renewal is an order of its own.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use acquaint_profile::reading::OrderStep;
use acquaint_profile::rollup::Sender;
use acquaint_profile::{Channel, MessageId, OrderRules, Settlement, Timestamp};

use crate::fields::{LIST_MAX, extend};
use crate::thing::FailedRefunds;
use crate::{Details, Parcel, Product, Report};

/// The state of an order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[allow(missing_docs, reason = "the names are those of the API")]
pub enum OrderState {
    Placed,
    Updated,
    Shipped,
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
    pub parcels: Vec<Parcel>,
    /// The latest steps, oldest first.
    pub steps: Vec<Step>,
    /// The last account that a step has named, without any mask.
    pub account: Option<String>,
    /// Whether it began with the payment of an invoice.
    pub is_invoice: bool,
    /// Whether a refund under its id has failed, and is left out.
    pub has_failed_refund: bool,
    /// Whether the totals of its profile count it otherwise. They have neither the steps that name
    /// nobody nor the failures of refunds.
    pub differs_from_totals: bool,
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

/// Joins sorted reports.
pub(crate) fn join(
    reports: &[Report],
    failed: &FailedRefunds<'_>,
    rules: &OrderRules<'_>,
) -> Vec<Order> {
    let mut by_id: BTreeMap<_, Vec<&Report>> = BTreeMap::new();
    for (index, report) in reports.iter().enumerate() {
        let key = report.entry.as_ref().and_then(|entry| rules.key(&report.sender, entry));
        by_id.entry(key.ok_or(index)).or_default().push(report);
    }
    let mut orders = Vec::from_iter(by_id.into_values().flat_map(|one| orders(one, failed, rules)));
    orders.sort_by_key(|order| Reverse(order.updated));
    orders
}

/// The order with one id, and its renewals.
fn orders(all: Vec<&Report>, failed: &FailedRefunds<'_>, rules: &OrderRules<'_>) -> Vec<Order> {
    let (mut reports, failed) = failed.without(all);
    let in_totals = (!failed.is_empty() || reports.iter().any(|one| one.is_by_id))
        .then(|| settle(reports.iter().chain(&failed).filter(|one| !one.is_by_id), rules));
    let (mut orders, mut failed) = (Vec::new(), failed);
    for settlement in settle(reports.iter(), rules).into_iter().rev() {
        let is_earlier = |one: &&Report| Some(one.time) < settlement.renewed;
        let has_failed_refund = !failed.iter().all(is_earlier);
        failed.retain(is_earlier);
        let differs_from_totals = in_totals
            .as_ref()
            .is_some_and(|all| !all.iter().any(|one| has_same_totals(one, &settlement)));
        let own = reports.split_off(reports.partition_point(is_earlier));
        let order = order(own, settlement, rules);
        orders.extend(order.map(|order| Order { has_failed_refund, differs_from_totals, ..order }));
    }
    // A renewal that names no account has that of the payment before it.
    let mut account = None;
    for order in orders.iter_mut().rev() {
        account = order.account.take().or(account);
        order.account.clone_from(&account);
    }
    orders
}

fn settle<'a>(
    reports: impl Iterator<Item = &'a &'a Report>,
    rules: &OrderRules<'_>,
) -> Vec<Settlement> {
    let entries = reports
        .flat_map(|one| one.entry.iter().chain(&one.status).map(|entry| (&one.sender, entry)));
    Settlement::all(&Vec::from_iter(entries), rules)
}

/// Whether two results of an order add the same to the totals of its profile.
fn has_same_totals(a: &Settlement, b: &Settlement) -> bool {
    let revenue = |one: &Settlement| one.counts().then_some((one.amount, one.currency));
    let refunds =
        |one: &Settlement| Vec::from_iter(one.refunds.iter().map(|one| (one.amount, one.currency)));
    (a.renewed, revenue(a), refunds(a)) == (b.renewed, revenue(b), refunds(b))
}

fn order(
    mut reports: Vec<&Report>,
    settlement: Settlement,
    rules: &OrderRules<'_>,
) -> Option<Order> {
    let account = named_account(&reports, rules);
    // A warehouse or a carrier is a server whose orders need not count.
    reports.retain(|report| {
        settlement.follows(&report.sender, rules)
            || !report.sender.public
                && matches!(step(report), OrderStep::Shipped | OrderStep::Delivered)
    });
    let first = *reports.iter().min_by_key(|report| step(report))?;
    let mut order = Order {
        id: first.id.clone(),
        state: state(&reports, &settlement),
        settlement,
        updated: first.time,
        origin: (first.time, first.message_id.clone()),
        sender: first.sender.clone(),
        channel: first.channel.clone(),
        products: Vec::new(),
        parcels: Vec::new(),
        steps: Vec::new(),
        account,
        is_invoice: step(first) == OrderStep::Placed && first.name.contains("invoice"),
        has_failed_refund: false,
        differs_from_totals: false,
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
fn state(reports: &[&Report], settlement: &Settlement) -> OrderState {
    let on_its_way = |step| match step {
        OrderStep::Shipped => Some(OrderState::Shipped),
        OrderStep::Delivered => Some(OrderState::Delivered),
        _ => None,
    };
    let latest = reports.iter().rev().find_map(|report| on_its_way(step(report)));
    // The status in a table of orders is newer than the dates beside it.
    let stated = reports.iter().filter_map(|one| on_its_way(one.status.as_ref()?.step)).max();
    // Segment also reports the changes during a checkout as updates.
    let is_update =
        |one: &&Report| step(one) == OrderStep::Updated && Some(one.time) >= settlement.placed;
    let refund = reports.iter().find(|report| step(report) == OrderStep::Refunded);
    match (refund, latest.max(stated)) {
        _ if settlement.is_cancelled => OrderState::Cancelled,
        (Some(refund), _) if settlement.is_refunded || refund.id.is_none() => OrderState::Refunded,
        (Some(_), _) => OrderState::PartiallyRefunded,
        (None, Some(state)) => state,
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
        for parcel in &report.parcels {
            let is_known = self.parcels.iter().any(|known| known.number == parcel.number);
            if !is_known && self.parcels.len() < LIST_MAX {
                self.parcels.push(parcel.clone());
            }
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
