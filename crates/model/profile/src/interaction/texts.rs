//! The notes and texts of an interaction.
//!
//! The names of their properties are frozen: each stored rollup records whether any of its
//! interactions has one.

use crate::reading::plain_name;
use crate::{Interaction, Value};

/// Properties with a note of an employee.
const NOTE_PROPERTIES: [&str; 2] = ["note", "notes"];
/// Properties with the words of a conversation.
const TEXT_PROPERTIES: [&str; 10] = [
    "text",
    "message",
    "subject",
    "body",
    "transcript",
    "summary",
    "comment",
    "question",
    "answer",
    "description",
];

impl Interaction {
    /// The notes of employees, trimmed and not empty.
    pub fn notes(&self) -> impl Iterator<Item = &str> {
        self.texts_in(&NOTE_PROPERTIES)
    }

    /// The words of a conversation, trimmed and not empty.
    pub fn texts(&self) -> impl Iterator<Item = &str> {
        self.texts_in(&TEXT_PROPERTIES)
    }

    /// The same without the description of a viewed product, which is the text of the shop.
    pub fn own_texts(&self) -> impl Iterator<Item = &str> {
        let is_browsing = || {
            let event = plain_name(self.event.as_deref().unwrap_or_default());
            ["viewed", "clicked"].iter().any(|word| event.contains(word))
        };
        let catalogue = self.properties.get("description").filter(|_| is_browsing());
        let catalogue = catalogue.and_then(Value::as_str).map(str::trim);
        self.texts().filter(move |text| Some(*text) != catalogue)
    }

    /// Whether it has a note or a text.
    pub fn has_texts(&self) -> bool {
        self.notes().chain(self.texts()).next().is_some()
    }

    fn texts_in(&self, names: &'static [&'static str]) -> impl Iterator<Item = &str> {
        let properties = names.iter().filter_map(|name| self.properties.get(*name));
        properties.filter_map(Value::as_str).map(str::trim).filter(|text| !text.is_empty())
    }
}
