//! The state of the relation with a customer: recommending, leaving, or cancelled.

use acquaint_profile::Timestamp;

use crate::Moment;
use crate::settings::{MeasuredSurvey, Tone};
use crate::span::Span;

/// The time for which a recommendation holds.
const ADVOCACY: Span = Span::Days(180);
/// The events that end a cancellation, as an order does.
const RETURNS: [&str; 4] = [
    "subscription_started",
    "subscription_created",
    "subscription_resumed",
    "subscription_reactivated",
];

impl Moment<'_> {
    /// The time of the cancellation that holds.
    pub(super) fn cancelled(&self) -> Option<Timestamp> {
        let cancelled = *self.window(&self.customer.cancellations, None, |time| *time).last()?;
        (!self.has_returned_since(cancelled)).then_some(cancelled)
    }

    /// The time of the words about leaving that hold. They do so for 90 days.
    pub(super) fn leaving(&self) -> Option<Timestamp> {
        let said =
            *self.window(&self.customer.leavings, Some(Span::QUARTER), |time| *time).last()?;
        (!self.has_returned_since(said)).then_some(said)
    }

    fn has_returned_since(&self, since: Timestamp) -> bool {
        let mut returns =
            RETURNS.iter().filter_map(|name| Some(self.events(name, None).last()?.time));
        // In a change of the plan, one subscription starts at the moment when the other ends.
        returns.any(|time| time >= since) || self.last_order().is_some_and(|time| time > since)
    }

    /// The time of the recommendation that holds.
    pub(super) fn recommended(&self) -> Option<Timestamp> {
        let answers = self.customer.answers.iter().filter(|(event, answer)| {
            answer.survey == MeasuredSurvey::Nps
                && answer.tone() == Some(Tone::Positive)
                && self.knows(event.time)
        });
        let invite = self.events("invite_sent", None).last().copied();
        let latest = answers.map(|(event, _)| *event).chain(invite).map(|event| event.time).max();
        let latest = latest.filter(|time| self.is_within(*time, ADVOCACY))?;
        self.bad_experiences(ADVOCACY).iter().all(|bad| bad.time < latest).then_some(latest)
    }
}
