//! Delays with which tests show that benchmarks and alerts detect a slow node. Each comes from a
//! variable with milliseconds, which is read once.

use std::sync::LazyLock;
use std::time::Duration;

type Delay = LazyLock<Option<Duration>>;

/// The delay of every lookup.
pub static LOOKUP: Delay = Delay::new(|| read("ACQUAINT_TEST_LOOKUP_DELAY_MS"));
/// The delay of every delivery of evidence to identity.
pub(crate) static EVIDENCE: Delay = Delay::new(|| read("ACQUAINT_TEST_EVIDENCE_DELAY_MS"));

fn read(variable: &str) -> Option<Duration> {
    // The shipped program has no debug assertions.
    if !cfg!(debug_assertions) {
        return None;
    }
    std::env::var(variable).ok()?.parse().ok().map(Duration::from_millis)
}
