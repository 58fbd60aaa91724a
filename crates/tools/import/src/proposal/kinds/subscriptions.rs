//! The columns of subscriptions: their start, their end and their status.

use crate::mapping::steps::subscriptions::State;
use crate::mapping::{WORDS, boolean};
use crate::proposal::Planner;
use crate::proposal::question::translation;
use crate::proposal::sample::Column;
use crate::proposal::statuses::unknown_question;

const STATUS: &str = "subscription.status";
const ENDS: [&str; 2] = ["subscription.ended", "subscription.cancelled"];
const MEANINGS: [(&str, &str); 4] = [
    ("it is running", "running"),
    ("it is paused", "paused"),
    ("the customer has cancelled it", "cancelled"),
    ("it has ended otherwise", "ended"),
];

impl<'a> Planner<'a> {
    pub(in crate::proposal) fn map_subscriptions(&mut self) {
        self.constant("event", "Subscription Started");
        self.constant("subscription.row", "yes");
        self.map_period(&ENDS, None);
        if !self.has(STATUS) {
            self.map_status(STATUS, |value| State::of(value).is_some());
        }
        let has_end = ENDS.iter().any(|target| self.has(target));
        match self.column(STATUS) {
            Some(status) => self.read_states(status, has_end),
            None if has_end || self.has(STATUS) => {}
            None => self.warnings.add(&format!(
                "all subscriptions are running: map a column to {STATUS} or {}",
                ENDS[0]
            )),
        }
        let is_price = |one: &Column| one.has_amounts() || WORDS.patterns.money.is_in(&one.name);
        if let Some((_, price)) = self.unmapped().into_iter().find(|(_, one)| is_price(one)) {
            self.warnings.add(&format!(
                "`{}` is no revenue: a table of payments has what was paid",
                price.name
            ));
        }
    }

    fn read_states(&mut self, status: &'a Column, has_end: bool) {
        let mut unknown = self.untranslated(status);
        unknown.retain(|value| State::of(value).is_none());
        // Only a known name says what a yes means.
        if self.layouts.known(&status.name).is_some() && !WORDS.patterns.status.is_in(&status.name)
        {
            let is_churn = WORDS.patterns.churn.is_in(&status.name);
            for value in Vec::from_iter(unknown.extract_if(.., |one| boolean(one).is_some())) {
                let end = if is_churn { "cancelled" } else { "ended" };
                let has_ended = boolean(value) == Some(is_churn);
                self.translate(status, value, if has_ended { end } else { "running" });
            }
        }
        self.ask_for_values(status, &unknown, |value| {
            MEANINGS.iter().fold(unknown_question(status, value), |question, (meaning, state)| {
                question.or(*meaning, [translation(status, value, state)])
            })
        });
        if !has_end && status.values().any(|value| State::of(value) != Some(State::Running)) {
            self.warnings.add(&format!(
                "the end of a subscription has no time, and counts for the day of its start: map a \
                 column to {}",
                ENDS[0]
            ));
        }
    }
}
