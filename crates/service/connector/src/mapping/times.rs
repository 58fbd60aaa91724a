//! The filters of times. All are in UTC.
//!
//! A broken-down time is that of jq: year, month from 0, day, hour, minute, second, day of the week
//! from Sunday, and day of the year from 0.

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::fmt::rfc2822::DateTimeParser;
use jiff::fmt::strtime;
use jiff::tz::{Offset, TimeZone};

use super::Value;
use super::budget::{Budget, Stop};
use super::functions::Function;
use super::texts::read;

/// The most bytes that one byte of a format can give.
const FORMATTED_BYTES_MAX: usize = 64;
/// The spellings of a zone that C's `strptime` reads, and the library only with another format.
const ZONES: [(&str, &str); 4] = [("%z", "%:z"), ("%z", "Z"), ("%Z", "UTC"), ("%Z", "GMT")];

pub(super) fn find(name: &str, arity: usize) -> Option<Function> {
    Some(match (name, arity) {
        ("todate" | "todateiso8601", 0) => {
            |input, _, budget| Value::text(&instant(input)?.to_string(), budget)
        }
        ("fromdate" | "fromdateiso8601", 0) => |input, _, budget| {
            let text = read(input, budget)?;
            let time = text.parse().or_else(|_| DateTimeParser::new().parse_timestamp(text));
            Ok(Value::Integer(time.map_err(|_| invalid())?.as_second().into()))
        },
        ("gmtime", 0) => |input, _, budget| broken_down(instant(input)?, budget),
        ("mktime", 0) => |input, _, _| Ok(Value::Integer(of_parts(input)?.as_second().into())),
        ("strptime", 1) => |input, given, budget| {
            broken_down(parse(read(input, budget)?, read(&given[0], budget)?)?, budget)
        },
        ("strftime", 1) => |input, given, budget| {
            let format = read(&given[0], budget)?;
            budget.allocate(format.len() * FORMATTED_BYTES_MAX)?;
            let text = strtime::format(format, &instant(input)?.to_zoned_datetime(TimeZone::UTC));
            Value::text(&text.map_err(|_| Stop::Fault("invalid format".to_owned()))?, budget)
        },
        _ => return None,
    })
}

fn invalid() -> Stop {
    Stop::Fault("invalid time".to_owned())
}

/// The time of a number of seconds since 1970, or of a broken-down time.
fn instant(value: &Value) -> Result<Timestamp, Stop> {
    match value {
        Value::List(_) => of_parts(value),
        _ => Timestamp::from_second(value.as_number()?.floor() as i64).map_err(|_| invalid()),
    }
}

fn of_parts(value: &Value) -> Result<Timestamp, Stop> {
    let parts = value.as_list()?;
    let part = |place: usize| parts.get(place).map_or(Ok(0.0), Value::as_number);
    let small = |place: usize| part(place).map(|number| number as i8);
    let (year, month) = (part(0)? as i16, small(1)?.saturating_add(1));
    let time = DateTime::new(year, month, small(2)?, small(3)?, small(4)?, small(5)?, 0);
    time.and_then(|time| Offset::UTC.to_timestamp(time)).map_err(|_| invalid())
}

fn broken_down(time: Timestamp, budget: &Budget) -> Result<Value, Stop> {
    let time = Offset::UTC.to_datetime(time);
    let small = [time.month() - 1, time.day(), time.hour(), time.minute(), time.second()];
    let days = [time.weekday().to_sunday_zero_offset().into(), time.day_of_year() - 1];
    let parts = [time.year()].into_iter().chain(small.map(i16::from)).chain(days);
    Value::list(parts.map(|part| Value::Integer(part.into())).collect(), budget)
}

/// Reads a time. Unlike jq, it applies an offset in the text.
fn parse(text: &str, format: &str) -> Result<Timestamp, Stop> {
    let others = ZONES.iter().map(|(part, other)| format.replace(part, other));
    let mut formats = std::iter::once(format.to_owned()).chain(others);
    let parts = formats.find_map(|format| strtime::parse(format, text).ok());
    let parts =
        parts.ok_or_else(|| Stop::Fault("the time does not match the format".to_owned()))?;
    let in_utc = || Offset::UTC.to_timestamp(parts.to_datetime()?);
    parts.to_timestamp().or_else(|_| in_utc()).map_err(|_| invalid())
}
