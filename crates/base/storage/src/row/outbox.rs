//! The outbox of an anchors group. The rows of one command share a record.

use acquaint_identity::Evidence;
use acquaint_profile::WorkspaceId;
use serde::{Deserialize, Serialize};

use super::{Causes, FeedPosition, stored};
use crate::{Batch, Key};

/// The rows of one record. A command with more has several.
const ROWS_MAX: usize = 128;

/// Evidence to be delivered to the identity group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OutboxRow {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The complete evidence of one strand and source.
    pub evidence: Evidence,
    /// The causes of its change.
    pub causes: Causes,
}

/// Rows with successive positions. Its key has the position of the last one, so the records after a
/// position have all rows after it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OutboxRecord(pub Vec<(FeedPosition, OutboxRow)>);

impl OutboxRecord {
    /// Writes rows into the outbox of the batch's group, and gives them back.
    pub fn write_all(
        rows: Vec<(FeedPosition, OutboxRow)>,
        batch: &mut Batch<'_>,
    ) -> Vec<(FeedPosition, OutboxRow)> {
        debug_assert!(rows.is_sorted_by_key(|(position, _)| *position));
        let mut written = Vec::with_capacity(rows.len());
        let mut rows = rows.into_iter();
        loop {
            let mut record = Self(rows.by_ref().take(ROWS_MAX).collect());
            let Some(&(FeedPosition { index, seq }, _)) = record.0.last() else { return written };
            batch.put(&Key::Outbox { group: batch.group(), index, seq }, &record);
            written.append(&mut record.0);
        }
    }
}

stored!(OutboxRecord);
