//! The progress of the worker that asks a language model, and the commands that change it.
//!
//! It names no customer and has no text, so an erasure need not visit it.

use acquaint_profile::{Day, Timestamp, WorkspaceId};
use serde::{Deserialize, Serialize};

use crate::row::{FeedCursor, SettingRow};
use crate::{Error, Key, Read, Slot};

/// The state of the annotator of a workspace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnnotatorRow {
    /// The latest report.
    pub report: Option<AnnotatorReport>,
    /// The latest pass through the stored interactions.
    pub history: Option<HistoryPass>,
}

/// The point from which another node can continue.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnnotatorReport {
    /// The time of the report.
    pub time: Timestamp,
    /// The end of the changes whose texts need no further request.
    pub cursor: FeedCursor,
    /// The earliest receipt of a text that can still need a request.
    pub received_from: Timestamp,
    /// The time since which new texts wait.
    pub waiting_since: Option<Timestamp>,
    /// The outcomes of new texts.
    pub counts: TextCounts,
    /// The day of `tokens`.
    pub day: Day,
    /// The tokens of all requests of the day.
    pub tokens: u64,
    /// The end of the pause that the endpoint has asked for.
    pub retry_at: Option<Timestamp>,
    /// The cause of the latest failure. `None` after a success.
    pub failure: Option<String>,
}

/// A pass through the stored interactions of a workspace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HistoryPass {
    /// The time of the request, which identifies the pass.
    pub requested: Timestamp,
    /// The earliest event time.
    pub from: Timestamp,
    /// The first slot that is not done.
    pub slot: u16,
    /// The outcomes.
    pub counts: TextCounts,
    /// Whether an operator has ended it.
    pub is_cancelled: bool,
}

/// The numbers of texts by their outcome.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TextCounts {
    /// The answer is stored.
    pub annotated: u64,
    /// The answer was invalid, or the endpoint refuses the text.
    pub dropped: u64,
    /// The purpose or its consent forbids the request.
    pub withheld: u64,
}

/// A change of an [`AnnotatorRow`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AnnotatorChange {
    /// Replaces the report, and the progress of a pass that is still running.
    Report(AnnotatorReport, Option<HistoryPass>),
    /// Begins a pass, in place of any other.
    BeginHistory(HistoryPass),
    /// Ends the running pass.
    CancelHistory,
}

impl HistoryPass {
    /// Whether slots are left to read.
    #[must_use]
    pub fn is_running(&self) -> bool {
        !self.is_cancelled && self.slot < Slot::COUNT
    }
}

impl AnnotatorRow {
    /// The key of the setting.
    #[must_use]
    pub fn key(workspace: WorkspaceId) -> Key {
        Key::Setting { name: format!("annotator/{}", workspace.0) }
    }

    /// The row of a workspace, or an empty one.
    pub fn read(workspace: WorkspaceId, rows: &impl Read) -> Result<Self, Error> {
        Ok(match rows.get(&Self::key(workspace))? {
            Some(SettingRow::Annotator(row)) => row,
            _ => Self::default(),
        })
    }

    /// The row after a change.
    #[must_use]
    pub fn changed(mut self, change: AnnotatorChange) -> Self {
        let running = self.history.as_mut().filter(|pass| pass.is_running());
        match change {
            AnnotatorChange::Report(report, pass) => {
                self.report = Some(report);
                if let Some((running, pass)) = running.zip(pass)
                    && running.requested == pass.requested
                {
                    *running = pass;
                }
            }
            AnnotatorChange::BeginHistory(pass) => self.history = Some(pass),
            AnnotatorChange::CancelHistory => {
                if let Some(running) = running {
                    running.is_cancelled = true;
                }
            }
        }
        self
    }
}
