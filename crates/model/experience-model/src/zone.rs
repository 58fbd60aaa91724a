//! The days and times of conditions, as instants in the time zone of a workspace.

use acquaint_profile::{Timestamp, Zone};
use jiff::civil::Date;

pub(crate) const HOUR_MS: i64 = 3_600_000;
pub(crate) const DAY_MS: i64 = 24 * HOUR_MS;

/// A day or a time in a condition or in a compared value. It can be before 1970.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum When {
    Day(Date),
    Time(Timestamp),
}

impl When {
    /// Parses a day such as `2026-01-31`, or RFC 3339 with an offset.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let text = text.trim();
        if let Ok(time) = text.parse::<jiff::Timestamp>() {
            return Some(Self::Time(Timestamp(time.as_millisecond())));
        }
        // The parser of days would also take a time without an offset.
        text.parse().ok().filter(|_| text.len() <= "2026-01-31".len()).map(Self::Day)
    }

    /// The time, or the start of the day.
    pub(crate) fn instant(self, zone: &Zone) -> Timestamp {
        match self {
            Self::Day(day) => zone.start_of_date(day),
            Self::Time(time) => time,
        }
    }
}

/// The start of the same day in another year. 29 February becomes 28 February if it must.
pub(crate) fn anniversary(day: Date, year: i16, zone: &Zone) -> Option<Timestamp> {
    let same = Date::new(year, day.month(), day.day()).or_else(|_| Date::new(year, 2, 28));
    Some(zone.start_of_date(same.ok()?))
}
