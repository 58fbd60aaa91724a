//! Numbers and times in queries and traits.

use acquaint_profile::{Timestamp, Zone};
use jiff::ToSpan;
use jiff::civil::Date;

use crate::field::SEPARATOR;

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
    pub(crate) fn time(text: &str, zone: &Zone) -> Option<Self> {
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
                let moment = moment(text)? as f64;
                return Some(Self { first: moment, last: moment });
            }
        };
        let start = |day| zone.start_of_date(day).0 as f64;
        Some(Self { first: start(first), last: start(next) - 1.0 })
    }

    /// The number, day or moment in the value of a trait. A year or a month is not a time there.
    pub(crate) fn of_trait(text: &str, zone: &Zone) -> Option<Self> {
        let time = || (text.trim().len() >= 10).then(|| Self::time(text, zone)).flatten();
        Self::number(text).or_else(time)
    }

    /// The same as a bound for stored days: a moment is what the clocks of the zone show.
    pub(crate) fn on_the_clock(text: &str, zone: &Zone) -> Option<Self> {
        let Some(moment) = moment(text) else { return Self::of_trait(text, &Zone::default()) };
        let shown = zone.on_the_clock(Timestamp(moment)).0 as f64;
        Some(Self { first: shown, last: shown })
    }
}

fn date(text: &str) -> Option<Date> {
    text.parse().ok()
}

/// The milliseconds of a time of RFC 3339.
fn moment(text: &str) -> Option<i64> {
    text.trim().parse().ok().map(jiff::Timestamp::as_millisecond)
}

/// The start of the terms with the numbers of a name, or with its moments. Days are among the
/// numbers: unlike a moment, a day is on the same date in every zone, so the index needs none.
pub(crate) fn term_start(name: &str, are_moments: bool) -> String {
    format!("{name}{}{SEPARATOR}", if are_moments { "#time" } else { "" })
}

/// The term of a number, a day or a moment under a name.
pub(crate) fn number_term(name: &str, value: &str) -> Option<String> {
    let span = Span::of_trait(value, &Zone::default())?;
    let is_moment = Span::number(value).is_none() && moment(value).is_some();
    Some(term_start(name, is_moment) + &sortable(span.first))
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
            let span = Span::time(text, &Zone::default()).map(|span| (span.first, span.last));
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
        let utc = &Zone::default();
        assert_eq!(Span::of_trait("1990", utc).map(|span| span.first), Some(1990.0));
        assert_eq!(Span::of_trait("1970-01-01", utc).map(|span| span.first), Some(0.0));
        assert_eq!(Span::of_trait("2020-01", utc), None);
    }
}
