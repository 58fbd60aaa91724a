//! The explicit signals of a bad experience.

use acquaint_profile::{Thousandths, Timestamp};

use super::{Customer, Event};
use crate::settings::MeasuredSurvey;

/// The highest remembered sentiment of a bad experience.
const BAD: Thousandths = Thousandths(-400);

/// The kind of a signal. The first one of an experience names it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Sign {
    Conversation,
    Complaint,
    Answer,
    Emotion,
    Friction,
}

impl Sign {
    pub(crate) fn name(self) -> &'static str {
        ["conversation", "complaint", "answer", "emotion", "friction"][self as usize]
    }

    /// The sign of an event, with its inferred values or without them.
    fn of(event: &Event, with_inferred: bool) -> Option<Self> {
        let sentiment = event.sentiment.filter(|_| with_inferred || !event.inferred.sentiment);
        let is_negative = event.has_negative_label || with_inferred && event.inferred.is_negative;
        let is_bad_answer = event.answer.as_ref().is_some_and(|answer| {
            answer.is_negative() && answer.survey != MeasuredSurvey::Ces
                || sentiment.is_some_and(|score| score <= BAD)
        });
        let signs = [
            event.is_complaint.then_some(Self::Complaint),
            is_bad_answer.then_some(Self::Answer),
            is_negative.then_some(Self::Emotion),
        ];
        signs.into_iter().flatten().next()
    }
}

/// A signal.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Signal {
    pub(crate) time: Timestamp,
    pub(crate) sign: Sign,
    /// The index of its case.
    pub(crate) case: Option<usize>,
    pub(crate) is_inferred: bool,
}

impl Customer<'_> {
    pub(super) fn find_signals(&self) -> Vec<Signal> {
        let of_events = self.events.iter().filter_map(|event| {
            Some(Signal {
                time: event.time,
                sign: Sign::of(event, true)?,
                case: self.case_of(event),
                is_inferred: Sign::of(event, false).is_none(),
            })
        });
        let of_cases = self.cases.iter().enumerate().filter_map(|(index, case)| {
            let (time, _) = case.peak_end.filter(|(_, score)| *score <= BAD)?;
            Some(Signal {
                time,
                sign: Sign::Conversation,
                case: Some(index),
                is_inferred: case.inferred.peak_end,
            })
        });
        let mut signals = Vec::from_iter(of_events.chain(of_cases));
        signals.sort();
        signals
    }
}
