//! The state of the backup as a node knows it, and the problem that follows from it.

use acquaint_api::cluster::BaseProgressBody;
use acquaint_config::BackupConfig;
use acquaint_profile::Timestamp;
use acquaint_replica::LocalReplica;
use acquaint_storage::row::{BackupRow, FeedCursor};
use parking_lot::Mutex;

use super::End;

/// The time for which a restore point can be overdue before that is a problem.
const LATE_MS_MAX: u64 = 300_000;

const NOT_SET: &str = "the cluster has a backup, but this node has no backup.url: while it leads, \
    no restore point is written; set it, or delete the backup and run `acquaint backup forget`";
const PAUSED: &str = "paused after a restore: `acquaint backup create` continues it";

#[derive(Default)]
pub(super) struct State {
    /// The time between two points, if this node has a target.
    interval_ms: Option<u64>,
    pub(super) restorable: Option<Timestamp>,
    pub(super) base: Option<Timestamp>,
    pub(super) is_paused: bool,
    pub(super) is_requested: bool,
    pub(super) is_base_due: bool,
    pub(super) is_inspection_due: bool,
    pub(super) writing: Option<BaseProgressBody>,
    pub(super) base_error: Option<String>,
    /// The reason why the end of the backup could not be read or moved.
    pub(super) point_error: Option<String>,
    /// The lost object that the newest base, or a point after it, needs.
    pub(super) loss: Option<String>,
    /// Whether the ledger is known to lack an erasure or an object.
    pub(super) is_ledger_incomplete: bool,
    /// The number of the last object with erasures, once it is known.
    pub(super) erasures: Option<u64>,
    /// The fingerprint of the ended keys that a paused cluster has last compared.
    pub(super) paused_keys: Option<u64>,
    /// The indexes before which the target has nothing.
    pub(super) oldest: Option<FeedCursor>,
    /// The number of the last point.
    last: u64,
    /// The attempt of the point of the newest base, which tells it from any other.
    pub(super) newest: Option<u64>,
}

impl State {
    pub(super) fn new(config: &BackupConfig) -> Self {
        let interval_ms = config.is_enabled().then_some(config.interval_s * 1_000);
        Self { interval_ms, ..Self::default() }
    }

    /// Drops what was known about another base, or about a target that has been replaced.
    pub(super) fn follow(&mut self, end: &End) {
        let newest = end.base.as_ref().map(|base| base.point.attempt);
        if newest != self.newest || end.number < self.last {
            (self.loss, self.oldest, self.is_inspection_due) = (None, None, true);
        }
        if end.number < self.last {
            self.erasures = None;
        }
        (self.last, self.newest) = (end.number, newest);
    }
}

/// The reason why a restore would now fail, or lack something that it should have.
pub(super) fn problem(state: &Mutex<State>, local: &LocalReplica) -> Option<String> {
    let Some(interval_ms) = state.lock().interval_ms else {
        return BackupRow::read(&local.store().view()).ok()?.map(|_| NOT_SET.to_owned());
    };
    let state = state.lock();
    let now = local.clock().likely();
    let is_late = |time: &Timestamp| now.0.abs_diff(time.0) > interval_ms + LATE_MS_MAX;
    if let Some(loss) = &state.loss {
        Some(format!("{loss}: the last point cannot be restored until a new base is complete"))
    } else if state.is_ledger_incomplete {
        Some("the ledger lacks erasures: a restore can fail, or bring people back".to_owned())
    } else if state.point_error.is_some() {
        state.point_error.clone()
    } else if state.is_paused {
        Some(PAUSED.to_owned())
    } else if state.restorable.is_none() {
        Some("the backup has no complete base yet".to_owned())
    } else {
        state.restorable.filter(is_late).map(|time| format!("the last restore point is of {time}"))
    }
}
