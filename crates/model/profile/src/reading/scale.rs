//! The scales of scores. A score has a meaning only with its scale.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::Thousandths;

/// The range of scores.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Scale {
    /// The lowest score.
    pub min: u8,
    /// The highest score.
    pub max: u8,
    /// Whether a high score is bad, as in the first version of CES.
    pub is_effort: bool,
}

impl Scale {
    /// The scale of CES 2.0.
    pub const EASE: Self = Self { min: 1, max: 7, is_effort: false };
    /// The scale of the first version of CES.
    pub const EFFORT: Self = Self { min: 1, max: 5, is_effort: true };
    /// The scale of NPS.
    pub const NPS: Self = Self { min: 0, max: 10, is_effort: false };
    /// The widest scale.
    pub const PERCENT: Self = Self { min: 0, max: 100, is_effort: false };

    /// Parses a text such as `1-5`, or `1-5 effort`.
    pub fn parse(text: &str) -> Option<Self> {
        let effort = text.strip_suffix("effort");
        let range = effort.unwrap_or(text);
        let (min, max) = ["-", "–", "..", "to"].iter().find_map(|mark| range.split_once(mark))?;
        let (min, max) = (min.trim().parse().ok()?, max.trim().parse().ok()?);
        (min < max && max <= 100).then_some(Self { min, max, is_effort: effort.is_some() })
    }

    /// Parses the property `scale` of an answer, which can also be the highest score alone.
    pub fn parse_property(text: &str) -> Option<Self> {
        let min = u8::from(text.len() == 1);
        Self::parse(text).or_else(|| Self::parse(&format!("{min}-{text}")))
    }

    /// The lowest and the highest score.
    pub fn ends(self) -> (u8, u8) {
        (self.min, self.max)
    }

    /// Whether a score is within it.
    pub fn contains(self, score: Thousandths) -> bool {
        (i32::from(self.min) * 1_000..=i32::from(self.max) * 1_000).contains(&score.0)
    }
}

impl fmt::Display for Scale {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}{}", self.min, self.max, if self.is_effort { " effort" } else { "" })
    }
}
