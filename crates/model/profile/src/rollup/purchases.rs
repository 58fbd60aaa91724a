//! Orders and refunds in one currency.

use serde::{Deserialize, Serialize};

use crate::{Money, Monoid, Timestamp, rollup::tally::earliest};

/// Sums of orders and refunds.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Purchases {
    /// The number of orders, including those without an amount.
    pub orders: u64,
    /// The sum of the order amounts.
    pub revenue: Money,
    /// The number of refunds, including those without an amount.
    pub refunds: u64,
    /// The sum of the refunded amounts.
    pub refunded: Money,
    /// The amount of the largest order.
    pub largest: Money,
    /// The time of the first order.
    pub first_order: Option<Timestamp>,
    /// The time of the last order.
    pub last_order: Option<Timestamp>,
}

/// The orders in one currency.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Orders {
    /// The sums of the orders and refunds that count.
    pub counted: Purchases,
    /// The number of orders that do not count, because other sources count.
    pub claimed: u64,
    /// The number of cancelled orders, which are in no sum.
    pub cancelled: u64,
}

impl Purchases {
    /// The sums of one order.
    pub(crate) fn order(amount: Money, time: Timestamp) -> Self {
        Self {
            orders: 1,
            revenue: amount,
            // A negative order is a correction and never the largest order.
            largest: amount.max(Money(0)),
            first_order: Some(time),
            last_order: Some(time),
            ..Self::empty()
        }
    }

    /// The sums of refunds.
    pub(crate) fn refunds(refunds: u64, refunded: Money) -> Self {
        Self { refunds, refunded, ..Self::empty() }
    }
}

impl Monoid for Purchases {
    fn empty() -> Self {
        Self::default()
    }

    fn merge(&mut self, other: &Self) {
        self.orders += other.orders;
        self.revenue.0 += other.revenue.0;
        self.refunds += other.refunds;
        self.refunded.0 += other.refunded.0;
        self.largest = self.largest.max(other.largest);
        self.first_order = earliest(self.first_order, other.first_order);
        self.last_order = self.last_order.max(other.last_order);
    }
}
