//! The pauses between the attempts to send a message.

use std::time::Duration;

use backon::{BackoffBuilder, ExponentialBuilder};

const FIRST: Duration = Duration::from_secs(1);
const LONGEST: Duration = Duration::from_secs(30 * 60);

/// The pause after a number of failed attempts: one second, doubled by each of them, at most half
/// an hour. A longer one that the receiver asks for is kept up to this limit.
///
/// `random` shortens the pause by up to a quarter, so that webhooks that failed together do not
/// repeat together.
pub(crate) fn pause(attempts: u32, retry_after: Option<Duration>, random: u8) -> Duration {
    let mut pauses = ExponentialBuilder::new()
        .with_min_delay(FIRST)
        .with_max_delay(LONGEST)
        .without_max_times()
        .build();
    let doubled = pauses.nth(attempts.saturating_sub(1) as usize).unwrap_or(LONGEST);
    let jitter = doubled / 4 * u32::from(random) / u32::from(u8::MAX);
    (doubled - jitter).max(retry_after.unwrap_or_default()).min(LONGEST)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_double_up_to_a_limit() {
        let seconds = |attempts, after: Option<u64>| {
            pause(attempts, after.map(Duration::from_secs), 0).as_secs()
        };
        assert_eq!([1, 2, 3, 4].map(|attempts| seconds(attempts, None)), [1, 2, 4, 8]);
        assert_eq!(seconds(1, Some(60)), 60);
        assert_eq!([seconds(40, None), seconds(1, Some(86_400))], [1_800; 2]);
    }

    #[test]
    fn jitter_shortens_every_pause_but_that_of_the_receiver() {
        assert_eq!([3, 40].map(|attempts| pause(attempts, None, u8::MAX).as_secs()), [3, 1_350]);
        assert_eq!(pause(3, Some(Duration::from_secs(4)), u8::MAX).as_secs(), 4);
    }
}
