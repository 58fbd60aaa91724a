//! Durations as people read them.

use std::time::Duration;

use jiff::fmt::friendly::{Direction, SpanPrinter};
use jiff::{SignedDuration, Unit};

/// `350ms ago`, `12s ago`, `2m 5s ago`.
pub(crate) fn ago(duration: Duration) -> String {
    let unit = if duration < Duration::from_secs(1) { Unit::Millisecond } else { Unit::Second };
    let duration = SignedDuration::try_from(duration).unwrap_or(SignedDuration::MAX);
    let rounded = duration.round(unit).unwrap_or(duration);
    SpanPrinter::new().direction(Direction::Suffix).duration_to_string(&-rounded)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_have_a_suitable_unit() {
        let check = |millis, expected| assert_eq!(ago(Duration::from_millis(millis)), expected);
        check(0, "0s");
        check(350, "350ms ago");
        check(12_400, "12s ago");
        check(125_000, "2m 5s ago");
    }
}
