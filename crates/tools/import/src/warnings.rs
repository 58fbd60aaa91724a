//! The warnings of an import about skipped lines and assumptions.

use std::sync::{Arc, Mutex, PoisonError};

use crate::terminal::printable;

/// The warnings that are listed. Further ones are counted.
const WARNINGS_MAX: usize = 100;

/// The warnings of a file. Clones share them.
#[derive(Clone, Default)]
pub(super) struct Warnings(Arc<Mutex<(Vec<String>, u64)>>);

impl Warnings {
    pub(super) fn add(&self, text: &str) {
        let (listed, more) = &mut *self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let text = printable(text);
        if listed.len() == WARNINGS_MAX {
            *more += 1;
        } else if !listed.contains(&text) {
            listed.push(text);
        }
    }

    pub(super) fn all(&self) -> Vec<String> {
        let (mut listed, more) = self.0.lock().unwrap_or_else(PoisonError::into_inner).clone();
        listed.extend((more > 0).then(|| format!("{more} more warnings")));
        listed
    }

    /// Prints those from the given one on, and returns all.
    pub(super) fn print_from(&self, first: usize) -> Vec<String> {
        let all = self.all();
        all.iter().skip(first).for_each(|text| eprintln!("warning: {text}"));
        all
    }
}

/// The start of a cell or line, for a message.
pub(super) fn excerpt(text: &str) -> String {
    text.chars().take(60).collect()
}
