//! The spellings of a message's time. Each is read as the moment that it states, or not at all.

use std::ops::Range;

use acquaint_profile::{Timestamp, Zone};
use jiff::civil::{DateTime, Time};
use jiff::fmt::rfc2822::DateTimeParser;
use jiff::tz::Offset;

/// The earliest time of an interaction, 1970-02-01. Until the year 2054, seconds since 1970 that
/// were read as milliseconds are earlier.
pub(super) const TIME_MIN: Timestamp = Timestamp(31 * 86_400_000);

/// The milliseconds since 1970 that a number can mean, from 2001 to 2096. The range is so narrow
/// that only one unit fits a number.
const COUNTED_MS: Range<f64> = 1e12..4e12;
/// The delay of the last zone, UTC−12.
const LAST_ZONE_MS: i64 = 12 * 3_600_000;
const DAY_MS: i64 = 24 * 3_600_000;

/// A time without an offset.
pub(super) struct LocalTime {
    /// Its moment in the given zone. For a day, that is its start.
    pub(super) start: Timestamp,
    /// The last moment that it can mean in this zone.
    pub(super) end: Timestamp,
    /// The last moment that it can mean in any zone.
    pub(super) latest: Timestamp,
}

impl LocalTime {
    pub(super) fn parse(text: &str, zone: &Zone) -> Option<Self> {
        let local: DateTime = text.trim().parse().ok().filter(|_| moment(text).is_none())?;
        let in_utc = Timestamp(Offset::UTC.to_timestamp(local).ok()?.as_millisecond());
        let start = Timestamp(zone.rules().to_timestamp(local).ok()?.as_millisecond());
        // Databases write a day as its midnight.
        let is_day = local.time() == Time::midnight();
        let end = if is_day { Timestamp(zone.midnight(start, 1).0 - 1) } else { start };
        let rest_of_day = if is_day { DAY_MS - 1 } else { 0 };
        Some(Self { start, end, latest: Timestamp(in_utc.0 + rest_of_day + LAST_ZONE_MS) })
    }
}

/// The time of a text that means one moment.
pub(super) fn readable(text: &str) -> Option<Timestamp> {
    moment(text)?.checked().ok().filter(|time| *time >= TIME_MIN)
}

/// Whether a text states a time that cannot be read. A word, a zero and the zero times of other
/// systems state none.
pub(super) fn is_unknown_form(text: &str) -> bool {
    let is_zero = text.parse::<f64>().is_ok_and(|number| number <= 0.0);
    let has_number = text.contains(|digit| matches!(digit, '1'..='9')) && !is_zero;
    has_number && moment(text).is_none() && LocalTime::parse(text, &Zone::default()).is_none()
}

/// The microseconds that the time of a text has beyond its milliseconds.
pub(super) fn microseconds_of(text: &str) -> Option<u16> {
    u16::try_from(moment_us(text)?.rem_euclid(1_000)).ok()
}

fn moment(text: &str) -> Option<Timestamp> {
    Some(Timestamp(moment_us(text)?.div_euclid(1_000)))
}

fn moment_us(text: &str) -> Option<i64> {
    let text = text.trim();
    let of_mail = || DateTimeParser::new().parse_timestamp(text).ok();
    let time = text.parse::<jiff::Timestamp>().ok();
    let time = time.or_else(|| respelled(text)).or_else(of_mail);
    time.map(|time| time.as_microsecond()).or_else(|| counted_us(text))
}

/// `12:00:00 UTC` of databases, `12:00:00 +0100` of Ruby, `12:00:00 +0000 UTC` of Go, and
/// `12:00:00.029:Z` of some SDKs.
fn respelled(text: &str) -> Option<jiff::Timestamp> {
    let text = text.replace(" +0000 UTC", "Z").replace(" UTC", "Z").replace(":Z", "Z");
    text.replace(" +", "+").replace(" -", "-").parse().ok()
}

/// Seconds, milliseconds, microseconds or nanoseconds since 1970.
fn counted_us(text: &str) -> Option<i64> {
    let number: f64 = text.parse().ok()?;
    let by_unit = [number * 1e3, number, number / 1e3, number / 1e6];
    let milliseconds = by_unit.into_iter().find(|one| COUNTED_MS.contains(one))?;
    Some((milliseconds * 1e3).round() as i64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_that_means_one_moment_is_read() {
        for text in [
            "2025-01-01T00:00:00Z",
            "1735689600",
            "1735689600.0",
            "1735689600000",
            "1735689600000000",
            "1735689600000000000",
            "2025-01-01 00:00:00 UTC",
            "2025-01-01 00:00:00 +0000 UTC",
            "2024-12-31 19:00:00 -0500",
            "2025-01-01T00:00:00.000:Z",
            "Wed, 01 Jan 2025 00:00:00 GMT",
        ] {
            assert_eq!(readable(text), Some(Timestamp(1_735_689_600_000)), "{text}");
            let local = LocalTime::parse(text, &Zone::default());
            assert!(!is_unknown_form(text) && local.is_none(), "{text}");
        }
    }

    #[test]
    fn only_a_text_with_a_date_has_an_unknown_form() {
        for (text, expected) in [
            ("01/02/2025 10:00", true),
            ("2025-02-30T12:00:00Z", true),
            (r#"{"seconds":1735689600}"#, true),
            ("45961", true),
            ("2025-01-01 12:00:00", false),
            ("yesterday", false),
            ("-1", false),
            ("0000-00-00 00:00:00", false),
            ("0001-01-01T00:00:00Z", false),
        ] {
            assert_eq!((readable(text), is_unknown_form(text)), (None, expected), "{text}");
        }
    }
}
