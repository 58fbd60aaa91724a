//! A card: the facts that fit into a budget, as a text or as a list.
//!
//! The order of a card is that of the sections, not that in which [`choice`] takes the facts.

mod choice;
#[cfg(test)]
mod tests;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use acquaint_api::context::{ContextFact, ContextFormat};

use crate::calendar::Calendar;
use crate::facts::{Fact, Origin, Rank};
use crate::fence::fence;
use crate::section::Section;
use crate::tokens;

pub(crate) use choice::{choose, pin_what_is_open};

/// The usual number of bytes in a token.
const TOKEN_BYTES: usize = 4;
/// The tokens of the marks, and of the number of facts that were left out, at most.
const FRAME_TOKENS: usize = 42;
/// Sections in the list of what was left out, and the further tokens of this list.
const NAMED_SECTIONS_MAX: usize = 4;
const NAMED_SECTIONS_TOKENS: usize = 22;
/// The number of facts from which their source is named once for all.
const USUAL_FACTS_MIN: usize = 3;
/// The budget from which there is room for this source, and for that list.
const AMPLE_BUDGET_MIN: usize = 200;

/// The chosen facts.
pub(crate) struct Card {
    pub(crate) facts: Vec<Fact>,
    /// The number of other facts by section.
    pub(crate) left_out: BTreeMap<String, usize>,
}

/// The limits and the form of a card.
pub(crate) struct Room<'a> {
    pub(crate) budget: usize,
    pub(crate) format: ContextFormat,
    pub(crate) calendar: &'a Calendar,
    /// The sections that replace those of an earlier context.
    pub(crate) replaced: BTreeSet<Section>,
    /// The source that the lines of the text do not name.
    pub(crate) usual: Option<String>,
}

impl Room<'_> {
    /// Takes the source of most facts as the usual one, if naming it once saves tokens.
    pub(crate) fn set_usual_source(&mut self, facts: &[Fact]) {
        let mut counts: BTreeMap<&String, usize> = BTreeMap::new();
        for source in facts.iter().filter_map(|fact| fact.source.as_ref()) {
            *counts.entry(source).or_default() += 1;
        }
        let has_room = self.format == ContextFormat::Text && self.budget >= AMPLE_BUDGET_MIN;
        let most = counts.into_iter().max_by_key(|(_, count)| *count);
        self.usual = most
            .filter(|(_, count)| has_room && *count >= USUAL_FACTS_MIN)
            .map(|(source, _)| source.clone());
        self.check_usual_source(facts);
    }

    /// Gives up the usual source if a line without a name would seem to have it.
    pub(crate) fn check_usual_source(&mut self, facts: &[Fact]) {
        if facts.iter().any(|fact| fact.source.as_deref() != fact.named_source()) {
            self.usual = None;
        }
    }

    /// The tokens that are left for headings and facts.
    fn inside(&self) -> usize {
        let list = if self.budget >= AMPLE_BUDGET_MIN { NAMED_SECTIONS_TOKENS } else { 0 };
        let usual = self.usual_line().map_or(0, |line| tokens::of_line(&line));
        self.budget.saturating_sub(FRAME_TOKENS + list + usual)
    }

    fn usual_line(&self) -> Option<String> {
        self.usual.as_ref().map(|source| format!("source unless named: {source}"))
    }

    fn heading(&self, section: Section) -> String {
        let mark = if self.replaced.contains(&section) { " (replaced)" } else { "" };
        [section.as_str(), mark, ":"].concat()
    }

    /// The tokens that the first fact of a section adds.
    fn heading_tokens(&self, section: Section) -> usize {
        match self.format {
            ContextFormat::Text => tokens::of_line(&self.heading(section)),
            ContextFormat::Json => 0,
        }
    }

    /// The tokens of a fact with this text, if it can fit into `left`. Counting is the main cost of
    /// a card, and a word is at least one token.
    fn tokens(&self, fact: &Fact, text: &str, left: usize) -> Option<usize> {
        let words = 1 + text.bytes().filter(|byte| *byte == b' ').count();
        if words >= left {
            return None;
        }
        let line = match self.format {
            ContextFormat::Text => fact.line(text, self.calendar, self.usual.as_deref()),
            ContextFormat::Json => {
                serde_json::to_string(&self.json(fact, text)).unwrap_or_default()
            }
        };
        Some(tokens::of_line(&line)).filter(|tokens| *tokens <= left)
    }

    fn json(&self, fact: &Fact, text: &str) -> ContextFact {
        ContextFact {
            section: fact.shown_in().as_str().to_owned(),
            text: text.to_owned(),
            day: fact.time.as_deref().map(|time| self.calendar.day(time)),
            source: fact.source.clone(),
        }
    }
}

/// The order of the facts in a card. Results begin with the oldest, so replies follow questions.
fn place(fact: &Fact) -> impl Ord {
    let section = fact.shown_in();
    let found = fact.found.as_ref().filter(|_| matches!(section, Section::Topic | Section::Near));
    let in_thread = found.map(|found| (&found.thread, &found.time));
    // The line about a whole conversation stands before its words, not between them.
    let has_words = matches!(fact.origin, Origin::Words(_));
    let own = (Reverse(&fact.time), has_words, Reverse(fact.weight), &fact.text);
    (section, fact.rank != Rank::Headline, in_thread, own)
}

impl Card {
    /// The card as a text for a prompt.
    pub(crate) fn text(&self, room: &Room<'_>) -> String {
        let mut text = String::with_capacity(room.budget * TOKEN_BYTES);
        let mut section = None;
        for fact in &self.facts {
            if section.replace(fact.shown_in()) != Some(fact.shown_in()) {
                text += &room.heading(fact.shown_in());
                text.push('\n');
            }
            text += &fact.line(&fact.text, room.calendar, room.usual.as_deref());
            text.push('\n');
        }
        text.extend(room.usual_line().map(|line| line + "\n"));
        fence(&text) + &self.rest(room)
    }

    /// The sentence about what was left out. It has the sections if there are few.
    fn rest(&self, room: &Room<'_>) -> String {
        let parts = self.left_out.iter().map(|(section, count)| format!("{count} {section}"));
        match self.left_out.len() {
            0 => String::new(),
            1..=NAMED_SECTIONS_MAX if room.budget >= AMPLE_BUDGET_MIN => {
                format!("Left out: {}.\n", parts.collect::<Vec<_>>().join(", "))
            }
            _ => format!("Left out: {} facts.\n", self.left_out.values().sum::<usize>()),
        }
    }

    /// The card as a list.
    pub(crate) fn list(&self, room: &Room<'_>) -> Vec<ContextFact> {
        self.facts.iter().map(|fact| room.json(fact, &fact.text)).collect()
    }
}
