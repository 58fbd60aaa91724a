//! The two workers of the backup. Points continue while a base is written.

use std::mem;
use std::sync::Arc;
use std::time::Duration;

use acquaint_access::now;
use acquaint_api::cluster::BaseProgressBody;
use acquaint_error::Error;
use acquaint_profile::Timestamp;
use acquaint_replica::{Progress, Worker};
use tokio::time::{Instant, sleep_until, timeout};

use super::Backup;

/// The intervals of points between two prunings, and before a failed base is repeated.
const PAUSE_INTERVALS: u64 = 6;

/// The longest time before a failed point is repeated.
const RETRY_PAUSE_MAX: Duration = Duration::from_secs(10);

/// The worker that writes restore points, or follows those of another node.
pub struct Archiver {
    backup: Arc<Backup>,
    due: Instant,
}

impl Archiver {
    /// Creates the worker.
    pub fn new(backup: &Arc<Backup>) -> Self {
        Self { backup: Arc::clone(backup), due: Instant::now() }
    }
}

impl Worker for Archiver {
    fn name(&self) -> String {
        "backup-points".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        // The back-off after an error is too short for an attempt that uploads.
        self.wait().await;
        let (began, interval) =
            (Instant::now(), Duration::from_secs(self.backup.config.interval_s));
        self.due = began + interval.min(RETRY_PAUSE_MAX);
        self.backup.advance().await?;
        self.due = began + interval;
        Ok(if self.backup.leads() { Progress::Idle } else { Progress::Standby })
    }

    async fn wait(&mut self) {
        sleep_until(self.due).await;
    }
}

/// The worker that writes bases and prunes the backup.
pub struct BaseWriter {
    backup: Arc<Backup>,
    pause: Duration,
    /// The time of the last attempt, if it failed.
    failed: Option<Instant>,
    /// The oldest base after the last pruning.
    pruned: u64,
}

impl BaseWriter {
    /// Creates the worker.
    pub fn new(backup: &Arc<Backup>) -> Self {
        let pause = Duration::from_secs(backup.config.interval_s * PAUSE_INTERVALS);
        Self { backup: Arc::clone(backup), pause, failed: None, pruned: 0 }
    }

    async fn attempt(&mut self) -> Result<Progress, Error> {
        let (backup, leads) = (&self.backup, self.backup.leads());
        let writes = {
            let mut state = backup.state.lock();
            let writes = mem::take(&mut state.is_requested) || (leads && state.is_base_due);
            state.writing = writes.then(BaseProgressBody::default);
            writes
        };
        if writes {
            let written = backup.write_base().await;
            let mut state = backup.state.lock();
            state.base_error = written.as_ref().err().map(ToString::to_string);
            state.writing = None;
            written?;
        }
        if !leads {
            return Ok(Progress::Standby);
        }
        let since = Timestamp(now().0.saturating_sub_unsigned(backup.config.keep_s * 1_000));
        backup.archive()?.prune(since, &mut self.pruned).await?;
        backup.set_oldest(self.pruned).await?;
        Ok(Progress::Idle)
    }
}

impl Worker for BaseWriter {
    fn name(&self) -> String {
        "backup-bases".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let is_early = self.failed.is_some_and(|failed| failed.elapsed() < self.pause);
        if is_early && !self.backup.state.lock().is_requested {
            return Ok(Progress::Stuck);
        }
        let result = self.attempt().await;
        self.failed = result.is_err().then(Instant::now);
        result
    }

    async fn wait(&mut self) {
        // Either end of the wait begins the next round.
        let _ = timeout(self.pause, self.backup.wake.notified()).await;
    }
}
