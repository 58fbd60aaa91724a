//! The answers of a rollup, so that a lookup can leave out the replaced ones without reading them.
//!
//! - It has the times at which surveys were sent too, because each begins a new round.
//! - Servers and public keys have a limit each, and so have answers and sent surveys. Older answers
//!   are only added up.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::ledger::{add_sorted, take_oldest};
use super::{Entry, Precedence, Scores, SurveyType};
use crate::reading::{Questionnaire, Reading, SurveyStep};
use crate::{MessageId, Monoid, Sequence, Thousandths, Timestamp};

/// The maximum number of answers of servers that can still be replaced. Public keys have as many.
pub const ANSWERS_MAX: usize = 1_000;

/// The ledger of answers.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnswerBook {
    /// Sorted, oldest first.
    entries: Vec<SurveyEntry>,
    /// The scores of older answers.
    sums: BTreeMap<SurveyType, Scores>,
}

/// A message that sends or answers a survey. Of one time, those that send come first.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct SurveyEntry {
    time: Timestamp,
    answer: Option<Answer>,
    step: SurveyStep,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Answer {
    sequence: Sequence,
    message_id: MessageId,
    survey: SurveyType,
    /// None if it is missing or out of range.
    score: Option<Thousandths>,
}

impl SurveyEntry {
    fn of(reading: &Reading<'_>) -> Option<Self> {
        let questionnaire = Questionnaire::of(reading).filter(|one| !one.is_review)?;
        let interaction = reading.interaction;
        let step = questionnaire.step(reading);
        let answer = match questionnaire.name.as_deref().map(SurveyType::parse) {
            Some(Some(survey)) if reading.event == "survey_answered" => Some(Answer {
                sequence: interaction.sequence,
                message_id: interaction.message_id.clone(),
                survey,
                score: reading.score().filter(|score| survey.takes(*score)),
            }),
            // A survey that is sent without a name can be any.
            Some(Some(_)) | None if !step.is_answer() => None,
            _ => return None,
        };
        Some(Self { time: interaction.time, answer, step })
    }

    fn add_to(&self, sums: &mut BTreeMap<SurveyType, Scores>) {
        let Some(answer) = &self.answer else { return };
        let Some(value) = answer.score else { return };
        let entry = Entry {
            time: self.time,
            sequence: answer.sequence,
            message_id: answer.message_id.clone(),
            value,
            // No response names the source of an answer, so the ledger spares its bytes.
            source: String::new(),
            precedence: Precedence::default(),
        };
        sums.entry(answer.survey).or_insert_with(Scores::empty).merge(&Scores::one(entry));
    }
}

impl AnswerBook {
    /// The ledger of one interaction.
    pub(super) fn of(reading: &Reading<'_>) -> Self {
        Self { entries: Vec::from_iter(SurveyEntry::of(reading)), sums: BTreeMap::new() }
    }

    /// Whether it has nothing.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty() && self.sums.is_empty()
    }

    /// Whether some scores are sums of messages, which can include replaced answers.
    pub(super) fn is_truncated(&self) -> bool {
        !self.sums.is_empty()
    }

    /// The scores by type of survey, without the answers that are replaced.
    pub fn scores(&self) -> BTreeMap<SurveyType, Scores> {
        let numbered = || self.entries.iter().enumerate();
        let replaced =
            SurveyStep::replaced(numbered().map(|(place, one)| (place, one.time, one.step)));
        let mut scores = self.sums.clone();
        for (_, entry) in numbered().filter(|(place, _)| !replaced.contains_key(place)) {
            entry.add_to(&mut scores);
        }
        scores
    }

    fn bound(&mut self) {
        for kind in [(false, false), (false, true), (true, false), (true, true)] {
            let is_limited =
                |one: &SurveyEntry| (one.step.is_public(), one.step.is_answer()) == kind;
            for entry in take_oldest(&mut self.entries, ANSWERS_MAX, is_limited) {
                entry.add_to(&mut self.sums);
            }
        }
    }
}

impl Monoid for AnswerBook {
    fn empty() -> Self {
        Self::default()
    }

    fn merge(&mut self, other: &Self) {
        self.absorb(other.clone());
    }

    fn absorb(&mut self, other: Self) {
        if other.is_empty() {
            return;
        }
        for (survey, scores) in other.sums {
            self.sums.entry(survey).or_insert_with(Scores::empty).merge(&scores);
        }
        add_sorted(&mut self.entries, other.entries);
        if self.entries.len() > ANSWERS_MAX {
            self.bound();
        }
    }
}
