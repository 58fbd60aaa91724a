//! Friction and bad experiences: the moments at which a customer had trouble.

use std::collections::BTreeSet;

use acquaint_profile::reading::{MatterKind, OrderStep, Role};
use acquaint_profile::{Thousandths, Timestamp};
use serde::{Deserialize, Serialize};

use super::{Customer, ORDER_COMPLETED, Place, RESPONSE_MS_MAX};
use crate::Moment;
use crate::span::{DAY_MS, Span};

/// The highest sentiment that is friction.
const NEGATIVE: Thousandths = Thousandths(-500);
/// The highest remembered sentiment of a bad experience.
const BAD: Thousandths = Thousandths(-400);
/// The points of one day that are a bad experience.
const BAD_POINTS: u32 = 15;

/// A kind of friction.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Cause {
    Error,
    CheckoutLeft,
    CouponDenied,
    SlowPage,
    RepeatedContact,
    Reopened,
    SlowResponse,
    Handover,
    Refund,
    NegativeSentiment,
    LowCsat,
    PromiseOverdue,
}

impl Cause {
    pub(crate) const ALL: [Self; 12] = [
        Self::Error,
        Self::CheckoutLeft,
        Self::CouponDenied,
        Self::SlowPage,
        Self::RepeatedContact,
        Self::Reopened,
        Self::SlowResponse,
        Self::Handover,
        Self::Refund,
        Self::NegativeSentiment,
        Self::LowCsat,
        Self::PromiseOverdue,
    ];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Error => "error",
            Self::CheckoutLeft => "checkout_left",
            Self::CouponDenied => "coupon_denied",
            Self::SlowPage => "slow_page",
            Self::RepeatedContact => "repeated_contact",
            Self::Reopened => "reopened",
            Self::SlowResponse => "slow_response",
            Self::Handover => "handover",
            Self::Refund => "refund",
            Self::NegativeSentiment => "negative_sentiment",
            Self::LowCsat => "low_csat",
            Self::PromiseOverdue => "promise_overdue",
        }
    }
}

/// One event of friction.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Friction {
    pub(crate) time: Timestamp,
    pub(crate) cause: Cause,
    pub(crate) points: u32,
    pub(crate) place: Place,
}

/// A bad experience.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct BadExperience {
    /// The time.
    pub time: Timestamp,
    /// `conversation`, `answer` or `friction`.
    pub cause: &'static str,
}

impl Customer<'_> {
    /// All friction, also that which arises if no further message comes.
    pub(super) fn find_frictions(&self) -> Vec<Friction> {
        let mut found = Vec::new();
        let mut add = |time, cause: Cause, place: &Place| {
            let points = self.definitions.settings.points[cause as usize];
            found.extend((points > 0).then(|| Friction {
                time,
                cause,
                points,
                place: place.clone(),
            }));
        };
        let mut refunds = self.refund_times();
        for event in &self.events {
            let is_negative = event.sentiment.is_some_and(|score| score <= NEGATIVE);
            let is_low = event.answer.as_ref().is_some_and(|answer| answer.is_low_csat());
            let is_refund = event.role == Role::Order(OrderStep::Refunded)
                && refunds.binary_search(&event.time).map(|at| refunds.remove(at)).is_ok();
            let causes = [
                event.friction,
                is_negative.then_some(Cause::NegativeSentiment),
                is_low.then_some(Cause::LowCsat),
                is_refund.then_some(Cause::Refund),
            ];
            causes.into_iter().flatten().for_each(|cause| add(event.time, cause, &event.place));
        }
        let steps = self.named("checkout_step_viewed");
        for (index, step) in steps.iter().enumerate() {
            let next = [
                steps.get(index + 1).map(|next| next.time),
                self.next_after(step, ORDER_COMPLETED),
            ];
            if next.into_iter().flatten().all(|next| next.0 > step.time.0 + DAY_MS) {
                add(step.time, Cause::CheckoutLeft, &step.place);
            }
        }
        for case in &self.cases {
            if case.is_repeat {
                add(case.opened, Cause::RepeatedContact, &case.place);
            }
            if case.response_ms() > Some(RESPONSE_MS_MAX) {
                add(Timestamp(case.opened.0 + RESPONSE_MS_MAX), Cause::SlowResponse, &case.place);
            }
            case.reopened.iter().for_each(|time| add(*time, Cause::Reopened, &case.place));
            (0..case.handovers).for_each(|_| add(case.opened, Cause::Handover, &case.place));
        }
        for promise in self.matters(MatterKind::Promise) {
            let due = promise.due.map(|due| due.end());
            if let Some(due) = due.filter(|due| promise.closed.is_none_or(|kept| kept > *due)) {
                add(due, Cause::PromiseOverdue, &self.place(&promise.origin));
            }
        }
        found.sort();
        found
    }

    /// The ascending times of refunds, without those that a second sender repeats.
    fn refund_times(&self) -> Vec<Timestamp> {
        let counted = self.story.orders.iter().filter(|one| one.settlement.is_of_counted_source());
        let mut times = Vec::from_iter(counted.flat_map(|order| {
            let steps = order.steps.iter().filter(|step| step.step == OrderStep::Refunded);
            let count = order.settlement.refunds as usize + order.settlement.foreign_refunds.len();
            steps.take(count).map(|step| step.time)
        }));
        times.sort_unstable();
        times
    }
}

impl<'a> Moment<'a> {
    /// The friction that has arisen.
    pub(crate) fn frictions(&self, span: Option<Span>) -> impl Iterator<Item = &'a Friction> {
        let known = self.window(&self.customer.frictions, span, |one| one.time);
        known.iter().filter(|one| match one.cause {
            Cause::CheckoutLeft => self.has_passed(Timestamp(one.time.0 + DAY_MS)),
            Cause::PromiseOverdue => self.has_passed(one.time),
            _ => true,
        })
    }

    /// The bad experiences of 90 days, oldest first. A conversation, the answer about it and the
    /// friction of their days are one experience.
    pub(crate) fn bad_experiences(&self) -> Vec<BadExperience> {
        let (mut found, mut days, mut cases) = (Vec::new(), BTreeSet::new(), Vec::new());
        for case in &self.customer.cases {
            let bad = case.peak_end.filter(|(time, score)| *score <= BAD && self.knows(*time));
            if let Some((time, _)) = bad {
                found.push(BadExperience { time, cause: "conversation" });
                days.extend([case.opened.day(), time.day()]);
                cases.push(case);
            }
        }
        for (event, answer) in self.window(&self.customer.answers, None, |one| one.0.time) {
            if answer.is_low_csat() || event.sentiment.is_some_and(|score| score <= BAD) {
                days.insert(event.time.day());
                if !cases.iter().any(|case| case.is_subject_of(answer)) {
                    found.push(BadExperience { time: event.time, cause: "answer" });
                }
            }
        }
        let frictions = Vec::from_iter(self.frictions(Some(Span::QUARTER)));
        for day in frictions.chunk_by(|a, b| a.time.day() == b.time.day()) {
            let (time, points) = (day[0].time, day.iter().map(|one| one.points).sum::<u32>());
            if points >= BAD_POINTS && !days.contains(&time.day()) {
                found.push(BadExperience { time, cause: "friction" });
            }
        }
        found.retain(|one| self.is_within(one.time, Span::QUARTER));
        found.sort();
        found
    }
}
