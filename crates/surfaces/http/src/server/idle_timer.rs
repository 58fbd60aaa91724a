//! The idle timer of a connection.
//!
//! The server starts a sleep before each request head and drops it when the head has arrived. With
//! a runtime timer for each sleep, every request would change the timer wheel twice, under a lock
//! that all connections share. Here the sleeps of a connection share one runtime timer, which is
//! reset only after it has expired:
//!
//! ```text
//! sleeps   ├────x  ├────x      ├────x   ├──────────►│ expired
//! timer    ├──────────►│ reset ├───────────────────►│
//! ```
//!
//! Invariant: the timer expires no later than the current sleep. All sleeps of a connection have
//! the same length, so a later sleep also ends later.

use std::future::Future;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll, ready};
use std::time::{Duration, Instant};

use hyper::rt::{Sleep, Timer};

/// Creates the sleeps of one connection.
#[derive(Debug)]
pub(crate) struct IdleTimer(Arc<Mutex<Pin<Box<tokio::time::Sleep>>>>);

impl IdleTimer {
    /// Creates a timer for sleeps of this length.
    pub(crate) fn new(length: Duration) -> Self {
        Self(Arc::new(Mutex::new(Box::pin(tokio::time::sleep(length)))))
    }
}

impl Timer for IdleTimer {
    fn sleep(&self, duration: Duration) -> Pin<Box<dyn Sleep>> {
        self.sleep_until(Instant::now() + duration)
    }

    fn sleep_until(&self, deadline: Instant) -> Pin<Box<dyn Sleep>> {
        let timer = Arc::clone(&self.0);
        Box::pin(IdleSleep { deadline, timer })
    }
}

/// A sleep that uses the shared timer.
struct IdleSleep {
    deadline: Instant,
    timer: Arc<Mutex<Pin<Box<tokio::time::Sleep>>>>,
}

impl Sleep for IdleSleep {}

impl Future for IdleSleep {
    type Output = ();

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        // A timer remains valid even if a poll panics.
        let mut timer = self.timer.lock().unwrap_or_else(PoisonError::into_inner);
        loop {
            ready!(timer.as_mut().poll(context));
            if Instant::now() >= self.deadline {
                return Poll::Ready(());
            }
            timer.as_mut().reset(self.deadline.into());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LENGTH: Duration = Duration::from_millis(60);

    #[tokio::test]
    async fn a_sleep_ends_at_its_deadline() {
        let timer = IdleTimer::new(LENGTH);
        let first = timer.sleep(LENGTH);
        tokio::time::sleep(LENGTH / 2).await;
        drop(first);
        for _ in 0..2 {
            let began = Instant::now();
            timer.sleep(LENGTH).await;
            assert!(began.elapsed() >= LENGTH, "{:?}", began.elapsed());
        }
    }
}
