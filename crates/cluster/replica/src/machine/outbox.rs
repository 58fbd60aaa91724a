//! The output of a command of an anchors group: evidence for the identity group, and a change for
//! the local feed. Both name the causes of the command.

use acquaint_consensus::At;
use acquaint_feed::FeedWriter;
use acquaint_identity::Evidence;
use acquaint_profile::WorkspaceId;
use acquaint_storage::row::{CauseList, Causes, FeedChange, FeedPosition, OutboxRecord, OutboxRow};
use acquaint_storage::{Batch, Error};

/// Outbox rows with their positions, in order.
pub(super) type OutboxRows = Vec<(FeedPosition, OutboxRow)>;

/// The output of one command so far.
pub(super) struct Output {
    at: At,
    /// Those of the whole command.
    causes: Causes,
    rows: OutboxRows,
    changes: Vec<(WorkspaceId, FeedChange, CauseList)>,
}

impl Output {
    pub(super) fn new(at: At, causes: Causes) -> Self {
        Self { at, causes, rows: Vec::new(), changes: Vec::new() }
    }

    /// The sequence number of the next outbox row.
    pub(super) fn next_seq(&self) -> u32 {
        u32::try_from(self.rows.len()).unwrap_or(u32::MAX)
    }

    /// Adds the next outbox row, and returns its position.
    pub(super) fn emit(&mut self, workspace: WorkspaceId, evidence: Evidence) -> FeedPosition {
        self.emit_row(OutboxRow { workspace, evidence, causes: self.causes })
    }

    /// The same for a row with causes of its own.
    pub(super) fn emit_row(&mut self, row: OutboxRow) -> FeedPosition {
        let position = FeedPosition { index: self.at.index, seq: self.next_seq() };
        self.rows.push((position, row));
        position
    }

    /// Sets the change for the feed of a workspace.
    pub(super) fn report(&mut self, workspace: WorkspaceId, change: Option<FeedChange>) {
        self.report_caused(workspace, change, self.causes.into());
    }

    /// The same for a change whose items have causes of their own.
    pub(super) fn report_caused(
        &mut self,
        workspace: WorkspaceId,
        change: Option<FeedChange>,
        causes: CauseList,
    ) {
        debug_assert!(
            self.changes.iter().all(|(known, ..)| *known != workspace),
            "a command has one row in the feed of a workspace"
        );
        self.changes.extend(change.map(|change| (workspace, change, causes)));
    }

    /// Writes it, and returns the outbox rows.
    pub(super) fn write(
        self,
        feed: &FeedWriter,
        batch: &mut Batch<'_>,
    ) -> Result<OutboxRows, Error> {
        let rows = OutboxRecord::write_all(self.rows, batch);
        feed.put_caused(self.at.index, self.changes, batch)?;
        Ok(rows)
    }
}
