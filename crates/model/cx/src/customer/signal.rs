//! The explicit signals of a bad experience.

use acquaint_profile::{Thousandths, Timestamp};

use super::{Customer, Event};
use crate::settings::Survey;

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

    fn of(event: &Event) -> Option<Self> {
        let is_bad_answer = event.answer.as_ref().is_some_and(|answer| {
            answer.is_negative() && answer.survey != Survey::Ces
                || event.sentiment.is_some_and(|score| score <= BAD)
        });
        let signs = [
            event.is_complaint.then_some(Self::Complaint),
            is_bad_answer.then_some(Self::Answer),
            event.has_negative_label.then_some(Self::Emotion),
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
}

impl Customer<'_> {
    pub(super) fn find_signals(&self) -> Vec<Signal> {
        let of_events = self.events.iter().filter_map(|event| {
            Some(Signal { time: event.time, sign: Sign::of(event)?, case: self.case_of(event) })
        });
        let of_cases = self.cases.iter().enumerate().filter_map(|(index, case)| {
            let (time, _) = case.peak_end.filter(|(_, score)| *score <= BAD)?;
            Some(Signal { time, sign: Sign::Conversation, case: Some(index) })
        });
        let mut signals = Vec::from_iter(of_events.chain(of_cases));
        signals.sort();
        signals
    }
}
