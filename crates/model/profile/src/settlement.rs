//! The money of one order, from all messages about it. Totals and stories both use it, so they
//! agree.
//!
//! - Senders have a rank: those whose orders count, then servers. The highest one that has placed
//!   the order leads, and lower ones change nothing.
//! - A cancellation is final. A cancelled order is neither revenue nor refund.

use std::collections::{BTreeMap, BTreeSet};

use crate::reading::{OrderEntry, OrderStep};
use crate::rollup::{Purchases, Sender};
use crate::{Currency, Money, Monoid, Orders, Timestamp};

/// The settings of a workspace for its orders.
#[derive(Debug, Clone, Copy)]
pub struct OrderRules<'a> {
    /// The sources whose orders count.
    pub sources: &'a BTreeSet<String>,
    /// The sources whose order ids are their own.
    pub separate: &'a BTreeSet<String>,
    /// Whether only the orders of servers count, if no source is named.
    pub servers_only: bool,
}

impl OrderRules<'_> {
    /// The name that stands for every source.
    pub const ALL_SOURCES: &'static str = "*";

    /// Whether the orders of a sender count.
    pub fn counts(&self, sender: &Sender) -> bool {
        match self.sources.is_empty() {
            true => !(sender.public && self.servers_only),
            false => {
                self.sources.contains(&sender.source) || self.sources.contains(Self::ALL_SOURCES)
            }
        }
    }

    /// The value that all entries of an order share. `None` without an id.
    pub fn key<'s>(&self, sender: &'s Sender, entry: &OrderEntry) -> Option<(u64, &'s str)> {
        let is_separate = self.separate.contains(&sender.source);
        Some((entry.order?, if is_separate { &sender.source } else { "" }))
    }

    fn rank(&self, sender: &Sender) -> (bool, bool) {
        (self.counts(sender), !sender.public)
    }
}

type Sent<'a> = (&'a Sender, &'a OrderEntry);

/// The result of all entries of one order.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Settlement {
    /// The time at which it was placed, if a message says so.
    pub placed: Option<Timestamp>,
    /// The latest amount.
    pub amount: Option<Money>,
    /// The currency.
    pub currency: Option<Currency>,
    /// Whether it is cancelled.
    pub is_cancelled: bool,
    /// The number of refunds in its currency.
    pub refunds: u64,
    /// Their sum.
    pub refunded: Money,
    /// Whether they cover the whole order.
    pub is_refunded: bool,
    /// The refunds in other currencies.
    pub foreign_refunds: Vec<(Currency, Money)>,
    /// The rank of the leading sender.
    lead: (bool, bool),
}

impl Settlement {
    /// Settles the entries of one order, in any sequence.
    pub fn of(entries: &[Sent<'_>], rules: &OrderRules<'_>) -> Self {
        let lead = entries.iter().map(|(sender, entry)| {
            (entry.step == OrderStep::Placed, Self::depends_on(entry), rules.rank(sender))
        });
        let mut own = Self { lead: lead.max().unwrap_or_default().2, ..Self::default() };
        let mut entries = entries.to_vec();
        entries.retain(|(sender, entry)| own.follows(sender, rules) && Self::depends_on(entry));
        entries.sort_by_key(|(sender, entry)| (rules.rank(sender), *entry, *sender));
        let mut prices: &[(u32, Money)] = &[];
        for (_, entry) in &entries {
            own.is_cancelled |= entry.step == OrderStep::Cancelled;
            if entry.step == OrderStep::Placed {
                own.placed = own.placed.or(Some(entry.time));
            }
            if entry.step <= OrderStep::Updated {
                own.amount = entry.amount.or(own.amount);
                own.currency = entry.currency.or(own.currency);
                prices = if entry.lines.is_empty() { prices } else { &entry.lines };
            }
        }
        own.currency = own.currency.or(entries.iter().find_map(|(_, entry)| entry.currency));
        entries.retain(|(_, entry)| entry.step == OrderStep::Refunded);
        own.refund(&entries, prices);
        own
    }

    /// Whether an entry can change the money of its order.
    pub(crate) fn depends_on(entry: &OrderEntry) -> bool {
        match entry.step {
            OrderStep::Shipped | OrderStep::Delivered => false,
            OrderStep::Updated => entry.amount.is_some(),
            _ => true,
        }
    }

    /// Whether the order is in the totals of its profile.
    pub fn counts(&self) -> bool {
        self.is_of_counted_source() && self.placed.is_some() && !self.is_cancelled
    }

    /// Whether the orders of its leading sender count.
    pub fn is_of_counted_source(&self) -> bool {
        self.lead.0
    }

    /// Whether a sender can change the order.
    pub fn follows(&self, sender: &Sender, rules: &OrderRules<'_>) -> bool {
        rules.rank(sender) >= self.lead
    }

    fn refund(&mut self, entries: &[Sent<'_>], prices: &[(u32, Money)]) {
        let (mut ids, mut by_sender, mut taken) =
            (BTreeSet::new(), BTreeMap::new(), BTreeMap::new());
        for (sender, entry) in entries {
            let amount = entry.refunded(prices);
            let own: &mut u32 = by_sender.entry((*sender, amount)).or_default();
            let all: &mut u32 = taken.entry(amount).or_default();
            *own += 1;
            // Without an id, equal amounts of different senders are one refund.
            if self.is_refunded || !entry.refund.map_or(*own > *all, |id| ids.insert(id)) {
                continue;
            }
            *all += 1;
            match (amount, entry.currency.filter(|own| Some(*own) != self.currency)) {
                (Some(amount), Some(currency)) => {
                    self.foreign_refunds.push((currency, amount));
                    continue;
                }
                (Some(amount), None) => self.refunded.0 += amount.0,
                (None, _) => self.refunded = self.refunded.max(self.amount.unwrap_or_default()),
            }
            self.refunds += 1;
            self.is_refunded = amount.is_none()
                || self.amount.is_some_and(|whole| whole.0 > 0 && self.refunded >= whole);
        }
    }

    /// Adds an order to the totals of its profile.
    pub(crate) fn add_order(
        entries: &[Sent<'_>],
        rules: &OrderRules<'_>,
        totals: &mut BTreeMap<Currency, Orders>,
    ) {
        let own = Self::of(entries, rules);
        let currency = own.currency.unwrap_or(Currency::NONE);
        if !own.is_of_counted_source() {
            if own.placed.is_some() {
                totals.entry(currency).or_default().claimed += 1;
            }
            // A refund of a source that counts does not depend on what others claim.
            let mut counted = entries.to_vec();
            counted.retain(|(sender, _)| rules.counts(sender));
            if !counted.is_empty() {
                Self::add_order(&counted, rules, totals);
            }
            return;
        }
        if own.is_cancelled {
            if own.placed.is_some() {
                totals.entry(currency).or_default().cancelled += 1;
            }
            return;
        }
        let mut add = |currency, sum| totals.entry(currency).or_default().counted.merge(&sum);
        if let Some(time) = own.placed {
            add(currency, Purchases::order(own.amount.unwrap_or_default(), time));
        }
        // A refund of an unknown order has no amount to take.
        if own.refunds > 0 && (own.placed.is_some() || own.refunded.0 > 0) {
            add(currency, Purchases::refunds(own.refunds, own.refunded));
        }
        for (currency, amount) in own.foreign_refunds {
            add(currency, Purchases::refunds(1, amount));
        }
    }
}
