//! The year of the sample.

/// First moment of the sample: 2025-01-06T00:00:00Z, in milliseconds since 1970.
pub(crate) const START_MS: i64 = 1_736_121_600_000;
/// Length of the sample, in days.
pub(crate) const DAYS: u32 = 330;
pub(crate) const MINUTE_MS: i64 = 60_000;
pub(crate) const HOUR_MS: i64 = 3_600_000;
pub(crate) const DAY_MS: i64 = 24 * HOUR_MS;
/// The evening of the last day. A sample with stories is moved so that it ends at this moment.
pub(crate) const END_MS: i64 = START_MS + DAYS as i64 * DAY_MS - 3 * HOUR_MS;

/// A time as RFC 3339 with milliseconds.
pub(crate) fn rfc3339(ms: i64) -> String {
    match jiff::Timestamp::from_millisecond(ms) {
        Ok(time) => format!("{time:.3}"),
        // Out of the calendar: cannot come from a sample of one year.
        Err(_) => String::new(),
    }
}
