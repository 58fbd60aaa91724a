//! The measures of a customer's orders. Amounts in different currencies are never added.

use std::collections::BTreeMap;

use acquaint_profile::rollup::Purchases;
use acquaint_profile::{Currency, Money, Timestamp};

use super::by_use;
use crate::customer::{Purchase, Totals, ranked};
use crate::forecast::HORIZON_DAYS;
use crate::number::ONE;
use crate::settings::Edges;
use crate::span::Span;
use crate::zone::{DAY_MS, anniversary};
use crate::{Moment, Number};

/// The value of a customer in one currency.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Worth {
    /// The currency.
    pub currency: Currency,
    /// The number of orders.
    pub orders: u64,
    /// The revenue minus the refunds.
    pub historic: Money,
    /// The mean order.
    pub aov: Option<Money>,
    /// The mean order times this currency's share of the expected orders.
    pub predicted: Option<Money>,
}

impl Moment<'_> {
    pub(crate) fn purchases(&self) -> &[Purchase] {
        self.window(&self.customer.purchases, None, |purchase| purchase.time)
    }

    fn totals(&self) -> Totals {
        if !self.is_past {
            return self.customer.totals.clone();
        }
        let mut totals = BTreeMap::<_, Purchases>::new();
        for purchase in self.purchases() {
            let sum = totals.entry(purchase.currency).or_default();
            sum.orders += 1;
            sum.revenue.0 += purchase.amount.unwrap_or_default().0;
        }
        for (refund, _) in self.customer.refunds().filter(|(refund, _)| self.knows(refund.time)) {
            let sum = totals.entry(refund.currency).or_default();
            sum.refunds += 1;
            sum.refunded.0 += refund.amount.0;
        }
        ranked(totals.into_iter())
    }

    pub(super) fn orders(&self) -> u64 {
        match self.is_past {
            true => self.purchases().len() as u64,
            false => self.customer.totals.iter().map(|(_, sum)| sum.orders).sum(),
        }
    }

    pub(super) fn first_order(&self) -> Option<Timestamp> {
        // The totals are those of the present, but only they have what a history lacks.
        if self.is_past && !self.customer.is_truncated() {
            return self.purchases().first().map(|purchase| purchase.time);
        }
        let first = self.customer.totals.iter().filter_map(|(_, sum)| sum.first_order).min();
        first.filter(|time| self.knows(*time))
    }

    pub(super) fn last_order(&self) -> Option<Timestamp> {
        match self.is_past {
            true => self.purchases().last().map(|purchase| purchase.time),
            false => self.customer.totals.iter().filter_map(|(_, sum)| sum.last_order).max(),
        }
    }

    pub(super) fn days_since_order(&self) -> Option<u32> {
        self.last_order().map(|last| self.today().0.saturating_sub(self.zone().day(last).0))
    }

    pub(super) fn last_anniversary(&self) -> Option<Timestamp> {
        let first = self.zone().day(self.first_order()?).date();
        let all = (first.year() + 1..).map_while(|year| anniversary(first, year, self.zone()));
        all.take_while(|time| self.has_passed(*time)).last()
    }

    pub(super) fn values(&self, expected_orders: Option<Number>) -> Vec<Worth> {
        let money = |sum, divisor| Number(sum).over(divisor, 2).map(|mean| Money(mean.0));
        let values = self.totals().into_iter().map(|(currency, sum)| Worth {
            currency,
            orders: sum.orders,
            historic: Money(sum.revenue.0 - sum.refunded.0),
            aov: money(sum.revenue.0, sum.orders),
            predicted: expected_orders.and_then(|orders| {
                money(sum.revenue.0.checked_mul(orders.0)? / ONE, self.orders())
            }),
        });
        values.collect()
    }

    pub(super) fn expected_orders(&self) -> Option<Number> {
        let parameters = self.customer.definitions.forecast.filter(|_| self.orders() > 0)?;
        let mut days = Vec::from_iter(self.purchases().iter().map(|one| self.zone().day(one.time)));
        days.dedup();
        parameters.expected_orders(&days, self.today(), HORIZON_DAYS)
    }

    fn mean_gap_ms(&self) -> Option<i64> {
        (self.last_order()?.0 - self.first_order()?.0).checked_div(self.orders() as i64 - 1)
    }

    pub(super) fn mean_gap_days(&self) -> Option<Number> {
        Number::whole(self.mean_gap_ms()?).over(DAY_MS as u64, 1)
    }

    pub(super) fn next_order_at(&self) -> Option<Timestamp> {
        let next = Timestamp(self.last_order()?.0 + self.mean_gap_ms()?);
        (self.orders() >= 3).then_some(next)
    }

    /// The number of edges that the days since the last order exceed.
    pub(super) fn edges_since_order(&self, edges: &Edges) -> Option<u8> {
        let last = self.last_order()?;
        Some(edges.iter().filter(|days| !self.is_within(last, Span::Days(**days + 1))).count() as u8)
    }

    pub(super) fn rfm(&self) -> Option<[u8; 3]> {
        let [days, orders, value] = &self.customer.definitions.settings.rfm;
        let class = |edges: &Edges, own: Number| {
            1 + edges.iter().filter(|edge| own >= Number::whole(**edge)).count() as u8
        };
        Some([
            5 - self.edges_since_order(days)?,
            class(orders, Number::whole(self.orders())),
            class(value, Number(self.values(None).first()?.historic.0)),
        ])
    }

    pub(super) fn categories(&self) -> Vec<(String, u64)> {
        by_use(self.purchases().iter().flat_map(|purchase| &purchase.categories))
    }
}
