//! Further spellings of dates and times, rewritten to the plain ones that [`super::dates`] reads.

use std::sync::LazyLock;

use jiff::civil::date;
use jiff::tz::Offset;
use jiff::{SignedDuration, Timestamp};
use regex::Regex;

/// The names of each month in English, German, French and Spanish. Three letters of one suffice.
const MONTHS: [&str; 12] = [
    "january januar janvier enero",
    "february februar fevrier febrero",
    "march marz mrz mars marzo",
    "april avril abril",
    "may mai mayo",
    "june juni juin junio",
    "july juli juillet julio",
    "august aout agosto",
    "september septembre septiembre",
    "october oktober octobre octubre",
    "november novembre noviembre",
    "december dezember decembre diciembre",
];
/// Names of zones with their hours. Others, such as CST, IST and BST, depend on `--timezone`.
const ZONES: [(&str, i8); 13] = [
    ("z", 0),
    ("utc", 0),
    ("gmt", 0),
    ("cet", 1),
    ("mez", 1),
    ("cest", 2),
    ("mesz", 2),
    ("est", -5),
    ("edt", -4),
    ("mst", -7),
    ("mdt", -6),
    ("pst", -8),
    ("pdt", -7),
];
/// The numbers of days that are read as dates of a spreadsheet: 1927 to 2050.
const SERIAL_DAYS: std::ops::Range<f64> = 10_000.0..55_000.0;

static SPELLING: LazyLock<Regex> = LazyLock::new(|| {
    let pattern = r"(?x) ^ (?: (?:mon|tue|wed|thu|fri|sat|sun) [a-z]* [.,\ ]+ )? (?<date>.+?)
        (?: (?: ,?\ +(?:at\ |um\ )? | t )
            (?<clock> [0-9]{1,2}:[0-9]{2} (?: :[0-9]{2} (?:[.,][0-9]+)? )? | [0-9]{6} )
            \ * (?: (?<half>[ap])\.?m\.? | uhr )? \ * (?<zone>[a-z]+)?
            \ * (?: (?<sign>[+-]) (?<hours>[0-9]{1,2}) :? (?<minutes>[0-9]{2})? )? (?:\ \(.*\))?
        )? $";
    Regex::new(pattern).expect("the pattern is valid")
});

/// The zone that a text names.
pub(crate) enum Zone {
    Fixed(Offset),
    /// An abbreviation in lower case, which can have several meanings.
    Abbreviated(String),
}

impl Zone {
    fn of_name(name: &str) -> Option<Self> {
        if let Some((_, hours)) = ZONES.iter().find(|one| one.0 == name) {
            return Some(Self::Fixed(Offset::constant(*hours)));
        }
        let is_zone = (3..=4).contains(&name.len()) && name.ends_with('t') || name == "msk";
        is_zone.then(|| Self::Abbreviated(name.to_owned()))
    }
}

/// The date and time in a plain spelling, and the zone if the text has one.
pub(crate) fn plain(text: &str) -> Option<(String, Option<Zone>)> {
    let text = any_ascii::any_ascii(text).to_lowercase();
    if let Some(found) = counted(&text) {
        return Some(found);
    }
    let found = SPELLING.captures(&text)?;
    let part = |name| found.name(name).map(|part| part.as_str());
    let mut plain = plain_date(part("date")?)?;
    match part("clock") {
        Some(clock) if clock.contains(':') => plain += &format!(" {}", clock.replace(',', ".")),
        Some(clock) => plain += &format!(" {}:{}:{}", &clock[..2], &clock[2..4], &clock[4..]),
        None => {}
    }
    plain.extend(part("half").map(|half| format!(" {half}m")));
    let zone = match (part("sign"), part("zone")) {
        (None, None) => None,
        (None, Some(zone)) => Some(Zone::of_name(zone)?),
        (Some(sign), _) => {
            let number = |name| part(name).map_or(Some(0), |digits| digits.parse::<i32>().ok());
            let seconds = number("hours")? * 3_600 + number("minutes")? * 60;
            let seconds = if sign == "-" { -seconds } else { seconds };
            Some(Zone::Fixed(Offset::from_seconds(seconds).ok()?))
        }
    };
    Some((plain, zone))
}

/// A number: the days of a spreadsheet, `20250131`, or seconds or milliseconds since 1970.
fn counted(text: &str) -> Option<(String, Option<Zone>)> {
    let number: f64 = text.replace(',', ".").parse().ok()?;
    let milliseconds = match text.bytes().take_while(u8::is_ascii_digit).count() {
        5 if SERIAL_DAYS.contains(&number) => {
            let since = SignedDuration::from_secs((number * 86_400.0).round() as i64);
            return Some((
                date(1899, 12, 30).at(0, 0, 0, 0).checked_add(since).ok()?.to_string(),
                None,
            ));
        }
        8 if number.fract() == 0.0 => return Some((plain_date(&text[..8])?, None)),
        14 => return plain(&format!("{} {}", &text[..8], &text[8..])),
        10 if text.starts_with('1') => number * 1_000.0,
        13 if text.starts_with('1') => number,
        _ => return None,
    };
    let moment = Timestamp::from_millisecond(milliseconds.round() as i64).ok()?;
    Some((Offset::UTC.to_datetime(moment).to_string(), Some(Zone::Fixed(Offset::UTC))))
}

fn plain_date(text: &str) -> Option<String> {
    let is_digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    if text.len() == 8 && is_digits(text) && ["19", "20"].contains(&&text[..2]) {
        return Some(format!("{}-{}-{}", &text[..4], &text[4..6], &text[6..]));
    }
    if !text.contains(char::is_alphabetic) {
        return Some(text.replace(". ", "."));
    }
    let parts =
        text.split([' ', ',', '.', '-', '/']).filter(|part| !["", "de", "of"].contains(part));
    let (numbers, names): (Vec<&str>, Vec<&str>) =
        parts.partition(|part| part.starts_with(char::is_numeric));
    let (&[first, second], &[name]) = (&numbers[..], &names[..]) else { return None };
    let is_named =
        |names: &&str| name.len() >= 3 && names.split(' ').any(|one| one.starts_with(name));
    let month = MONTHS.iter().position(is_named)? + 1;
    let (year, day) =
        if first.len() == 4 && is_digits(first) { (first, second) } else { (second, first) };
    Some(format!("{}-{month}-{}", full_year(year), day.trim_end_matches(char::is_alphabetic)))
}

/// A year of two digits is from 1930 to 2029, as in Excel.
pub(crate) fn full_year(year: &str) -> String {
    match year.len() {
        2 if year < "30" => format!("20{year}"),
        2 => format!("19{year}"),
        _ => year.to_owned(),
    }
}
