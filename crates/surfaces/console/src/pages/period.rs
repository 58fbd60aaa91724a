//! The period of the pages of measures.
//!
//! - `from` replaces `within`, which a form always sends.
//! - A period without data says whether there are older ones.

use acquaint_api::experience::{MeasureBody, MeasureQuery, PopulationQuery};
use acquaint_api::{ReadOptions, Service};
use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use maud::{Markup, html};

use crate::request::Fields;
use crate::view::{Url, day, options};

/// The value of `within` for a period without a start.
const WHOLE_HISTORY: &str = "all";
const LENGTHS: [(&str, &str); 6] = [
    ("7d", "7 days"),
    ("30d", "30 days"),
    ("90d", "90 days"),
    ("182d", "Half a year"),
    ("365d", "A year"),
    (WHOLE_HISTORY, "Whole history"),
];

fn length(fields: &Fields) -> &str {
    fields.get("within").unwrap_or("90d")
}

pub(super) fn population(fields: &Fields) -> PopulationQuery {
    let [segment, from, to] = ["segment", "from", "to"].map(|name| fields.text(name));
    let within = Some(length(fields)).filter(|length| from.is_none() && *length != WHOLE_HISTORY);
    PopulationQuery { segment, from, to, within: within.map(str::to_owned) }
}

/// The groups that suit a trend over the period.
pub(super) fn grouping(fields: &Fields) -> &'static str {
    let date = |name: &str| fields.optional::<Date>(name).ok().flatten();
    let to = date("to").unwrap_or_else(|| Timestamp::now().to_zoned(TimeZone::UTC).date());
    let days = match date("from") {
        Some(from) => Some((to - from).get_days() + 1),
        None => length(fields).trim_end_matches('d').parse().ok(),
    };
    match days {
        Some(..=14) => "day",
        Some(15..=366) => "week",
        _ => "month",
    }
}

pub(super) fn inputs(fields: &Fields) -> Markup {
    html! {
        label { "Period" select name="within" { (options(LENGTHS, Some(length(fields)))) } }
        label { "Or from" input type="date" name="from" value=[fields.get("from")]; }
        label { "To" input type="date" name="to" value=[fields.get("to")]; }
    }
}

/// The days that a measure covers.
pub(super) fn days(measure: &MeasureBody) -> Markup {
    html! {
        @if let Some(from) = &measure.from { (day(from)) } @else { "Whole history" }
        " to " (day(&measure.to))
        @if let Some(zone) = &measure.time_zone { " (" (zone) ")" }
    }
}

/// The notice for a measure that has data only before its period. `page` has no period.
pub(super) async fn older_data(
    service: &impl Service,
    measure: &MeasureBody,
    fields: &Fields,
    page: Url,
) -> Option<Markup> {
    let before = measure.previous.as_ref().filter(|_| measure.n == 0)?;
    let kept = ["segment", "currency", "scale"];
    let [segment, currency, scale] = kept.map(|name| fields.text(name));
    let to = Some(before.to.clone());
    let query = MeasureQuery { segment, to, currency, scale, ..MeasureQuery::default() };
    let older = service.measure(&measure.name, &query, &ReadOptions::default()).await.ok()?;
    let url = page.with("within", WHOLE_HISTORY).keeping(fields, &kept);
    (older.n > 0).then(|| {
        html! {
            p.notice {
                "This period has no data on " code { (measure.name) } ", but older data exist. "
                a href=(url) { "Show the whole history" }
            }
        }
    })
}
