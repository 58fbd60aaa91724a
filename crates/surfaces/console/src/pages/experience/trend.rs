//! A measure over days, weeks or months: totals as bars, other values as a line with intervals.
//!
//! - The vertical axis has the whole scale of the measure, or else includes zero.
//! - The horizontal axis has the whole period, and no line crosses a time with too little data.

use acquaint_api::experience::{MeasureBody, MeasureGroupBody};
use jiff::ToSpan;
use jiff::civil::Date;
use maud::{Markup, html};

use super::period::{Days, month_number, today};
use super::{figure, words};
use crate::view::{Url, day};

/// The fewest places for bars, so that a single one does not fill the plot.
const SLOTS_MIN: f64 = 6.0;
/// The fewest answers, cases or the like in a point of a line.
const LINE_N_MIN: u64 = 10;

struct Point<'a> {
    /// Its place on the horizontal axis, from 0.
    slot: i32,
    value: f64,
    interval: Option<(f64, f64)>,
    /// Whether it is not over, or the period has only some of its days.
    is_partial: bool,
    group: &'a MeasureGroupBody,
}

impl Point<'_> {
    fn is_thin(&self) -> bool {
        self.group.n < LINE_N_MIN
    }
}

struct Plot<'a> {
    measure: &'a MeasureBody,
    by: &'a str,
    period: Days,
    points: Vec<Point<'a>>,
    slots: f64,
    low: f64,
    high: f64,
}

/// The plot of a measure `by` day, week or month. Each point leads to its group at this address.
pub(super) fn plot(measure: &MeasureBody, by: &str, url: &Url) -> Option<Markup> {
    let plot = Plot::of(measure, by)?;
    let ticks = [plot.high, f64::midpoint(plot.low, plot.high), plot.low];
    let neighbours = plot.points.iter().zip(plot.points.iter().skip(1));
    let joined = neighbours.filter(|(a, b)| {
        b.slot == a.slot + 1 && !words::is_total(measure) && !a.is_thin() && !b.is_thin()
    });
    Some(html! {
        .plot.trend {
            .scale aria-hidden="true" { @for tick in ticks { span { (label(measure, tick)) } } }
            svg.curve role="group" aria-label={ (words::of(measure).title) " by " (by) } {
                @for y in ticks.map(|tick| plot.y(tick)) {
                    line.grid x1="0" x2="100%" y1=(y) y2=(y) {}
                }
                @for (from, to) in joined {
                    line.value x1=(plot.x(from, 0.5)) y1=(plot.y(from.value))
                        x2=(plot.x(to, 0.5)) y2=(plot.y(to.value)) {}
                }
                @for point in &plot.points { (plot.point(point, url)) }
            }
            .axis { (day(&plot.period.first.to_string())) (day(&plot.period.last.to_string())) }
        }
        (plot.legend())
    })
}

impl<'a> Plot<'a> {
    fn of(measure: &'a MeasureBody, by: &'a str) -> Option<Self> {
        let end: Date = measure.to.parse().ok()?;
        let [first, last] = [measure.groups.first()?, measure.groups.last()?];
        let [first, last] = [days_of(by, &first.key)?.first, days_of(by, &last.key)?.last];
        let period = match &measure.from {
            Some(from) => Days { first: from.parse().ok()?, last: end },
            None => Days { first, last: last.min(end) },
        };
        // A single score has no interval, and must not look certain.
        let unknown = matches!(&*measure.unit, "score" | "sentiment").then(|| axis(measure, &[]));
        let points = Vec::from_iter(measure.groups.iter().filter_map(|group| {
            let days = days_of(by, &group.key)?;
            Some(Point {
                slot: slot(by, period.first, days.first),
                value: group.value.as_ref()?.as_f64()?,
                interval: figure::ends(group.interval.as_ref()).or(unknown),
                is_partial: days.first < period.first
                    || days.last > period.last
                    || days.last >= today(),
                group,
            })
        }));
        let heights = points.iter().map(|one| one.interval.map_or(one.value, |(_, high)| high));
        let (low, high) = axis(measure, &Vec::from_iter(heights));
        let slots = f64::from(slot(by, period.first, period.last) + 1);
        Some(Self { measure, by, period, points, slots, low, high })
    }

    fn x(&self, point: &Point<'_>, offset: f64) -> String {
        percent((f64::from(point.slot) + offset) / self.slots)
    }

    fn y(&self, value: f64) -> String {
        percent((self.high - value) / (self.high - self.low))
    }

    fn point(&self, point: &Point<'_>, url: &Url) -> Markup {
        let (measure, MeasureGroupBody { key, value, n, .. }) = (self.measure, point.group);
        let width = 0.7 * (self.slots / SLOTS_MIN).min(1.0);
        let bar = |class: &str, low: f64, high: f64| {
            html! {
                rect.(class) x=(self.x(point, 0.5 - width / 2.0)) y=(self.y(high))
                    width=(percent(width / self.slots))
                    height=(percent((high - low) / (self.high - self.low))) {}
            }
        };
        html! {
            a href=(url.clone().with("by", self.by).with("group", key.as_str())) {
                title {
                    (words::group(&measure.name, self.by, key)) ": "
                    (words::value(measure, value.as_ref())) ", " (words::n(measure, *n))
                }
                rect.slot x=(self.x(point, 0.0)) width=(percent(1.0 / self.slots)) height="100%" {}
                @if words::is_total(measure) {
                    @let class = if point.is_partial { "partial" } else { "total" };
                    (bar(class, point.value.min(0.0), point.value.max(0.0)))
                } @else {
                    @if let Some((low, high)) = point.interval { (bar("interval", low, high)) }
                    circle.thin[point.is_thin()] cx=(self.x(point, 0.5)) cy=(self.y(point.value)) r="3" {}
                }
            }
        }
    }

    fn legend(&self) -> Markup {
        let any = |has: fn(&Point<'_>) -> bool| self.points.iter().any(has);
        html! {
            small {
                "By " (self.by) "."
                @if any(|point| point.interval.is_some()) { " Shaded: the 95 % interval." }
                @if words::is_total(self.measure) && any(|point| point.is_partial) {
                    " A hollow bar has only a part of its " (self.by) "."
                }
                @if !words::is_total(self.measure) && any(|point| point.is_thin()) {
                    " A hollow point has fewer than " (words::n(self.measure, LINE_N_MIN))
                    ", and no line."
                }
                @if words::rolling_source(self.measure).is_some() {
                    " Each point stands for a whole period that ends with it."
                }
            }
        }
    }
}

fn percent(share: f64) -> String {
    format!("{:.3}%", 100.0 * share.clamp(0.0, 1.0))
}

/// The days of a group of time.
pub(super) fn days_of(by: &str, key: &str) -> Option<Days> {
    let further = match by {
        "day" => 0,
        "week" => 6,
        "month" => return format!("{key}-01").parse().ok().map(Days::month),
        _ => return None,
    };
    let first: Date = key.parse().ok()?;
    Some(Days { first, last: first.saturating_add(further.days()) })
}

/// The days, weeks or months from that of `start` to that of `day`.
fn slot(by: &str, start: Date, day: Date) -> i32 {
    let days = (day - start).get_days();
    match by {
        "month" => month_number(day) - month_number(start),
        "week" => (days + i32::from(start.weekday().to_monday_zero_offset())) / 7,
        _ => days,
    }
}

/// The ends of the vertical axis.
fn axis(measure: &MeasureBody, values: &[f64]) -> (f64, f64) {
    let scale = measure.measured_in.as_deref().and_then(words::scale);
    let largest = values.iter().map(|value| value.abs()).fold(0.0, f64::max);
    let unit = match (measure.unit.as_str(), scale) {
        ("percent", _) => return (0.0, 100.0),
        ("points", _) => return (-100.0, 100.0),
        ("sentiment", _) => return (-1.0, 1.0),
        ("score", Some(scale)) => return scale,
        ("seconds", _) => [86_400.0, 3_600.0, 60.0].into_iter().find(|unit| largest >= *unit),
        _ => None,
    };
    // The line in the middle is at a whole number with one leading digit.
    let unit = unit.unwrap_or(1.0);
    let half = (largest / unit / 2.0).max(1.0);
    let power = 10_f64.powf(half.log10().floor());
    let high = 2.0 * unit * power * (half / power).ceil();
    (if values.iter().any(|value| *value < 0.0) { -high } else { 0.0 }, high)
}

fn label(measure: &MeasureBody, tick: f64) -> String {
    match measure.unit.as_str() {
        "percent" => format!("{tick} %"),
        "seconds" | "days" if tick > 0.0 => words::quantity(tick, &measure.unit, None),
        _ => words::short(tick),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_axis_magnifies_noise() {
        for (unit, values, expected) in [
            ("points", [31.0, 33.0], (-100.0, 100.0)),
            ("percent", [80.0, 81.0], (0.0, 100.0)),
            ("score", [5.1, 5.2], (1.0, 7.0)),
            ("money", [1_010.0, 1_020.0], (0.0, 1_200.0)),
            ("money", [-30.0, 5.0], (-40.0, 40.0)),
            ("seconds", [9_000.0, 9_100.0], (0.0, 14_400.0)),
            ("count", [0.0, 0.0], (0.0, 2.0)),
        ] {
            let (unit, measured_in) = (unit.into(), Some("1-7".into()));
            let measure = MeasureBody { unit, measured_in, ..MeasureBody::default() };
            assert_eq!(axis(&measure, &values), expected);
        }
    }
}
