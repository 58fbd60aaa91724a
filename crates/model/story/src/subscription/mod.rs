//! Subscriptions: the steps and the payments with one id, or without an id those of one plan.
//!
//! - The latest step decides the state. An invoice only shows that there is a subscription, because
//!   the last one is often paid after the end.
//! - The steps stay among the events of the story, and the payments among its orders.
//! - Once a server has reported a step, those of public keys are left out.

mod mention;
mod turn;

use std::cmp::Reverse;

use acquaint_profile::reading::{SUBSCRIPTION_IDS, SubscriptionStep};
use acquaint_profile::rollup::Sender;
use acquaint_profile::{Currency, Money, Timestamp};

pub(crate) use mention::Mention;

use self::mention::PLANS;
use self::turn::{Cause, Turn, turns};
use crate::fields::extend;
use crate::{Details, Order, Report};

/// The details that hold only until the next step.
const PASSING: [&str; 3] = ["status", "ends_at", "day"];

/// The state of a subscription.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names are those of the API")]
pub enum SubscriptionState {
    Running,
    Paused,
    Cancelled,
    Ended,
}

impl SubscriptionState {
    /// Whether it is cancelled or has ended.
    pub fn is_over(self) -> bool {
        matches!(self, Self::Cancelled | Self::Ended)
    }
}

/// A subscription.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Subscription {
    /// The id, as the reader may see it.
    pub id: Option<String>,
    /// The latest plan.
    pub plan: Option<String>,
    /// Each state with its start, oldest first. It is never empty.
    pub states: Vec<(Timestamp, SubscriptionState)>,
    /// The time of the latest step or payment.
    pub updated: Timestamp,
    /// The event of the latest step. None if only payments report it.
    pub last_step: Option<String>,
    /// The reason in this step.
    pub reason: Option<String>,
    /// The time, the amount and the currency of the latest payment.
    pub paid: Option<(Timestamp, Option<Money>, Option<Currency>)>,
    /// The sender of the latest step, or else of the first payment.
    pub sender: Sender,
    /// The other properties of its steps.
    pub details: Details,
    key: Option<String>,
    series: usize,
}

/// Joins the steps among sorted reports with the payments among orders.
pub(crate) fn join<'a>(
    reports: impl Iterator<Item = &'a Report>,
    orders: &'a [Order],
) -> Vec<Subscription> {
    let mut all: Vec<Subscription> = Vec::new();
    for turn in turns(reports, orders) {
        let places = meant(turn.mention, turn.series, &all).unwrap_or_else(|| {
            all.push(Subscription::new(&turn));
            vec![all.len() - 1]
        });
        places.into_iter().for_each(|place| all[place].add(&turn));
    }
    all.sort_by_key(|one| (one.state().is_over(), Reverse(one.updated)));
    all
}

/// The places of the subscriptions that a mention means. None if it is about a new one.
fn meant(mention: &Mention, series: usize, all: &[Subscription]) -> Option<Vec<usize>> {
    let places = |fits: &dyn Fn(&Subscription) -> bool| {
        Vec::from_iter((0..all.len()).filter(|place| fits(&all[*place])))
    };
    if mention.step == SubscriptionStep::AccountEnded {
        return Some(places(&|one| !one.state().is_over()));
    }
    let has_id = |one: &Subscription| one.key == mention.key && one.series == series;
    if let Some(place) = mention.key.as_ref().and_then(|_| all.iter().position(has_id)) {
        return Some(vec![place]);
    }
    // Two ids are two subscriptions, whatever their plans are.
    let may_be = |one: &Subscription| one.key.is_none() || mention.key.is_none();
    let has_plan = |one: &Subscription| mention.plan.is_some() && one.plan == mention.plan;
    let may_have_plan = |one: &Subscription| {
        one.plan.is_none() || mention.plan.is_none() || mention.step == SubscriptionStep::Changed
    };
    let mut live = places(&|one| may_be(one) && !one.state().is_over() && has_plan(one));
    if live.is_empty() {
        live = places(&|one| may_be(one) && !one.state().is_over() && may_have_plan(one));
    }
    if live.is_empty() {
        let over = places(&|one| mention.key.is_none() && (has_plan(one) || may_have_plan(one)));
        let latest = over.into_iter().max_by_key(|place| all[*place].updated);
        // The change of a plan alone does not show that there is a subscription.
        let is_bare_change = mention.step == SubscriptionStep::Changed && mention.key.is_none();
        return latest.map(|place| vec![place]).or(is_bare_change.then(Vec::new));
    }
    Some(among_live(mention, live, all))
}

/// The ones that a mention means among several that fit it. It leaves them all as they are if steps
/// have told of more than one.
fn among_live(mention: &Mention, mut live: Vec<usize>, all: &[Subscription]) -> Vec<usize> {
    live.sort_by_key(|place| (all[*place].last_step.is_none(), Reverse(all[*place].updated)));
    let told = live.iter().filter(|place| all[**place].last_step.is_some()).count();
    match (mention.key.is_some(), told) {
        (false, 2..) => live.clear(),
        // A sender whose invoices alone have ids reports the end of all of them in this way.
        (false, _) if mention.step.is_end() => {}
        _ => live.truncate(1),
    }
    live
}

impl Subscription {
    /// The state. A subscription runs unless a step says otherwise.
    pub fn state(&self) -> SubscriptionState {
        self.states.last().map_or(SubscriptionState::Running, |(_, state)| *state)
    }

    /// The time since which it has this state.
    pub fn since(&self) -> Timestamp {
        self.states.last().map_or(self.updated, |(since, _)| *since)
    }

    fn new(turn: &Turn<'_>) -> Self {
        Self {
            id: None,
            plan: None,
            states: Vec::new(),
            updated: turn.time,
            last_step: None,
            reason: None,
            paid: None,
            sender: turn.cause.sender().clone(),
            details: Details::new(),
            key: None,
            series: 0,
        }
    }

    fn add(&mut self, turn: &Turn<'_>) {
        let Turn { time, mention, cause, series } = *turn;
        let state = match mention.step {
            SubscriptionStep::Paid | SubscriptionStep::Changed => self.state(),
            SubscriptionStep::Renewed | SubscriptionStep::Started => SubscriptionState::Running,
            SubscriptionStep::Paused => SubscriptionState::Paused,
            SubscriptionStep::Cancelled => SubscriptionState::Cancelled,
            // A cancelled subscription also reports the end of its term.
            _ if self.state().is_over() => self.state(),
            SubscriptionStep::Ended | SubscriptionStep::AccountEnded => SubscriptionState::Ended,
        };
        if self.states.is_empty() || state != self.state() {
            self.states.push((time, state));
            self.reason = None;
        }
        self.updated = time;
        if mention.step != SubscriptionStep::AccountEnded {
            if self.key.is_none() {
                self.key.clone_from(&mention.key);
                self.series = series;
            }
            self.id = self.id.take().or_else(|| mention.id.clone());
            self.plan = mention.plan.clone().or(self.plan.take());
        }
        match cause {
            Cause::Step(report) => self.add_step(report),
            Cause::Payment(order) => {
                self.paid = Some((time, order.settlement.amount, order.settlement.currency));
            }
        }
    }

    fn add_step(&mut self, report: &Report) {
        self.last_step = Some(report.event.clone().unwrap_or_default());
        self.sender = report.sender.clone();
        // The reason of a cancellation outlasts the end of the term, and that of a notice does not
        // outlast its withdrawal.
        let earlier = self.reason.take().filter(|_| self.state().is_over());
        self.reason = report.reason.clone().or(earlier);
        self.details.retain(|name, _| !PASSING.contains(&name.as_str()));
        let others = report.details.clone().into_iter().filter(|(name, _)| {
            !SUBSCRIPTION_IDS.contains(&name.as_str()) && !PLANS.contains(&name.as_str())
        });
        extend(&mut self.details, others);
    }
}
