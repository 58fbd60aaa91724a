//! The steps and the payments of all subscriptions of a customer, in the order in which they count.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::reading::is_unique;
use acquaint_profile::rollup::Sender;
use acquaint_profile::system::{self, Likeness};
use acquaint_profile::{Sequence, Timestamp};

use super::mention::Mention;
use crate::{Order, Report};

/// A step, or an order that counts.
#[derive(Clone, Copy)]
pub(super) enum Cause<'a> {
    Step(&'a Report),
    Payment(&'a Order),
}

impl<'a> Cause<'a> {
    pub(super) fn sender(self) -> &'a Sender {
        match self {
            Self::Step(report) => &report.sender,
            Self::Payment(order) => &order.sender,
        }
    }

    /// Its place within a millisecond, where payments come first.
    fn instant(self) -> Option<Sequence> {
        match self {
            Self::Step(report) => Some(report.instant),
            Self::Payment(_) => None,
        }
    }
}

/// A mention with its time and its cause.
#[derive(Clone, Copy)]
pub(super) struct Turn<'a> {
    pub(super) time: Timestamp,
    pub(super) mention: &'a Mention,
    pub(super) cause: Cause<'a>,
    /// The number that tells its subscription from that of another system with its id.
    pub(super) series: usize,
}

/// The sorted turns in reports and orders.
pub(super) fn turns<'a>(
    reports: impl Iterator<Item = &'a Report>,
    orders: &'a [Order],
) -> Vec<Turn<'a>> {
    let mut steps = Vec::from_iter(reports.filter(|one| one.subscription.is_some()));
    if steps.iter().any(|one| !one.sender.public) {
        steps.retain(|one| !one.sender.public);
    }
    let steps = steps.into_iter().filter_map(|one| {
        let mention = one.subscription.as_deref()?;
        Some(Turn { time: one.time, mention, cause: Cause::Step(one), series: 0 })
    });
    let payments = orders.iter().filter(|one| one.settlement.counts()).filter_map(|one| {
        let mention = one.subscription.as_deref()?;
        Some(Turn { time: one.settlement.placed?, mention, cause: Cause::Payment(one), series: 0 })
    });
    let mut turns = Vec::from_iter(steps.chain(payments));
    turns.sort_by_key(|turn| (turn.time, turn.cause.instant(), turn.mention.rank()));
    number_series(&mut turns);
    turns
}

fn number_series<'a>(turns: &mut [Turn<'a>]) {
    let mut by_id: BTreeMap<&'a str, Vec<usize>> = BTreeMap::new();
    for (place, turn) in turns.iter().enumerate() {
        if let Some(key) = turn.mention.key.as_deref() {
            by_id.entry(key).or_default().push(place);
        }
    }
    for places in by_id.into_values() {
        let own = Vec::from_iter(places.iter().map(|place| turns[*place]));
        for (place, series) in places.into_iter().zip(system::series(&own, &BTreeSet::new())) {
            turns[place].series = series;
        }
    }
}

impl system::Mention for Turn<'_> {
    fn sender(&self) -> &Sender {
        self.cause.sender()
    }

    fn time(&self) -> Timestamp {
        self.time
    }

    fn begins(&self) -> bool {
        let Cause::Step(report) = self.cause else { return false };
        let is_first = report.name.ends_with("started") || report.name.ends_with("created");
        is_first && !report.message_id.is_of_statement()
    }

    fn likeness(&self, other: &Self) -> Likeness {
        let plans = self.mention.plan.as_ref().zip(other.mention.plan.as_ref());
        let has_one_plan = plans.is_none_or(|(own, other)| own == other);
        let is_unique = self.mention.key.as_deref().is_some_and(is_unique);
        Likeness::of_titled(is_unique, has_one_plan, self.time == other.time)
    }
}
