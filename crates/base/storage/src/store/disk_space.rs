//! Free disk space, and the minimum below which new work is refused.
//!
//! - The check belongs before a command is *proposed*. A proposed command is always written:
//!   failing to write a log entry would stop the node, which the minimum is meant to prevent.
//! - A thread probes the file system every [`DiskSpaceProbe::INTERVAL`]. Callers read its last
//!   result, so no request waits for a disk that does not respond.

use std::{
    fmt, io,
    path::{Path, PathBuf},
    sync::{
        Arc,
        mpsc::{self, RecvTimeoutError},
    },
    thread,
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
    /// The pause between two probes.
    pub const INTERVAL: Duration = Duration::from_millis(200);
    /// The duration of a probe after which the last result is stale.
    pub const STALE_AFTER: Duration = Duration::from_millis(500);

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
    /// Whether the file system does not respond to a later probe.
    pub is_stale: bool,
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
    free_bytes_min: u64,
    probes: Arc<Mutex<Probes>>,
    /// The thread ends when this is dropped. It is not joined, because a probe may never return.
    _running: mpsc::Sender<()>,
}

/// The state of the thread that probes.
#[derive(Debug)]
struct Probes {
    /// The free bytes that the last probe found.
    last: Result<u64, Arc<io::Error>>,
    /// The start of the probe in progress.
    began: Option<Instant>,
}

impl Probes {
    fn run(probes: &Mutex<Self>, probe: &DiskSpaceProbe, path: &Path) {
        probes.lock().began = Some(Instant::now());
        let last = (probe.0)(path).map_err(Arc::new);
        let before =
            std::mem::replace(&mut *probes.lock(), Self { last: last.clone(), began: None });
        if let (Ok(_), Err(error)) = (before.last, last) {
            let path = path.display();
            tracing::warn!(%error, %path, "cannot find the free disk space: writes are refused");
        }
    }
}

impl DiskSpaceGuard {
    /// Probes once, and starts the thread for the later probes.
    pub(crate) fn start(
        path: PathBuf,
        probe: DiskSpaceProbe,
        free_bytes_min: u64,
    ) -> Result<Self, Error> {
        let probes = Arc::new(Mutex::new(Probes { last: Ok(0), began: None }));
        Probes::run(&probes, &probe, &path);
        let (running, stopped) = mpsc::channel();
        let (shared, directory) = (Arc::clone(&probes), path.clone());
        let repeat = move || {
            while stopped.recv_timeout(DiskSpaceProbe::INTERVAL) == Err(RecvTimeoutError::Timeout) {
                Probes::run(&shared, &probe, &directory);
            }
        };
        let thread = thread::Builder::new().name("disk space".to_owned()).spawn(repeat);
        thread.map_err(Error::io("start the thread that finds the free space of", &path))?;
        Ok(Self { path, free_bytes_min, probes, _running: running })
    }

    /// The result of the last probe.
    pub(crate) fn space(&self) -> Result<DiskSpace, Error> {
        let probes = self.probes.lock();
        let free_bytes = probes.last.clone().map_err(|error| {
            Error::io("find the free space of", &self.path)(io::Error::new(error.kind(), error))
        })?;
        let is_stale =
            probes.began.is_some_and(|began| began.elapsed() > DiskSpaceProbe::STALE_AFTER);
        Ok(DiskSpace { free_bytes, free_bytes_min: self.free_bytes_min, is_stale })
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
