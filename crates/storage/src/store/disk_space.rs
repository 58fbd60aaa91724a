//! Free disk space, and the minimum below which new work is refused.
//!
//! - The check belongs before a command is *proposed*. A proposed command is always written:
//!   failing to write a log entry would stop the node, which the minimum is meant to prevent.
//! - The file system is asked at most once per [`DiskSpaceProbe::INTERVAL`], so that the check
//!   costs a write nothing.
//! - Only one caller waits for the file system. The others get the last result meanwhile, so a disk
//!   that does not respond blocks one thread.

use std::{
    fmt, io,
    path::{Path, PathBuf},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};

use parking_lot::Mutex;

use crate::Error;

/// A function that returns the free bytes of a directory's file system.
#[derive(Clone)]
pub struct DiskSpaceProbe(Arc<FreeBytes>);

/// The type of the function in a probe.
type FreeBytes = dyn Fn(&Path) -> io::Result<u64> + Send + Sync;

impl DiskSpaceProbe {
    /// The time for which a result is reused.
    pub const INTERVAL: Duration = Duration::from_millis(200);

    /// A probe that calls this function.
    pub fn new(free_bytes: impl Fn(&Path) -> io::Result<u64> + Send + Sync + 'static) -> Self {
        Self(Arc::new(free_bytes))
    }
}

/// Asks the operating system.
impl Default for DiskSpaceProbe {
    fn default() -> Self {
        Self::new(|path| {
            let stat = rustix::fs::statvfs(path)?;
            Ok(stat.f_bavail.saturating_mul(stat.f_frsize))
        })
    }
}

impl fmt::Debug for DiskSpaceProbe {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("DiskSpaceProbe")
    }
}

/// The free disk space at one time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiskSpace {
    /// The bytes available to this process.
    pub free_bytes: u64,
    /// The minimum for new work.
    pub free_bytes_min: u64,
}

impl DiskSpace {
    /// Whether there is enough space for new work.
    pub fn is_enough(&self) -> bool {
        self.free_bytes >= self.free_bytes_min
    }
}

/// Checks the free space of one directory.
#[derive(Debug)]
pub(crate) struct DiskSpaceGuard {
    path: PathBuf,
    probe: DiskSpaceProbe,
    free_bytes_min: u64,
    last: Mutex<Option<(Instant, u64)>>,
    is_asking: AtomicBool,
    /// Whether the last probe failed.
    has_failed: AtomicBool,
}

impl DiskSpaceGuard {
    pub(crate) fn new(path: PathBuf, probe: DiskSpaceProbe, free_bytes_min: u64) -> Self {
        Self {
            path,
            probe,
            free_bytes_min,
            last: Mutex::new(None),
            is_asking: AtomicBool::new(false),
            has_failed: AtomicBool::new(false),
        }
    }

    /// The free space. It is older than [`DiskSpaceProbe::INTERVAL`] only while the file system
    /// does not respond.
    pub(crate) fn space(&self) -> Result<DiskSpace, Error> {
        let free_bytes_min = self.free_bytes_min;
        let last = *self.last.lock();
        if let Some((asked, free_bytes)) = last
            && (asked.elapsed() < DiskSpaceProbe::INTERVAL
                || self.is_asking.swap(true, Ordering::AcqRel))
        {
            return Ok(DiskSpace { free_bytes, free_bytes_min });
        }
        let asked = (self.probe.0)(&self.path);
        self.is_asking.store(false, Ordering::Release);
        let asked = asked.map_err(Error::io("find the free space of", &self.path));
        // Each refused write probes again, so only the first failure is logged.
        let had_failed = self.has_failed.swap(asked.is_err(), Ordering::AcqRel);
        if let Err(error) = &asked
            && !had_failed
        {
            tracing::warn!(%error, "writes are refused");
        }
        let free_bytes = asked?;
        *self.last.lock() = Some((Instant::now(), free_bytes));
        Ok(DiskSpace { free_bytes, free_bytes_min })
    }

    /// Returns an error if there is not enough space.
    pub(crate) fn check(&self) -> Result<(), Error> {
        let space = self.space()?;
        if space.is_enough() {
            return Ok(());
        }
        Err(Error::DiskLow { free_bytes: space.free_bytes, free_bytes_min: space.free_bytes_min })
    }
}
