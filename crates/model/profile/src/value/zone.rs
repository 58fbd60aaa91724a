//! The time zone of a workspace, which gives every surface its days.
//!
//! The rules of all zones are a part of the program, so no result depends on a node's machine.

use jiff::SignedDuration;
use jiff::civil::{Date, date};
use jiff::tz::TimeZone;

use crate::{Day, Timestamp};

const DAY_MS: i64 = 86_400_000;
/// The day with the number 0.
const EPOCH: Date = date(1970, 1, 1);
const UTC: &str = "UTC";

/// A time zone. The default is UTC.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Zone(Option<TimeZone>);

impl Zone {
    /// The zone with an IANA name, in any case.
    pub fn named(name: &str) -> Option<Self> {
        let zone = crate::readable::time_zone(name)?;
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

    /// Its offsets and their changes.
    pub fn rules(&self) -> TimeZone {
        self.0.clone().unwrap_or(TimeZone::UTC)
    }

    /// The day of a time.
    pub fn day(&self, time: Timestamp) -> Day {
        self.on_the_clock(time).day()
    }

    /// The first instant of a day.
    pub fn start(&self, day: Day) -> Timestamp {
        self.start_of(day.0.into())
    }

    /// The first instant of a date, which can be before 1970.
    pub fn start_of_date(&self, date: Date) -> Timestamp {
        self.start_of(date.duration_since(EPOCH).as_hours() / 24)
    }

    /// The first instant of the day that is some days after that of a time.
    pub fn midnight(&self, time: Timestamp, days: i64) -> Timestamp {
        self.start_of(self.on_the_clock(time).0.div_euclid(DAY_MS) + days)
    }

    /// The time at which a clock in UTC shows what the clocks of this zone show.
    pub fn on_the_clock(&self, time: Timestamp) -> Timestamp {
        let Some(zone) = &self.0 else { return time };
        let offset = jiff::Timestamp::from_millisecond(time.0).map(|time| zone.to_offset(time));
        Timestamp(time.0 + 1_000 * i64::from(offset.map_or(0, |offset| offset.seconds())))
    }

    fn start_of(&self, day: i64) -> Timestamp {
        let local = self.0.as_ref().and_then(|zone| zone.to_timestamp(date_of(day)?.into()).ok());
        Timestamp(local.map_or(day * DAY_MS, jiff::Timestamp::as_millisecond))
    }
}

impl Day {
    /// The date. A day after the year 9999 has the last one.
    pub fn date(self) -> Date {
        date_of(self.0.into()).unwrap_or(Date::MAX)
    }
}

fn date_of(day: i64) -> Option<Date> {
    EPOCH.checked_add(SignedDuration::from_hours(24 * day)).ok()
}
