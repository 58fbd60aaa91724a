//! The sentiment that a person remembers: the strongest moment and the end.

use acquaint_profile::Thousandths;

use crate::Report;

/// The peak and the end of a sequence of scores.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Mood {
    /// The sentiment of the greatest strength. Of two, the negative one.
    pub peak: Option<Thousandths>,
    /// The last sentiment.
    pub end: Option<Thousandths>,
    /// Whether a model has inferred one of the scores.
    pub is_inferred: bool,
}

impl Mood {
    /// Adds a later score.
    pub fn add(&mut self, score: Thousandths) {
        self.peak = self.peak.into_iter().chain([score]).max_by_key(|peak| (peak.0.abs(), -peak.0));
        self.end = Some(score);
    }

    /// Adds the score of a later report, if it has one.
    pub(crate) fn add_report(&mut self, report: &Report) {
        report.sentiment.into_iter().for_each(|score| self.add(score));
        self.is_inferred |= report.is_sentiment_inferred;
    }

    /// The mean of peak and end, rounded half away from zero.
    pub fn peak_end(self) -> Option<Thousandths> {
        let sum = self.peak?.0 + self.end?.0;
        Some(Thousandths((sum + sum.signum()) / 2))
    }
}
