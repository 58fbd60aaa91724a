//! Notices erasures, sweeps of retention and undos of imports, whose effects are no news.
//!
//! All can move stored interactions from one customer to another, which looks like new messages.
//! While they run, only what was received since the last complete step counts as new.

use acquaint_access::now;
use acquaint_error::Error;
use acquaint_identity::IdentifierId;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_storage::Slot;
use acquaint_storage::row::UndoRow;

use crate::Segments;
use crate::profile_id::stored;
use crate::rows::WorkspaceProgress;

/// The time that a message usually takes from its receipt to its profile, and the longest one.
const ARRIVAL_MS: i64 = 1_000;
const ARRIVAL_MS_MAX: i64 = 10_000;

/// The maintenance of a workspace, as the evaluator has seen it.
#[derive(Default)]
pub(crate) struct Maintenance {
    state: Signs,
    /// The start of the last step that has left nothing waiting, in milliseconds since 1970.
    current_ms: i64,
    /// That time at the beginning of the maintenance, until all its effects are evaluated.
    began_ms: Option<i64>,
    /// Whether the present step has seen a sign of it.
    is_seen: bool,
}

/// The signs of maintenance in the registry.
#[derive(Default, PartialEq)]
struct Signs {
    latest_erasure: Option<Timestamp>,
    retention_revision: Option<u64>,
    undo: Option<UndoRow>,
    is_running: bool,
}

/// The criteria for news in a step.
#[derive(Clone, Copy)]
pub(crate) struct News {
    /// Whether the step can see effects of maintenance.
    pub(crate) is_maintained: bool,
    /// The earliest receipt of a new message, in milliseconds since 1970.
    pub(crate) since_ms: i64,
}

impl Maintenance {
    /// Looks for its signs. It must be called after the view of a step is opened.
    pub(crate) fn look(&mut self, segments: &Segments, id: WorkspaceId) -> Result<(), Error> {
        let erasures = segments.local.workspaces().erasures();
        let workspace = segments.local.workspace(id)?;
        let (retention, undo) = (workspace.retention, workspace.undo);
        let is_erasing = erasures
            .read(id, |own| own.open.values().any(|one| one.answers.is_none()))
            == Some(true);
        let is_sweeping = retention.is_some_and(|row| {
            let period = row.interactions_days.or(row.orders_days).or(row.anonymous_days);
            period.is_some() && !row.is_paused && row.slot < Slot::COUNT
        });
        let is_running = is_erasing || is_sweeping || undo.is_some_and(|row| row.holds(now()));
        let state = Signs {
            latest_erasure: erasures.latest(id),
            retention_revision: retention.map(|row| row.revision),
            undo,
            is_running,
        };
        self.is_seen = is_running || state != self.state;
        if self.is_seen {
            self.began_ms.get_or_insert(self.current_ms);
        }
        self.state = state;
        Ok(())
    }

    /// Notes a step that has left nothing waiting.
    pub(crate) fn catch_up(&mut self, began: Timestamp) {
        self.current_ms = began.0;
        self.began_ms.take_if(|_| !self.is_seen);
    }

    pub(crate) fn news(&self, progress: &WorkspaceProgress) -> News {
        let current = self.current_ms.max(progress.current_ms);
        let since_ms = match self.began_ms {
            _ if progress.is_stale => progress.current_ms - ARRIVAL_MS_MAX,
            Some(began) => began.clamp(current - ARRIVAL_MS_MAX, current - ARRIVAL_MS),
            None => 0,
        };
        News { is_maintained: self.began_ms.is_some(), since_ms }
    }
}

/// The latest erasure of an identifier.
#[derive(Clone, Copy)]
pub(crate) struct Erased {
    /// The time of the request.
    pub(crate) time: Timestamp,
    /// Whether a part of the person can still be there.
    pub(crate) is_pending: bool,
}

impl Segments {
    /// The latest erasure of the person who had a profile id.
    pub(crate) fn erased(&self, workspace: WorkspaceId, id: IdentifierId) -> Option<Erased> {
        self.local.workspaces().erasures().read(workspace, |own| {
            let mark = own.marks.get(&stored(id))?;
            Some(Erased { time: mark.time, is_pending: own.is_pending(mark) })
        })?
    }
}
