//! The times at which requests may begin: a rate, and pauses after failures. It reads no clock.

use std::time::{Duration, Instant};

use backon::{BackoffBuilder, ExponentialBackoff, ExponentialBuilder};

/// After a quiet time, the requests of this period may begin at once.
const BURST: Duration = Duration::from_secs(1);
const PAUSE_MIN: Duration = Duration::from_secs(1);
const PAUSE_MAX: Duration = Duration::from_secs(60);
const BACKOFF: ExponentialBuilder = ExponentialBuilder::new()
    .with_min_delay(PAUSE_MIN)
    .with_max_delay(PAUSE_MAX)
    .without_max_times();

/// The pace of the requests to one endpoint.
#[derive(Debug)]
pub struct Pace {
    interval: Duration,
    /// The time at which the rate has paid for all requests so far.
    paid_at: Instant,
    paused_until: Instant,
    /// The next pauses. `None` after a success.
    backoff: Option<ExponentialBackoff>,
}

impl Pace {
    /// A pace that allows a request now.
    pub fn new(requests_per_minute: u32, now: Instant) -> Self {
        let interval = Duration::from_secs(60) / requests_per_minute.max(1);
        Self { interval, paid_at: now, paused_until: now, backoff: None }
    }

    /// The time until the next request may begin.
    pub fn wait(&self, now: Instant) -> Duration {
        let credit = BURST.saturating_sub(self.interval);
        let for_rate = self.paid_at.saturating_duration_since(now + credit);
        for_rate.max(self.paused_until.saturating_duration_since(now))
    }

    /// Counts a request.
    pub fn begin(&mut self, now: Instant) {
        self.paid_at = self.paid_at.max(now) + self.interval;
    }

    /// Takes back a counted request that was not sent.
    pub(crate) fn refund(&mut self) {
        self.paid_at -= self.interval;
    }

    /// Begins a pause that is twice as long as the last, and at least as long as `retry_after`.
    pub fn fail(&mut self, retry_after: Option<Duration>, now: Instant) {
        // Requests that were open together fail together, and count as one failure.
        if now >= self.paused_until {
            let pauses = self.backoff.get_or_insert_with(|| BACKOFF.build());
            self.paused_until = now + pauses.next().unwrap_or(PAUSE_MAX);
        }
        self.paused_until = self.paused_until.max(now + retry_after.unwrap_or_default());
    }

    /// Ends a series of failures. During a pause it does nothing: the request began before it.
    pub fn succeed(&mut self, now: Instant) {
        self.backoff.take_if(|_| now >= self.paused_until);
    }

    /// Whether the latest request has failed.
    pub(crate) fn is_failing(&self) -> bool {
        self.backoff.is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_minute_has_the_rate_and_one_burst() {
        for (rate, expected) in [(1, 1), (60, 60), (600, 609)] {
            let start = Instant::now();
            let (mut pace, mut now, mut requests) = (Pace::new(rate, start), start, 0);
            while now < start + Duration::from_secs(60) {
                pace.begin(now);
                requests += 1;
                now += pace.wait(now);
            }
            assert_eq!(requests, expected);
        }
    }

    #[test]
    fn pauses_double_and_obey_the_endpoint() {
        let mut now = Instant::now();
        let mut pace = Pace::new(600, now);
        for seconds in [1, 2, 4, 8, 16, 32, 60, 60] {
            pace.fail(None, now);
            pace.fail(None, now);
            assert_eq!(pace.wait(now).as_secs(), seconds);
            now += pace.wait(now);
        }
        pace.succeed(now);
        assert!(!pace.is_failing());
        pace.fail(Some(Duration::from_secs(300)), now);
        pace.succeed(now);
        assert_eq!((pace.wait(now).as_secs(), pace.is_failing()), (300, true));
    }
}
