//! A session that sends each operation to two systems at the same time.
//!
//! - An operation ends after both answers, so a faster system receives no more work.
//! - The systems take turns in receiving a timed operation first.

use super::session::Session;
use crate::error::BenchError;

/// One connection to each of two systems.
pub(crate) struct Mirror<S>(pub(crate) [S; 2]);

impl<S: Session> Session for Mirror<S> {
    type Operation = S::Operation;

    async fn prepare(&mut self, operation: &S::Operation) -> Result<(), BenchError> {
        let [one, other] = &mut self.0;
        both(one.prepare(operation), other.prepare(operation)).await
    }

    async fn call(&mut self, operation: &S::Operation) -> Result<(), BenchError> {
        self.0.reverse();
        let [one, other] = &mut self.0;
        both(one.call(operation), other.call(operation)).await
    }
}

/// Waits for both results, also after an error: a cancelled request would leave its answer unread.
async fn both<F: Future<Output = Result<(), BenchError>>>(one: F, other: F) -> F::Output {
    let (one, other) = tokio::join!(one, other);
    one.and(other)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::time::Duration;

    use tokio::time::{Instant, sleep};

    use super::*;

    const SLOW: Duration = Duration::from_millis(30);

    /// Records its finished steps. It fails an operation with the number of its milliseconds.
    struct Recorded {
        takes: Duration,
        steps: Vec<(&'static str, u128)>,
    }

    impl Recorded {
        async fn step(&mut self, name: &'static str, number: u128) -> Result<(), BenchError> {
            sleep(self.takes).await;
            self.steps.push((name, number));
            match number == self.takes.as_millis() {
                true => Err(BenchError::Timeout(self.takes)),
                false => Ok(()),
            }
        }
    }

    impl Session for Recorded {
        type Operation = u128;

        async fn prepare(&mut self, number: &u128) -> Result<(), BenchError> {
            self.step("prepare", *number).await
        }

        async fn call(&mut self, number: &u128) -> Result<(), BenchError> {
            self.step("call", *number).await
        }
    }

    fn fast_and_slow() -> Mirror<Recorded> {
        Mirror([SLOW / 3, SLOW].map(|takes| Recorded { takes, steps: Vec::new() }))
    }

    #[tokio::test(start_paused = true)]
    async fn both_systems_do_the_same_work_at_the_same_time() {
        let (mut mirror, begun) = (fast_and_slow(), Instant::now());
        mirror.prepare(&1).await.unwrap();
        mirror.call(&1).await.unwrap();
        mirror.call(&2).await.unwrap();
        assert_eq!(begun.elapsed(), SLOW * 3);
        for system in mirror.0 {
            assert_eq!(system.steps, [("prepare", 1), ("call", 1), ("call", 2)]);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn an_error_of_either_system_is_reported_and_cancels_nothing() {
        for failing in [10, 30] {
            let mut mirror = fast_and_slow();
            assert!(mirror.prepare(&failing).await.is_err());
            assert!(mirror.call(&failing).await.is_err());
            assert_eq!(mirror.0.map(|system| system.steps.len()), [2, 2]);
        }
    }
}
