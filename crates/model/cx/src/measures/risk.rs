//! Friction and risk: documented points, each with its reason.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::settings::{Survey, Tone};
use crate::span::Span;
use crate::{Moment, Number};

/// The highest trend of the sentiment that is a risk.
const FALLING: Number = Number(-200_000);
/// The days with a visit from which a customer has a habit.
const HABIT_DAYS_MIN: usize = 3;

/// A sum of points.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Points {
    /// The sum, at most 100.
    pub score: u32,
    /// Its parts, the greatest first.
    pub reasons: Vec<Reason>,
}

/// A part of a sum of points.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reason {
    /// The name for programs.
    pub name: &'static str,
    /// The points.
    pub points: u32,
    /// The reason in words. It has no text of a message.
    pub says: String,
}

impl Points {
    fn of(mut reasons: Vec<Reason>) -> Self {
        reasons.sort_by_key(|reason| Reverse(reason.points));
        Self { score: reasons.iter().map(|reason| reason.points).sum::<u32>().min(100), reasons }
    }
}

impl Moment<'_> {
    pub(super) fn friction(&self) -> Points {
        let mut counts = BTreeMap::<_, u32>::new();
        for friction in self.frictions(Some(Span::MONTH)) {
            *counts.entry((friction.cause, friction.points)).or_default() += 1;
        }
        let reasons = counts.into_iter().map(|((cause, points), count)| {
            let words = cause.name().replace('_', " ");
            let says = if count == 1 { words } else { format!("{words} {count} times") };
            Reason { name: cause.name(), points: points * count, says }
        });
        Points::of(reasons.collect())
    }

    pub(super) fn risk(&self) -> Option<Points> {
        let mut reasons = Vec::new();
        let mut add = |name, points, says| reasons.push(Reason { name, points, says });
        let edges = &self.customer.definitions.settings.risk_days;
        if let Some(passed @ 1..) = self.edges_since_order(edges) {
            let says = format!("no order for over {} days", edges[usize::from(passed) - 1]);
            add("recency", 10 * u32::from(passed), says);
        }
        let days = self.window(&self.customer.active_days, Some(Span::COMPARED), |start| *start);
        let (before, recent) = self.split(days, Span::MONTH, |start| *start);
        // The earlier period is three times as long.
        if before.len() >= HABIT_DAYS_MIN && 2 * 3 * recent.len() <= before.len() {
            add("activity", 20, "activity halved".to_owned());
        }
        if let friction @ 5.. = self.friction().score {
            add("friction", friction / 5, format!("friction {friction}"));
        }
        if self.trend().is_some_and(|trend| trend <= FALLING) {
            add("sentiment", 10, "sentiment falling".to_owned());
        }
        let surveys = [(Survey::Nps, "NPS detractor"), (Survey::Csat, "low CSAT")];
        let negative = surveys.into_iter().find(|(survey, _)| {
            self.score(*survey).is_some_and(|score| score.class == survey.class(Tone::Negative))
        });
        if let Some((_, says)) = negative {
            add("survey", 10, says.to_owned());
        }
        match self.bad_experiences(Span::QUARTER).len() {
            0 => {}
            1 => add("bad_experiences", 10, "a bad experience".to_owned()),
            count => add("bad_experiences", 20, format!("{count} bad experiences")),
        }
        if self.cancelled().is_some() {
            add("cancelled", 50, "has cancelled".to_owned());
        }
        let is_known = !reasons.is_empty() || days.len() >= HABIT_DAYS_MIN || self.has_signal();
        is_known.then(|| Points::of(reasons))
    }

    /// Whether the customer has bought, or has shown a feeling.
    fn has_signal(&self) -> bool {
        self.orders() > 0
            || self.all_events(None).iter().any(|event| {
                event.answer.as_ref().is_some_and(|answer| answer.score.is_some())
                    || event.sentiment.is_some()
                    || event.emotion.is_some()
            })
    }
}
