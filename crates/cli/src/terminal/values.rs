//! JSON values and times as short texts.

use std::sync::OnceLock;

use acquaint_context::Calendar;
use serde_json::Value;

use super::text::{printable, truncated};

/// The longest value that is shown whole.
pub(super) const VALUE_WIDTH_MAX: usize = 90;

static CALENDAR: OnceLock<Calendar> = OnceLock::new();

/// A value without the quotes of JSON.
pub(super) fn plain(value: &Value) -> String {
    let text = match value {
        Value::String(text) => text.clone(),
        other => other.to_string(),
    };
    truncated(&printable(&text), VALUE_WIDTH_MAX)
}

/// Shows all further times in the zone that a response names. A command reads one workspace.
pub(crate) fn show_times_in(zone: Option<&str>) {
    CALENDAR.get_or_init(|| Calendar::new(jiff::Timestamp::now(), zone));
}

/// The calendar of the shown times: that of UTC, until a response has named a zone.
pub(crate) fn calendar() -> Calendar {
    CALENDAR.get().cloned().unwrap_or_else(Calendar::utc)
}

/// `2025-03-01T14:05:09.000Z` as `2025-03-01 15:05 CET`.
pub(crate) fn minute(time: &str) -> String {
    printable(&calendar().clock(time))
}

/// The same as `2025-03-01 15:05`, beside another time that has the zone.
pub(super) fn minute_without_zone(time: &str) -> String {
    printable(&calendar().minute(time)).replacen('T', " ", 1)
}

/// The same as `2025-03-01`.
pub(super) fn day(time: &str) -> String {
    printable(&calendar().day(time))
}
