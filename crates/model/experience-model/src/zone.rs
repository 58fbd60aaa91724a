//! The time zone of a workspace, and the days of its calendar.
//!
//! The rules of all zones are a part of the program, so no result depends on a node's machine.

use acquaint_profile::{Day, Timestamp};
use jiff::SignedDuration;
use jiff::civil::{Date, date};
use jiff::tz::TimeZone;

pub(crate) const HOUR_MS: i64 = 3_600_000;
pub(crate) const DAY_MS: i64 = 24 * HOUR_MS;
/// The day with the number 0.
const EPOCH: Date = date(1970, 1, 1);
const UTC: &str = "UTC";

/// A time zone. The default is UTC.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Zone(Option<TimeZone>);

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
}

impl Zone {
    /// The zone with an IANA name, in any case.
    pub(crate) fn named(name: &str) -> Option<Self> {
        let zone = acquaint_profile::readable::time_zone(name)?;
        Some(Self((zone.iana_name() != Some(UTC)).then_some(zone)))
    }

    /// The IANA name.
    pub fn name(&self) -> &str {
        self.0.as_ref().and_then(TimeZone::iana_name).unwrap_or(UTC)
    }

    /// Whether it is UTC.
    pub fn is_utc(&self) -> bool {
        self.0.is_none()
    }

    /// The day of a time.
    pub fn day(&self, time: Timestamp) -> Day {
        self.on_the_clock(time).day()
    }

    /// The first instant of a day.
    pub fn start(&self, day: Day) -> Timestamp {
        self.start_of(day.0.into())
    }

    /// The first instant of the day that is some days after that of a time.
    pub(crate) fn midnight(&self, time: Timestamp, days: i64) -> Timestamp {
        self.start_of(self.on_the_clock(time).0.div_euclid(DAY_MS) + days)
    }

    /// A time, or the start of a day.
    pub(crate) fn instant(&self, when: When) -> Timestamp {
        match when {
            When::Day(day) => self.start_of(day.duration_since(EPOCH).as_hours() / 24),
            When::Time(time) => time,
        }
    }

    /// The start of the same day in another year. 29 February becomes 28 February if it must.
    pub(crate) fn anniversary(&self, day: Date, year: i16) -> Option<Timestamp> {
        let same = Date::new(year, day.month(), day.day()).or_else(|_| Date::new(year, 2, 28));
        Some(self.instant(When::Day(same.ok()?)))
    }

    /// The time at which a clock in UTC shows what the clocks of this zone show.
    fn on_the_clock(&self, time: Timestamp) -> Timestamp {
        let Some(zone) = &self.0 else { return time };
        let offset = jiff::Timestamp::from_millisecond(time.0).map(|time| zone.to_offset(time));
        Timestamp(time.0 + 1_000 * i64::from(offset.map_or(0, |offset| offset.seconds())))
    }

    fn start_of(&self, day: i64) -> Timestamp {
        let local = self.0.as_ref().and_then(|zone| zone.to_timestamp(date_of(day)?.into()).ok());
        Timestamp(local.map_or(day * DAY_MS, jiff::Timestamp::as_millisecond))
    }
}

/// The date of a day. One after the year 9999 has the last date.
pub(crate) fn calendar(day: Day) -> Date {
    date_of(day.0.into()).unwrap_or(Date::MAX)
}

fn date_of(day: i64) -> Option<Date> {
    EPOCH.checked_add(SignedDuration::from_hours(24 * day)).ok()
}
