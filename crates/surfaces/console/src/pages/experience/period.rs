//! The period of the pages of measures.
//!
//! - `from` replaces `within`, which a form always sends.
//! - A period without data says where they are.

use acquaint_api::experience::{MeasureBody, MeasureQuery, PopulationQuery};
use acquaint_api::{ReadOptions, Service};
use jiff::civil::{Date, date};
use jiff::{Span, Timestamp};
use maud::{Markup, html};

use super::words;
use crate::request::Fields;
use crate::view::{Url, day, hidden, local};

/// The value of `within` for a period without a start.
const WHOLE_HISTORY: &str = "all";
const LENGTHS: [(&str, &str); 5] = [
    ("7d", "7 days"),
    ("30d", "30 days"),
    ("90d", "90 days"),
    ("365d", "A year"),
    (WHOLE_HISTORY, "Whole history"),
];
/// The first day that the API takes.
const FIRST_DAY: Date = date(1970, 1, 1);

/// A period with both ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Days {
    pub(super) first: Date,
    pub(super) last: Date,
}

impl Days {
    fn of(measure: &MeasureBody) -> Option<Self> {
        Some(Self { first: measure.from.as_ref()?.parse().ok()?, last: measure.to.parse().ok()? })
    }

    pub(super) fn month(day: Date) -> Self {
        Self { first: day.first_of_month(), last: day.last_of_month() }
    }

    pub(super) fn length(self) -> i32 {
        (self.last - self.first).get_days() + 1
    }

    fn shifted(self, by: Span) -> Option<Self> {
        let first = self.first.checked_add(by).ok().filter(|first| *first >= FIRST_DAY)?;
        Some(Self { first, last: self.last.checked_add(by).ok()? })
    }

    /// The neighbour before (-1) or after (1). Whole months stay whole months.
    fn neighbour(self, side: i32) -> Option<Self> {
        if self.first.day() != 1 || self.last != self.last.last_of_month() {
            return self.shifted(Span::new().try_days(side * self.length()).ok()?);
        }
        let months = month_number(self.last) - month_number(self.first) + 1;
        let Self { first, last } = self.shifted(Span::new().try_months(side * months).ok()?)?;
        Some(Self { first, last: last.last_of_month() })
    }

    /// The address of this period on a page that has none.
    pub(super) fn on(self, page: &Url) -> Url {
        page.clone().with("from", &*self.first.to_string()).with("to", &*self.last.to_string())
    }
}

pub(super) fn month_number(day: Date) -> i32 {
    12 * i32::from(day.year()) + i32::from(day.month())
}

pub(super) fn today() -> Date {
    local(Timestamp::now()).date()
}

fn length(fields: &Fields) -> &str {
    fields.get("within").unwrap_or("90d")
}

pub(super) fn population(fields: &Fields) -> PopulationQuery {
    let [segment, mut from, mut to] = ["segment", "from", "to"].map(|name| fields.text(name));
    if to.is_some() && from > to {
        std::mem::swap(&mut from, &mut to);
    }
    let within = Some(length(fields)).filter(|length| from.is_none() && *length != WHOLE_HISTORY);
    PopulationQuery { segment, from, to, within: within.map(str::to_owned) }
}

/// The groups that suit a trend over the period.
pub(super) fn grouping(fields: &Fields) -> &'static str {
    let date = |name: &str| fields.optional::<Date>(name).ok().flatten();
    let days = match date("from") {
        Some(from) => Some((date("to").unwrap_or_else(today) - from).get_days().abs() + 1),
        None => length(fields).trim_end_matches('d').parse().ok(),
    };
    match days {
        Some(..=14) => "day",
        Some(15..=200) => "week",
        _ => "month",
    }
}

pub(super) fn inputs(fields: &Fields) -> Markup {
    let PopulationQuery { from, to, .. } = population(fields);
    html! {
        (hidden("within", length(fields)))
        label { "From" input type="date" name="from" min=(FIRST_DAY) value=[from]; }
        label { "To" input type="date" name="to" min=(FIRST_DAY) value=[to]; }
    }
}

/// The links to the usual periods, and to the neighbours of this one. `page` has no period.
pub(super) fn links(shown: Option<&MeasureBody>, fields: &Fields, page: &Url) -> Markup {
    let (days, today) = (shown.and_then(Days::of), today());
    let is_dated = fields.get("from").or(fields.get("to")).is_some();
    let year = Days { first: today.first_of_year(), last: today.last_of_year() };
    let neighbour = |side| days?.neighbour(side).filter(|next| next.first <= today);
    let dated = [
        ("Last month", Days::month(today).neighbour(-1)),
        ("Last year", year.neighbour(-1)),
        ("← Earlier", neighbour(-1)),
        ("Later →", neighbour(1)),
    ];
    html! {
        nav.tabs aria-label="Period" {
            @for (within, label) in LENGTHS {
                @let current = (!is_dated && within == length(fields)).then_some("page");
                a href=(page.clone().with("within", within)) aria-current=[current] { (label) }
            }
            @for (label, own) in dated {
                @let current = (is_dated && own == days).then_some("page");
                @if let Some(own) = own { a href=(own.on(page)) aria-current=[current] { (label) } }
            }
        }
    }
}

/// The days that a measure covers, and those that it is compared with.
pub(super) fn days(measure: &MeasureBody) -> Markup {
    html! {
        @if let Some(from) = &measure.from { (day(from)) } @else { "Whole history" }
        " to " (day(&measure.to))
        @if let Some(zone) = &measure.time_zone { " (" (zone.replace('_', " ")) ")" }
        @if measure.to.parse().is_ok_and(|last: Date| last > today()) { ", not over yet" }
        @if let Some(before) = &measure.previous {
            ", compared with " (day(&before.from)) " to " (day(&before.to))
        }
    }
}

/// The notice for a measure that has data only outside its period. `page` has no period.
pub(super) async fn elsewhere(
    service: &dyn Service,
    measure: &MeasureBody,
    fields: &Fields,
    page: &Url,
) -> Option<Markup> {
    if measure.customers > 0 {
        return None;
    }
    let [segment, currency, scale] = ["segment", "currency", "scale"].map(|name| fields.text(name));
    let query =
        MeasureQuery { segment, by: Some("day".into()), currency, scale, ..Default::default() };
    let name = words::rolling_source(measure).unwrap_or(&measure.name);
    let history = service.measure(name, &query, &ReadOptions::default()).await.ok()?;
    let known = Vec::from_iter(history.groups.iter().filter_map(|one| one.key.parse().ok()));
    let all = Days { first: *known.first()?, last: *known.last()? };
    let nearest = match Days::of(measure) {
        Some(empty) => Some(nearest(empty, &known)?),
        None => None,
    };
    let words = words::of(&history);
    Some(html! {
        .notice.outcome {
            p {
                strong { (words.title) ": " } "this period has no " (words.noun) "s. The first is "
                "from " (day(&all.first.to_string())) ", the last from "
                (day(&all.last.to_string())) "."
            }
            .actions {
                @if let Some(days) = nearest {
                    a.button href=(days.on(page)) { "Show the nearest period" }
                }
                a.button href=(all.on(page)) { "Show all of them" }
            }
        }
    })
}

/// The equally long period that ends with the last data before an empty one, or else begins with
/// the first data. None if the period is not empty.
fn nearest(empty: Days, known: &[Date]) -> Option<Days> {
    let length = empty.last - empty.first;
    match known.iter().rfind(|day| **day <= empty.last) {
        Some(&last) if last >= empty.first => None,
        Some(&last) => Some(Days { first: last.saturating_sub(length).max(FIRST_DAY), last }),
        None => known.first().map(|&first| Days { first, last: first.saturating_add(length) }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn march(first: i8, last: i8) -> Days {
        Days { first: date(2024, 3, first), last: date(2024, 3, last) }
    }

    #[test]
    fn neighbours_have_the_same_days_or_months() {
        assert_eq!(march(8, 14).neighbour(-1), Some(march(1, 7)));
        assert_eq!(Days::month(date(2024, 2, 9)).neighbour(1), Some(march(1, 31)));
        assert_eq!(Days::month(FIRST_DAY).neighbour(-1), None);
        assert_eq!(Days::month(Date::MAX).neighbour(1), None);
    }

    #[test]
    fn the_nearest_period_has_data() {
        let known = [date(2024, 3, 10), date(2024, 3, 20)];
        assert_eq!(nearest(march(1, 3), &known), Some(march(10, 12)));
        assert_eq!(nearest(march(14, 16), &known), Some(march(8, 10)));
        assert_eq!(nearest(march(9, 11), &known), None);
    }
}
