//! Times as people read them.

use jiff::Timestamp;

const DAY_SECONDS: i64 = 86_400;

/// Whole days from a time until now. None if the text is no time.
pub(crate) fn days(now: Timestamp, time: &str) -> Option<i64> {
    let time: Timestamp = time.parse().ok()?;
    Some((now.as_second() - time.as_second()).div_euclid(DAY_SECONDS))
}

/// The age of a fact, such as `3 days ago`. A time in the future has its day.
pub(crate) fn age(now: Timestamp, time: &str) -> String {
    match days(now, time) {
        Some(0) => "today".to_owned(),
        Some(1) => "yesterday".to_owned(),
        Some(days @ 2..60) => format!("{days} days ago"),
        Some(days @ 60..730) => format!("{} months ago", days / 30),
        Some(days @ 730..) => format!("{} years ago", days / 365),
        _ => day(time).to_owned(),
    }
}

/// The weight of a fact by its age: 100 today, 50 after a month.
pub(crate) fn recency(now: Timestamp, time: &str) -> u64 {
    const HALF_DAYS: u64 = 30;
    let days = days(now, time).and_then(|days| u64::try_from(days).ok()).unwrap_or(0);
    100 * HALF_DAYS / (HALF_DAYS + days)
}

/// Whether a text begins with the date of today or of a later day.
pub(crate) fn is_future_day(now: Timestamp, text: &str) -> bool {
    text.get(4..5) == Some("-")
        && days(now, &format!("{}T00:00:00Z", day(text))).is_some_and(|days| days <= 0)
}

/// A duration with one unit.
pub(crate) fn duration(seconds: u64) -> String {
    match seconds {
        0..120 => format!("{seconds} s"),
        120..7_200 => format!("{} min", seconds / 60),
        _ => format!("{} h", seconds / 3_600),
    }
}

/// The day of a time, such as `2026-01-31`.
pub(crate) fn day(time: &str) -> &str {
    time.get(..10).unwrap_or(time)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn ages_have_one_unit() {
        let now = "2026-03-01T12:00:00Z".parse().unwrap();
        for (time, expected) in [
            ("2026-03-01T00:00:00Z", "today"),
            ("2026-02-28T11:00:00Z", "yesterday"),
            ("2026-02-01T12:00:00Z", "28 days ago"),
            ("2025-12-01T12:00:00Z", "3 months ago"),
            ("2020-12-01T12:00:00Z", "5 years ago"),
            ("2026-04-02T12:00:00Z", "2026-04-02"),
            ("soon", "soon"),
        ] {
            assert_eq!(age(now, time), expected);
        }
    }
}
