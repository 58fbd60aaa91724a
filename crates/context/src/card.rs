//! Chooses the facts that fit into a budget.
//!
//! ```text
//! value of a fact = importance of its section × its own weight × 4 if it is about the topic
//! ```
//!
//! - The customer and the last message always have a place. A text that is too long is cut.
//! - All others follow by value per token. Those that do not fit are counted by section.
//! - The order of the card is that of the sections, not of the values.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use acquaint_api::context::{ContextFact, ContextFormat};
use jiff::Timestamp;

use crate::ages::day;
use crate::facts::Fact;
use crate::fence::{clean, fence};
use crate::section::Section;
use crate::tokens;

/// The factor of facts about the topic.
const TOPIC_FACTOR: u64 = 4;
/// The shortest word of a topic that counts, and the letters that are compared. `shoes` is then
/// also found in `shoe size`.
const TOPIC_CHARS: usize = 4;
/// The tokens of the marks and of the list of what was left out, at most.
const FRAME_TOKENS: usize = 62;
/// Sections in the list of what was left out. Their names have up to three tokens.
const NAMED_SECTIONS_MAX: usize = 4;
/// The usual number of bytes in a token, for the order of the facts.
const TOKEN_BYTES: usize = 4;
/// The shortest text to which a fact is cut.
const CUT_CHARS_MIN: usize = 40;

/// The chosen facts.
pub(crate) struct Card {
    pub(crate) facts: Vec<Fact>,
    /// The number of other facts by section.
    pub(crate) left_out: BTreeMap<String, usize>,
}

/// The limits of a card.
pub(crate) struct Room<'a> {
    pub(crate) budget: usize,
    pub(crate) topic: Option<&'a str>,
    pub(crate) format: ContextFormat,
    pub(crate) now: Timestamp,
    /// The sections that replace those of an earlier context.
    pub(crate) replaced: BTreeSet<Section>,
}

impl Room<'_> {
    fn heading(&self, section: Section) -> String {
        let mark = if self.replaced.contains(&section) { " (replaced)" } else { "" };
        format!("{}{mark}:", section.as_str())
    }

    /// The tokens of a fact, with the heading of its section if it is the first one.
    fn tokens(&self, fact: &Fact, is_first: bool) -> usize {
        match self.format {
            ContextFormat::Text => {
                let heading =
                    if is_first { tokens::of_line(&self.heading(fact.section)) } else { 0 };
                heading + tokens::of_line(&fact.line(self.now))
            }
            ContextFormat::Json => {
                tokens::of_line(&serde_json::to_string(&json(fact)).unwrap_or_default())
            }
        }
    }
}

/// Chooses the facts that fit.
pub(crate) fn choose(facts: Vec<Fact>, room: &Room<'_>) -> Card {
    let topic = room.topic.map(topic_words).unwrap_or_default();
    let value = |fact: &Fact| {
        let factor = if is_about(fact, &topic) { TOPIC_FACTOR } else { 1 };
        let value = fact.section.importance() * fact.weight * factor;
        value * 1_000 / (fact.text.len() / TOKEN_BYTES + 8) as u64
    };
    let mut required = BTreeSet::new();
    let mut ranked: Vec<(bool, u64, Fact)> = Vec::with_capacity(facts.len());
    for fact in facts {
        let is_required = fact.section.is_required() && required.insert(fact.section);
        ranked.push((is_required, value(&fact), fact));
    }
    ranked.sort_by(|a, b| rank(a).cmp(&rank(b)));

    let mut left = room.budget.saturating_sub(FRAME_TOKENS);
    let (mut chosen, mut sections) = (Vec::new(), BTreeSet::new());
    let mut left_out: BTreeMap<String, usize> = BTreeMap::new();
    for (is_required, _, mut fact) in ranked {
        let is_first = !sections.contains(&fact.section);
        let mut tokens = room.tokens(&fact, is_first);
        while tokens > left && is_required && fact.text.chars().count() > CUT_CHARS_MIN {
            fact.text = clean(&fact.text, fact.text.chars().count() * 2 / 3);
            tokens = room.tokens(&fact, is_first);
        }
        if tokens > left {
            *left_out.entry(fact.section.as_str().to_owned()).or_default() += 1;
            continue;
        }
        left -= tokens;
        sections.insert(fact.section);
        chosen.push(fact);
    }
    chosen.sort_by(|a, b| place(a).cmp(&place(b)));
    Card { facts: chosen, left_out }
}

/// The order in which facts are chosen: required ones first, then by value.
fn rank((is_required, value, fact): &(bool, u64, Fact)) -> impl Ord {
    (Reverse(*is_required), Reverse(*value), fact.section, &fact.text)
}

/// The order of the facts in a card.
fn place(fact: &Fact) -> impl Ord {
    (fact.section, Reverse(&fact.time), Reverse(fact.weight), &fact.text)
}

impl Card {
    /// The card as a text for a prompt.
    pub(crate) fn text(&self, room: &Room<'_>) -> String {
        let mut text = String::new();
        let mut section = None;
        for fact in &self.facts {
            if section != Some(fact.section) {
                section = Some(fact.section);
                text += &room.heading(fact.section);
                text.push('\n');
            }
            text += &fact.line(room.now);
            text.push('\n');
        }
        fence(&text) + &self.rest()
    }

    /// The sentence about what was left out. It has the sections if there are few.
    fn rest(&self) -> String {
        let parts = self.left_out.iter().map(|(section, count)| format!("{count} {section}"));
        match self.left_out.len() {
            0 => String::new(),
            1..=NAMED_SECTIONS_MAX => {
                format!("Left out: {}.\n", parts.collect::<Vec<_>>().join(", "))
            }
            _ => format!("Left out: {} facts.\n", self.left_out.values().sum::<usize>()),
        }
    }

    /// The card as a list.
    pub(crate) fn list(&self) -> Vec<ContextFact> {
        self.facts.iter().map(json).collect()
    }
}

fn json(fact: &Fact) -> ContextFact {
    ContextFact {
        section: fact.section.as_str().to_owned(),
        text: fact.text.clone(),
        day: fact.time.as_deref().map(|time| day(time).to_owned()),
        source: fact.source.clone(),
    }
}

fn topic_words(topic: &str) -> Vec<String> {
    let words = topic.split(|letter: char| !letter.is_alphanumeric());
    let starts = words.map(|word| word.to_lowercase().chars().take(TOPIC_CHARS).collect());
    starts.filter(|start: &String| start.chars().count() == TOPIC_CHARS).collect()
}

fn is_about(fact: &Fact, topic: &[String]) -> bool {
    if topic.is_empty() {
        return false;
    }
    let text = fact.text.to_lowercase();
    topic.iter().any(|word| text.contains(word.as_str()))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use proptest::prelude::*;

    use super::*;

    fn any_fact() -> impl Strategy<Value = Fact> {
        let source = prop::option::of("[a-z]{1,12}");
        (0..Section::ALL.len(), "\\PC{1,400}", 1_u64..100, source).prop_map(
            |(section, text, weight, source)| Fact {
                section: Section::ALL[section],
                text: clean(&text, 1_200),
                time: source.as_ref().map(|_| "2026-01-02T00:00:00Z".to_owned()),
                source,
                weight,
            },
        )
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(10_000))]

        #[test]
        fn a_card_is_never_larger_than_its_budget(
            facts in prop::collection::vec(any_fact(), 0..40),
            budget in 100_usize..4_000,
            seed in any::<u64>(),
        ) {
            let now = "2026-02-01T00:00:00Z".parse().unwrap();
            let replaced = Section::ALL.into_iter().take(seed as usize % 12).collect();
            let (topic, format) = (Some("shoe size"), ContextFormat::Text);
            let room = Room { budget, topic, format, now, replaced };
            let card = choose(facts.clone(), &room);
            let text = card.text(&room);
            prop_assert_eq!(tokens::count(&text), tokens::of_lines(&text));
            prop_assert!(tokens::count(&text) <= budget, "{} > {budget}\n{text}", tokens::count(&text));
            let left_out: usize = card.left_out.values().sum();
            prop_assert_eq!(card.facts.len() + left_out, facts.len());

            // The order of the facts has no effect.
            let mut others = facts;
            let length = others.len().max(1);
            others.rotate_left(seed as usize % length);
            let is_unique = |facts: &[Fact]| {
                facts.iter().filter(|fact| fact.section.is_required()).count() <= 1
            };
            if is_unique(&others) {
                prop_assert_eq!(choose(others, &room).text(&room), text);
            }
        }
    }
}
