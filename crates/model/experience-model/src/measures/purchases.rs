//! Purchases that need no order, and the parcels that a customer still expects.

use acquaint_profile::Timestamp;

use crate::Moment;

impl Moment<'_> {
    /// The times of the payments that are no orders.
    pub(super) fn payments(&self) -> &[Timestamp] {
        self.window(&self.customer.payments, None, |time| *time)
    }

    /// The orders, or without any the payments. A sum would count each paid order twice.
    pub(super) fn purchase_count(&self) -> u64 {
        match self.orders() {
            0 => self.payments().len() as u64,
            orders => orders,
        }
    }

    /// The time of the last order or payment.
    pub(super) fn last_purchase(&self) -> Option<Timestamp> {
        self.last_order().max(self.payments().last().copied())
    }

    /// The parcels that are shipped and not delivered, of the orders that count.
    pub(super) fn undelivered_parcels(&self) -> usize {
        let is_known = |time: Option<Timestamp>| time.is_some_and(|time| self.knows(time));
        let orders = self.customer.story.orders.iter().filter(|one| one.settlement.counts());
        let parcels = orders.flat_map(|order| &order.parcels);
        parcels.filter(|one| is_known(one.shipped) && !is_known(one.delivered)).count()
    }
}
