//! The mark of the import runs that have stated an interaction.
//!
//! It is a member of the context, so rows and commands keep their format, and other interactions
//! pay nothing. No sender can set the member, and no answer shows it.
//!
//! A run that has restored the interaction from an export has the complement of its number, which
//! is negative. Such a run has the messages of many files and senders.

use super::{Interaction, annotation};
use crate::Value;

/// The name of the member. It is frozen, and has a number or a list of them.
const MARK: &str = "\0run";
/// The runs of one mark: the first, and the latest others.
const RUNS_MAX: usize = 16;

impl Interaction {
    /// The number of the first run that has stated it.
    pub fn import_run(&self) -> Option<i64> {
        self.import_runs().first().copied()
    }

    /// The numbers of the runs that have stated it, in their order.
    pub fn import_runs(&self) -> Vec<i64> {
        self.import_mark().into_iter().map(run_of).collect()
    }

    /// The same without the runs that have restored it.
    pub fn import_runs_of_files(&self) -> Vec<i64> {
        self.import_mark().into_iter().filter(|entry| *entry >= 0).collect()
    }

    /// The entries of the mark, as they are stored.
    pub fn import_mark(&self) -> Vec<i64> {
        let number = |value: Value| if let Value::Int(run) = value { Some(run) } else { None };
        match self.context.get(MARK) {
            Some(Value::Int(run)) => vec![*run],
            Some(Value::List(runs)) => runs.iter().filter_map(number).collect(),
            _ => Vec::new(),
        }
    }

    /// Sets or removes the mark. Returns whether the context had a member of its name.
    pub fn set_import_run(&mut self, run: Option<i64>) -> bool {
        match run {
            Some(run) => self.context.insert(MARK.to_owned(), Value::Int(run)).is_some(),
            None => self.context.remove(MARK).is_some(),
        }
    }

    /// Marks its runs as those that have restored it.
    pub fn mark_restored(&mut self) {
        let entries = Vec::from_iter(self.import_runs().into_iter().map(|run| !run));
        self.set_import_mark(&entries);
    }

    /// Replaces the [entries](Self::import_mark) of the mark.
    pub fn set_import_mark(&mut self, entries: &[i64]) {
        if entries.len() > 1 {
            let list = entries.iter().copied().map(Value::Int).collect();
            self.context.insert(MARK.to_owned(), Value::List(list));
        } else {
            self.set_import_run(entries.first().copied());
        }
    }

    /// Adds the [entry](Self::import_mark) of a run that has sent it again. Returns whether the
    /// mark has changed. A message without a run gets none, because no undo may delete it.
    pub fn add_import_run(&mut self, entry: i64) -> bool {
        let mut entries = self.import_mark();
        if entries.is_empty() || entries.iter().any(|one| run_of(*one) == run_of(entry)) {
            return false;
        }
        if entries.len() >= RUNS_MAX {
            entries.remove(1);
        }
        entries.push(entry);
        self.set_import_mark(&entries);
        true
    }

    /// Removes a run from the mark, unless it is the only one. Returns whether it has.
    pub fn remove_import_run(&mut self, run: i64) -> bool {
        let mut entries = self.import_mark();
        let is_shared = entries.len() > 1 && entries.iter().any(|one| run_of(*one) == run);
        if is_shared {
            entries.retain(|one| run_of(*one) != run);
            self.set_import_mark(&entries);
        }
        is_shared
    }

    /// The members of the context without the mark and the annotation.
    pub fn sent_context(&self) -> impl Iterator<Item = (&String, &Value)> {
        self.context.iter().filter(|(name, _)| *name != MARK && *name != annotation::MEMBER)
    }
}

/// The number of the run in an entry of the mark.
fn run_of(entry: i64) -> i64 {
    if entry < 0 { !entry } else { entry }
}
