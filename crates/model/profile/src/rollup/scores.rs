//! Scores from survey answers and sentiment.

use serde::{Deserialize, Serialize};

use crate::reading::Scale;
use crate::rollup::Entry;
use crate::{Monoid, Thousandths};

/// The supported types of survey.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum SurveyType {
    /// Net promoter score, 0 to 10.
    Nps,
    /// Customer satisfaction, 0 to 100.
    Csat,
    /// Customer effort score, 0 to 100.
    Ces,
}

impl SurveyType {
    /// The name in messages and in the API.
    pub fn as_str(self) -> &'static str {
        match self {
            SurveyType::Nps => "nps",
            SurveyType::Csat => "csat",
            SurveyType::Ces => "ces",
        }
    }

    /// Parses a name in any case.
    pub(crate) fn parse(name: &str) -> Option<Self> {
        let name = name.trim().to_ascii_lowercase();
        [SurveyType::Nps, SurveyType::Csat, SurveyType::Ces]
            .into_iter()
            .find(|survey| survey.as_str() == name)
    }

    /// Whether a score is in its range.
    pub(crate) fn takes(self, score: Thousandths) -> bool {
        let widest = if self == SurveyType::Nps { Scale::NPS } else { Scale::PERCENT };
        widest.contains(score)
    }
}

/// A sum of scores: answers to one type of survey, or sentiment from −1 to 1.
///
/// The lowest and the highest score are entries, so that a response can refer to the message. Of
/// equal scores the newest is kept.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scores {
    /// The number of scores.
    pub count: u64,
    /// The sum in thousandths.
    pub sum: i128,
    /// The lowest score.
    pub lowest: Option<Entry<Thousandths>>,
    /// The highest score.
    pub highest: Option<Entry<Thousandths>>,
    /// The newest score.
    pub last: Option<Entry<Thousandths>>,
}

impl Scores {
    /// The sum of a single score.
    pub(crate) fn one(entry: Entry<Thousandths>) -> Self {
        Scores {
            count: 1,
            sum: i128::from(entry.value.0),
            lowest: Some(entry.clone()),
            highest: Some(entry.clone()),
            last: Some(entry),
        }
    }

    /// The mean, rounded half away from zero. `None` without scores.
    pub fn mean(&self) -> Option<Thousandths> {
        if self.count == 0 {
            return None;
        }
        let count = i128::from(self.count);
        let mean = (2 * self.sum + self.sum.signum() * count) / (2 * count);
        Some(Thousandths(i32::try_from(mean).expect("a mean lies between its scores")))
    }
}

impl Monoid for Scores {
    fn empty() -> Self {
        Scores { count: 0, sum: 0, lowest: None, highest: None, last: None }
    }

    fn merge(&mut self, other: &Self) {
        self.count += other.count;
        self.sum += other.sum;
        // Entries are ranked by score (negated for the lowest), and then by entry, which makes the
        // choice unique.
        keep_greater(&mut self.lowest, &other.lowest, |entry| -entry.value.0);
        keep_greater(&mut self.highest, &other.highest, |entry| entry.value.0);
        keep_greater(&mut self.last, &other.last, |_| 0);
    }
}

type Score = Entry<Thousandths>;

fn keep_greater(held: &mut Option<Score>, other: &Option<Score>, weight: fn(&Score) -> i32) {
    let rank = |entry: &Option<Score>| entry.as_ref().map(weight);
    if (rank(other), other) > (rank(held), held) {
        held.clone_from(other);
    }
}
