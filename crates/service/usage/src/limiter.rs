//! Rate limits by key.
//!
//! A limiter has a token bucket for each key, with the capacity of one period. A batch can be
//! larger than that, so a request may overdraw a bucket that has one token, and later requests wait
//! until the debt is paid. The `governor` crate rejects such a batch instead.

use std::collections::HashMap;
use std::hash::Hash;
use std::time::{Duration, Instant};

use acquaint_api::limits::RETRY_AFTER_SECONDS_MAX;
use parking_lot::Mutex;

/// One bucket per key. Keys without a bucket have a full one.
#[derive(Debug)]
pub struct Limiter<K> {
    /// The capacity of a bucket. 0 disables the limit.
    max: f64,
    period: Duration,
    buckets: Mutex<HashMap<K, Bucket>>,
}

#[derive(Clone, Copy, Debug)]
struct Bucket {
    level: f64,
    filled: Instant,
}

impl<K: Eq + Hash> Limiter<K> {
    /// A limit of `max` in each period.
    pub fn new(max: u32, period: Duration) -> Self {
        Self { max: f64::from(max), period, buckets: Mutex::default() }
    }

    /// Whether it has a limit.
    pub fn is_enabled(&self) -> bool {
        self.max > 0.0
    }

    /// The capacity of a bucket. 0 if there is no limit.
    pub fn max(&self) -> f64 {
        self.max
    }

    /// The seconds until the bucket of `key` has a token. `None` if it has one.
    pub fn wait(&self, key: &K, now: Instant) -> Option<u64> {
        let level = self.level(self.buckets.lock().get(key).copied(), self.max, now);
        if level >= 1.0 || !self.is_enabled() {
            return None;
        }
        Some(self.seconds(level, self.max))
    }

    /// Takes `amount` from the bucket of `key`, whose capacity is `max`, even if it has less.
    /// Returns the seconds until it has a token if it has none, and takes nothing then.
    pub fn admit(&self, key: K, max: f64, amount: usize, now: Instant) -> Option<u64> {
        let mut buckets = self.buckets.lock();
        let level = self.level(buckets.get(&key).copied(), max, now);
        // A part of a small rate can be less than one token.
        if level < max.min(1.0) {
            return Some(self.seconds(level, max));
        }
        buckets.insert(key, Bucket { level: level - amount as f64, filled: now });
        None
    }

    /// The seconds until a bucket has a token.
    fn seconds(&self, level: f64, max: f64) -> u64 {
        let wait = self.period.mul_f64((max.min(1.0) - level) / max);
        (wait.as_secs() + 1).min(RETRY_AFTER_SECONDS_MAX)
    }

    /// Takes `amount` from the bucket of `key`, even if it has less.
    pub fn take(&self, key: K, amount: usize, now: Instant) {
        if !self.is_enabled() {
            return;
        }
        let mut buckets = self.buckets.lock();
        let level = self.level(buckets.get(&key).copied(), self.max, now);
        buckets.insert(key, Bucket { level: level - amount as f64, filled: now });
    }

    fn level(&self, bucket: Option<Bucket>, max: f64, now: Instant) -> f64 {
        let Some(Bucket { level, filled }) = bucket else {
            return max;
        };
        let elapsed = now.saturating_duration_since(filled).div_duration_f64(self.period);
        (level + elapsed * max).min(max)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Takes `amount` unless the bucket is empty.
    fn admit(
        limiter: &Limiter<&str>,
        key: &'static str,
        amount: usize,
        at: Instant,
    ) -> Option<u64> {
        let wait = limiter.wait(&key, at);
        if wait.is_none() {
            limiter.take(key, amount, at);
        }
        wait
    }

    #[test]
    fn a_debt_delays_later_requests() {
        let limiter = Limiter::new(10, Duration::from_secs(1));
        let start = Instant::now();
        let after = |ms| start + Duration::from_millis(ms);
        assert_eq!(admit(&limiter, "a", 35, after(0)), None);
        assert_eq!(admit(&limiter, "a", 1, after(0)), Some(3));
        assert_eq!(admit(&limiter, "b", 1, after(0)), None, "each key has its own bucket");
        assert_eq!(admit(&limiter, "a", 1, after(2_400)), Some(1));
        assert_eq!(admit(&limiter, "a", 1, after(2_700)), None);
    }

    #[test]
    fn a_bucket_holds_one_period() {
        let limiter = Limiter::new(10, Duration::from_secs(60));
        let start = Instant::now();
        let later = start + Duration::from_secs(3_600);
        assert_eq!(admit(&limiter, "a", 1, start), None);
        assert_eq!(admit(&limiter, "a", 10, later), None);
        assert_eq!(admit(&limiter, "a", 1, later), Some(7));
        assert_eq!(admit(&limiter, "a", 1, later + Duration::from_secs(5)), Some(2));
        assert_eq!(admit(&limiter, "a", 1, later + Duration::from_secs(7)), None);
    }

    #[test]
    fn the_wait_is_within_the_limit_of_the_sdks() {
        let limiter = Limiter::new(1, Duration::from_secs(1));
        let start = Instant::now();
        assert_eq!(admit(&limiter, "a", 2_500, start), None);
        assert_eq!(admit(&limiter, "a", 1, start), Some(RETRY_AFTER_SECONDS_MAX));
    }

    #[test]
    fn zero_is_no_limit() {
        let limiter = Limiter::new(0, Duration::from_secs(1));
        let start = Instant::now();
        assert_eq!(admit(&limiter, "a", 2_500, start), None);
        assert_eq!(admit(&limiter, "a", 1, start), None);
    }
}
