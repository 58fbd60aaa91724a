//! Lengths of windows.

use acquaint_profile::{Timestamp, Zone};

use crate::invalid::{Cursor, Invalid};
use crate::zone::{DAY_MS, HOUR_MS};

/// The longest window.
const DAYS_MAX: i64 = 36_500;

/// The length of a window that ends now.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Span {
    /// Whole days, of which today is the last.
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
    pub(crate) fn start(self, time: Timestamp, zone: &Zone) -> Timestamp {
        match self {
            Self::Days(_) => zone.midnight(time, 0),
            Self::Milliseconds(_) => time,
        }
    }

    /// The first instant at which it no longer does.
    pub(crate) fn end(self, time: Timestamp, zone: &Zone) -> Timestamp {
        match self {
            Self::Days(days) => zone.midnight(time, days.into()),
            Self::Milliseconds(ms) => Timestamp(time.0 + ms),
        }
    }

    /// The same two instants for a window of this length that begins now.
    pub(crate) fn ahead(self, time: Timestamp, zone: &Zone) -> (Timestamp, Timestamp) {
        match self {
            Self::Days(days) => (zone.midnight(time, 1 - i64::from(days)), zone.midnight(time, 1)),
            Self::Milliseconds(ms) => (Timestamp(time.0 - ms), time),
        }
    }
}
