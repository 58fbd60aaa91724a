//! The mark of the import runs that have stated an interaction.
//!
//! It is a member of the context, so rows and commands keep their format, and other interactions
//! pay nothing. No sender can set the member, and no answer shows it.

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

    /// Replaces the mark with one of these runs.
    pub fn set_import_runs(&mut self, runs: &[i64]) {
        if runs.len() > 1 {
            let list = runs.iter().copied().map(Value::Int).collect();
            self.context.insert(MARK.to_owned(), Value::List(list));
        } else {
            self.set_import_run(runs.first().copied());
        }
    }

    /// Adds a run that has sent it again. Returns whether the mark has changed. A message that came
    /// without a run gets none, because no undo may delete it.
    pub fn add_import_run(&mut self, run: i64) -> bool {
        let mut runs = self.import_runs();
        if runs.is_empty() || runs.contains(&run) {
            return false;
        }
        if runs.len() >= RUNS_MAX {
            runs.remove(1);
        }
        runs.push(run);
        self.set_import_runs(&runs);
        true
    }

    /// Removes a run from the mark, unless it is the only one. Returns whether it has.
    pub fn remove_import_run(&mut self, run: i64) -> bool {
        let mut runs = self.import_runs();
        let is_shared = runs.len() > 1 && runs.contains(&run);
        if is_shared {
            runs.retain(|one| *one != run);
            self.set_import_runs(&runs);
        }
        is_shared
    }

    /// The members of the context without the mark and the annotation.
    pub fn sent_context(&self) -> impl Iterator<Item = (&String, &Value)> {
        self.context.iter().filter(|(name, _)| *name != MARK && *name != annotation::MEMBER)
    }
}
