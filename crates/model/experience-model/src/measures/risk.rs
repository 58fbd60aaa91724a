//! Friction and risk: documented points, each with its reason.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::settings::{MeasuredSurvey, Tone};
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
    /// Whether it rests on an inferred value. Its words then say so.
    pub is_inferred: bool,
}

impl Reason {
    fn new(name: &'static str, points: u32, says: impl Into<String>) -> Self {
        Self { name, points, says: says.into(), is_inferred: false }
    }

    fn inferred_if(mut self, is_inferred: bool) -> Self {
        self.says.extend(is_inferred.then_some(" (inferred)"));
        Self { is_inferred, ..self }
    }
}

impl Points {
    pub(super) fn is_inferred(&self) -> bool {
        self.reasons.iter().any(|reason| reason.is_inferred)
    }

    fn of(mut reasons: Vec<Reason>) -> Self {
        reasons.sort_by_key(|reason| Reverse(reason.points));
        Self { score: reasons.iter().map(|reason| reason.points).sum::<u32>().min(100), reasons }
    }
}

impl Moment<'_> {
    pub(super) fn friction(&self) -> Points {
        let mut counts = BTreeMap::<_, (u32, bool)>::new();
        for friction in self.frictions(Some(Span::MONTH)) {
            let (count, is_inferred) = counts.entry((friction.cause, friction.points)).or_default();
            *count += 1;
            *is_inferred |= friction.is_inferred;
        }
        let reasons = counts.into_iter().map(|((cause, points), (count, is_inferred))| {
            let words = cause.name().replace('_', " ");
            let says = if count == 1 { words } else { format!("{words} {count} times") };
            Reason::new(cause.name(), points * count, says).inferred_if(is_inferred)
        });
        Points::of(reasons.collect())
    }

    pub(super) fn risk(&self) -> Option<Points> {
        let mut reasons = Vec::new();
        let edges = &self.customer.definitions.settings.risk_days;
        if let Some(passed @ 1..) = self.edges_since_order(edges) {
            let says = format!("no order for over {} days", edges[usize::from(passed) - 1]);
            reasons.push(Reason::new("recency", 10 * u32::from(passed), says));
        }
        let days = self.window(&self.customer.active_days, Some(Span::COMPARED), |start| *start);
        let (before, recent) = self.split(days, Span::MONTH, |start| *start);
        // The earlier period is three times as long.
        if before.len() >= HABIT_DAYS_MIN && 2 * 3 * recent.len() <= before.len() {
            reasons.push(Reason::new("activity", 20, "activity halved"));
        }
        let friction = self.friction();
        if let score @ 5.. = friction.score {
            let reason = Reason::new("friction", score / 5, format!("friction {score}"));
            reasons.push(reason.inferred_if(friction.is_inferred()));
        }
        if self.trend().is_some_and(|trend| trend <= FALLING) {
            let reason = Reason::new("sentiment", 10, "sentiment falling");
            reasons.push(reason.inferred_if(self.has_inferred_score(Some(Span::COMPARED))));
        }
        let surveys = [(MeasuredSurvey::Nps, "NPS detractor"), (MeasuredSurvey::Csat, "low CSAT")];
        let negative = surveys.into_iter().find(|(survey, _)| {
            self.score(*survey).is_some_and(|score| score.class == survey.class(Tone::Negative))
        });
        if let Some((_, says)) = negative {
            reasons.push(Reason::new("survey", 10, says));
        }
        reasons.extend(self.risk_of_bad_experiences());
        if self.cancelled().is_some() {
            reasons.push(Reason::new("cancelled", 50, "has cancelled"));
        } else if self.leaving().is_some() {
            reasons.push(Reason::new("leaving", 30, "means to leave").inferred_if(true));
        }
        let is_known = !reasons.is_empty() || days.len() >= HABIT_DAYS_MIN || self.has_signal();
        is_known.then(|| Points::of(reasons))
    }

    fn risk_of_bad_experiences(&self) -> Option<Reason> {
        let all = self.bad_experiences(Span::QUARTER);
        let reason = match all.len() {
            0 => return None,
            1 => Reason::new("bad_experiences", 10, "a bad experience"),
            count => Reason::new("bad_experiences", 20, format!("{count} bad experiences")),
        };
        Some(reason.inferred_if(all.iter().any(|bad| bad.is_inferred)))
    }

    /// Whether the customer has bought, or has shown a feeling.
    fn has_signal(&self) -> bool {
        self.purchase_count() > 0
            || self.all_events(None).iter().any(|event| {
                event.answer.as_ref().is_some_and(|answer| answer.score.is_some())
                    || event.sentiment.is_some()
                    || event.emotion.is_some()
            })
    }
}
