//! The priorities of threads. Lookups, single messages and consensus have that of the process.
//!
//! A priority is a `nice` value, so work with a low one still has its share of a busy processor.
//! Only Linux has such a value for each thread. Elsewhere all threads are equal.

mod yielding;

pub use yielding::{has_lookups, note_lookup, yield_to_lookups};

/// A priority below that of lookups.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Priority {
    /// A large read or a search. It gets a third of the time of a lookup on the same processor.
    Read,
    /// Batches of messages, exports and erasures. They get as much, and [yield](yield_to_lookups).
    Bulk,
    /// Work for which nobody waits, such as derived data or a backup. It gets a tenth, and yields.
    Background,
}

impl Priority {
    /// Lowers the priority of this thread for good. Threads that it starts inherit it.
    pub fn lower_this_thread(self) {
        let increment = match self {
            Self::Read | Self::Bulk => 5,
            Self::Background => 10,
        };
        if cfg!(target_os = "linux") {
            // Best effort: without it, the work only competes more with lookups.
            let _ = rustix::process::nice(increment);
            yielding::set_yields(self != Self::Read);
        }
    }

    /// Runs work on a thread of its own, because a thread cannot raise its priority again.
    pub fn run<T: Send>(self, work: impl FnOnce() -> T + Send) -> T {
        std::thread::scope(|scope| {
            let thread = scope.spawn(|| {
                self.lower_this_thread();
                work()
            });
            thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        })
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn only_the_thread_of_the_work_is_lowered() {
        let niceness = || rustix::process::nice(0).unwrap();
        let own = niceness();
        let lowered = [Priority::Bulk, Priority::Background].map(|one| one.run(niceness));
        assert_eq!(lowered, [5, 10].map(|increment| (own + increment).min(19)));
        assert_eq!(niceness(), own);
    }
}
