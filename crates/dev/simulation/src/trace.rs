//! A digest of all events of a run. Equal runs have equal digests.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;

use crate::runtime::virtual_time;

/// A digest of events. Clones share their state.
#[derive(Clone, Default)]
pub(crate) struct Trace {
    inner: Arc<Mutex<Noted>>,
}

#[derive(Default)]
struct Noted {
    digest: u64,
    events: u64,
    /// Whether events are printed.
    is_verbose: bool,
}

impl Trace {
    /// Prints events from now on.
    pub(crate) fn set_verbose(&self) {
        self.inner.lock().is_verbose = true;
    }

    /// Adds an event at the current time.
    pub(crate) fn note(&self, what: &str, numbers: &[u64]) {
        let mut noted = self.inner.lock();
        let now = u64::try_from(virtual_time().as_nanos()).unwrap_or(u64::MAX);
        let numbers = numbers.iter().chain([&now]);
        let bytes = numbers.flat_map(|number| number.to_le_bytes());
        noted.digest = what.bytes().chain(bytes).fold(noted.digest, chain);
        noted.events += 1;
    }

    /// Adds an event and prints it if the run is verbose.
    pub(crate) fn say(&self, what: &str) {
        self.note(what, &[]);
        if self.inner.lock().is_verbose {
            println!("{:>10} {what}", seconds(virtual_time()));
        }
    }

    /// The digest and the number of events.
    #[must_use]
    pub(crate) fn digest(&self) -> (u64, u64) {
        let noted = self.inner.lock();
        (noted.digest, noted.events)
    }
}

fn seconds(time: Duration) -> String {
    format!("{:.6}", time.as_secs_f64())
}

/// The FNV-1a hash function.
fn chain(digest: u64, byte: u8) -> u64 {
    (digest ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
}
