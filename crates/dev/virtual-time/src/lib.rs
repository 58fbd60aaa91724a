//! A runtime for openraft with one thread and virtual time, so that equal seeds give equal runs.
//!
//! - Tasks run in the order in which they were woken. When none is ready, the time jumps to the
//!   next timer. Without a timer the run panics, because it would never end.
//! - Dropping the runtime drops every task where it waits, like a crash.
//!
//! openraft's own simulated runtime has no release that builds with openraft 0.10.2.

mod executor;
mod time;
mod watch;

use std::future::{Future, ready};
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use futures::channel::oneshot;
use futures::future::BoxFuture;
use openraft::AsyncRuntime;
use openraft::async_runtime::Instant;
use openraft_rt_tokio::{TokioMpsc, TokioMutex, TokioOneshot};
use rand::SeedableRng;
use rand::rngs::SmallRng;

use self::executor::Executor;
pub use self::time::{Elapsed, SimInstant, Sleep, Timeout};
pub use self::watch::FifoWatch;

/// The runtime.
pub struct SimRuntime(Arc<Executor>);

/// The reason why a task has no output.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum JoinError {
    /// It has panicked.
    #[error("the task panicked")]
    Panic,
    /// Its runtime was dropped.
    #[error("the task was dropped")]
    Dropped,
}

impl SimRuntime {
    /// A runtime whose random numbers come from `seed`.
    #[must_use]
    pub fn with_seed(seed: u64) -> Self {
        Self(Executor::new(seed))
    }

    /// A hash of the order and the times in which tasks have run.
    #[must_use]
    pub fn trace(&self) -> u64 {
        self.0.state.lock().trace
    }
}

impl std::fmt::Debug for SimRuntime {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("SimRuntime")
    }
}

impl Drop for SimRuntime {
    fn drop(&mut self) {
        self.0.drop_tasks();
    }
}

impl AsyncRuntime for SimRuntime {
    type JoinError = JoinError;
    type JoinHandle<T: Send + 'static> = BoxFuture<'static, Result<T, JoinError>>;
    type Sleep = Sleep;
    type Instant = SimInstant;
    type TimeoutError = Elapsed;
    type Timeout<R, T: Future<Output = R> + Send> = Timeout<T>;
    type ThreadLocalRng = SmallRng;
    // These three wake their waiters in order, and need no runtime of tokio.
    type Mpsc = TokioMpsc;
    type Oneshot = TokioOneshot;
    type Mutex<T: Send + 'static> = TokioMutex<T>;
    type Watch = FifoWatch;

    fn spawn<T>(future: T) -> Self::JoinHandle<T::Output>
    where
        T: Future + Send + 'static,
        T::Output: Send + 'static,
    {
        let (sender, receiver) = oneshot::channel();
        Executor::current().spawn(Box::pin(async move {
            let output = AssertUnwindSafe(future).catch_unwind().await;
            // The output of a detached task is not used.
            let _ = sender.send(output.map_err(|_| JoinError::Panic));
        }));
        Box::pin(receiver.map(|sent| sent.unwrap_or(Err(JoinError::Dropped))))
    }

    fn sleep(duration: Duration) -> Sleep {
        Sleep::until(SimInstant::now() + duration)
    }

    fn sleep_until(deadline: SimInstant) -> Sleep {
        Sleep::until(deadline)
    }

    fn timeout<R, F: Future<Output = R> + Send>(duration: Duration, future: F) -> Timeout<F> {
        Timeout::new(Self::sleep(duration), future)
    }

    fn timeout_at<R, F: Future<Output = R> + Send>(deadline: SimInstant, future: F) -> Timeout<F> {
        Timeout::new(Sleep::until(deadline), future)
    }

    fn is_panic(join_error: &JoinError) -> bool {
        *join_error == JoinError::Panic
    }

    fn thread_rng() -> SmallRng {
        SmallRng::from_rng(&mut Executor::current().state.lock().rng)
    }

    fn new(_threads: usize) -> Self {
        Self::with_seed(0)
    }

    fn block_on<F: Future<Output = T>, T>(&mut self, future: F) -> T {
        self.0.run(future)
    }

    /// Runs the work at once, in no virtual time. A thread would end at another time in each run.
    fn spawn_blocking<F, T>(work: F) -> impl Future<Output = io::Result<T>> + Send
    where
        F: FnOnce() -> T + Send + 'static,
        T: Send + 'static,
    {
        let output = catch_unwind(AssertUnwindSafe(work));
        ready(output.map_err(|_| io::Error::other(JoinError::Panic)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_is_a_runtime_of_openraft() {
        openraft::testing::runtime::Suite::test_all_on(&mut SimRuntime::with_seed(1));
    }

    #[test]
    #[should_panic(expected = "no task is ready")]
    fn a_run_that_cannot_end_panics() {
        SimRuntime::with_seed(1).block_on(async {
            // A timer that was dropped does not count.
            let _ = SimRuntime::timeout(Duration::from_secs(1), ready(())).await;
            std::future::pending::<()>().await;
        });
    }
}
