//! The sentiment and the emotions of a customer, as senders or a model have scored them.

use acquaint_profile::{Thousandths, Timestamp};
use acquaint_story::Mood;

use super::by_use;
use crate::span::Span;
use crate::{Moment, Number};

/// The scores that each period of a trend needs.
const TREND_SCORES_MIN: u64 = 3;

/// The sentiment, from −1 to 1, and the emotions.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Emotion {
    /// The number of scores.
    pub n: u64,
    /// The last one.
    pub last: Option<Number>,
    /// Their mean.
    pub mean: Option<Number>,
    /// The mean of 30 days minus that of the 90 days before.
    pub trend: Option<Number>,
    /// The strongest score of 90 days. Of two, the negative one.
    pub peak: Option<Number>,
    /// The last score of these days.
    pub end: Option<Number>,
    /// The mean of peak and end.
    pub peak_end: Option<Number>,
    /// The last emotion.
    pub label: Option<String>,
    /// The counts of emotions, the most frequent one first.
    pub labels: Vec<(String, u64)>,
    /// The number of inferred scores.
    pub inferred: u64,
    /// The number of inferred emotions.
    pub inferred_labels: u64,
}

impl Moment<'_> {
    pub(super) fn emotion(&self) -> Emotion {
        let (all, mut mood) = (self.sentiments(None), Mood::default());
        self.sentiments(Some(Span::QUARTER)).iter().for_each(|(_, score)| mood.add(*score));
        let labels = || self.all_events(None).iter().filter_map(|event| event.emotion.as_ref());
        let (sum, n) = sum(all);
        let inferred = || self.all_events(None).iter().map(|event| event.inferred);
        Emotion {
            n,
            last: all.last().map(|(_, score)| (*score).into()),
            mean: Number(sum).over(n, 3),
            trend: self.trend(),
            peak: mood.peak.map(Number::from),
            end: mood.end.map(Number::from),
            peak_end: mood.peak_end().map(Number::from),
            label: labels().next_back().cloned(),
            labels: by_use(labels()),
            inferred: inferred().filter(|one| one.sentiment).count() as u64,
            inferred_labels: inferred().filter(|one| one.emotion).count() as u64,
        }
    }

    pub(super) fn trend(&self) -> Option<Number> {
        let compared = self.sentiments(Some(Span::COMPARED));
        let (before, recent) = self.split(compared, Span::MONTH, |one| one.0);
        let ((before, m), (recent, n)) = (sum(before), sum(recent));
        let difference = Number(recent * i128::from(m) - before * i128::from(n));
        difference.over(m * n, 3).filter(|_| m.min(n) >= TREND_SCORES_MIN)
    }

    /// Whether a model has inferred one of the scores in a window.
    pub(crate) fn has_inferred_score(&self, span: Option<Span>) -> bool {
        self.all_events(span).iter().any(|event| event.inferred.sentiment)
    }

    /// The topics of 30 days, the most frequent one first.
    pub(super) fn topics(&self) -> impl Iterator<Item = String> {
        let events = self.all_events(Some(Span::MONTH)).iter();
        let names = events.filter_map(|event| Some(&event.place.topic.as_ref()?.name));
        by_use(names).into_iter().map(|(name, _)| name)
    }

    fn sentiments(&self, span: Option<Span>) -> &[(Timestamp, Thousandths)] {
        self.window(&self.customer.sentiments, span, |one| one.0)
    }
}

fn sum(scores: &[(Timestamp, Thousandths)]) -> (i128, u64) {
    (scores.iter().map(|(_, score)| Number::from(*score).0).sum(), scores.len() as u64)
}
