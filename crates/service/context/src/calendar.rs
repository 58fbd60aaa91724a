//! Times as people read them: as days and hours in the time zone of the workspace.

use acquaint_profile::readable::time_zone;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ZonedDateTime};

const DAY_SECONDS: i64 = 86_400;

/// The present moment in a time zone.
#[derive(Clone, Debug)]
pub struct Calendar(ZonedDateTime);

impl Calendar {
    /// The calendar of a zone with an IANA name. Without a known one, it is that of UTC.
    pub fn new(now: Timestamp, zone: Option<&str>) -> Self {
        let zone = zone.and_then(time_zone);
        Self(now.to_zoned_datetime(zone.unwrap_or(TimeZone::UTC)))
    }

    /// The calendar of UTC, at this moment.
    pub fn utc() -> Self {
        Self::new(Timestamp::now(), None)
    }

    /// Today with its zone, such as `Saturday 2026-01-31 (Europe/Berlin)`.
    pub fn today(&self) -> String {
        let zone = self.0.time_zone().iana_name().unwrap_or("UTC");
        format!("{} ({zone})", self.0.strftime("%A %Y-%m-%d"))
    }

    /// Today as a date alone.
    pub(crate) fn short_today(&self) -> Date {
        self.0.date()
    }

    /// A time up to its minute, such as `2026-01-31T13:00`. Any other text stays as it is.
    pub fn minute(&self, time: &str) -> String {
        self.written(time, "%Y-%m-%dT%H:%M")
    }

    /// The same with its zone, such as `2026-01-31 13:00 CET`.
    pub fn clock(&self, time: &str) -> String {
        self.written(time, "%Y-%m-%d %H:%M %Z")
    }

    /// The day of a time, such as `2026-01-31`.
    pub fn day(&self, time: &str) -> String {
        self.written(time, "%Y-%m-%d")
    }

    /// The number of midnights between a time or a day and now. None if the text is neither.
    pub(crate) fn days_since(&self, time: &str) -> Option<i64> {
        let day = match time.parse::<Timestamp>() {
            Ok(time) => self.0.time_zone().to_datetime(time).date(),
            Err(_) => time.parse::<Date>().ok()?,
        };
        Some(self.0.date().duration_since(day).as_secs() / DAY_SECONDS)
    }

    /// Whether fewer than some days of 24 hours have passed since a time.
    pub(crate) fn is_within(&self, days: i64, time: &str) -> bool {
        let passed = |time: Timestamp| self.0.timestamp().as_second() - time.as_second();
        time.parse().is_ok_and(|time| passed(time) < days * DAY_SECONDS)
    }

    /// The age of a fact, such as `3 days ago`. A time in the future has its day.
    pub(crate) fn age(&self, time: &str) -> String {
        match self.days_since(time) {
            Some(0) => "today".to_owned(),
            Some(1) => "yesterday".to_owned(),
            Some(days @ 2..60) => format!("{days} days ago"),
            Some(days @ 60..730) => format!("{} months ago", days / 30),
            Some(days @ 730..) => format!("{} years ago", days / 365),
            _ => self.day(time),
        }
    }

    /// The date of words, from which their "tomorrow" counts, such as `yesterday, 2026-01-30`.
    pub(crate) fn date(&self, time: &str) -> String {
        match self.days_since(time) {
            Some(0 | 1) => format!("{}, {}", self.age(time), self.day(time)),
            _ => self.day(time),
        }
    }

    /// The weight of a fact by its age: 100 today, 50 after a month.
    pub(crate) fn recency(&self, time: &str) -> u64 {
        const HALF_DAYS: u64 = 30;
        let days = self.days_since(time).and_then(|days| u64::try_from(days).ok()).unwrap_or(0);
        100 * HALF_DAYS / (HALF_DAYS + days)
    }

    /// Whether a text begins with the date of today or of a later day.
    pub(crate) fn is_future_day(&self, text: &str) -> bool {
        let day = text.get(..10).filter(|day| day.get(4..5) == Some("-"));
        day.and_then(|day| self.days_since(day)).is_some_and(|days| days <= 0)
    }

    fn written(&self, time: &str, format: &str) -> String {
        let Ok(instant) = time.parse::<Timestamp>() else { return time.to_owned() };
        instant.to_zoned_datetime(self.0.time_zone().clone()).strftime(format).to_string()
    }
}

/// A duration with one unit.
pub(crate) fn duration(seconds: u64) -> String {
    match seconds {
        0..120 => format!("{seconds} s"),
        120..7_200 => format!("{} min", seconds / 60),
        _ => format!("{} h", seconds / 3_600),
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn ages_count_midnights() {
        let calendar = Calendar::new("2026-03-01T12:00:00Z".parse().unwrap(), None);
        for (time, expected) in [
            ("2026-03-01T00:00:00Z", "today"),
            ("2026-02-28T16:00:00Z", "yesterday"),
            ("2026-02-27T13:00:00Z", "2 days ago"),
            ("2026-02-01T12:00:00Z", "28 days ago"),
            ("2025-12-01T12:00:00Z", "3 months ago"),
            ("2020-12-01T12:00:00Z", "5 years ago"),
            ("2026-04-02T12:00:00Z", "2026-04-02"),
            ("soon", "soon"),
        ] {
            assert_eq!(calendar.age(time), expected);
        }
    }

    #[test]
    fn days_are_those_of_the_zone() {
        let (now, time) = ("2026-03-29T22:30:00Z".parse().unwrap(), "2026-03-28T23:30:00Z");
        for (zone, today, date, clock) in [
            ("Europe/Berlin", "Monday 2026-03-30", "yesterday, 2026-03-29", "2026-03-29 00:30 CET"),
            (
                "America/Denver",
                "Sunday 2026-03-29",
                "yesterday, 2026-03-28",
                "2026-03-28 17:30 MDT",
            ),
            ("UTC", "Sunday 2026-03-29", "yesterday, 2026-03-28", "2026-03-28 23:30 UTC"),
        ] {
            let calendar = Calendar::new(now, Some(zone));
            assert_eq!(calendar.today(), format!("{today} ({zone})"));
            assert_eq!(calendar.date(time), date);
            assert_eq!(calendar.clock(time), clock);
            assert_eq!(calendar.clock("2026-04-01"), "2026-04-01");
        }
    }
}
