//! The outcome of an import.

use std::collections::BTreeMap;
use std::path::PathBuf;

use acquaint_api::imports::ImportRun;
use acquaint_api::tracking::Note;

use crate::mapping::Kind;
use crate::messages::Restored;
use crate::snapshot::{Changes, Removed};

/// The outcome of all lines.
#[derive(Debug, Default, serde::Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Summary {
    /// The id of the run.
    pub run: Option<ImportRun>,
    /// The command that takes the run back, if it has added a message with its mark.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub undo: Option<String>,
    /// Lines that the node has added.
    pub accepted: u64,
    /// Lines that the node already had.
    pub duplicate: u64,
    /// Lines that were duplicates in a repeated request. Its first attempt can have added them.
    pub retried: u64,
    /// Lines that the import or the node has rejected.
    pub rejected: u64,
    /// Lines about erased people. They are neither stored nor written to the rejects.
    pub erased: u64,
    /// Accepted messages beyond the one of each line: dated consents, and steps of orders.
    pub further: u64,
    /// Added messages without the mark of the run. An undo leaves them.
    pub unmarked: u64,
    /// Repeated requests.
    pub retries: u64,
    /// The duration of the transfer.
    pub seconds: f64,
    /// The other parts of the file, if it is an export.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub restored: Option<Restored>,
    /// The rows of a snapshot, by what its last run had of them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub snapshot: Option<Changes>,
    /// The outcome for its missing rows and emptied cells.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub removed: Option<Removed>,
    /// Lines by the notes on their verdicts.
    pub notes: BTreeMap<Note, u64>,
    /// The file with the rejected lines.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rejects_file: Option<PathBuf>,
    /// The file with the line numbers of the notes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub notes_file: Option<PathBuf>,
    /// The warnings about skipped lines and assumptions.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// The kind of table that `--auto` has found.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kind: Option<Kind>,
    /// The flags that `--auto` has applied.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub arguments: Vec<String>,
}

impl Summary {
    /// The number of lines with a verdict.
    pub fn lines(&self) -> u64 {
        self.accepted + self.duplicate + self.retried + self.rejected + self.erased
    }

    /// The number of messages that the run has added, at most.
    pub fn added(&self) -> u64 {
        let removals = self.removed.as_ref().map_or(0, |removed| removed.messages);
        self.accepted + self.retried + self.further + removals
    }

    /// The rate of lines.
    pub fn per_second(&self) -> u64 {
        (self.lines() as f64 / self.seconds.max(0.001)) as u64
    }
}
