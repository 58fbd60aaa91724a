//! Surveys and their scales. A score has a meaning only with its scale.

use std::fmt;

use acquaint_profile::Value;
use acquaint_profile::reading::Reading;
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

/// The range of scores.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Scale {
    min: u8,
    max: u8,
    /// Whether a high score is bad, as in the first version of CES.
    is_effort: bool,
}

impl Scale {
    /// The scale of CES 2.0.
    pub(crate) const EASE: Self = Self { min: 1, max: 7, is_effort: false };
    const EFFORT: Self = Self { min: 1, max: 5, is_effort: true };
    const PERCENT: Self = Self { min: 0, max: 100, is_effort: false };

    /// Parses a text such as `1-5`, or `1-5 effort`.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let effort = text.strip_suffix("effort");
        let range = effort.unwrap_or(text);
        let (min, max) = ["-", "–", "..", "to"].iter().find_map(|mark| range.split_once(mark))?;
        let (min, max) = (min.trim().parse().ok()?, max.trim().parse().ok()?);
        (min < max && max <= 100).then_some(Self { min, max, is_effort: effort.is_some() })
    }

    /// The lowest and the highest score.
    pub(crate) fn ends(self) -> (u8, u8) {
        (self.min, self.max)
    }

    /// The scale of an answer, if its score is within it.
    pub(crate) fn of(
        reading: &Reading<'_>,
        survey: MeasuredSurvey,
        score: i32,
        default: Self,
    ) -> Option<Self> {
        let direction = reading.value(&["direction"]).and_then(Value::as_str).unwrap_or_default();
        let is_effort = survey == MeasuredSurvey::Ces && direction.eq_ignore_ascii_case("effort");
        let scale = match reading.id(&["scale"]) {
            Some(text) => Self::parse(&text).or_else(|| {
                let min = u8::from(text.len() == 1);
                Self::parse(&format!("{min}-{text}"))
            })?,
            None if is_effort => Self::EFFORT,
            // The totals of a profile take any score up to 100.
            None if score > 1_000 * i32::from(default.max.max(10))
                && survey != MeasuredSurvey::Review =>
            {
                Self::PERCENT
            }
            None => default,
        };
        let range = i32::from(scale.min) * 1_000..=i32::from(scale.max) * 1_000;
        let is_valid = range.contains(&score) && survey.allows(scale);
        is_valid.then_some(Self { is_effort: is_effort || scale.is_effort, ..scale })
    }
}

impl fmt::Display for Scale {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}{}", self.min, self.max, if self.is_effort { " effort" } else { "" })
    }
}
