//! The facts of a profile, each a line of a card.

mod accounts;
mod contacts;
mod customer;
mod events;
mod feelings;
mod hits;
mod line;
mod matters;
mod measures;
mod opt_outs;
mod orders;
mod statements;
mod words;

use acquaint_api::profiles::ProfileBody;
use jiff::Timestamp;

use crate::ages::{age, day};
use crate::fence::clean;
use crate::section::Section;

pub(crate) use customer::claimants;
pub use customer::name;
pub(crate) use hits::{about, passage_fact};
pub(crate) use words::{counted, trait_value, value_text};
use words::{named_channel, words_of};

/// A fact about a customer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Fact {
    pub(crate) section: Section,
    /// The fact, in one line of clean text.
    pub(crate) text: String,
    /// The same without details, if it has any.
    pub(crate) brief: Option<String>,
    /// The time of the fact, RFC 3339.
    pub(crate) time: Option<String>,
    /// The key or import that sent it.
    pub(crate) source: Option<String>,
    /// The importance within its section, in percent.
    pub(crate) weight: u64,
    /// The subject of its ticket. A topic finds the fact by it, too.
    pub(crate) subject: Option<String>,
    /// The words of its message, if it stands for one.
    pub(crate) words: Option<String>,
}

impl Fact {
    pub(crate) fn new(section: Section, text: impl Into<String>) -> Self {
        Self {
            section,
            text: text.into(),
            brief: None,
            time: None,
            source: None,
            weight: 100,
            subject: None,
            words: None,
        }
    }

    fn of(self, time: &str, source: &str) -> Self {
        let source = (!source.is_empty()).then(|| source.to_owned());
        Self { time: Some(time.to_owned()), source, ..self }
    }

    fn saying(self, words: Option<&String>) -> Self {
        Self { words: words.map(|words| clean(words, words.len()).replace('"', "'")), ..self }
    }

    fn weighing(self, weight: u64) -> Self {
        Self { weight: weight.max(1), ..self }
    }

    /// The source, unless it is that of a node without keys.
    pub(crate) fn named_source(&self) -> Option<&str> {
        self.source.as_deref().filter(|source| *source != "anonymous")
    }

    /// The line of a card with one of its two texts. The usual source is not named.
    pub(crate) fn line(&self, text: &str, now: Timestamp, usual: Option<&str>) -> String {
        let age = self.time.as_ref().map(|time| match self.section {
            Section::Topic => day(time).to_owned(),
            _ => age(now, time),
        });
        match (age, self.named_source().filter(|source| Some(*source) != usual)) {
            (None, _) => format!("- {text}"),
            (Some(age), None) => format!("- {text} ({age})"),
            (Some(age), Some(source)) => format!("- {text} ({age}, {source})"),
        }
    }
}

/// All facts of a profile that was read with `verbose` and its story.
pub(crate) fn facts(profile: &ProfileBody, now: Timestamp) -> Vec<Fact> {
    let mut facts = Vec::new();
    customer::add(profile, now, &mut facts);
    accounts::add(profile, now, &mut facts);
    statements::add(profile, &mut facts);
    feelings::add(profile, now, &mut facts);
    facts.extend(measures::fact(profile));
    facts.extend(measures::computed(profile));
    if let Some(story) = &profile.story {
        opt_outs::add(story, &mut facts);
        matters::add(&story.matters, now, &mut facts);
        orders::add(&story.orders, now, &mut facts);
        contacts::add(&story.conversations, now, &mut facts);
        events::add(profile, &story.events, now, &mut facts);
    }
    facts
}
