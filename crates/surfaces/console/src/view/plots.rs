//! The plots of a profile: its journey over the channels, and its sentiment.
//!
//! Coordinates are percentages, so a plot fits every width. Its labels are ordinary text.

use std::collections::BTreeMap;

use acquaint_api::profiles::{InteractionBody, ProfileBody, SentimentBody, Thousandths};
use jiff::Timestamp;
use maud::{Markup, html};

use super::parts::card;
use super::terms::{self, plainly};
use super::text::{counted, day, number, score, text};

/// The horizontal axis, between two times.
struct Axis<'a> {
    first: &'a str,
    last: &'a str,
}

impl Axis<'_> {
    /// The place of a time. On an axis without a length it is the middle.
    fn place(&self, time: &str) -> String {
        let [first, last, time] = [self.first, self.last, time]
            .map(|time| time.parse::<Timestamp>().unwrap_or_default().as_millisecond() as f64);
        percent(if last > first { (time - first) / (last - first) } else { 0.5 })
    }

    fn labels(&self) -> Markup {
        html! { .axis { (day(self.first)) (day(self.last)) } }
    }
}

fn percent(share: f64) -> String {
    format!("{:.1}%", 100.0 * share.clamp(0.0, 1.0))
}

/// A lane for each channel from its first to its last use, with the latest interactions as dots.
pub(crate) fn journey(profile: &ProfileBody, latest: &[InteractionBody]) -> Option<Markup> {
    let seen = profile.seen.as_ref()?;
    // The dots include acts of the business, which can follow the last visit.
    let last = latest.iter().map(|one| &one.time).fold(seen.last.as_ref()?, Ord::max);
    let axis = Axis { first: seen.first.as_ref()?, last };
    let mut lanes: Vec<_> = seen.by_channel.iter().collect();
    lanes.sort_by_key(|(_, span)| &span.first);
    let count = |channel| profile.channels.as_ref()?.get(channel).copied().map(number);
    let plot = html! {
        .plot {
            @for (channel, span) in lanes {
                .label {
                    (text(&terms::channel(channel)))
                    span.quiet { (count(channel).unwrap_or_default()) }
                }
                @let period = plainly(&format!("from {} to {}", span.first, span.last));
                svg.lane role="img" aria-label=(period) {
                    line.grid x1="0" x2="100%" y1="50%" y2="50%" {}
                    line.span x1=(axis.place(&span.first)) x2=(axis.place(&span.last))
                        y1="50%" y2="50%" {}
                    @for one in latest.iter().filter(|one| one.channel == *channel) {
                        circle cx=(axis.place(&one.time)) cy="50%" r="3.5" {}
                    }
                }
            }
            (axis.labels())
        }
        @if (latest.len() as u64) < seen.interactions {
            small { "The dots are the latest " (counted(latest.len() as u64, "interaction")) "." }
        }
    };
    Some(card("Journey", plot))
}

/// The sentiment of the latest interactions, with the extremes of all time.
pub(crate) fn sentiment(profile: &ProfileBody, latest: &[InteractionBody]) -> Option<Markup> {
    let summary = profile.sentiment.as_ref()?;
    let points = measurements(summary, latest);
    let axis = Axis { first: points.first()?.0, last: points.last()?.0 };
    let height = |score: Thousandths| percent((1_000 - score.0) as f64 / 2_000.0);
    let (lowest, highest) = (&summary.most_negative, &summary.most_positive);
    let plot = html! {
        .plot {
            .scale aria-hidden="true" { span { "positive" } span { "neutral" } span { "negative" } }
            svg.curve role="img" aria-label="Sentiment over time" aria-describedby="extremes" {
                @for y in ["0", "50%", "100%"] { line.grid x1="0" x2="100%" y1=(y) y2=(y) {} }
                @for (from, to) in points.iter().zip(&points[1..]) {
                    line x1=(axis.place(from.0)) y1=(height(from.1))
                        x2=(axis.place(to.0)) y2=(height(to.1)) {}
                }
                @for (time, value) in &points {
                    circle.(if value.0 < 0 { "bad" } else { "good" })
                        cx=(axis.place(time)) cy=(height(*value)) r="4.5" {
                        title { (score(*value)) " on " (plainly(time)) }
                    }
                }
            }
            (axis.labels())
        }
        small #extremes {
            (points.len()) " of " (counted(summary.count, "measurement")) ". Lowest: "
            (score(lowest.score)) " on " (day(&lowest.time)) ". Highest: "
            (score(highest.score)) " on " (day(&highest.time)) "."
        }
    };
    Some(card("Sentiment", plot))
}

/// The times and scores, earliest first, one for each message.
fn measurements<'a>(
    summary: &'a SentimentBody,
    latest: &'a [InteractionBody],
) -> Vec<(&'a str, Thousandths)> {
    let recent = latest.iter().filter_map(|one| {
        let score = one.properties.get("sentiment")?;
        let score: f64 = score.as_f64().or_else(|| score.as_str()?.parse().ok())?;
        let thousandths = Thousandths((score * 1_000.0).round() as i64);
        (score.abs() <= 1.0).then_some(((&one.time, &one.message_id), thousandths))
    });
    let extremes = [&summary.most_negative, &summary.most_positive, &summary.last];
    let extremes = extremes.map(|point| ((&point.time, &point.message_id), point.score));
    let points: BTreeMap<_, _> = recent.chain(extremes).collect();
    points.into_iter().map(|((time, _), score)| (time.as_str(), score)).collect()
}
