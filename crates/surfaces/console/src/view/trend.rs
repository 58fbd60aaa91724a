//! A measure over days, weeks or months: a line of its values above the bars of their n.

use acquaint_api::experience::{MeasureBody, MeasureGroupBody};
use acquaint_context::measure_text;
use jiff::civil::Date;
use maud::{Markup, html};

use super::plots::percent;
use super::text::{day, number};
use super::url::Url;

/// The most points, and the highest n, for which the labels of all bars fit.
const LABELS_MAX: (f64, u64) = (15.0, 999);
/// The shares of the height for the line and for the bars.
const HEIGHTS: (f64, f64) = (0.58, 0.2);
/// The mean length of a month.
const MONTH_DAYS: f64 = 365.25 / 12.0;

struct Point<'a> {
    date: Date,
    value: f64,
    group: &'a MeasureGroupBody,
}

/// The plot of a measure `by` day, week or month. Each point leads to its group at this address.
pub(crate) fn plot(measure: &MeasureBody, by: &str, url: &Url) -> Option<Markup> {
    let (step, first_day) = match by {
        "day" => (1.0, ""),
        "week" => (7.0, ""),
        "month" => (MONTH_DAYS, "-01"),
        _ => return None,
    };
    let points = measure.groups.iter().filter_map(|group| {
        let date = format!("{}{first_day}", group.key).parse().ok()?;
        Some(Point { date, value: group.value.as_ref()?.as_f64()?, group })
    });
    let points = Vec::from_iter(points);
    let (first, last) = (points.first()?, points.last()?);
    let low = points.iter().min_by(|a, b| a.value.total_cmp(&b.value))?;
    let high = points.iter().max_by(|a, b| a.value.total_cmp(&b.value))?;
    let n_max = points.iter().map(|point| point.group.n).max()?.max(1);
    let slot = |point: &Point<'_>| (f64::from((point.date - first.date).get_days()) / step).round();
    let (slots, range) = (slot(last) + 1.0, high.value - low.value);
    let x = |point, offset: f64| percent((slot(point) + offset) / slots);
    let y = |point: &Point<'_>| {
        percent(HEIGHTS.0 * if range > 0.0 { (high.value - point.value) / range } else { 0.0 })
    };
    let shown = |point: &Point<'_>| measure_text(measure, point.group.value.as_ref());
    let has_labels = slots <= LABELS_MAX.0 && n_max <= LABELS_MAX.1;
    Some(html! {
        .plot.trend {
            .scale aria-hidden="true" {
                span { (high.value) } span { @if range > 0.0 { (low.value) } }
                span { "n" @if !has_labels { " ≤ " (number(n_max)) } }
            }
            svg.curve role="group" aria-label={ (measure.name) " by " (by) } {
                @for y in [0.0, HEIGHTS.0].map(percent) {
                    line.grid x1="0" x2="100%" y1=(y) y2=(y) {}
                }
                @for (from, to) in points.iter().zip(&points[1..]) {
                    line.value x1=(x(from, 0.5)) y1=(y(from)) x2=(x(to, 0.5)) y2=(y(to)) {}
                }
                @for point in &points {
                    @let MeasureGroupBody { key, n, .. } = point.group;
                    @let bar = HEIGHTS.1 * *n as f64 / n_max as f64;
                    a href=(url.clone().with("by", by).with("group", key.as_str())) {
                        title { (by) " of " (key) ": " (shown(point)) ", n = " (number(*n)) }
                        rect.slot x=(x(point, 0.0)) width=(percent(1.0 / slots)) height="100%" {}
                        rect x=(x(point, 0.15)) width=(percent(0.7 / slots))
                            y=(percent(1.0 - bar)) height=(percent(bar)) {}
                        circle cx=(x(point, 0.5)) cy=(y(point)) r="3" {}
                        @if has_labels { text x=(x(point, 0.5)) y=(percent(0.97 - bar)) { (n) } }
                    }
                }
            }
            .axis { (day(&first.group.key)) span { "by " (by) } (day(&last.group.key)) }
        }
    })
}
