//! The state of an import between its steps. The user keeps it, so it grants nothing.

use std::collections::BTreeMap;
use std::io;
use std::str::FromStr;

use acquaint_api::tracking::{Note, RejectReason, Verdict};
use serde::{Deserialize, Serialize};

use super::wording::{of_note, of_reason, of_reject};
use crate::snapshot::Removed;
use crate::transfer::Outcomes;
use crate::{Reject, Summary};

/// The different explanations that are kept. Further rejects have only their reason.
const CAUSES_MAX: usize = 500;
const CAUSE_CHARS_MAX: usize = 300;

/// The outcome of the steps so far. Its numbers have 32 bits, so that no sum of them overflows.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Progress {
    /// The hash of the reviewed upload.
    pub(super) seal: String,
    /// The messages and rejects that are done.
    pub(super) items: u32,
    /// Whether every row is done.
    pub is_complete: bool,
    /// The rows of the file.
    pub rows: u32,
    /// The rows that the node has added.
    pub accepted: u32,
    /// The rows that it had already.
    pub duplicate: u32,
    /// The rows that it had when a step was repeated. The first attempt can have added them.
    pub retried: u32,
    /// The rejected rows.
    pub rejected: u32,
    /// The rows of erased people.
    pub erased: u32,
    /// The added messages that an undo leaves.
    pub unmarked: u32,
    /// The rejected rows by their cause.
    pub causes: Vec<Cause>,
    notes: BTreeMap<Note, Noted>,
    /// The memberships of the last batch, if its step has ended before they were stored.
    pub(super) memberships: Vec<String>,
    /// The last line of a snapshot that is done.
    #[serde(default)]
    pub(super) line: u64,
    /// Its rows that were not sent, because they have no new value.
    #[serde(default)]
    pub unchanged: u32,
    /// The last of its removals that is done.
    #[serde(default)]
    pub(super) removal: String,
    /// Their outcome, once they have begun.
    #[serde(default)]
    pub removed: Option<Removed>,
    /// Whether the outcome of the last attempt is unknown.
    pub is_uncertain: bool,
}

/// The rows that are rejected with one explanation.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Cause {
    pub(super) reason: RejectReason,
    /// The explanation in plain words.
    pub text: String,
    /// The line numbers.
    pub lines: Vec<u64>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Noted {
    count: u64,
    first_line: u64,
}

impl Progress {
    /// The rows that are done.
    pub fn done(&self) -> u64 {
        let all = [self.accepted, self.duplicate, self.retried, self.rejected, self.unchanged];
        all.map(u64::from).iter().sum::<u64>() + u64::from(self.erased)
    }

    /// The notes of the node in plain words, each with its count and its first line.
    pub fn notes(&self) -> impl Iterator<Item = (&'static str, u64, u64)> {
        self.notes.iter().map(|(note, noted)| (of_note(*note), noted.count, noted.first_line))
    }

    /// Adds the outcome of a batch with this number of messages and rejects.
    pub(super) fn advance(&mut self, items: usize, batch: &Summary) {
        for (sum, more) in [
            (&mut self.items, items as u64),
            (&mut self.accepted, batch.accepted),
            (&mut self.duplicate, batch.duplicate),
            (&mut self.retried, batch.retried),
            (&mut self.rejected, batch.rejected),
            (&mut self.erased, batch.erased),
            (&mut self.unmarked, batch.unmarked),
        ] {
            *sum = sum.saturating_add(more as u32);
        }
    }
}

impl FromStr for Progress {
    type Err = String;

    fn from_str(json: &str) -> Result<Self, String> {
        let progress: Self = serde_json::from_str(json).map_err(|error| error.to_string())?;
        // Each reject is compared with all causes.
        match progress.causes.len() > 2 * CAUSES_MAX {
            true => Err("the progress has too many causes".to_owned()),
            false => Ok(progress),
        }
    }
}

impl Outcomes for Progress {
    fn write(&mut self, reject: &Reject) -> io::Result<()> {
        let text: String = match self.causes.len() < CAUSES_MAX {
            true => of_reject(reject).chars().take(CAUSE_CHARS_MAX).collect(),
            false => of_reason(reject.reason).to_owned(),
        };
        match self.causes.iter_mut().find(|one| one.reason == reject.reason && one.text == text) {
            Some(cause) if cause.lines.last() == Some(&reject.line) => {}
            Some(cause) => cause.lines.push(reject.line),
            None => {
                self.causes.push(Cause { reason: reject.reason, text, lines: vec![reject.line] })
            }
        }
        Ok(())
    }

    fn write_notes(&mut self, line: u64, verdict: &Verdict) -> io::Result<()> {
        for note in &verdict.notes {
            let noted = self.notes.entry(*note).or_insert(Noted { count: 0, first_line: line });
            noted.count = noted.count.saturating_add(1);
        }
        Ok(())
    }
}
