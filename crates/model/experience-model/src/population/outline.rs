//! The outline of a contribution: a few bytes that tell which questions need not read it.

use acquaint_profile::{Day, Timestamp};
use serde::{Deserialize, Serialize};

use super::contribution::Fact;
use super::measure::Basis;
use crate::{Contribution, Measure, Question};

/// The measures in which a customer has a part, and until when.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outline {
    /// One bit for each of [`Measure::all`].
    measures: u64,
    last_fact: Option<Day>,
    last_complaint: Option<Day>,
    truncated: bool,
}

impl Outline {
    /// The outline of a contribution.
    pub fn of(own: &Contribution) -> Self {
        let kinds = own.marks.iter().fold(0, |kinds, mark| kinds | mark.fact.kind());
        let possible = Measure::all().filter(|measure| measure.kinds() & kinds != 0);
        let measures = possible.filter(|measure| has_part(own, *measure));
        Self {
            measures: measures.map(Measure::bit).sum(),
            last_fact: own.marks.last().map(|mark| mark.day),
            last_complaint: own.last_complaint,
            truncated: own.truncated,
        }
    }

    /// The day of the last negative answer with a text.
    pub fn last_complaint(&self) -> Option<Day> {
        self.last_complaint
    }

    /// Whether the customer can change the answer to a question.
    #[inline]
    pub fn matters_to(&self, question: &Question) -> bool {
        // In both cases, a customer without a term can mark the answer as truncated.
        if self.truncated || question.is_rolling(question.by) {
            return true;
        }
        let measure = question.measure;
        let looks_back =
            || measure.needs_period() || matches!(measure.basis(), Basis::Standing | Basis::Lapsed);
        self.measures & measure.bit() != 0
            && (self.last_fact >= Some(question.from) || looks_back())
    }
}

/// The measures in which some customers have a part, in any period.
#[derive(Debug, Clone, Copy, Default)]
pub struct UsedMeasures(u64);

impl UsedMeasures {
    /// Adds those of a customer.
    pub fn add(&mut self, outline: &Outline) {
        self.0 |= outline.measures;
    }

    /// Adds those of other customers.
    pub fn merge(&mut self, other: Self) {
        self.0 |= other.0;
    }

    /// Whether it has a measure.
    pub fn has(self, measure: Measure) -> bool {
        self.0 & measure.bit() != 0
    }
}

fn has_part(own: &Contribution, measure: Measure) -> bool {
    own.marks.iter().any(|mark| match mark.fact {
        Fact::Unscaled(survey) => measure.survey() == Some(survey),
        Fact::Stage { .. } if measure.basis() == Basis::Standing => true,
        // Time changes the value of a term, and not whether there is one.
        ref fact => measure.term_at(fact, Timestamp::MIN).is_some(),
    })
}
