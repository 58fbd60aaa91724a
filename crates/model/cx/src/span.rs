//! Lengths of windows.

use acquaint_profile::{Day, Timestamp};

use crate::invalid::{Cursor, Invalid};

pub(crate) const HOUR_MS: i64 = 3_600_000;
pub(crate) const DAY_MS: i64 = 24 * HOUR_MS;
/// The longest window.
const DAYS_MAX: i64 = 36_500;

/// The length of a window that ends now.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Span {
    /// Whole UTC days, of which today is the last.
    Days(u32),
    /// An exact length.
    Milliseconds(i64),
}

impl Span {
    pub(crate) const MONTH: Self = Self::Days(30);
    pub(crate) const QUARTER: Self = Self::Days(90);
    /// The last 30 days and the 90 before them.
    pub(crate) const COMPARED: Self = Self::Days(120);

    pub(crate) fn parse(at: &Cursor<'_>) -> Result<Self, Invalid> {
        let read = || {
            let text = at.json.as_str()?;
            let (count, unit) = text.split_at_checked(text.len().checked_sub(1)?)?;
            let count: u32 = count.parse().ok()?;
            match unit {
                "m" => Some(Self::Milliseconds(i64::from(count) * 60_000)),
                "h" => Some(Self::Milliseconds(i64::from(count) * HOUR_MS)),
                "d" => Some(Self::Days(count)),
                "w" => count.checked_mul(7).map(Self::Days),
                _ => None,
            }
        };
        read().filter(|span| (1..=DAYS_MAX * DAY_MS).contains(&span.ms())).ok_or_else(|| {
            at.expected(format!("a duration such as 15m, 24h, 30d or 2w, at most {DAYS_MAX}d"))
        })
    }

    pub(crate) fn ms(self) -> i64 {
        match self {
            Self::Days(days) => i64::from(days) * DAY_MS,
            Self::Milliseconds(ms) => ms,
        }
    }

    /// The first instant at which the window contains a time.
    pub(crate) fn start(self, time: Timestamp) -> Timestamp {
        match self {
            Self::Days(_) => time.day().start(),
            Self::Milliseconds(_) => time,
        }
    }

    /// The first instant at which it no longer does.
    pub(crate) fn end(self, time: Timestamp) -> Timestamp {
        Timestamp(self.start(time).0 + self.ms())
    }
}

/// The time in a text with an RFC 3339 time or a UTC day.
pub(crate) fn instant(text: &str) -> Option<Timestamp> {
    let day = |_| Timestamp::parse_rfc3339(&format!("{text}T00:00:00Z"));
    Timestamp::parse_rfc3339(text).or_else(day).ok()
}

/// The same day of the calendar some years later. 29 February becomes 28 February if it must.
pub(crate) fn anniversary(day: Day, years: u32) -> Option<Timestamp> {
    let text = day.to_string();
    let (year, rest) = text.split_once('-')?;
    let year = year.parse::<u32>().ok()? + years;
    instant(&format!("{year}-{rest}")).or_else(|| instant(&format!("{year}-02-28")))
}
