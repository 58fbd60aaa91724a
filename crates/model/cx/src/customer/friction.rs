//! Friction: the moments at which a customer had trouble.

use acquaint_profile::reading::{MatterKind, OrderStep, Role};
use acquaint_profile::{Thousandths, Timestamp};

use super::{Customer, ORDER_COMPLETED, Place, RESPONSE_MS_MAX};
use crate::settings::Cause;
use crate::span::DAY_MS;

/// The highest sentiment that is friction.
const NEGATIVE: Thousandths = Thousandths(-500);

/// One event of friction.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Friction {
    pub(crate) time: Timestamp,
    pub(crate) cause: Cause,
    pub(crate) points: u32,
    pub(crate) place: Place,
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
