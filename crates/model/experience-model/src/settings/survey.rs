//! Surveys, and the classes of their scores.

use acquaint_profile::reading::{Reading, Scale};
use acquaint_profile::{Thousandths, Value};
use serde::{Deserialize, Serialize};

/// A kind of survey with a measure.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum MeasuredSurvey {
    Nps,
    Csat,
    Ces,
    Review,
}

impl MeasuredSurvey {
    pub(crate) const ALL: [Self; 4] = [Self::Nps, Self::Csat, Self::Ces, Self::Review];

    pub(crate) fn name(self) -> &'static str {
        ["nps", "csat", "ces", "review"][self as usize]
    }

    pub(crate) fn allows(self, scale: Scale) -> bool {
        self != Self::Nps || scale.max == 10
    }

    /// The scale of an answer, if its score is within it.
    pub(crate) fn scale_of(
        self,
        reading: &Reading<'_>,
        score: Thousandths,
        default: Scale,
    ) -> Option<Scale> {
        let direction = reading.value(&["direction"]).and_then(Value::as_str).unwrap_or_default();
        let is_effort = self == Self::Ces && direction.eq_ignore_ascii_case("effort");
        let scale = match reading.id(&["scale"]) {
            Some(text) => Scale::parse_property(&text)?,
            None if is_effort => Scale::EFFORT,
            // The totals of a profile take any score up to 100.
            None if score.0 > 1_000 * i32::from(default.max.max(10)) && self != Self::Review => {
                Scale::PERCENT
            }
            None => default,
        };
        let is_valid = scale.contains(score) && self.allows(scale);
        is_valid.then_some(Scale { is_effort: is_effort || scale.is_effort, ..scale })
    }

    /// The name of the class of a score with this tone.
    pub(crate) fn class(self, tone: Tone) -> &'static str {
        let names = match self {
            Self::Nps => ["detractor", "passive", "promoter"],
            Self::Csat | Self::Review => ["dissatisfied", "neutral", "satisfied"],
            Self::Ces => ["difficult", "neutral", "easy"],
        };
        names[tone as usize]
    }

    pub(crate) fn tone(self, scale: Scale, score: i64) -> Tone {
        let (min, max) = (i64::from(scale.min) * 1_000, i64::from(scale.max) * 1_000);
        // Two boxes of a short scale would meet, and a long one has none: their quarters count.
        let two_boxes =
            if (3_000..=10_000).contains(&(max - min)) { 1_000 } else { (max - min) / 4 };
        let (low, high) = match self {
            Self::Nps => (6_000, 9_000),
            Self::Csat | Self::Review => (min + two_boxes, max - two_boxes),
            Self::Ces => ((min + max) / 2 - 500, (min + max) / 2 + 500),
        };
        match if scale.is_effort { min + max - score } else { score } {
            score if score <= low => Tone::Negative,
            score if score >= high => Tone::Positive,
            _ => Tone::Neutral,
        }
    }
}

/// The class of a score.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Tone {
    Negative,
    Neutral,
    Positive,
}
