//! Virtual instants, and the futures that wait for them.

use std::future::Future;
use std::ops::{Add, AddAssign, Sub, SubAssign};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use futures::FutureExt;
use openraft::async_runtime::Instant;

use crate::executor::Executor;

/// A virtual time, in nanoseconds. Its operators saturate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SimInstant(u64);

impl SimInstant {
    /// The start of a runtime. It is one day, so that code can subtract a timeout from it.
    pub const START: Self = Self(86_400 * 1_000_000_000);

    pub(crate) fn nanos(self) -> u64 {
        self.0
    }
}

impl Instant for SimInstant {
    fn now() -> Self {
        Executor::current().state.lock().now
    }

    fn checked_add(&self, duration: Duration) -> Option<Self> {
        self.0.checked_add(duration.as_nanos().try_into().ok()?).map(Self)
    }

    fn checked_sub(&self, duration: Duration) -> Option<Self> {
        self.0.checked_sub(duration.as_nanos().try_into().ok()?).map(Self)
    }
}

impl Add<Duration> for SimInstant {
    type Output = Self;

    fn add(self, duration: Duration) -> Self {
        self.checked_add(duration).unwrap_or(Self(u64::MAX))
    }
}

impl AddAssign<Duration> for SimInstant {
    fn add_assign(&mut self, duration: Duration) {
        *self = *self + duration;
    }
}

impl Sub<Duration> for SimInstant {
    type Output = Self;

    fn sub(self, duration: Duration) -> Self {
        self.checked_sub(duration).unwrap_or(Self(0))
    }
}

impl SubAssign<Duration> for SimInstant {
    fn sub_assign(&mut self, duration: Duration) {
        *self = *self - duration;
    }
}

impl Sub for SimInstant {
    type Output = Duration;

    fn sub(self, earlier: Self) -> Duration {
        Duration::from_nanos(self.0.saturating_sub(earlier.0))
    }
}

/// A future that ends at a virtual time.
pub struct Sleep {
    executor: Arc<Executor>,
    /// Its deadline and its number.
    timer: (SimInstant, u64),
}

impl Sleep {
    pub(crate) fn until(deadline: SimInstant) -> Self {
        let executor = Executor::current();
        let number = executor.state.lock().number();
        Self { executor, timer: (deadline, number) }
    }
}

impl Future for Sleep {
    type Output = ();

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        let mut state = self.executor.state.lock();
        if state.now >= self.timer.0 {
            return Poll::Ready(());
        }
        let replaced = state.timers.insert(self.timer, context.waker().clone());
        drop((state, replaced));
        Poll::Pending
    }
}

impl Drop for Sleep {
    fn drop(&mut self) {
        // The waker is dropped after the lock.
        let _waker = self.executor.state.lock().timers.remove(&self.timer);
    }
}

/// The error of a future that has not ended in time.
#[derive(Debug, thiserror::Error)]
#[error("the time is over")]
pub struct Elapsed;

/// A future with a deadline. If both are due, the future wins.
pub struct Timeout<F> {
    future: Pin<Box<F>>,
    deadline: Sleep,
}

impl<F> Timeout<F> {
    pub(crate) fn new(deadline: Sleep, future: F) -> Self {
        Self { future: Box::pin(future), deadline }
    }
}

impl<F: Future> Future for Timeout<F> {
    type Output = Result<F::Output, Elapsed>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        match self.future.poll_unpin(context) {
            Poll::Ready(output) => Poll::Ready(Ok(output)),
            Poll::Pending => self.deadline.poll_unpin(context).map(|()| Err(Elapsed)),
        }
    }
}
