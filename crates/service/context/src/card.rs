//! Chooses the facts that fit into a budget.
//!
//! ```text
//! value of a fact = importance of its section × its own weight × 4 if it is about the topic
//! ```
//!
//! - The customer and the last message always have a place. A text that is too long is cut.
//! - With hits for a topic, what is open or to be avoided is next. The hits then get up to half of
//!   the budget, best first.
//! - All others follow by value per token. Those that do not fit are counted by section.
//! - A fact enters without its details, and then ends with `…`. They follow at a lower value.
//! - The order of the card is that of the sections, not of the values.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use acquaint_api::context::{ContextFact, ContextFormat};
use jiff::Timestamp;

use crate::ages::day;
use crate::facts::Fact;
use crate::fence::{clean, fence};
use crate::section::Section;
use crate::{tokens, topic};

/// The factor of facts about the topic.
const TOPIC_FACTOR: u64 = 4;
/// The weight from which an open matter precedes the hits. Old feedback does not.
const URGENT_WEIGHT_MIN: u64 = 25;
/// The tokens of the marks and of the list of what was left out, at most.
const FRAME_TOKENS: usize = 62;
/// Sections in the list of what was left out. Their names have up to three tokens.
const NAMED_SECTIONS_MAX: usize = 4;
/// The usual number of bytes in a token, for the order of the facts.
const TOKEN_BYTES: usize = 4;
/// The tokens that every fact is charged in addition, so that being short is not enough.
const FACT_TOKENS: usize = 40;
/// The value of a fact, divided by that of its details.
const DETAILS_DIVISOR: u64 = 6;
/// The number of facts from which their source is named once for all.
const USUAL_FACTS_MIN: usize = 3;
/// The budget from which there is room for this.
const USUAL_BUDGET_MIN: usize = 200;
/// The shortest text to which a fact is cut.
const CUT_CHARS_MIN: usize = 40;

/// The chosen facts.
pub(crate) struct Card {
    pub(crate) facts: Vec<Fact>,
    /// The number of other facts by section.
    pub(crate) left_out: BTreeMap<String, usize>,
    /// The source that the lines of the text do not name.
    usual: Option<String>,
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

    /// The tokens of a fact with this text, if it can fit into `left`. Counting is the main cost of
    /// a card, and a word is at least one token.
    fn tokens(&self, fact: &Fact, text: &str, usual: Option<&str>, left: usize) -> Option<usize> {
        if text.split(' ').count() >= left {
            return None;
        }
        let line = match self.format {
            ContextFormat::Text => fact.line(text, self.now, usual),
            ContextFormat::Json => serde_json::to_string(&json(fact, text)).unwrap_or_default(),
        };
        Some(tokens::of_line(&line)).filter(|tokens| *tokens <= left)
    }

    /// The tokens that the first fact of a section adds.
    fn heading_tokens(&self, section: Section) -> usize {
        match self.format {
            ContextFormat::Text => tokens::of_line(&self.heading(section)),
            ContextFormat::Json => 0,
        }
    }
}

/// The rounds in which facts are chosen.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Round {
    Required,
    Urgent,
    Hits,
    Rest,
}

/// A fact or its details, in the order in which they are chosen.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Offer<'a> {
    round: Round,
    value: Reverse<u64>,
    is_details: bool,
    section: Section,
    text: &'a str,
    index: usize,
}

fn offers<'a>(facts: &'a [Fact], topic: Option<&str>) -> Vec<Offer<'a>> {
    let relevant = topic.map(|topic| topic::relevant(topic, facts)).unwrap_or_default();
    let has_hits = facts.iter().any(|fact| fact.section == Section::Topic);
    let (mut offers, mut required) = (Vec::new(), BTreeSet::new());
    for (index, fact) in facts.iter().enumerate() {
        let (section, text) = (fact.section, fact.brief.as_ref().unwrap_or(&fact.text));
        let factor = if relevant.contains(&index) { TOPIC_FACTOR } else { 1 };
        let value = section.importance() * fact.weight * factor * 1_000
            / (text.len() / TOKEN_BYTES + FACT_TOKENS) as u64;
        let is_urgent = has_hits && fact.words.is_none() && fact.weight >= URGENT_WEIGHT_MIN;
        let (round, rank) = match section {
            _ if section.is_required() && required.insert(section) => (Round::Required, value),
            Section::Avoid | Section::Open if is_urgent => (Round::Urgent, value),
            Section::Topic => (Round::Hits, fact.weight),
            _ => (Round::Rest, value),
        };
        let own = Offer { round, value: Reverse(rank), is_details: false, section, text, index };
        if fact.brief.is_some() {
            let (value, text) = (Reverse(value / DETAILS_DIVISOR), &fact.text);
            offers.push(Offer { round: Round::Rest, value, is_details: true, text, ..own });
        }
        offers.push(own);
    }
    offers.sort_unstable();
    offers
}

/// The text of a chosen fact.
#[derive(Clone)]
struct Chosen {
    text: String,
    tokens: usize,
}

/// Whether a chosen hit has the words of a usual fact, or the other way round.
fn is_repeated(fact: &Fact, facts: &[Fact], chosen: &[Option<Chosen>]) -> bool {
    let Some(words) = &fact.words else { return false };
    facts.iter().zip(chosen).any(|(other, chosen)| {
        (other.section == Section::Topic) != (fact.section == Section::Topic)
            && other.time == fact.time
            && chosen.as_ref().is_some_and(|chosen| chosen.text.contains(words))
    })
}

/// The source of most facts, if naming it once saves tokens.
fn usual_source(facts: &[Fact], room: &Room<'_>) -> Option<String> {
    if facts.iter().any(|fact| fact.source.as_deref() != fact.named_source()) {
        return None;
    }
    let mut counts: BTreeMap<&String, usize> = BTreeMap::new();
    for source in facts.iter().filter_map(|fact| fact.source.as_ref()) {
        *counts.entry(source).or_default() += 1;
    }
    let (source, count) = counts.into_iter().max_by_key(|(_, count)| *count)?;
    let has_room = room.format == ContextFormat::Text && room.budget >= USUAL_BUDGET_MIN;
    (has_room && count >= USUAL_FACTS_MIN).then(|| source.clone())
}

fn usual_line(source: &str) -> String {
    format!("source unless named: {source}")
}

/// Chooses the facts that fit.
pub(crate) fn choose(facts: Vec<Fact>, room: &Room<'_>) -> Card {
    let usual = usual_source(&facts, room);
    let frame = FRAME_TOKENS + usual.as_ref().map_or(0, |one| tokens::of_line(&usual_line(one)));
    let mut left = room.budget.saturating_sub(frame);
    let mut left_for_hits = room.budget / 2;
    let mut chosen: Vec<Option<Chosen>> = vec![None; facts.len()];
    let (mut sections, mut repeated) = (BTreeSet::new(), BTreeSet::new());
    for offer in offers(&facts, room.topic) {
        let (fact, is_hit) = (&facts[offer.index], offer.section == Section::Topic);
        let share = if is_hit { left.min(left_for_hits) } else { left };
        let is_first = !sections.contains(&offer.section);
        let free = match &chosen[offer.index] {
            Some(brief) => share + brief.tokens,
            None if offer.is_details => continue,
            None if room.topic.is_some() && is_repeated(fact, &facts, &chosen) => {
                repeated.insert(offer.index);
                continue;
            }
            None if is_first => share.saturating_sub(room.heading_tokens(offer.section)),
            None => share,
        };
        let may_cut = offer.round == Round::Required || is_hit && is_first;
        let count = |text: &str| room.tokens(fact, text, usual.as_deref(), free);
        if let Some(fitting) = fitted(offer.text, may_cut, count) {
            let rest = free - fitting.tokens;
            left = left - share + rest;
            if is_hit {
                left_for_hits = left_for_hits - share + rest;
            }
            sections.insert(offer.section);
            chosen[offer.index] = Some(fitting);
        }
    }
    let mut card = Card { facts: Vec::new(), left_out: BTreeMap::new(), usual };
    for (index, (fact, chosen)) in facts.into_iter().zip(chosen).enumerate() {
        match chosen {
            Some(Chosen { text, .. }) => card.facts.push(Fact { text, ..fact }),
            None if repeated.contains(&index) => {}
            None => *card.left_out.entry(fact.section.as_str().to_owned()).or_default() += 1,
        }
    }
    card.facts.sort_by(|a, b| place(a).cmp(&place(b)));
    card
}

/// A text or its start, if `count` gives its tokens.
fn fitted(text: &str, may_cut: bool, count: impl Fn(&str) -> Option<usize>) -> Option<Chosen> {
    let (mut text, mut tokens) = (text.to_owned(), count(text));
    while tokens.is_none() && may_cut && text.chars().count() > CUT_CHARS_MIN {
        text = clean(&text, text.chars().count() * 2 / 3);
        tokens = count(&text);
    }
    Some(Chosen { text, tokens: tokens? })
}

/// The order of the facts in a card. Hits have the oldest first, so a reply follows its question.
fn place(fact: &Fact) -> impl Ord {
    let of_hit = fact.time.as_ref().filter(|_| fact.section == Section::Topic);
    (fact.section, of_hit, Reverse(&fact.time), Reverse(fact.weight), &fact.text)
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
            text += &fact.line(&fact.text, room.now, self.usual.as_deref());
            text.push('\n');
        }
        text.extend(self.usual.as_ref().map(|source| usual_line(source) + "\n"));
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
        self.facts.iter().map(|fact| json(fact, &fact.text)).collect()
    }
}

fn json(fact: &Fact, text: &str) -> ContextFact {
    ContextFact {
        section: fact.section.as_str().to_owned(),
        text: text.to_owned(),
        day: fact.time.as_deref().map(|time| day(time).to_owned()),
        source: fact.source.clone(),
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use proptest::prelude::*;

    use super::*;

    fn any_fact() -> impl Strategy<Value = Fact> {
        let source = prop::option::of("web|[a-z]{1,12}");
        (0..Section::ALL.len() + 4, "\\PC{1,400}", 1_u64..100, source).prop_map(
            |(section, text, weight, source)| Fact {
                section: Section::ALL.get(section).copied().unwrap_or(Section::Topic),
                text: clean(&text, 1_200),
                brief: (weight % 2 == 0).then(|| clean(&text, 60)),
                time: source.as_ref().map(|_| "2026-01-02T00:00:00Z".to_owned()),
                source,
                weight,
                subject: None,
                words: None,
            },
        )
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(1_000))]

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
            let hits = card.facts.iter().filter(|fact| fact.section == Section::Topic);
            let lines = hits.map(|hit| hit.line(&hit.text, now, card.usual.as_deref()));
            prop_assert!(lines.map(|line| tokens::of_line(&line)).sum::<usize>() <= budget / 2);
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
