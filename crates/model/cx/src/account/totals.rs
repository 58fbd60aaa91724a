//! The figures of an account: the sum of those of its members.

use std::collections::BTreeMap;

use acquaint_profile::{Currency, Money, OrderRules, Timestamp};
use serde::{Deserialize, Serialize};

use crate::Customer;
use crate::settings::{Survey, Tone};

/// The part of a member in each of its accounts.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Share {
    /// The figures of this member alone.
    pub totals: Totals,
    /// The latest step of an open matter.
    pub last_open: Option<Timestamp>,
}

/// The figures of some members.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Totals {
    /// The number of members.
    pub members: u64,
    /// The number of their open matters.
    pub open_matters: u64,
    /// Their orders.
    pub orders: BTreeMap<Currency, OrderTotals>,
    /// The members whose last answer on recommending is 9 or 10.
    pub promoters: u64,
    /// Those with 7 or 8.
    pub passives: u64,
    /// Those with a lower answer.
    pub detractors: u64,
}

/// The orders in one currency.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the members are those of a profile's orders")]
pub struct OrderTotals {
    pub orders: u64,
    pub revenue: Money,
    pub refunds: u64,
    pub refunded: Money,
    pub cancelled: u64,
}

impl Totals {
    /// Adds the figures of further members, or with the sign -1 subtracts them.
    pub fn add(&mut self, other: &Self, sign: i64) {
        let add = |sum: &mut u64, part: u64| {
            *sum = sum.saturating_add_signed(sign * part.cast_signed());
        };
        add(&mut self.members, other.members);
        add(&mut self.open_matters, other.open_matters);
        add(&mut self.promoters, other.promoters);
        add(&mut self.passives, other.passives);
        add(&mut self.detractors, other.detractors);
        for (currency, part) in &other.orders {
            let sum = self.orders.entry(*currency).or_default();
            add(&mut sum.orders, part.orders);
            add(&mut sum.refunds, part.refunds);
            add(&mut sum.cancelled, part.cancelled);
            sum.revenue.0 += i128::from(sign) * part.revenue.0;
            sum.refunded.0 += i128::from(sign) * part.refunded.0;
        }
        self.orders.retain(|_, sum| *sum != OrderTotals::default());
    }

    /// The net promoter score in tenths, rounded half away from zero. None without an answer.
    pub fn nps_tenths(&self) -> Option<i64> {
        let answers = (self.promoters + self.passives + self.detractors).cast_signed();
        let lead = self.promoters.cast_signed() - self.detractors.cast_signed();
        (2_000 * lead + lead.signum() * answers).checked_div(2 * answers)
    }
}

impl Customer<'_> {
    /// The part of the customer in an account.
    pub fn share(&self, rules: OrderRules<'_>) -> Share {
        let open = || self.story.matters.iter().filter(|one| one.is_open() && !one.sender.public);
        let orders = self.profile.orders(OrderRules { servers_only: true, ..rules });
        let orders = orders.into_iter().map(|(currency, own)| {
            let totals = OrderTotals {
                orders: own.counted.orders,
                revenue: own.counted.revenue,
                refunds: own.counted.refunds,
                refunded: own.counted.refunded,
                cancelled: own.cancelled,
            };
            (currency, totals)
        });
        let tone = self.answers.iter().rev().find_map(|(event, answer)| {
            let is_public = event.report.as_ref()?.sender.public;
            answer.tone().filter(|_| answer.survey == Survey::Nps && !is_public)
        });
        let totals = Totals {
            members: 1,
            open_matters: open().count() as u64,
            orders: orders.collect(),
            promoters: (tone == Some(Tone::Positive)).into(),
            passives: (tone == Some(Tone::Neutral)).into(),
            detractors: (tone == Some(Tone::Negative)).into(),
        };
        Share { totals, last_open: open().map(|matter| matter.updated).max() }
    }
}
