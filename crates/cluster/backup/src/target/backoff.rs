//! The repetition of work during an outage of the target.

use std::sync::Arc;
use std::time::Duration;

use backon::{BackoffBuilder, ExponentialBuilder};
use tokio::time::{Instant, sleep};

use crate::Error;

/// The time for which a command or a base outlasts an outage, unless it is told another.
pub const OUTAGE_MAX: Duration = Duration::from_secs(300);

const PAUSE_MIN: Duration = Duration::from_millis(500);
const PAUSE_MAX: Duration = Duration::from_secs(8);

/// A function that gets the error of an attempt, and the time that is left for further ones.
type Report = dyn Fn(&Error, Duration) + Send + Sync;

/// The time for which work is repeated, and the one who hears of it.
#[derive(Clone)]
pub struct Backoff {
    limit: Duration,
    report: Arc<Report>,
}

impl Backoff {
    /// `report` gets each error that leads to another attempt, with the time that is left.
    pub fn new(limit: Duration, report: impl Fn(&Error, Duration) + Send + Sync + 'static) -> Self {
        Self { limit, report: Arc::new(report) }
    }

    /// That of a worker, which tries again in its next round.
    pub(crate) fn none() -> Self {
        Self::new(Duration::ZERO, |_, _| {})
    }

    /// Repeats an attempt while the target has an outage. The limit begins with the first failure.
    pub(crate) async fn repeat<T, F: Future<Output = Result<T, Error>>>(
        &self,
        mut attempt: impl FnMut() -> F,
    ) -> Result<T, Error> {
        let mut pauses = ExponentialBuilder::new()
            .with_min_delay(PAUSE_MIN)
            .with_max_delay(PAUSE_MAX)
            .without_max_times()
            .build();
        let mut since = None;
        loop {
            let error = match attempt().await {
                Err(error @ Error::Outage(_)) => error,
                done => return done,
            };
            let left = self.limit.saturating_sub(since.get_or_insert_with(Instant::now).elapsed());
            match error {
                _ if self.limit.is_zero() => return Err(error),
                // It is no outage any more, so that no outer loop waits for it again.
                Error::Outage(cause) if left.is_zero() => {
                    let seconds = self.limit.as_secs();
                    return Err(Error::Target(format!("gave up after {seconds} s: {cause}")));
                }
                _ => (self.report)(&error, left),
            }
            sleep(pauses.next().unwrap_or(PAUSE_MAX).min(left)).await;
        }
    }
}
