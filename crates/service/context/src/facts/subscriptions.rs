//! Subscriptions with their states. They stand among the orders, which have their payments.

use acquaint_api::story::{SubscriptionBody, SubscriptionState};

use super::Fact;
use super::line::Line;
use crate::calendar::Calendar;
use crate::section::Section;

/// The weight of the first subscription that is not over. It holds now, whatever its age.
const LIVE_WEIGHT: u64 = 120;

/// Adds the subscriptions, which have those first that are not over.
pub(super) fn add(subscriptions: &[SubscriptionBody], calendar: &Calendar, facts: &mut Vec<Fact>) {
    for (rank, one) in (1..).zip(subscriptions) {
        let weight = match one.state {
            SubscriptionState::Running | SubscriptionState::Paused => LIVE_WEIGHT,
            _ => calendar.recency(&one.updated_at).max(20),
        };
        let weight = weight * 4 / (rank + 3);
        let fact = line(one, calendar).fact(Section::Orders).of(&one.updated_at, &one.source);
        facts.push(fact.weighing(if one.claimed { weight / 2 } else { weight }));
    }
}

fn line(one: &SubscriptionBody, calendar: &Calendar) -> Line {
    let mut line = Line::new("subscription");
    line.add(" ", one.id.as_ref());
    line.add(": ", Some(one.state.as_str()));
    line.add(" since ", Some(calendar.day(&one.since)));
    line.add(", ", one.claimed.then_some("unconfirmed"));
    line.add(", plan ", one.plan.as_ref());
    // A notice leaves the state as it is, so only its event tells of it.
    let notice = one.last_step.as_ref().filter(|step| step.to_lowercase().contains("cancellation"));
    line.add("; ", notice);
    line.text(", reason: ", one.reason.as_ref());
    line.properties(&one.details, true);
    line.detail("; last paid ", one.paid_at.as_ref().map(|time| calendar.day(time)));
    line.detail(", ", one.amount.as_ref());
    line.detail(" ", one.amount.as_ref().and(one.currency.as_ref()));
    line
}
