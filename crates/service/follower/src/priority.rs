//! Work with a lower priority than requests.

use std::time::Duration;

use rustix::time::{ClockId, clock_gettime};

/// The increment of the `nice` value for derived data. Its threads get a tenth of the time of a
/// request that needs the same processor.
pub const NICENESS: i32 = 10;

/// The processor time of this thread.
pub fn thread_time() -> Duration {
    clock_gettime(ClockId::ThreadCPUTime).try_into().unwrap_or_default()
}

/// Runs work on a thread of its own with an increment of the `nice` value, because a thread cannot
/// raise its priority again. Threads that the work starts inherit the priority.
pub fn with_niceness<T: Send>(increment: i32, work: impl FnOnce() -> T + Send) -> T {
    std::thread::scope(|scope| {
        let thread = scope.spawn(|| {
            // Best effort: without it, the work only competes more with requests.
            let _ = rustix::process::nice(increment);
            work()
        });
        thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    })
}
