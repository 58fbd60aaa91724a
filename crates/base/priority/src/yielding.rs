//! Lets threads with a low priority give way to lookups at once.
//!
//! Linux does not always hand the processor to a thread that wakes, whatever the priorities. It
//! then looks again at its next tick, up to 4 ms later. Long work therefore offers the processor
//! in short intervals, but only on a node that has lookups.

use std::cell::Cell;
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use rustix::process::{getpid, getpriority_process};

/// The work between two offers, unless the last one was taken for long.
const INTERVAL_MIN: Duration = Duration::from_micros(100);
/// The most work between two offers: about a slice of the scheduler.
const INTERVAL_MAX: Duration = Duration::from_millis(2);
/// The ratio of the last wait to the work that follows it. The scheduler can charge a whole slice
/// for an offer, so short intervals alone would starve the work under constant lookups.
const WAIT_PER_WORK: u32 = 4;

static START: LazyLock<Instant> = LazyLock::new(Instant::now);
/// The second since [`START`] from which on nobody yields.
static LOOKUPS_UNTIL: AtomicU64 = AtomicU64::new(0);

thread_local! {
    /// Whether this thread yields, once that is known.
    static YIELDS: Cell<Option<bool>> = const { Cell::new(None) };
    /// The time of its next offer, since [`START`].
    static NEXT_OFFER: Cell<Duration> = const { Cell::new(Duration::ZERO) };
}

/// Makes work with a low priority yield for the next one or two seconds.
pub fn note_lookup() {
    let until = START.elapsed().as_secs() + 2;
    // A write of each lookup would move the value between the caches of all processors.
    if LOOKUPS_UNTIL.load(Ordering::Relaxed) < until {
        LOOKUPS_UNTIL.store(until, Ordering::Relaxed);
    }
}

/// Whether this process has had a lookup in the last one or two seconds.
pub fn has_lookups() -> bool {
    let until = LOOKUPS_UNTIL.load(Ordering::Relaxed);
    until > 0 && START.elapsed().as_secs() < until
}

/// Offers the processor to other threads, if this one yields and an offer is due. It is cheap
/// enough for each row. Do not call it under a lock that lookups need.
pub fn yield_to_lookups() {
    let until = LOOKUPS_UNTIL.load(Ordering::Relaxed);
    if until == 0 || !yields() {
        return;
    }
    let now = START.elapsed();
    if now.as_secs() >= until {
        // Later calls need no clock. This fails if a lookup has just come.
        let _ = LOOKUPS_UNTIL.compare_exchange(until, 0, Ordering::Relaxed, Ordering::Relaxed);
    } else if now >= NEXT_OFFER.get() {
        std::thread::yield_now();
        let resumed = START.elapsed();
        let interval = (resumed - now) / WAIT_PER_WORK;
        NEXT_OFFER.set(resumed + interval.clamp(INTERVAL_MIN, INTERVAL_MAX));
    }
}

/// The threads of libraries inherit their priority, so only the system knows it.
fn yields() -> bool {
    YIELDS.get().unwrap_or_else(|| {
        let niceness = |thread| getpriority_process(thread).ok();
        let is_low = niceness(None) > niceness(Some(getpid()));
        YIELDS.set(Some(is_low));
        is_low
    })
}

pub(crate) fn set_yields(yields: bool) {
    YIELDS.set(Some(yields));
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;
    use crate::Priority;

    fn offers() -> bool {
        yield_to_lookups();
        NEXT_OFFER.get() > Duration::ZERO
    }

    #[test]
    fn long_work_yields_only_beside_lookups() {
        assert!(!has_lookups() && !Priority::Background.run(offers));
        let beside_lookup = || {
            note_lookup();
            offers()
        };
        assert!(!beside_lookup() && has_lookups());
        let priorities = [Priority::Read, Priority::Bulk, Priority::Background];
        assert_eq!(priorities.map(|one| one.run(beside_lookup)), [false, true, true]);

        let inherited = Priority::Background.run(|| std::thread::spawn(beside_lookup).join());
        // No priority is lower than 19.
        assert_eq!(inherited.unwrap(), getpriority_process(None).unwrap() < 19);
    }
}
