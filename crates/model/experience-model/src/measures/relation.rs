//! The state of the relation with a customer: recommending, leaving, or cancelled.

use acquaint_profile::Timestamp;
use acquaint_story::{Subscription, SubscriptionState};

use crate::Moment;
use crate::settings::{MeasuredSurvey, Tone};
use crate::span::Span;
use crate::zone::DAY_MS;

/// The time for which a recommendation holds.
const ADVOCACY: Span = Span::Days(180);
/// The time after a cancellation in which a payment without an order settles the last bill.
const LAST_BILL_MS: i64 = 7 * DAY_MS;
/// The events that take back the words about leaving, as an order does.
const RETURNS: [&str; 4] = [
    "subscription_started",
    "subscription_created",
    "subscription_resumed",
    "subscription_reactivated",
];

impl Moment<'_> {
    /// The time of the last cancellation, if no subscription is left and nothing was bought since.
    pub(super) fn cancelled(&self) -> Option<Timestamp> {
        let cancelled = *self.window(&self.customer.cancellations, None, |time| *time).last()?;
        let has_bought = self.last_order().is_some_and(|time| time > cancelled)
            || self.payments().last().is_some_and(|time| time.0 - cancelled.0 > LAST_BILL_MS);
        (!has_bought && !self.has_subscription()).then_some(cancelled)
    }

    /// Whether a subscription is running or paused.
    pub(crate) fn has_subscription(&self) -> bool {
        let states = [SubscriptionState::Running, SubscriptionState::Paused];
        states.into_iter().any(|state| self.subscriptions(state).next().is_some())
    }

    /// The subscriptions in a state.
    pub(super) fn subscriptions(
        &self,
        state: SubscriptionState,
    ) -> impl Iterator<Item = &Subscription> {
        self.customer.story.subscriptions.iter().filter(move |one| {
            let known = self.window(&one.states, None, |(since, _)| *since);
            known.last().is_some_and(|(_, own)| *own == state)
        })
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
