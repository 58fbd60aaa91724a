//! Errors of rules files: the key, the line, and the expected value.

use toml::de::{DeTable, DeValue};

/// The error of an invalid rules file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}{}{message}", self.line_text(), self.key_text())]
pub struct RulesError {
    /// The line, counted from 1, if the file contains the key.
    pub line: Option<usize>,
    /// The key with its sections, joined by dots. It is empty if the file is not valid TOML.
    pub key: String,
    /// The problem, and the expected value.
    pub message: String,
}

impl RulesError {
    /// The stable code of this error. `docs/errors/invalid_rules.md` describes it.
    pub const CODE: &str = "invalid_rules";

    pub(super) fn whole(message: String) -> Self {
        Self { line: None, key: String::new(), message }
    }

    pub(super) fn syntax(text: &str, error: &toml::de::Error) -> Self {
        Self {
            line: error.span().map(|span| line_of(text, span.start)),
            key: String::new(),
            message: one_line(error.message()),
        }
    }

    fn line_text(&self) -> String {
        self.line.map(|line| format!("line {line}: ")).unwrap_or_default()
    }

    fn key_text(&self) -> String {
        match self.key.as_str() {
            "" => String::new(),
            key => format!("{key}: "),
        }
    }
}

/// A key with an invalid value.
pub(super) struct InvalidKey {
    key: String,
    message: String,
}

impl InvalidKey {
    pub(super) fn at(key: impl Into<String>, message: impl Into<String>) -> Self {
        Self { key: key.into(), message: message.into() }
    }

    pub(super) fn of(error: &serde_path_to_error::Error<toml::de::Error>) -> Self {
        Self::at(error.path().to_string(), one_line(error.inner().message()))
    }

    /// Adds the line of the key, or else of the nearest section around it that the file contains.
    pub(super) fn in_text(self, text: &str) -> RulesError {
        RulesError { line: line_of_key(text, &self.key), key: self.key, message: self.message }
    }
}

fn line_of_key(text: &str, key: &str) -> Option<usize> {
    let document = DeTable::parse(text).ok()?;
    let mut table = document.get_ref();
    let mut found = None;
    for part in key.split('.') {
        // An item of a list is named `blocked[3]`. The line of the list is precise enough.
        let part = part.split('[').next().unwrap_or(part);
        let Some((name, value)) = table.iter().find(|(name, _)| name.get_ref() == part) else {
            break;
        };
        found = Some(line_of(text, name.span().start));
        let DeValue::Table(inner) = value.get_ref() else {
            break;
        };
        table = inner;
    }
    found
}

fn line_of(text: &str, offset: usize) -> usize {
    let before = text.get(..offset).unwrap_or(text);
    before.matches('\n').count() + 1
}

fn one_line(message: &str) -> String {
    message.split_whitespace().collect::<Vec<_>>().join(" ")
}
