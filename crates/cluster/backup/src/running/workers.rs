//! The workers of the backup. Points continue while a base is written.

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
use super::repair::is_unconfirmed;
use crate::archive::objects::Base;

/// The intervals of points between two prunings, and before a failed base is repeated.
const PAUSE_INTERVALS: u64 = 6;

/// The longest time before a failed point is repeated.
const RETRY_PAUSE_MAX: Duration = Duration::from_secs(10);

/// The time between two looks of the inspector at the registry.
const LOOK_INTERVAL: Duration = Duration::from_millis(500);

/// The longest time between two inspections of a small backup.
const INSPECTION_PAUSE_MAX: Duration = Duration::from_secs(60);

/// The time that each object adds to it: ten seconds for each request of a listing in S3.
const OBJECT_PAUSE: Duration = Duration::from_millis(10);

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
        let advanced = self.backup.advance().await;
        self.backup.state.lock().point_error = advanced.as_ref().err().map(ToString::to_string);
        advanced?;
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
    pruned: Option<Base>,
}

impl BaseWriter {
    /// Creates the worker.
    pub fn new(backup: &Arc<Backup>) -> Self {
        let pause = Duration::from_secs(backup.config.interval_s * PAUSE_INTERVALS);
        Self { backup: Arc::clone(backup), pause, failed: None, pruned: None }
    }

    async fn attempt(&mut self) -> Result<Progress, Error> {
        // A full target has room for a base only after the pruning.
        let mut pruned = self.prune().await;
        let (backup, leads) = (&self.backup, self.backup.leads());
        let writes = {
            let mut state = backup.state.lock();
            let writes = mem::take(&mut state.is_requested) || (leads && state.is_base_due);
            state.writing = writes.then(BaseProgressBody::default);
            state.base_error.take_if(|_| writes);
            writes
        };
        if writes {
            let written = backup.write_base().await;
            {
                let mut state = backup.state.lock();
                state.base_error = written.as_ref().err().map(ToString::to_string);
                state.writing = None;
            }
            written?;
            pruned = self.prune().await;
        }
        pruned.map(|()| if leads { Progress::Idle } else { Progress::Standby })
    }

    async fn prune(&mut self) -> Result<(), Error> {
        // The earlier of the two times deletes less.
        let (backup, now) = (&self.backup, now().min(self.backup.local.clock().steady()));
        if !backup.leads() {
            backup.state.lock().oldest = None;
            return Ok(());
        }
        let since = Timestamp(now.0.saturating_sub_unsigned(backup.config.keep_s * 1_000));
        let pruned = backup.archive()?.prune(since..now, &mut self.pruned).await;
        backup.set_oldest(self.pruned.as_ref().filter(|_| pruned.is_ok())).await?;
        Ok(pruned?)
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

/// The worker that compares the target with the registry, and repairs it. It runs on every node
/// with a target, because the leader may have none, and each node reports the state.
pub struct Inspector {
    backup: Arc<Backup>,
    due: Instant,
    has_failed: bool,
    /// The number of erasures that the leader had not put into the ledger at the last look.
    unconfirmed: usize,
}

impl Inspector {
    /// Creates the worker.
    pub fn new(backup: &Arc<Backup>) -> Self {
        Self { backup: Arc::clone(backup), due: Instant::now(), has_failed: false, unconfirmed: 0 }
    }

    /// Whether an erasure has been run without reaching the ledger since the last call.
    fn has_new_erasures(&mut self) -> bool {
        let mut count = 0;
        self.backup.local.workspaces().erasures().any_open(|progress| {
            count += usize::from(is_unconfirmed(progress));
            false
        });
        count > mem::replace(&mut self.unconfirmed, count)
    }
}

impl Worker for Inspector {
    fn name(&self) -> String {
        "backup-inspector".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        self.backup.record().await?;
        let interval = Duration::from_secs(self.backup.config.interval_s);
        if Instant::now() < self.due {
            if self.has_failed {
                return Ok(Progress::Stuck);
            }
            let is_due = self.backup.state.lock().is_inspection_due;
            if !self.has_new_erasures() && !is_due {
                return Ok(Progress::Idle);
            }
        }
        let inspected = self.backup.inspect().await;
        self.has_failed = inspected.is_err();
        let pause = match inspected {
            Ok(objects) => {
                INSPECTION_PAUSE_MAX.min(interval * PAUSE_INTERVALS as u32)
                    + OBJECT_PAUSE * objects as u32
            }
            Err(_) => interval.min(RETRY_PAUSE_MAX),
        };
        self.due = Instant::now() + pause;
        Ok(inspected.map(|_| Progress::Idle)?)
    }

    async fn wait(&mut self) {
        tokio::time::sleep(LOOK_INTERVAL).await;
    }
}
