//! The facts of a profile, each a line of a card.

mod contacts;
mod customer;
mod feelings;
mod open;
mod statements;
mod words;

use acquaint_api::profiles::ProfileBody;
use jiff::Timestamp;

use crate::ages::age;
use crate::section::Section;

pub use customer::name;
pub(crate) use open::is_open_event;
use words::{counted, words_of};
pub(crate) use words::{trait_value, value_text};

/// A fact about a customer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Fact {
    pub(crate) section: Section,
    /// The fact, in one line of clean text.
    pub(crate) text: String,
    /// The time of the fact, RFC 3339.
    pub(crate) time: Option<String>,
    /// The key or import that sent it.
    pub(crate) source: Option<String>,
    /// The importance within its section, in percent.
    pub(crate) weight: u64,
}

impl Fact {
    pub(crate) fn new(section: Section, text: impl Into<String>) -> Self {
        Self { section, text: text.into(), time: None, source: None, weight: 100 }
    }

    fn of(self, time: &str, source: &str) -> Self {
        let source = (!source.is_empty()).then(|| source.to_owned());
        Self { time: Some(time.to_owned()), source, ..self }
    }

    fn weighing(self, weight: u64) -> Self {
        Self { weight, ..self }
    }

    /// The line of a card.
    pub(crate) fn line(&self, now: Timestamp) -> String {
        let age = self.time.as_ref().map(|time| age(now, time));
        match (age, &self.source) {
            (None, _) => format!("- {}", self.text),
            (Some(age), None) => format!("- {} ({age})", self.text),
            (Some(age), Some(source)) => format!("- {} ({age}, {source})", self.text),
        }
    }
}

/// All facts of a profile that was read with `verbose` and its latest interactions.
pub(crate) fn facts(profile: &ProfileBody, now: Timestamp) -> Vec<Fact> {
    let mut facts = Vec::new();
    customer::add(profile, now, &mut facts);
    statements::add(profile, &mut facts);
    feelings::add(profile, &mut facts);
    let interactions = profile.interactions.as_deref().unwrap_or_default();
    open::add(interactions, now, &mut facts);
    contacts::add(profile, interactions, now, &mut facts);
    facts
}
