//! The money of one order, from all messages about it. Totals and stories both use it, so they
//! agree.
//!
//! - Senders have a rank: those whose orders count, then servers. The highest one that has placed
//!   the order leads, and lower ones change nothing.
//! - The latest step decides whether the order counts. A cancelled or unpaid order is neither
//!   revenue nor refund.
//! - Refunds never exceed their order. A later message can restate a refund.

mod failed_refunds;
mod orders;
mod renewals;

use std::collections::{BTreeMap, BTreeSet};

pub use orders::OrderMessage;
pub use renewals::Doubt;

use crate::reading::{OrderEntry, OrderStep, System, Told};
use crate::rollup::{Purchases, Sender};
use crate::{Currency, Money, Monoid, Orders, Sequence, Timestamp};

const DAY_MS: i64 = 86_400_000;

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
        self.counts_source(&sender.source, sender.public)
    }

    /// The same by the name of a source, and whether its key is not a server's.
    pub fn counts_source(&self, source: &str, public: bool) -> bool {
        match self.sources.is_empty() {
            true => !(public && self.servers_only),
            false => self.sources.contains(source) || self.sources.contains(Self::ALL_SOURCES),
        }
    }

    fn rank(&self, sender: &Sender) -> Rank {
        (self.counts(sender), !sender.public)
    }
}

type Sent<'a> = (&'a Sender, &'a OrderEntry);

/// The place of a sender: whether its orders count, and whether it is a server.
type Rank = (bool, bool);

/// A refund.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Refund {
    /// The time.
    pub time: Timestamp,
    /// The currency.
    pub currency: Currency,
    /// The amount, at most the rest of its order.
    pub amount: Money,
}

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
    /// Whether it is pending, failed or unavailable.
    pub is_unpaid: bool,
    /// The refunds that are in the totals of its profile.
    pub refunds: Vec<Refund>,
    /// The sum of all refunds in its currency.
    pub refunded: Money,
    /// Whether they cover the whole order.
    pub is_refunded: bool,
    /// The time from which the entries of its id belong to it, if it is a renewal.
    pub renewed: Option<Timestamp>,
    /// The guess that it rests on.
    pub doubt: Option<Doubt>,
    /// The rank of the leading sender.
    lead: Rank,
}

impl Settlement {
    /// Settles the entries with one id, in any sequence: the order, and then its renewals.
    pub fn all(entries: &[Sent<'_>], rules: &OrderRules<'_>) -> Vec<Self> {
        let mut all = Self::by_period(entries, rules);
        if all.iter().any(|one| !one.is_of_counted_source()) {
            Self::keep_counted_refunds(&mut all, entries, rules);
        }
        all
    }

    /// Gives the periods that another source leads the refunds of the sources that count. These
    /// depend neither on what it claims, nor on the periods into which it divides their entries.
    fn keep_counted_refunds(all: &mut [Self], entries: &[Sent<'_>], rules: &OrderRules<'_>) {
        let mut counted = entries.to_vec();
        counted.retain(|(sender, _)| rules.counts(sender));
        all.iter_mut().for_each(|one| one.refunds.clear());
        for refund in Self::by_period(&counted, rules).into_iter().flat_map(|one| one.refunds) {
            let later = all.partition_point(|one| one.renewed <= Some(refund.time));
            all[later - 1].refunds.push(refund);
        }
    }

    fn by_period(entries: &[Sent<'_>], rules: &OrderRules<'_>) -> Vec<Self> {
        if entries.iter().filter(|(_, entry)| entry.step.places()).count() < 2 {
            return vec![Self::of(entries, rules)];
        }
        let mut entries = entries.to_vec();
        entries.sort_by_key(|(sender, entry)| (precedence(entry), *entry, *sender));
        let lead = lead(&entries, rules);
        let leading = entries.iter().filter(|(sender, _)| rules.rank(sender) >= lead);
        let (mut all, mut end) = (Vec::new(), entries.len());
        for period in renewals::periods(leading).into_iter().rev() {
            let earlier = entries.partition_point(|(_, entry)| Some(entry.time) < period.renewed);
            let own = Self::of(&entries[earlier..end], rules);
            end = earlier;
            all.push(Self { renewed: period.renewed, doubt: period.doubt, ..own });
        }
        all.reverse();
        all
    }

    fn of(all: &[Sent<'_>], rules: &OrderRules<'_>) -> Self {
        let mut own = Self { lead: lead(all, rules), ..Self::default() };
        let mut entries = all.to_vec();
        entries.retain(|(sender, _)| own.follows(sender, rules));
        entries.sort_by_key(|(_, entry)| precedence(entry));
        let stop = entries.iter().fold(None, |stop, (_, entry)| stop_after(stop, entry));
        own.is_unpaid = stop == Some(OrderStep::Unpaid);
        own.is_cancelled = stop.is_some() && !own.is_unpaid;

        entries.retain(|(_, entry)| Self::depends_on(entry));
        entries.sort_by_key(|(sender, entry)| (rules.rank(sender), *entry, *sender));
        let prices = own.price(&entries);
        entries.retain(|(_, entry)| entry.step == OrderStep::Refunded);
        own.refund(&entries, prices);

        if stop.is_some() {
            own.refunds.clear();
        }
        own
    }

    /// Whether an entry can change the money of an order that is neither cancelled nor unpaid.
    pub(crate) fn depends_on(entry: &OrderEntry) -> bool {
        match entry.step {
            OrderStep::Updated => entry.amount.is_some(),
            step => !step.confirms(),
        }
    }

    /// Whether the order is in the totals of its profile.
    pub fn counts(&self) -> bool {
        self.is_of_counted_source()
            && self.placed.is_some()
            && !self.is_cancelled
            && !self.is_unpaid
    }

    /// Whether the orders of its leading sender count.
    pub fn is_of_counted_source(&self) -> bool {
        self.lead.0
    }

    /// Whether a sender can change the order.
    pub fn follows(&self, sender: &Sender, rules: &OrderRules<'_>) -> bool {
        rules.rank(sender) >= self.lead
    }

    /// Takes the time, the amount and the currency. Returns the prices of the products.
    fn price<'e>(&mut self, entries: &[Sent<'e>]) -> &'e [(u32, Money)] {
        let mut prices: &[(u32, Money)] = &[];
        let is_priced =
            |entry: &OrderEntry| entry.step <= OrderStep::Updated && entry.amount.is_some();
        let has_price = entries.iter().any(|(_, entry)| is_priced(entry));
        for (_, entry) in entries {
            if entry.step.places() {
                self.placed = self.placed.or(Some(entry.time));
            }
            // An invoice can be for a part of its order.
            let is_instalment = entry.step == OrderStep::Billed && has_price;
            if entry.step.plain() <= OrderStep::Updated && !is_instalment {
                self.amount = entry.amount.or(self.amount);
                self.currency = entry.currency.or(self.currency);
                prices = if entry.lines.is_empty() { prices } else { &entry.lines };
            }
        }
        self.currency = self.currency.or(entries.iter().find_map(|(_, entry)| entry.currency));
        prices
    }

    fn refund(&mut self, entries: &[Sent<'_>], prices: &[(u32, Money)]) {
        let restated = latest_statements(entries);
        let amounts = Vec::from_iter(entries.iter().map(|&(sender, entry)| {
            let latest = entry.refund.and_then(|id| restated.get(&(author(sender), id)).copied());
            latest.unwrap_or(entry).refunded(prices)
        }));
        let mut ids = parts_of_sums(entries, &amounts);
        let mut by_sender = BTreeMap::new();
        let mut taken = BTreeMap::new();
        for ((sender, entry), amount) in entries.iter().zip(amounts) {
            let own: &mut u32 = by_sender.entry((*sender, amount)).or_default();
            let all: &mut u32 = taken.entry(amount).or_default();
            *own += 1;
            // Without an id, equal amounts of different senders are one refund.
            if self.is_refunded || !entry.refund.map_or(*own > *all, |id| ids.insert(id)) {
                continue;
            }
            *all += 1;
            let foreign = entry.currency.filter(|own| Some(*own) != self.currency).zip(amount);
            let (currency, amount) = foreign.unwrap_or_else(|| {
                (self.currency.unwrap_or(Currency::NONE), self.take_back(amount))
            });
            // A refund of an unknown order has no amount to take.
            if self.placed.is_some() || amount.0 > 0 {
                self.refunds.push(Refund { time: entry.time, currency, amount });
            }
        }
    }

    /// Refunds an amount, or without one the rest of the order. Returns what is refunded.
    fn take_back(&mut self, wanted: Option<Money>) -> Money {
        let rest = self.amount.map(|whole| Money((whole.0 - self.refunded.0).max(0)));
        let amount = wanted.into_iter().chain(rest).min().unwrap_or_default();
        self.refunded.0 += amount.0;
        self.is_refunded = wanted.is_none() || Some(amount) == rest;
        amount
    }

    /// Adds the order to the totals of its profile.
    pub(crate) fn add_to(&self, totals: &mut BTreeMap<Currency, Orders>) {
        if let Some(time) = self.placed {
            let sum = totals.entry(self.currency.unwrap_or(Currency::NONE)).or_default();
            if self.counts() {
                sum.counted.merge(&Purchases::order(self.amount.unwrap_or_default(), time));
            } else if !self.is_of_counted_source() {
                sum.claimed += 1;
            } else if self.is_cancelled {
                sum.cancelled += 1;
            }
        }
        for Refund { currency, amount, .. } in &self.refunds {
            totals.entry(*currency).or_default().counted.merge(&Purchases::refunds(1, *amount));
        }
    }
}

/// The sender whose statements about a refund a message can replace. Keys and tokens of servers
/// count as one, `None`, because a later export can come through another token. A connector does
/// not: its first refund has the id under which an export has the sum of all.
fn author(sender: &Sender) -> Option<&Sender> {
    (sender.public || sender.system == System::Connector).then_some(sender)
}

/// The latest of each author's sorted entries about each refund. Among equal versions the lowest
/// amount holds, because a shop repeats a refund that has failed with the amount 0.
fn latest_statements<'e>(
    refunds: &[Sent<'e>],
) -> BTreeMap<(Option<&'e Sender>, u64), &'e OrderEntry> {
    let mut latest = BTreeMap::new();
    for &(sender, entry) in refunds {
        let Some(id) = entry.refund else { continue };
        let known: &mut &OrderEntry = latest.entry((author(sender), id)).or_insert(entry);
        if entry.version() > known.version() {
            *known = entry;
        }
    }
    latest
}

/// The ids of the sorted refunds that an imported sum has already. An export has the sum of an
/// order's refunds under the id of the first. If a connector reports this first one as 10 and the
/// sum is 25, its next refunds are the other 15. A refund that states the total up to itself is a
/// part of a sum that reaches this total, whichever other refunds its connector has reported.
fn parts_of_sums(refunds: &[Sent<'_>], amounts: &[Option<Money>]) -> BTreeSet<u64> {
    let first = refunds.iter().zip(amounts).find(|((_, entry), _)| entry.has_id_of_sum());
    let imported = first.filter(|((sender, _), _)| author(sender).is_none());
    let imported = imported.and_then(|(_, amount)| *amount);
    let mut known = BTreeSet::new();
    let mut sums: BTreeMap<u64, i128> = BTreeMap::new();
    let mut rests: BTreeMap<&Sender, i128> = BTreeMap::new();
    let mut parts = BTreeSet::new();
    for (&(sender, entry), amount) in refunds.iter().zip(amounts) {
        let Some((id, Money(amount))) = entry.refund.zip(*amount) else { continue };
        let is_new = known.insert(id);
        if author(sender).is_none() {
            sums.extend(is_new.then_some((id, amount)));
        } else if let Some(sum) = sums.get(&id) {
            rests.entry(sender).or_insert(sum - amount);
        } else if let Told::WithTotal(total) = entry.told {
            parts.extend((is_new && Some(total) <= imported).then_some(id));
        } else if let Some(rest) = rests.get_mut(sender)
            && is_new
            && amount <= *rest
        {
            *rest -= amount;
            parts.insert(id);
        }
    }
    parts
}

/// The rank of the leading sender.
fn lead(entries: &[Sent<'_>], rules: &OrderRules<'_>) -> Rank {
    let claims = entries.iter().map(|(sender, entry)| {
        (entry.step.places(), Settlement::depends_on(entry), rules.rank(sender))
    });
    let (_, _, rank) = claims.max().unwrap_or_default();
    rank
}

/// The sequence of entries. At one time, a payment follows the wait for it, and a cancellation all.
fn precedence(entry: &OrderEntry) -> ((Timestamp, Sequence), u8) {
    let place = match entry.step {
        OrderStep::Unpaid => 1,
        OrderStep::Paid | OrderStep::Shipped | OrderStep::Delivered => 2,
        OrderStep::Cancelled => 3,
        OrderStep::Void => 4,
        _ => 0,
    };
    (entry.moment(), place)
}

/// The step that keeps an order from counting, after a further step.
fn stop_after(stop: Option<OrderStep>, entry: &OrderEntry) -> Option<OrderStep> {
    use OrderStep::{Cancelled, Delivered, Refunded, Shipped, Unpaid, Updated, Void};
    match entry.step {
        // A table of orders has the final status in a row with the dates of earlier steps.
        Shipped | Delivered | Cancelled if stop == Some(Void) && entry.told != Told::AsStatus => {
            stop
        }
        Cancelled | Void | Unpaid => Some(entry.step),
        Updated | Refunded => stop,
        _ => None,
    }
}
