//! Friction: the moments at which a customer had trouble.

use acquaint_profile::reading::{MatterKind, OrderStep, Role};
use acquaint_profile::{Thousandths, Timestamp};
use acquaint_story::Request;

use super::{Case, Customer, ORDERED, Place, late};
use crate::settings::Cause;
use crate::zone::DAY_MS;

/// The highest sentiment that is friction.
const NEGATIVE: Thousandths = Thousandths(-500);

/// One event of friction.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Friction {
    pub(crate) time: Timestamp,
    pub(crate) cause: Cause,
    pub(crate) points: u32,
    pub(crate) place: Place,
    /// The index of its case.
    pub(crate) case: Option<usize>,
    /// The time that has to pass without a message, so that it arises.
    pub(crate) due: Option<Timestamp>,
    pub(crate) is_inferred: bool,
}

impl Customer<'_> {
    /// All friction, also that which arises if no further message comes.
    pub(super) fn find_frictions(&self) -> Vec<Friction> {
        let mut found = Vec::new();
        self.add_friction_of_events(&mut found);
        self.add_friction_of_cases(&mut found);
        self.add_friction_of_silence(&mut found);
        found.retain(|one| one.points > 0);
        found.sort();
        found
    }

    fn friction(&self, time: Timestamp, cause: Cause, place: &Place) -> Friction {
        let points = self.definitions.settings.points[cause as usize];
        Friction {
            time,
            cause,
            points,
            place: place.clone(),
            case: None,
            due: None,
            is_inferred: false,
        }
    }

    fn add_friction_of_events(&self, found: &mut Vec<Friction>) {
        let mut refunds = self.refund_times();
        for event in &self.events {
            let has_low_score = event.sentiment.is_some_and(|score| score <= NEGATIVE);
            let is_stated = event.has_negative_label || has_low_score && !event.inferred.sentiment;
            let is_negative = is_stated || has_low_score || event.inferred.is_negative;
            let is_low = event.answer.as_ref().is_some_and(|answer| answer.is_low_csat());
            let is_refund = event.role == Role::Order(OrderStep::Refunded)
                && refunds.binary_search(&event.time).map(|at| refunds.remove(at)).is_ok();
            let causes = [
                event.friction,
                is_negative.then_some(Cause::NegativeSentiment),
                is_low.then_some(Cause::LowCsat),
                is_refund.then_some(Cause::Refund),
                event.is_complaint.then_some(Cause::Complaint),
            ];
            found.extend(causes.into_iter().flatten().map(|cause| Friction {
                case: self.case_of(event),
                is_inferred: cause == Cause::NegativeSentiment && !is_stated,
                ..self.friction(event.time, cause, &event.place)
            }));
        }
    }

    fn add_friction_of_cases(&self, found: &mut Vec<Friction>) {
        for (index, case) in self.cases.iter().enumerate() {
            let own = |time, cause| Friction {
                case: Some(index),
                ..self.friction(time, cause, &case.place)
            };
            if case.is_repeat {
                let is_inferred = case.inferred.repeat;
                found.push(Friction { is_inferred, ..own(case.opened, Cause::RepeatedContact) });
            }
            for Request { asked, answered } in self.late_requests(case) {
                let due = answered.is_none().then(|| late(asked));
                found.push(Friction { due, ..own(late(asked), Cause::SlowResponse) });
            }
            // Leaving a customer with the bot costs no less than taking over.
            if case.lacks_first_response() && case.has_bot && case.handovers == 0 {
                let due = Some(late(case.opened));
                found.push(Friction { due, ..own(case.opened, Cause::Handover) });
            }
            found.extend(case.pauses.iter().map(|(_, time)| own(*time, Cause::Reopened)));
            found.extend((0..case.handovers).map(|_| own(case.opened, Cause::Handover)));
        }
    }

    /// The first request of each day that has no reply in time. Counting waits instead would let a
    /// missing reply join two of them, and lower the friction.
    fn late_requests(&self, case: &Case) -> Vec<Request> {
        // A chat can be opened without words, and then has no request before its first response.
        let opening =
            case.response_ms().map(|_| Request { asked: case.opened, answered: case.responded });
        let all = opening.into_iter().chain(case.requests.iter().copied());
        let mut requests =
            Vec::from_iter(all.filter(|one| one.answered.is_none_or(|at| at > late(one.asked))));
        requests.dedup_by_key(|one| self.zone().day(one.asked));
        requests
    }

    /// Adds the checkouts that were left, and the promises that were not kept.
    fn add_friction_of_silence(&self, found: &mut Vec<Friction>) {
        let steps = self.named("checkout_step_viewed");
        for (index, step) in steps.iter().enumerate() {
            let next = [steps.get(index + 1).map(|next| next.time), self.next_after(step, ORDERED)];
            let due = Timestamp(step.time.0 + DAY_MS);
            if next.into_iter().flatten().all(|next| next > due) {
                let left = self.friction(step.time, Cause::CheckoutLeft, &step.place);
                found.push(Friction { due: Some(due), ..left });
            }
        }
        for promise in self.matters(MatterKind::Promise) {
            let due = promise.due.map(|due| due.end(self.zone()));
            if let Some(time) = due.filter(|due| promise.closed.is_none_or(|kept| kept > *due)) {
                let place = self.place(&promise.origin);
                found.push(Friction { due, ..self.friction(time, Cause::PromiseOverdue, &place) });
            }
        }
    }

    /// The ascending times of refunds, without those that a second sender repeats.
    fn refund_times(&self) -> Vec<Timestamp> {
        let counted = self.story.orders.iter().filter(|one| one.settlement.is_of_counted_source());
        let mut times = Vec::from_iter(counted.flat_map(|order| {
            let steps = order.steps.iter().filter(|step| step.step == OrderStep::Refunded);
            // The refund of a cancelled or unknown order is in no total, but has happened.
            steps.take(order.settlement.refunds.len().max(1)).map(|step| step.time)
        }));
        times.sort_unstable();
        times
    }
}
