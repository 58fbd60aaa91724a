//! The friction that has arisen, and bad experiences.

use std::collections::BTreeSet;

use acquaint_profile::{Thousandths, Timestamp};

use crate::Moment;
use crate::customer::Friction;
use crate::settings::Cause;
use crate::span::{DAY_MS, Span};

/// The highest remembered sentiment of a bad experience.
const BAD: Thousandths = Thousandths(-400);
/// The points of one day that are a bad experience.
const BAD_POINTS: u32 = 15;

/// A bad experience.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct BadExperience {
    /// The time.
    pub time: Timestamp,
    /// `conversation`, `answer` or `friction`.
    pub cause: &'static str,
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
