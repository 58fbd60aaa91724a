//! Dates and times as spreadsheets and CRM systems write them.
//!
//! - Two numeric forms have an order of their own: `2025-11-01`, and `31.10.2025` with dots.
//! - `05/10/2025` is in May in one country and in October in another. A date with the year at the
//!   end and no dots is read with `--date-order` only, which applies to the whole file.
//!   So is a year of two digits.
//! - A time without an offset is read in the zone of `--timezone`. Without it, it is an error.
//!   That zone also gives an abbreviation such as `CST` its meaning.
//! - A time in the hour that a clock change repeats is the first of the two. A time that a change
//!   leaves out is an error.

use jiff::SignedDuration;
use jiff::civil::{Date, DateTime, Time};
use jiff::tz::{AmbiguousOffset, Offset, TimeZone};

use super::date_spellings::{Zone, full_year, plain};

/// The value of `--timezone` for times that are read in UTC, but can be of any zone.
const UNKNOWN_ZONE: &str = "unknown";
/// The offset of the zone in which a day ends last.
const LAST_OFFSET: Offset = Offset::constant(-12);
/// The days from a time to those whose abbreviations are compared, the nearest first. Some programs
/// write the name of the winter's time all year.
const PROBED_DAYS: [i64; 5] = [-1, 1, -91, 91, 182];

/// The order of the numbers in dates with the year at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DateOrder {
    /// 31/10/2025
    DayFirst,
    /// 10/31/2025
    MonthFirst,
}

impl DateOrder {
    /// The value of `--date-order`.
    pub fn name(self) -> &'static str {
        match self {
            Self::DayFirst => "dmy",
            Self::MonthFirst => "mdy",
        }
    }
}

/// The forms of the dates in a file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Dates {
    /// The zone of times without an offset.
    pub zone: Option<TimeZone>,
    /// The order of day and month in dates such as 05/10/2025.
    pub order: Option<DateOrder>,
}

impl Dates {
    /// A moment in RFC 3339. Text with an offset stays as it is.
    pub(crate) fn time(&self, text: &str) -> Result<String, String> {
        if text.parse::<jiff::Timestamp>().is_ok() {
            return Ok(text.to_owned());
        }
        let (local, offset) = self.local_and_offset(text)?;
        if let Some(offset) = offset {
            return Ok(offset.to_timestamp(local).map_err(|_| invalid(text))?.to_string());
        }
        let Some(zone) = &self.zone else {
            return Err(format!(
                "the time `{text}` has no offset: is --timezone missing, for example Europe/Berlin?"
            ));
        };
        let moments = zone.to_ambiguous_timestamp(local);
        if matches!(moments.offset(), AmbiguousOffset::Gap { .. }) {
            return Err(format!("the time `{text}` was left out by a clock change"));
        }
        let moment = moments.earlier().map_err(|_| invalid(text))?;
        Ok(moment.to_string())
    }

    /// The last moment that a text can mean, if that is not its [`time`](Self::time): the end of a
    /// day without a clock time, the second pass of a repeated hour, or in an unknown zone
    /// that moment in the last one.
    pub(crate) fn latest(&self, text: &str) -> Option<String> {
        let zone = self.zone.as_ref().filter(|_| text.parse::<jiff::Timestamp>().is_err())?;
        let (local, None) = self.local_and_offset(text).ok()? else { return None };
        // Spreadsheets and databases write a day as its midnight.
        let is_day = local.time() == Time::midnight();
        let last = if is_day { local.date().at(23, 59, 59, 999_000_000) } else { local };
        if zone.is_unknown() {
            return Some(LAST_OFFSET.to_timestamp(last).ok()?.to_string());
        }
        let moments = zone.to_ambiguous_timestamp(last);
        if !is_day && !matches!(moments.offset(), AmbiguousOffset::Fold { .. }) {
            return None;
        }
        Some(moments.later().ok()?.to_string())
    }

    /// The value of `--timezone`.
    pub(crate) fn zone_name(&self) -> Option<&str> {
        let zone = self.zone.as_ref()?;
        zone.iana_name().or(zone.is_unknown().then_some(UNKNOWN_ZONE))
    }

    fn local_and_offset(&self, text: &str) -> Result<(DateTime, Option<Offset>), String> {
        self.local(text, text).map(|local| (local, None)).or_else(|error| {
            let (plain, zone) = plain(text).ok_or(error)?;
            let local = self.local(&plain, text)?;
            let offset = match zone {
                None => None,
                Some(Zone::Fixed(offset)) => Some(offset),
                Some(Zone::Abbreviated(name)) => {
                    Some(self.offset_of(&name, local).ok_or_else(|| unknown_zone(text))?)
                }
            };
            Ok((local, offset))
        })
    }

    /// The offset that has this abbreviation in the zone, around a time.
    fn offset_of(&self, abbreviation: &str, local: DateTime) -> Option<Offset> {
        let zone = self.zone.as_ref()?;
        let about = Offset::UTC.to_timestamp(local).ok()?;
        PROBED_DAYS.into_iter().find_map(|days| {
            let probe = about.checked_add(SignedDuration::from_hours(24 * days)).ok()?;
            let info = zone.to_offset_info(probe);
            info.abbreviation().eq_ignore_ascii_case(abbreviation).then_some(info.offset())
        })
    }

    /// Whether a text is a time with an abbreviation that only a zone explains.
    pub(crate) fn is_abbreviated(&self, text: &str) -> bool {
        // Most cells are ruled out before the costly spellings are tried.
        let ending = |one: char| matches!(one, 'T' | 't' | 'K' | 'k' | ')');
        text.ends_with(ending)
            && plain(text).is_some_and(|(plain, zone)| {
                matches!(zone, Some(Zone::Abbreviated(_))) && self.local(&plain, text).is_ok()
            })
    }

    /// The date of a birth. A year of two digits does not put it in the future.
    pub(crate) fn birthday(&self, text: &str) -> Result<String, String> {
        let date = self.date(text)?;
        let today = Offset::UTC.to_datetime(jiff::Timestamp::now()).date().to_string();
        let has_century = acquaint_profile::ascii_digits(text).contains(&date[..4]);
        match date.strip_prefix("20") {
            Some(rest) if date > today && !has_century => Ok(format!("19{rest}")),
            _ => Ok(date),
        }
    }

    /// A date as `2025-10-31`. The time after it is left out.
    pub(crate) fn date(&self, text: &str) -> Result<String, String> {
        let read = |plain: &str| self.civil_date(parts(plain).0, text);
        Ok(read(text).or_else(|error| read(&plain(text).ok_or(error)?.0))?.to_string())
    }

    fn local(&self, plain: &str, text: &str) -> Result<DateTime, String> {
        let (date, time) = parts(plain);
        let date = self.civil_date(date, text)?;
        let time = time.map_or(Some(Time::midnight()), |time| civil_time(time.trim()));
        time.map(|time| date.to_datetime(time)).ok_or_else(|| invalid(text))
    }

    fn civil_date(&self, date: &str, text: &str) -> Result<Date, String> {
        let separator = date.chars().find(|character| !character.is_ascii_digit());
        let separator = separator.filter(|character| ['.', '-', '/'].contains(character));
        let separator = separator.ok_or_else(|| invalid(text))?;
        let parts: Vec<&str> = date.split(separator).collect();
        let [first, second, third] = parts[..] else {
            return Err(invalid(text));
        };
        let (year, month, day) = match (first.len(), third.len(), self.order) {
            (4, ..) => (first, second, third),
            (_, 2 | 4, Some(DateOrder::MonthFirst)) => (third, first, second),
            (_, 2 | 4, Some(DateOrder::DayFirst)) => (third, second, first),
            (_, 4, None) if separator == '.' => (third, second, first),
            (_, 2 | 4, None) => {
                return Err(format!(
                    "the date `{text}` can have two meanings: is --date-order missing, dmy or mdy?"
                ));
            }
            _ => return Err(invalid(text)),
        };
        let number = |part: &str| number(part, 4);
        let date = (number(&full_year(year)), number(month), number(day));
        let (Some(year), Some(month), Some(day)) = date else {
            return Err(invalid(text));
        };
        let small = |number: i16| i8::try_from(number).unwrap_or_default();
        Date::new(year, small(month), small(day)).map_err(|_| invalid(text))
    }
}

/// The texts of the date and of the time.
fn parts(text: &str) -> (&str, Option<&str>) {
    match text.split_once([' ', 'T']) {
        Some((date, time)) => (date.trim_end_matches(','), Some(time)),
        None => (text, None),
    }
}

fn unknown_zone(text: &str) -> String {
    format!("the zone of the time `{text}` is not certain: --timezone must name one with it")
}

fn invalid(text: &str) -> String {
    format!(
        "invalid date or time `{text}`: expected a form like 2025-10-31, 31.10.2025 14:05 or \
         2025-10-31T14:05:00Z"
    )
}

/// `14:05`, with seconds and their fraction, or with AM or PM.
fn civil_time(text: &str) -> Option<Time> {
    let upper = text.to_ascii_uppercase();
    let (clock, half) = match (upper.strip_suffix("AM"), upper.strip_suffix("PM")) {
        (Some(clock), _) => (clock.trim_end(), Some(0)),
        (_, Some(clock)) => (clock.trim_end(), Some(12)),
        _ => (upper.as_str(), None),
    };
    let (clock, fraction) = clock.split_once('.').unwrap_or((clock, "0"));
    let parts: Option<Vec<i16>> = clock.split(':').map(|part| number(part, 2)).collect();
    let (hour, minute, second) = match parts?[..] {
        [hour, minute] => (hour, minute, 0),
        [hour, minute, second] => (hour, minute, second),
        _ => return None,
    };
    let hour = match half {
        None => hour,
        Some(half) => (1..=12).contains(&hour).then_some(hour % 12 + half)?,
    };
    let is_fraction = fraction.len() <= 9 && fraction.bytes().all(|byte| byte.is_ascii_digit());
    let nanoseconds = format!("{fraction:0<9}").parse().ok().filter(|_| is_fraction)?;
    let small = |number: i16| i8::try_from(number).ok();
    Time::new(small(hour)?, small(minute)?, small(second)?, nanoseconds).ok()
}

/// A number without a sign.
fn number(text: &str, digits_max: usize) -> Option<i16> {
    let is_number = text.len() <= digits_max && text.bytes().all(|byte| byte.is_ascii_digit());
    text.parse().ok().filter(|_| is_number)
}

/// The value of `--timezone`.
pub fn time_zone(name: &str) -> Result<TimeZone, String> {
    if name == "UTC" {
        return Ok(TimeZone::UTC);
    }
    if name == UNKNOWN_ZONE {
        return Ok(TimeZone::unknown());
    }
    let zone = acquaint_profile::readable::time_zone(name);
    zone.ok_or_else(|| "expected UTC or a name such as Europe/Berlin".to_owned())
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    const DAY_FIRST: Option<DateOrder> = Some(DateOrder::DayFirst);
    const MONTH_FIRST: Option<DateOrder> = Some(DateOrder::MonthFirst);

    #[test]
    fn a_time_has_one_meaning_or_is_an_error() {
        let zone = time_zone("Europe/Berlin").unwrap();
        for (text, order, expected) in [
            ("31.10.2025 14:05", None, Ok("2025-10-31T13:05:00Z")),
            ("1.7.2025 9:05", None, Ok("2025-07-01T07:05:00Z")),
            ("31.10.2025, 14:05:09", None, Ok("2025-10-31T13:05:09Z")),
            ("31.10.2025", None, Ok("2025-10-30T23:00:00Z")),
            ("2025-11-01", None, Ok("2025-10-31T23:00:00Z")),
            ("2025-11-01 09:00:00", None, Ok("2025-11-01T08:00:00Z")),
            ("2025-11-01T09:00:00.250", None, Ok("2025-11-01T08:00:00.25Z")),
            ("2025/11/01 09:00", None, Ok("2025-11-01T08:00:00Z")),
            ("2025-11-01T09:00:00-05:00", None, Ok("2025-11-01T09:00:00-05:00")),
            ("2025-11-01T09:00:00Z", None, Ok("2025-11-01T09:00:00Z")),
            ("10/5/2025 2:05 PM", MONTH_FIRST, Ok("2025-10-05T12:05:00Z")),
            ("10/5/2025 12:05 am", MONTH_FIRST, Ok("2025-10-04T22:05:00Z")),
            ("10/5/2025 14:05", DAY_FIRST, Ok("2025-05-10T12:05:00Z")),
            ("10-05-2025", DAY_FIRST, Ok("2025-05-09T22:00:00Z")),
            // The clock showed 02:30 twice on this day, and never on the other.
            ("26.10.2025 02:30", None, Ok("2025-10-26T00:30:00Z")),
            ("30.03.2025 02:30", None, Err("left out by a clock change")),
            ("10/05/2025", None, Err("is --date-order missing")),
            ("31/10/2025", None, Err("is --date-order missing")),
            ("31/10/2025", MONTH_FIRST, Err("invalid date")),
            ("31.10.25", None, Err("is --date-order missing")),
            ("10/31/25 14:05", MONTH_FIRST, Ok("2025-10-31T13:05:00Z")),
            ("2025-10-31 14:05:00 -0400", None, Ok("2025-10-31T18:05:00Z")),
            ("2025-10-31 14:05:00 UTC", None, Ok("2025-10-31T14:05:00Z")),
            ("2025-10-31 14:05:00 CST", None, Err("is not certain")),
            ("Fri, 31 Oct 2025 14:05:00 GMT+5:30", None, Ok("2025-10-31T08:35:00Z")),
            ("October 31st, 2025 at 2:05 p.m. EDT", None, Ok("2025-10-31T18:05:00Z")),
            ("3. März 2025 14:05 Uhr", None, Ok("2025-03-03T13:05:00Z")),
            ("31-OCT-25", None, Ok("2025-10-30T23:00:00Z")),
            ("20250131", None, Ok("2025-01-30T23:00:00Z")),
            ("20250131140500", None, Ok("2025-01-31T13:05:00Z")),
            ("2025", None, Err("invalid date")),
            ("30.02.2025", None, Err("invalid date")),
            ("10.2025", None, Err("invalid date")),
            ("31.10.2025 25:00", None, Err("invalid date")),
            ("31.10.2025 13:00 PM", None, Err("invalid date")),
            ("31.10.2025 noon", None, Err("invalid date")),
            ("0000-00-00 00:00:00", None, Err("invalid date")),
            ("1735689600", None, Ok("2025-01-01T00:00:00Z")),
            ("-1.10.2025", None, Err("invalid date")),
            ("45961.5", None, Ok("2025-10-31T11:00:00Z")),
            ("yesterday", None, Err("invalid date")),
        ] {
            let found = Dates { zone: Some(zone.clone()), order }.time(text);
            match expected {
                Ok(expected) => assert_eq!(found.as_deref(), Ok(expected), "{text}"),
                Err(expected) => {
                    let error = found.unwrap_err();
                    assert!(error.contains(expected), "{text}: {error}");
                }
            }
        }
        let error = Dates::default().time("31.10.2025 14:05").unwrap_err();
        assert!(error.contains("is --timezone missing"), "{error}");
    }

    #[test]
    fn the_zone_gives_an_abbreviation_its_meaning() {
        for (zone, text, expected) in [
            ("America/Chicago", "2025-01-31 14:05 CST", "2025-01-31T20:05:00Z"),
            ("America/Chicago", "2025-07-31 14:05 CDT", "2025-07-31T19:05:00Z"),
            ("America/Chicago", "2025-07-31 14:05 CST", "2025-07-31T20:05:00Z"),
            ("Asia/Shanghai", "2025-01-31 14:05 CST", "2025-01-31T06:05:00Z"),
            ("Europe/London", "2025-07-31 14:05 BST", "2025-07-31T13:05:00Z"),
            ("Asia/Kolkata", "2025-07-31 14:05 IST", "2025-07-31T08:35:00Z"),
        ] {
            let dates = Dates { zone: time_zone(zone).ok(), order: None };
            assert_eq!(dates.time(text).as_deref(), Ok(expected), "{text} in {zone}");
        }
    }

    #[test]
    fn a_birthday_is_in_the_past() {
        let dates = Dates { zone: None, order: DAY_FIRST };
        let next = Offset::UTC.to_datetime(jiff::Timestamp::now()).year() + 1;
        let text = format!("23.05.{}", next % 100);
        assert_eq!(dates.birthday(&text), Ok(format!("{}-05-23", next - 100)));
        assert_eq!(dates.birthday("23.05.19").as_deref(), Ok("2019-05-23"));
    }

    #[test]
    fn a_date_needs_no_time_zone() {
        for (text, order, expected) in [
            ("06.05.1984", None, Some("1984-05-06")),
            ("6.5.1984", None, Some("1984-05-06")),
            ("1984-05-06", None, Some("1984-05-06")),
            ("1984-05-06T00:00:00Z", None, Some("1984-05-06")),
            ("1984-05-06 00:00:00", None, Some("1984-05-06")),
            ("06.05.1984 00:00", None, Some("1984-05-06")),
            ("5/6/1984", MONTH_FIRST, Some("1984-05-06")),
            ("06-05-1984", DAY_FIRST, Some("1984-05-06")),
            ("06/05/1984", None, None),
            ("06.05.84", None, None),
            ("29.02.1985", None, None),
            ("May 6, 1984", None, Some("1984-05-06")),
        ] {
            let found = Dates { zone: None, order }.date(text).ok();
            assert_eq!(found.as_deref(), expected, "{text}");
        }
    }

    #[test]
    fn a_time_zone_has_a_name() {
        for (name, is_valid) in [
            ("UTC", true),
            ("Europe/Berlin", true),
            ("America/Argentina/Buenos_Aires", true),
            ("Etc/GMT+5", true),
            ("Berlin", false),
            ("Europe", false),
            ("", false),
            ("/etc/passwd", false),
            ("../zoneinfo/UTC", false),
            ("Europe//Berlin", false),
            ("zone.tab", false),
        ] {
            assert_eq!(time_zone(name).is_ok(), is_valid, "{name}");
        }
    }
}
