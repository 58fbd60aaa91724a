//! Numbers and times in queries and traits.

use jiff::civil::Date;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan};

/// A number, or the milliseconds of a period: a date is all moments of its day.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Span {
    /// The first value.
    pub(crate) first: f64,
    /// The last value.
    pub(crate) last: f64,
}

impl Span {
    /// The number in a text.
    pub(crate) fn number(text: &str) -> Option<Self> {
        let text = text.trim();
        // `f64` also reads words such as `inf`.
        let is_number = text.trim_start_matches('-').starts_with(|c: char| c.is_ascii_digit());
        let number: f64 = is_number.then(|| text.parse().ok()).flatten()?;
        number.is_finite().then_some(Self { first: number, last: number })
    }

    /// The period in a text: a year, a month, a day, or a moment (RFC 3339).
    pub(crate) fn time(text: &str) -> Option<Self> {
        let text = text.trim();
        let (first, next) = match text.len() {
            4 => {
                let year = date(&format!("{text}-01-01"))?;
                (year, year.checked_add(1.year()).ok()?)
            }
            7 => {
                let month = date(&format!("{text}-01"))?;
                (month, month.checked_add(1.month()).ok()?)
            }
            10 => {
                let day = date(text)?;
                (day, day.tomorrow().ok()?)
            }
            _ => {
                let moment: Timestamp = text.parse().ok()?;
                let moment = moment.as_millisecond() as f64;
                return Some(Self { first: moment, last: moment });
            }
        };
        Some(Self { first: start(first)?, last: start(next)? - 1.0 })
    }

    /// The number, day or moment in the value of a trait. A year or a month is not a time there.
    pub(crate) fn of_trait(text: &str) -> Option<Self> {
        Self::number(text).or_else(|| (text.trim().len() >= 10).then(|| Self::time(text)).flatten())
    }
}

fn date(text: &str) -> Option<Date> {
    text.parse().ok()
}

/// The first millisecond of a day in UTC.
fn start(day: Date) -> Option<f64> {
    let start = day.to_zoned_datetime(TimeZone::UTC).ok()?;
    Some(start.timestamp().as_millisecond() as f64)
}

/// A number as text whose order is that of the numbers.
pub(crate) fn sortable(number: f64) -> String {
    // Zero has two forms.
    let bits = (number + 0.0).to_bits();
    let ordered = if bits >> 63 == 1 { !bits } else { bits | 1 << 63 };
    format!("{ordered:016x}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_period_has_a_first_and_a_last_millisecond() {
        for (text, expected) in [
            ("1970", Some((0.0, 31_535_999_999.0))),
            ("1970-01", Some((0.0, 2_678_399_999.0))),
            ("1970-01-02", Some((86_400_000.0, 172_799_999.0))),
            ("1969-12-31", Some((-86_400_000.0, -1.0))),
            ("1970-01-01T00:00:01Z", Some((1_000.0, 1_000.0))),
            ("1970-13", None),
            ("tomorrow", None),
            ("", None),
        ] {
            let span = Span::time(text).map(|span| (span.first, span.last));
            assert_eq!(span, expected, "{text}");
        }
    }

    #[test]
    fn numbers_are_read_and_sorted() {
        let numbers = ["-10", "-2.5", "0", "0.1", "3", "20", "1e3"];
        let read: Vec<String> = numbers
            .iter()
            .filter_map(|text| Span::number(text))
            .map(|span| sortable(span.first))
            .collect();
        assert_eq!(read.len(), numbers.len());
        assert!(read.is_sorted(), "{read:?}");
        assert_eq!(sortable(-0.0), sortable(0.0));
        for text in ["", "inf", "NaN", "x1", "1 2", "--1", "1e999"] {
            assert_eq!(Span::number(text), None, "{text}");
        }
        assert_eq!(Span::of_trait("1990").map(|span| span.first), Some(1990.0));
        assert_eq!(Span::of_trait("1970-01-01").map(|span| span.first), Some(0.0));
        assert_eq!(Span::of_trait("2020-01"), None);
    }
}
