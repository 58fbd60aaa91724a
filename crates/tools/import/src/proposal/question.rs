//! The decisions that a file leaves to the user. Each answer is a list of flags.

use serde::Serialize;

use super::sample::Column;
use crate::mapping::member;
use crate::settings::Flag;
use crate::warnings::excerpt;

/// The columns that one question offers.
const COLUMNS_MAX: usize = 6;

/// A decision that must be made before a file is sent.
#[derive(Clone, Debug, Serialize)]
pub struct Question {
    /// The doubt. Without choices, it begins with what the file lacks.
    pub reason: String,
    /// The answers. Without any, the user must change the file or the flags.
    pub choices: Vec<Choice>,
}

/// An answer to a question.
#[derive(Clone, Debug, Serialize)]
pub struct Choice {
    /// The answer in words.
    pub label: String,
    /// The flags that decide.
    pub flags: Vec<Flag>,
    /// The name of a text of the user, such as `ZONE`, that completes the last flag.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub blank: Option<&'static str>,
    /// The value that it decides, if the question is about several values of a column.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
}

impl Choice {
    /// The flags, with this text in the blank.
    pub fn completed(&self, text: &str) -> Vec<Flag> {
        let mut flags = self.flags.clone();
        if let Some((_, value)) = flags.last_mut().filter(|_| self.blank.is_some()) {
            value.push_str(text);
        }
        flags
    }
}

impl Question {
    pub(crate) fn new(reason: impl Into<String>) -> Self {
        Self { reason: reason.into(), choices: Vec::new() }
    }

    /// The values that each need a choice, unless a choice without a value decides for all.
    pub fn values(&self) -> Vec<&str> {
        let mut values = Vec::from_iter(self.choices.iter().filter_map(|one| one.value.as_deref()));
        values.dedup();
        values
    }

    /// The choices that decide this value alone, or without one those that answer the question.
    pub fn choices_of<'a>(&'a self, value: Option<&'a str>) -> impl Iterator<Item = &'a Choice> {
        self.choices.iter().filter(move |choice| choice.value.as_deref() == value)
    }

    /// Adds the choices of the question on one of several values.
    pub(super) fn or_value(mut self, value: &str, own: Self) -> Self {
        let of_value = |choice| Choice { value: Some(value.to_owned()), ..choice };
        self.choices.extend(own.choices.into_iter().map(of_value));
        self
    }

    /// The question whether a column has the logins of the workspace.
    pub(crate) fn of_login(reason: String, column: &str) -> Self {
        let as_trait = format!("{column}=traits.file_{}", member(column));
        Self::new(reason)
            .or("it is another id, and identifies nobody", [("--map", as_trait)])
            .or("it is the customer's login", [("--map", format!("{column}=userId"))])
    }

    pub(crate) fn or(
        mut self,
        label: impl Into<String>,
        flags: impl IntoIterator<Item = Flag>,
    ) -> Self {
        let flags = flags.into_iter().collect();
        self.choices.push(Choice { label: label.into(), flags, blank: None, value: None });
        self
    }

    /// Adds a choice for each of the first columns, which gives it the target.
    pub(super) fn or_columns(mut self, columns: &[(usize, &Column)], target: &str) -> Self {
        for (_, column) in columns.iter().take(COLUMNS_MAX) {
            let example = excerpt(column.values().next().unwrap_or_default());
            self =
                self.or(format!("`{}`, such as `{example}`", column.name), [map(column, target)]);
        }
        self
    }

    /// Adds the choice of an id that is no login, in a system that the user names.
    pub(super) fn or_vendor_id(mut self, column: &Column) -> Self {
        self.choices.push(Choice {
            label: format!("`{}` is the id in another system, whose name you type", column.name),
            flags: vec![map(column, "vendor.")],
            blank: Some("SYSTEM"),
            value: None,
        });
        self
    }

    /// Adds the choice of a currency that the user names for the whole table.
    pub(crate) fn or_currency(mut self) -> Self {
        self.choices.push(Choice {
            label: "the orders have the currency whose code you type".to_owned(),
            flags: vec![constant("properties.currency", "")],
            blank: Some("CODE"),
            value: None,
        });
        self
    }

    /// Adds a choice whose flag the user completes.
    pub(crate) fn or_text(mut self, flag: &'static str, start: &str, blank: &'static str) -> Self {
        let label = "another one, which you type".to_owned();
        self.choices.push(Choice {
            label,
            flags: vec![(flag, start.to_owned())],
            blank: Some(blank),
            value: None,
        });
        self
    }
}

pub(super) fn map(column: &Column, target: &str) -> Flag {
    ("--map", format!("{}={target}", column.key))
}

pub(super) fn constant(target: &str, value: &str) -> Flag {
    ("--constant", format!("{target}={value}"))
}

pub(super) fn translation(column: &Column, value: &str, new: &str) -> Flag {
    ("--value", format!("{}:{value}={new}", column.key))
}

pub(super) fn skip(column: &Column, value: &str) -> Flag {
    ("--skip", format!("{}={value}", column.key))
}
