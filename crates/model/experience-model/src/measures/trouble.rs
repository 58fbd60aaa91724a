//! The friction that has arisen, and bad experiences.
//!
//! The day of a signal does not depend on other signals, and a day never loses an experience by
//! gaining a signal. So further trouble never lowers the count.

use std::collections::BTreeMap;

use acquaint_profile::{Day, Timestamp};

use crate::Moment;
use crate::customer::{Friction, Sign, Signal};
use crate::span::Span;

/// The points of one day that are a bad experience.
const BAD_POINTS: u32 = 15;

/// A bad experience.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct BadExperience {
    /// The time of its last signal.
    pub time: Timestamp,
    /// `conversation`, `complaint`, `answer`, `emotion` or `friction`.
    pub cause: &'static str,
    /// Whether only inferred values show it.
    pub is_inferred: bool,
}

impl<'a> Moment<'a> {
    /// The friction that has arisen.
    pub(crate) fn frictions(&self, span: Option<Span>) -> impl Iterator<Item = &'a Friction> {
        let known = self.window(&self.customer.frictions, span, |one| one.time);
        known.iter().filter(|one| one.due.is_none_or(|due| self.has_passed(due)))
    }

    /// The bad experiences in a window, oldest first.
    pub(crate) fn bad_experiences(&self, span: Span) -> Vec<BadExperience> {
        let day = |time, case: Option<usize>| {
            self.zone().day(case.map_or(time, |index| self.customer.cases[index].opened))
        };
        let mut days = BTreeMap::<Day, Trouble>::new();
        for signal in self.window(&self.customer.signals, Some(span), |one| one.time) {
            days.entry(day(signal.time, signal.case)).or_default().add(*signal);
        }
        for friction in self.frictions(Some(span)) {
            let trouble = days.entry(day(friction.time, friction.case)).or_default();
            trouble.points += friction.points;
            trouble.stated_points += if friction.is_inferred { 0 } else { friction.points };
            if trouble.points >= BAD_POINTS {
                trouble.add(Signal {
                    time: friction.time,
                    sign: Sign::Friction,
                    case: None,
                    is_inferred: trouble.stated_points < BAD_POINTS,
                });
            }
        }
        let mut found = Vec::from_iter(days.into_values().flat_map(Trouble::experiences));
        found.sort();
        found
    }
}

/// The signals and the friction of one day.
#[derive(Default)]
struct Trouble {
    cases: BTreeMap<usize, Signal>,
    /// The complaints and answers outside any case.
    single: Vec<Signal>,
    /// The other labels, and the friction.
    rest: Option<Signal>,
    points: u32,
    /// Those of them that rest on no inferred value.
    stated_points: u32,
}

impl Trouble {
    fn add(&mut self, signal: Signal) {
        let known = match (signal.case, signal.sign) {
            (Some(case), _) => self.cases.entry(case).or_insert(signal),
            (None, Sign::Emotion | Sign::Friction) => self.rest.get_or_insert(signal),
            (None, _) => return self.single.push(signal),
        };
        (known.time, known.sign) = (known.time.max(signal.time), known.sign.min(signal.sign));
        known.is_inferred &= signal.is_inferred;
    }

    fn experiences(self) -> impl Iterator<Item = BadExperience> {
        let rest = self.rest.filter(|_| self.cases.is_empty() && self.single.is_empty());
        let signals = self.cases.into_values().chain(self.single).chain(rest);
        signals.map(|signal| BadExperience {
            time: signal.time,
            cause: signal.sign.name(),
            is_inferred: signal.is_inferred,
        })
    }
}
