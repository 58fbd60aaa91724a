//! The time of a node, guarded against a wrong wall clock.
//!
//! | reading | while a jump is unconfirmed | for |
//! |---|---|---|
//! | [`Clock::steady`] | continues from before the jump | deletions, and times that others follow |
//! | [`Clock::likely`] | is the wall clock after what can be a stop | what can be computed again |
//! | [`Clock::of_receipt`] | is the wall clock, unless the jump is refuted | messages |
//! | [`Clock::check`] | fails | requests whose effect needs the true time |
//!
//! At all other times, each reading is the wall clock. Lookups read that directly.

mod comparison;
mod guard;
pub(crate) mod watcher;

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Instant;
use std::{fs, io};

use acquaint_access::now;
use acquaint_error::Error;
use acquaint_profile::Timestamp;
use parking_lot::Mutex;

use self::comparison::Comparison;
use self::guard::{Guard, Reading, Saved};
use crate::signed;

/// The name of the file in the data directory.
const FILE: &str = "clock";

/// The guarded clock of a node.
pub struct Clock {
    path: PathBuf,
    started: Instant,
    guard: Mutex<Guard>,
    comparison: Mutex<Comparison>,
    /// The error that a test adds to the wall clock.
    simulated_ms: AtomicI64,
}

impl Clock {
    /// The largest step of the wall clock that is no jump.
    pub const TOLERANCE_MS: i64 = 60_000;
    /// The longest gap that needs no confirmation: between two runs, or two sweeps of retention.
    pub const GAP_MS_MAX: i64 = 3 * 86_400_000;

    /// Continues from the time that an earlier run has saved. Without one, the wall clock is right.
    pub(crate) fn open(data_dir: &Path) -> Self {
        let path = data_dir.join(FILE);
        let saved = fs::read_to_string(&path).ok().and_then(|text| Saved::parse(&text));
        Self {
            path,
            started: Instant::now(),
            guard: Mutex::new(Guard::new(saved, now().0)),
            comparison: Mutex::default(),
            simulated_ms: AtomicI64::new(0),
        }
    }

    /// The time without an unconfirmed jump.
    pub fn steady(&self) -> Timestamp {
        Timestamp(self.read().steady_ms)
    }

    /// The time that is most likely right.
    pub fn likely(&self) -> Timestamp {
        let reading = self.read();
        let is_stop = reading.jump.is_some_and(|jump| jump.may_be_stop);
        Timestamp(if is_stop { reading.wall_ms } else { reading.steady_ms })
    }

    /// The wall clock, unless it is refuted. Messages keep this time, so a doubt is not enough.
    pub fn of_receipt(&self) -> Timestamp {
        let reading = self.read();
        let is_refuted = reading.jump.is_some_and(|jump| jump.is_refuted);
        Timestamp(if is_refuted { reading.steady_ms } else { reading.wall_ms })
    }

    /// Whether the wall clock has no unconfirmed jump.
    pub fn is_confirmed(&self) -> bool {
        self.read().jump.is_none()
    }

    /// Whether the likely time includes an unconfirmed jump. Its results must not leave the node.
    pub fn is_provisional(&self) -> bool {
        self.read().jump.is_some_and(|jump| jump.may_be_stop)
    }

    /// Refuses an action, such as `rotate a key`, while a jump is unconfirmed.
    pub fn check(&self, action: &str) -> Result<(), Error> {
        let Some(jump) = self.read().jump else { return Ok(()) };
        Err(Error::Unavailable { message: format!("cannot {action}: {jump}") })
    }

    /// The unconfirmed jump of this clock, and the nodes whose clocks differ.
    pub fn problems(&self) -> Vec<String> {
        let jump = self.read().jump.map(|jump| jump.to_string());
        let odd = self.comparison.lock().odd_nodes();
        let differs = odd.into_iter().map(|(node, ms)| comparison::problem(node, ms));
        jump.into_iter().chain(differs).collect()
    }

    /// Sets the error of the wall clock that this guard reads, for tests.
    pub fn simulate_error(&self, error_ms: i64) {
        self.simulated_ms.store(error_ms, Ordering::Relaxed);
    }

    fn read(&self) -> Reading {
        // Both clocks are read under the lock, so the readings are in order.
        let mut guard = self.guard.lock();
        guard.read(now().0 + self.simulated_ms.load(Ordering::Relaxed), self.uptime_ms())
    }

    fn uptime_ms(&self) -> i64 {
        signed(self.started.elapsed().as_millis())
    }

    /// Replaces the file at once, so that a crash leaves a whole one.
    fn save(&self, saved: Saved) -> io::Result<()> {
        let new = self.path.with_extension("new");
        let mut file = fs::File::create(&new)?;
        io::Write::write_all(&mut file, saved.to_string().as_bytes())?;
        file.sync_data()?;
        fs::rename(new, &self.path)
    }
}

/// The size of a difference in its largest sensible unit.
fn span(ms: i64) -> String {
    let units = [(86_400_000, "days"), (3_600_000, "hours"), (60_000, "minutes")];
    let size = ms.saturating_abs();
    let (unit_ms, name) =
        units.into_iter().find(|(unit_ms, _)| size >= 2 * unit_ms).unwrap_or((1_000, "s"));
    format!("{} {name}", size.saturating_add(unit_ms / 2) / unit_ms)
}
