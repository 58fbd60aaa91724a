//! A fact: one line of a card.

use acquaint_api::story::Side;

use crate::calendar::Calendar;
use crate::fence::clean;
use crate::section::Section;

/// The time and the text by which one fact names another.
pub(crate) type Key = (Option<String>, String);

/// A fact about a customer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Fact {
    pub(crate) section: Section,
    /// The fact, in one line of clean text.
    pub(crate) text: String,
    /// Its first text, if a search has changed that. Other facts still need it by this one.
    pub(crate) former: Option<String>,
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
    /// The messages that it stands for.
    pub(crate) origin: Origin,
    /// The fact without which it would mislead, such as the reply to a question.
    pub(crate) needs: Option<Key>,
    /// Its claim to a place before any value counts.
    pub(crate) rank: Rank,
    /// Its place among the results of a search.
    pub(crate) found: Option<Found>,
}

/// The messages behind a fact. A hit of a search does not repeat them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// None, or too many to matter.
    None,
    /// The message at the time of the fact that has these words.
    Words(String),
    /// The message at the time of the fact that has this event.
    Event(String),
    /// The steps of the order with this place in the story.
    Order(usize),
    /// The steps of the matter with this place in the story.
    Matter(usize),
}

/// The claim of a fact to a place, strongest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Rank {
    /// It has a place even if its text must be cut.
    Required,
    /// The card without the topic has it as open, or to be avoided.
    Pinned,
    /// It says what a search has found.
    Headline,
    /// It competes with the others.
    Usual,
}

/// A fact as a result of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Found {
    /// The section in which it then stands.
    pub(crate) section: Section,
    /// The best results get a place first.
    pub(crate) weight: u64,
    /// The numbers of the matches that it shows.
    pub(crate) matches: Vec<u64>,
    /// The time and the number of its thread. The lines of a thread stand together.
    pub(crate) thread: (String, usize),
    /// Its time in the thread.
    pub(crate) time: String,
}

impl Fact {
    pub(crate) fn new(section: Section, text: impl Into<String>) -> Self {
        Self {
            section,
            text: text.into(),
            former: None,
            brief: None,
            time: None,
            source: None,
            weight: 100,
            subject: None,
            origin: Origin::None,
            needs: None,
            rank: Rank::Usual,
            found: None,
        }
    }

    pub(super) fn of(self, time: &str, source: &str) -> Self {
        let source = (!source.is_empty()).then(|| source.to_owned());
        Self { time: Some(time.to_owned()), source, ..self }
    }

    pub(super) fn saying(self, words: &str) -> Self {
        Self { origin: Origin::Words(clean(words, words.len()).replace('"', "'")), ..self }
    }

    pub(crate) fn weighing(self, weight: u64) -> Self {
        Self { weight: weight.max(1), ..self }
    }

    pub(crate) fn key(&self) -> Key {
        (self.time.clone(), self.first_text().to_owned())
    }

    pub(crate) fn has_key(&self, (time, text): &Key) -> bool {
        self.time == *time && self.first_text() == text
    }

    fn first_text(&self) -> &str {
        self.former.as_ref().unwrap_or(&self.text)
    }

    /// Replaces both texts, and keeps the key.
    pub(crate) fn reword(&mut self, text: String, brief: Option<String>) {
        let before = std::mem::replace(&mut self.text, text);
        self.former.get_or_insert(before);
        self.brief = brief;
    }

    /// The text with which it enters a card.
    pub(crate) fn essentials(&self) -> &str {
        self.brief.as_ref().unwrap_or(&self.text)
    }

    /// The section in which a card shows it.
    pub(crate) fn shown_in(&self) -> Section {
        self.found.as_ref().map_or(self.section, |found| found.section)
    }

    /// The source, unless it is that of a node without keys.
    pub(crate) fn named_source(&self) -> Option<&str> {
        self.source.as_deref().filter(|source| *source != "anonymous")
    }

    /// The line of a card with one of its two texts. The usual source is not named.
    pub(crate) fn line(&self, text: &str, calendar: &Calendar, usual: Option<&str>) -> String {
        // Words can say "tomorrow", so they have their date.
        let has_words = matches!(self.origin, Origin::Words(_) | Origin::Matter(_))
            || self.found.is_some()
            || self.text.contains('"');
        let age = self.time.as_ref().map(|time| match has_words {
            true => calendar.date(time),
            false => calendar.age(time),
        });
        // `concat` allocates once, whereas `format!` would grow the line part by part.
        match (age, self.named_source().filter(|source| Some(*source) != usual)) {
            (None, _) => ["- ", text].concat(),
            (Some(age), None) => ["- ", text, " (", &age, ")"].concat(),
            (Some(age), Some(source)) => ["- ", text, " (", &age, ", ", source, ")"].concat(),
        }
    }
}

/// Makes each text of the customer need its reply. The turns have the latest first.
pub(super) fn keep_replies(turns: impl IntoIterator<Item = (Side, Fact)>) -> Vec<Fact> {
    let (mut facts, mut reply) = (Vec::new(), None);
    for (side, mut fact) in turns {
        match side {
            Side::Customer => fact.needs.clone_from(&reply),
            Side::Agent => reply = Some(fact.key()),
            // The reply of an employee goes before that of a bot.
            Side::Bot => reply = reply.or_else(|| Some(fact.key())),
            Side::Unknown => {}
        }
        facts.push(fact);
    }
    facts
}
