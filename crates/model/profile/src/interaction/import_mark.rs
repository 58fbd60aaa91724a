//! The mark of the import run that has added an interaction.
//!
//! It is a member of the context, so rows and commands keep their format, and other interactions
//! pay nothing. No sender can set the member, and no answer shows it.

use super::{Interaction, annotation};
use crate::Value;

/// The name of the member. It is frozen.
const MARK: &str = "\0run";

impl Interaction {
    /// The number of the run that has added it.
    pub fn import_run(&self) -> Option<i64> {
        match self.context.get(MARK) {
            Some(Value::Int(run)) => Some(*run),
            _ => None,
        }
    }

    /// Sets or removes the mark. Returns whether the context had a member of its name.
    pub fn set_import_run(&mut self, run: Option<i64>) -> bool {
        match run {
            Some(run) => self.context.insert(MARK.to_owned(), Value::Int(run)).is_some(),
            None => self.context.remove(MARK).is_some(),
        }
    }

    /// The members of the context without the mark and the annotation.
    pub fn sent_context(&self) -> impl Iterator<Item = (&String, &Value)> {
        self.context.iter().filter(|(name, _)| *name != MARK && *name != annotation::MEMBER)
    }
}
