//! The backup on a running node.
//!
//! - The leader of the registry writes the points and the scheduled bases. Any node writes a
//!   requested base.
//! - Every node reads the end of the backup, and keeps the later log entries for a new leader.
//! - Every node also compares the target with the registry, and repairs it.
//! - Under a layout, rows and entries of other nodes pass through the writer a page at a time.

mod base;
mod erasures;
mod logs;
mod metrics;
mod point;
mod record;
mod repair;
mod state;
pub(crate) mod workers;

use std::sync::Arc;
use std::time::Duration;

use acquaint_api::cluster::{BackupBody, BaseProgressBody};
use acquaint_config::{BackupConfig, Config};
use acquaint_consensus::{LogHold, Topic};
use acquaint_profile::Timestamp;
use acquaint_replica::LocalReplica;
use acquaint_storage::GroupId;
use acquaint_storage::row::{BackupRow, FeedCursor};
use parking_lot::Mutex;
use tokio::sync::Notify;

use self::logs::LogService;
use self::metrics::Metrics;
use self::repair::Known;
use self::state::State;
use crate::archive::objects::{Base, Point};
use crate::error::unless_lost;
use crate::offline::staging;
use crate::{Archive, Error, Target};

/// The time of a stopping node for its last point.
const LAST_POINT_TIMEOUT: Duration = Duration::from_secs(2);

/// The backup of the cluster, on one node.
pub struct Backup {
    local: Arc<LocalReplica>,
    config: BackupConfig,
    archive: Option<Archive>,
    metrics: Metrics,
    state: Arc<Mutex<State>>,
    /// The results of earlier inspections. The lock is held during one.
    known: tokio::sync::Mutex<Known>,
    /// Held while this node reads or moves the end of the backup.
    turn: tokio::sync::Mutex<()>,
    /// Notified when a base may be needed.
    wake: Notify,
}

/// The end of the backup in the target.
struct End {
    /// The number of the last point. 0 in an empty backup.
    number: u64,
    /// That point, unless it is lost.
    point: Option<Point>,
    /// The time in the head.
    time: Option<Timestamp>,
    /// The newest base, unless it is lost.
    base: Option<Base>,
}

/// Refuses the start of a node with an unfinished restore, or with unusable settings of its backup.
pub fn check_start(config: &Config) -> Result<(), Error> {
    staging::check_finished(&config.data_dir)?;
    Target::configured(&config.backup).map(drop)
}

impl Backup {
    /// Reads the key, and keeps all log entries until the end of the backup is known.
    pub fn open(local: &Arc<LocalReplica>) -> Result<Self, acquaint_error::Error> {
        let config = local.config().backup.clone();
        let state = Arc::new(Mutex::new(State::new(&config)));
        let (own, shared) = (Arc::downgrade(local), Arc::clone(&state));
        let has_problem =
            move || own.upgrade().is_some_and(|local| state::problem(&shared, &local).is_some());
        let backup = Self {
            local: Arc::clone(local),
            archive: Target::configured(&config)?
                .map(|target| Archive::of_node(target, local.row())),
            config,
            metrics: Metrics::new(local.counters().registry(), has_problem)?,
            state,
            known: tokio::sync::Mutex::default(),
            turn: tokio::sync::Mutex::default(),
            wake: Notify::new(),
        };
        local.replica().consensus().serve(Topic::Log, Arc::new(LogService(Arc::downgrade(local))));
        if let Some(archive) = &backup.archive {
            archive.make_private();
            backup.metrics.enabled.set(1);
            backup.hold_logs(Some(&FeedCursor::default()));
        }
        Ok(backup)
    }

    /// The state of the backup. This does not wait for the target.
    pub fn status(&self) -> BackupBody {
        let problem = state::problem(&self.state, &self.local);
        let row = self.row().ok().flatten();
        let state = self.state.lock();
        BackupBody {
            url: self.config.url.clone(),
            key_file: self.config.key_file.clone(),
            paused: state.is_paused,
            time: self.local.clock().likely().to_string(),
            restore_point: state.restorable.map(|time| time.to_string()),
            base: state.base.map(|time| time.to_string()),
            writing: state.writing.or(state.is_requested.then(BaseProgressBody::default)),
            base_error: state.base_error.clone(),
            problem,
            restarted: row.and_then(|row| row.restarted).map(|time| time.to_string()),
            versioned: self.archive.as_ref().is_some_and(|archive| archive.target.has_versions()),
        }
    }

    /// Requests a base that is later than the returned status.
    pub fn request(&self) -> Result<BackupBody, acquaint_error::Error> {
        self.archive()?;
        self.state.lock().base_error = None;
        let status = self.status();
        self.state.lock().is_requested = true;
        self.wake.notify_one();
        Ok(BackupBody { writing: Some(status.writing.unwrap_or_default()), ..status })
    }

    /// Archives the last entries of a stopping node, if the target responds in time.
    pub async fn close(self: &Arc<Self>) {
        let has_begun = {
            let state = self.state.lock();
            state.restorable.is_some() || state.is_paused
        };
        if self.leads() && has_begun {
            let last = async {
                self.advance().await?;
                self.repair_ledger().await
            };
            // After a failure, the next leader or the next start archives them.
            let _ = tokio::time::timeout(LAST_POINT_TIMEOUT, last).await;
        }
    }

    fn row(&self) -> Result<Option<BackupRow>, Error> {
        Ok(BackupRow::read(&self.local.store().view())?)
    }

    fn archive(&self) -> Result<&Archive, acquaint_error::Error> {
        let message = "this node has no backup: set backup.url and backup.key_file, and restart it";
        self.archive.as_ref().ok_or_else(|| acquaint_error::Error::conflict(message))
    }

    fn leads(&self) -> bool {
        self.local.group(GroupId::Registry).is_ok_and(|registry| registry.is_leader())
    }

    /// Reads the end of the backup. The leader also adds a point.
    async fn advance(self: &Arc<Self>) -> Result<(), Error> {
        let _turn = self.turn.lock().await;
        let end = self.read_end().await?;
        let is_paused = self.is_paused(&end).await?;
        if !self.leads() {
            // Another leader adds to them.
            self.state.lock().erasures = None;
        } else if is_paused {
            self.add_ended_keys().await?;
        } else {
            self.append(end, false).await?;
        }
        Ok(())
    }

    /// Whether the cluster waits for a request, and writes only its ledger meanwhile. A drill with
    /// the configuration of production must not look like its successor.
    async fn is_paused(&self, end: &End) -> Result<bool, Error> {
        let is_new = end.number == 0 && !self.row()?.is_some_and(|row| row.has_base);
        let is_paused = is_new && self.has_predecessor().await?;
        self.set_paused(is_paused);
        Ok(is_paused)
    }

    /// Whether the target has the backup of an earlier generation, or of another restore of it.
    async fn has_predecessor(&self) -> Result<bool, Error> {
        let own = self.archive()?;
        for other in own.relatives().await? {
            if other.generation <= own.generation && other.has_data().await? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn set_paused(&self, is_paused: bool) {
        self.state.lock().is_paused = is_paused;
        self.metrics.paused.set(is_paused.into());
    }

    async fn read_end(&self) -> Result<End, Error> {
        let archive = self.archive()?;
        let head = unless_lost(archive.head().await)?;
        let base = match archive.bases().await?.pop() {
            Some(newest) => unless_lost(archive.base(newest).await)?,
            None => None,
        };
        let number = archive.last_number(head.as_ref()).await?;
        // The number of a base is never used again, even if its point is lost.
        let number = base.as_ref().map_or(number, |base| base.point.number.max(number));
        let point = unless_lost(archive.point(number).await)?;
        let end = End { number, point, time: head.map(|head| head.time), base };
        self.publish(&end);
        Ok(end)
    }

    /// Renews the holds on the logs, the status and the metrics.
    fn publish(&self, end: &End) {
        self.hold_logs(end.point.as_ref().map(|point| &point.indexes));
        let mut state = self.state.lock();
        state.follow(end);
        state.base = end.base.as_ref().map(|base| base.point.time);
        state.restorable = match (&end.base, &end.point) {
            (None, _) => None,
            _ if state.loss.is_some() => None,
            (Some(base), Some(point)) if base.point.chain == point.chain => {
                end.time.max(Some(point.time))
            }
            // The points after a gap wait for their base.
            _ => state.restorable.max(state.base),
        };
        let seconds = |time: Option<Timestamp>| time.map_or(0, |time| time.0 / 1_000);
        self.metrics.point_time.set(seconds(state.restorable));
        self.metrics.base_time.set(seconds(state.base));
        let time = self.local.clock().likely();
        let is_due = |point| base::is_due(end.base.as_ref(), point, &self.config, time);
        state.is_base_due = state.loss.is_some() || end.point.as_ref().is_some_and(is_due);
        if state.is_base_due {
            self.wake.notify_one();
        }
    }

    fn hold_logs(&self, archived: Option<&FeedCursor>) {
        let bytes_max = self.config.log_bytes_max;
        for group in self.local.groups() {
            // Entry 0 is never archived. Once it is purged, a new host gets a snapshot, and not the
            // whole log with the messages of erased people.
            let from = archived.map(|end| end.at(group.id()).max(1));
            group.hold_log(from.map(|from| LogHold { from, bytes_max }));
        }
    }
}
