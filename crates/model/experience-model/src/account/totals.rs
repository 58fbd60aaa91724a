//! The figures of an account: the sum of the parts that customers have in it.

use std::collections::BTreeMap;

use acquaint_profile::reading::Role;
use acquaint_profile::{Currency, Interaction, Money, OrderRules, Settlement, Timestamp};
use acquaint_story::Story;
use serde::{Deserialize, Serialize};

use super::{Owners, Ties};
use crate::Customer;
use crate::settings::{MeasuredSurvey, Tone};

/// The part of a customer in one account.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Share {
    /// The figures of this customer alone.
    pub totals: Totals,
    /// The latest step of an open matter.
    pub last_open: Option<Timestamp>,
}

/// The figures of some customers.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Totals {
    /// The number of members.
    pub members: u64,
    /// The number of open matters.
    pub open_matters: u64,
    /// The orders.
    pub orders: BTreeMap<Currency, OrderTotals>,
    /// The members whose last answer on recommending is 9 or 10.
    pub promoters: u64,
    /// Those with 7 or 8.
    pub passives: u64,
    /// Those with a lower answer.
    pub detractors: u64,
    /// The customers of whom a limit has left orders or memberships out.
    pub truncated_customers: u64,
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
    /// Adds the figures of further customers, or with the sign -1 subtracts them.
    pub fn add(&mut self, other: &Self, sign: i64) {
        let add = |sum: &mut u64, part: u64| {
            *sum = sum.saturating_add_signed(sign * part.cast_signed());
        };
        add(&mut self.members, other.members);
        add(&mut self.open_matters, other.open_matters);
        add(&mut self.promoters, other.promoters);
        add(&mut self.passives, other.passives);
        add(&mut self.detractors, other.detractors);
        add(&mut self.truncated_customers, other.truncated_customers);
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

impl OrderTotals {
    /// Adds an order with its refunds, as the totals of a profile do.
    fn add(sums: &mut BTreeMap<Currency, Self>, order: &Settlement) {
        if order.placed.is_some() && order.is_of_counted_source() {
            let sum = sums.entry(order.currency.unwrap_or(Currency::NONE)).or_default();
            if order.counts() {
                sum.orders += 1;
                sum.revenue.0 += order.amount.unwrap_or_default().0;
            }
            sum.cancelled += u64::from(order.is_cancelled);
        }
        for refund in &order.refunds {
            let sum = sums.entry(refund.currency).or_default();
            sum.refunds += 1;
            sum.refunded.0 += refund.amount.0;
        }
    }
}

impl Customer<'_> {
    /// The parts of the customer in accounts: in those of which it is a member, and in any other to
    /// which one of its orders or open matters belongs.
    pub fn shares(&self, ties: &Ties, rules: OrderRules<'_>) -> BTreeMap<String, Share> {
        let reports = || self.history.events().filter_map(|event| event.report.as_deref());
        if ties.accounts.is_empty() && reports().all(|one| one.account.is_none()) {
            return BTreeMap::new();
        }
        let rules = OrderRules { servers_only: true, ..rules };
        let counted = reports().filter(|one| match one.role {
            // A claimed placement would give its time to the refund of a server.
            Role::Order(_) => !one.sender.public || rules.counts(&one.sender),
            Role::Matter(..) => !one.sender.public,
            _ => false,
        });
        let story = Story::of(counted.cloned().collect(), &rules);
        let owners = Owners::new(ties, &story);

        let mut shares: BTreeMap<&str, Share> = BTreeMap::new();
        for order in &story.orders {
            if let Some(id) = owners.of_order(order) {
                OrderTotals::add(
                    &mut shares.entry(id).or_default().totals.orders,
                    &order.settlement,
                );
            }
        }
        for matter in story.matters.iter().filter(|one| one.is_open()) {
            if let Some(id) = owners.of_matter(matter) {
                let share = shares.entry(id).or_default();
                share.totals.open_matters += 1;
                share.last_open = share.last_open.max(Some(matter.updated));
            }
        }
        let (tones, lacks_orders) = (self.last_tones(&owners), self.lacks_orders(&story, rules));
        for (id, _) in ties.accounts.iter().filter(|(_, tie)| tie.since.is_some()) {
            let (totals, tone) = (&mut shares.entry(id).or_default().totals, tones.get(&**id));
            totals.members = 1;
            totals.promoters = (tone == Some(&Tone::Positive)).into();
            totals.passives = (tone == Some(&Tone::Neutral)).into();
            totals.detractors = (tone == Some(&Tone::Negative)).into();
        }
        shares.retain(|id, share| {
            share.totals.orders.retain(|_, sum| *sum != OrderTotals::default());
            share.totals.truncated_customers = (lacks_orders || ties.lacks_memberships).into();
            // No `group` message can have a longer id.
            id.len() <= Interaction::EVENT_BYTES_MAX
        });
        shares.into_iter().map(|(id, share)| (id.to_owned(), share)).collect()
    }

    /// The last answer on recommending that a server has reported, in each account.
    fn last_tones<'s>(&'s self, owners: &Owners<'s>) -> BTreeMap<&'s str, Tone> {
        let answers =
            self.answers.iter().filter(|(_, answer)| answer.survey == MeasuredSurvey::Nps);
        let tones = answers.filter_map(|(event, answer)| {
            let report = event.report.as_deref().filter(|report| !report.sender.public)?;
            owners.of_answer(report).zip(answer.tone())
        });
        tones.collect()
    }

    /// Whether the profile counts orders that a limit has left out of the history.
    fn lacks_orders(&self, story: &Story, rules: OrderRules<'_>) -> bool {
        let read = story.orders.iter().filter(|order| order.settlement.counts()).count() as u64;
        self.is_truncated()
            && read < self.profile.orders(rules).values().map(|sum| sum.counted.orders).sum()
    }
}
