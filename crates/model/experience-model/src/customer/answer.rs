//! Answers to surveys, and reviews.

use acquaint_profile::Thousandths;
use acquaint_profile::reading::{Reading, Scale};
use acquaint_story::Report;
use serde::{Deserialize, Serialize};

use super::event::label;
use crate::settings::{MeasuredSurvey, Settings, Tone};

/// An answer.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Answer {
    pub(crate) survey: MeasuredSurvey,
    /// `None` if the score is missing or outside its scale.
    pub(crate) score: Option<(Thousandths, Scale)>,
    pub(crate) text: Option<String>,
}

impl Answer {
    pub(super) fn of(reading: &Reading<'_>, report: &Report, settings: &Settings) -> Option<Self> {
        let name = match report.name.as_str() {
            "survey_answered" => label(reading, &["survey"])?.to_lowercase(),
            _ => MeasuredSurvey::Review.name().to_owned(),
        };
        let survey = MeasuredSurvey::ALL.into_iter().find(|survey| survey.name() == name)?;
        let score = reading.score();
        let default = settings.scales[survey as usize];
        Some(Self {
            survey,
            score: score.zip(score.and_then(|score| survey.scale_of(reading, score, default))),
            text: report.text.clone().or_else(|| report.reason.clone()),
        })
    }

    pub(crate) fn tone(&self) -> Option<Tone> {
        self.score.map(|(score, scale)| self.survey.tone(scale, score.0.into()))
    }

    pub(crate) fn is_negative(&self) -> bool {
        self.tone() == Some(Tone::Negative)
    }

    pub(crate) fn is_low_csat(&self) -> bool {
        self.survey == MeasuredSurvey::Csat && self.is_negative()
    }
}
