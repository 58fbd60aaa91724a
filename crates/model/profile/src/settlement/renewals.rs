//! Divides the entries with one id into the first order and its renewals.
//!
//! Subscriptions often report every payment under the id of the first order. But a shop also sends
//! one order twice, and an invoice can be that of the order itself.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use super::{DAY_MS, Sent, stop_after};
use crate::Timestamp;
use crate::reading::{OrderEntry, OrderStep};
use crate::rollup::Sender;

/// The shortest time between two payments without invoices. Senders retry for some days.
const PERIOD_DAYS_MIN: i64 = 6;
/// The whole days of a month, a quarter and a year, with the delay of a billing run.
const BILLING_DAYS: [RangeInclusive<i64>; 3] = [27..=32, 88..=93, 364..=367];

/// A guess about a later message that places an order again.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Doubt {
    /// It counts as a renewal, and may be a repetition.
    TakenAsRenewal,
    /// It counts as a repetition, and may be a renewal.
    TakenAsRepetition,
}

/// The time that one payment is for.
#[derive(Default)]
pub(super) struct Period<'a> {
    /// The start. None for the first order.
    pub(super) renewed: Option<Timestamp>,
    pub(super) doubt: Option<Doubt>,
    placed: Option<Timestamp>,
    /// The senders who have placed it as an ordinary order.
    shops: BTreeSet<&'a Sender>,
    /// The part of such an order that invoices have not paid yet, in millionths.
    owed: i128,
    /// The times of the last ordinary order, and of the last recurring payment.
    last_order: Option<Timestamp>,
    last_payment: Option<Timestamp>,
    has_invoice: bool,
    stop: Option<OrderStep>,
}

/// The periods of entries in the order of time.
pub(super) fn periods<'a>(entries: impl Iterator<Item = &'a Sent<'a>>) -> Vec<Period<'a>> {
    let (mut earlier, mut period, mut invoices) = (Vec::new(), Period::default(), BTreeSet::new());
    for (sender, entry) in entries {
        let is_new = entry.step.places()
            && entry.refund.map_or(!period.is_retry(entry), |invoice| invoices.insert(invoice));
        if is_new {
            let days = period.placed.map_or(0, |placed| (entry.time.0 - placed.0) / DAY_MS);
            if period.ends_with(sender, entry, days) {
                let doubt = (entry.step == OrderStep::Placed).then_some(Doubt::TakenAsRenewal);
                let next = Period { renewed: Some(entry.time), doubt, ..Period::default() };
                earlier.push(std::mem::replace(&mut period, next));
            } else if days >= PERIOD_DAYS_MIN && period.stop.is_none() {
                period.doubt.get_or_insert(Doubt::TakenAsRepetition);
            }
            period.add(entry);
        }
        period.shops.extend((entry.step == OrderStep::Placed).then_some(*sender));
        period.stop = stop_after(period.stop, entry);
    }
    earlier.push(period);
    earlier
}

impl Period<'_> {
    /// Whether a placement follows one of its kind too soon to be another one.
    fn is_retry(&self, entry: &OrderEntry) -> bool {
        let last =
            if entry.step == OrderStep::Placed { self.last_order } else { self.last_payment };
        last.is_some_and(|last| entry.time.0 - last.0 < PERIOD_DAYS_MIN * DAY_MS)
    }

    /// Whether a placement, some days after the first one, is another payment.
    fn ends_with(&self, sender: &Sender, entry: &OrderEntry, days: i64) -> bool {
        match entry.step {
            // A browser repeats an order whenever its page of thanks is loaded.
            OrderStep::Placed => {
                !sender.public
                    && self.shops.contains(sender)
                    && self.stop.is_none()
                    && BILLING_DAYS.iter().any(|length| length.contains(&days))
            }
            OrderStep::Billed if self.owed > 0 => false,
            _ if self.has_invoice && entry.refund.is_some() => self.placed < Some(entry.time),
            _ => days >= PERIOD_DAYS_MIN,
        }
    }

    fn add(&mut self, entry: &OrderEntry) {
        let amount = entry.amount.map(|amount| amount.0);
        if entry.step == OrderStep::Placed {
            self.last_order = Some(entry.time);
            if self.placed.is_none() {
                // Any invoice pays an order without an amount.
                self.owed = amount.unwrap_or(1);
            }
        } else {
            self.last_payment = Some(entry.time);
            self.owed -= amount.unwrap_or(self.owed);
        }
        self.placed.get_or_insert(entry.time);
        self.has_invoice |= entry.refund.is_some();
    }
}
