//! A decision of the user, in a form that a page can carry from step to step.

use serde::{Deserialize, Serialize};

use super::plain;
use crate::{Choice, Question, Settings};

/// A decision on how a file is read.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Answer {
    /// The question or the setting, in words.
    pub subject: String,
    /// The decision, in words.
    pub label: String,
    flags: Vec<(String, String)>,
    /// Whether the last flag lacks a text of the user.
    has_blank: bool,
}

impl Answer {
    /// A choice of a question.
    pub fn of_choice(question: &Question, choice: &Choice) -> Self {
        let flags = choice.flags.iter().map(|(flag, value)| ((*flag).to_owned(), value.clone()));
        let value = choice.value.as_ref().map(|value| format!("`{value}`: ")).unwrap_or_default();
        Self {
            subject: plain(&question.reason),
            label: value + &plain(&choice.label),
            flags: flags.collect(),
            has_blank: choice.blank.is_some(),
        }
    }

    /// A decision that was not asked for.
    pub fn of_flag(subject: &str, label: &str, flag: &str, value: String) -> Self {
        let flags = vec![(flag.to_owned(), value)];
        Self { subject: subject.to_owned(), label: label.to_owned(), flags, has_blank: false }
    }

    /// The valid answer with this text in its blank, if it has one.
    pub fn completed(mut self, text: Option<&str>) -> Result<Self, String> {
        let invalid = |reason: &str| format!("{}: {reason}", self.subject);
        if let Some((_, value)) = self.flags.last_mut().filter(|_| self.has_blank) {
            let text = text.ok_or_else(|| invalid("type your answer into its field"))?;
            value.push_str(text);
            (self.label, self.has_blank) = (format!("`{text}`"), false);
        }
        self.apply(&mut Settings::default()).map_err(|reason| invalid(&plain(&reason)))?;
        Ok(self)
    }

    pub(super) fn apply(&self, settings: &mut Settings) -> Result<(), String> {
        self.flags.iter().try_for_each(|(flag, value)| settings.answer(&(flag, value.clone())))
    }
}
