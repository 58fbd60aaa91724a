//! Chooses the facts that fit into a budget.
//!
//! ```text
//! value of a fact = importance of its section × its own weight × 4 if it is about the topic
//! ```
//!
//! - The customer, today and the last message always have a place. A text that is too long is cut.
//! - With a topic, what a card without it shows as open is next. The results of the search then get
//!   their share of the budget, best first.
//! - All others follow by value per token. Those that do not fit are counted by section.
//! - A fact enters together with the one that it needs, or not at all.
//! - It enters without its details, and then ends with `…`. They follow at a lower value, and long
//!   ones only after all other facts.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::{Card, Room, TOKEN_BYTES, place};
use crate::facts::{Fact, Rank};
use crate::fence::clean;
use crate::section::Section;

/// The factor of facts about the topic.
const TOPIC_FACTOR: u64 = 4;
/// The share of the budget that the results of a search get before the other facts, in percent.
const RESULTS_SHARE: usize = 60;
/// The tokens that every fact is charged in addition, so that being short is not enough.
const FACT_TOKENS: usize = 40;
/// The value of a fact, divided by that of its details.
const DETAILS_DIVISOR: u64 = 6;
/// The bytes from which details are long.
const LONG_DETAILS_BYTES: usize = 240;
/// The shortest text to which a fact is cut.
const CUT_CHARS_MIN: usize = 40;

/// The rounds in which facts are chosen.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Round {
    Ranked(Rank),
    Results,
    Rest,
    LongDetails,
}

/// A fact or its details, in the order in which they are chosen.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Offer<'a> {
    round: Round,
    value: Reverse<u64>,
    is_details: bool,
    section: Section,
    text: &'a str,
    time: Reverse<Option<&'a String>>,
    index: usize,
}

fn offers<'a>(facts: &'a [Fact], relevant: &BTreeSet<usize>) -> Vec<Offer<'a>> {
    let (mut offers, mut required) = (Vec::with_capacity(facts.len()), BTreeSet::new());
    for (index, fact) in facts.iter().enumerate() {
        let (section, text, time) = (fact.section, fact.essentials(), Reverse(fact.time.as_ref()));
        let plain = section.importance() * fact.weight * 1_000
            / (text.len() / TOKEN_BYTES + FACT_TOKENS) as u64;
        let value = plain * if relevant.contains(&index) { TOPIC_FACTOR } else { 1 };
        let own = Offer {
            round: Round::Rest,
            value: Reverse(value),
            is_details: false,
            section,
            text,
            time,
            index,
        };
        let is_first = section.is_required() && required.insert(section);
        match if is_first { Rank::Required } else { fact.rank } {
            Rank::Usual if fact.weight == 0 => {}
            Rank::Usual => offers.push(own),
            rank => offers.push(Offer { round: Round::Ranked(rank), value: Reverse(plain), ..own }),
        }
        if let Some(found) = &fact.found {
            offers.push(Offer { round: Round::Results, value: Reverse(found.weight), ..own });
        }
        if fact.brief.is_some() {
            let round = match fact.rank {
                Rank::Required | Rank::Headline => Round::Ranked(Rank::Headline),
                _ if fact.text.len() > text.len() + LONG_DETAILS_BYTES => Round::LongDetails,
                _ => Round::Rest,
            };
            let value = Reverse(value / DETAILS_DIVISOR);
            offers.push(Offer { round, value, is_details: true, text: &fact.text, ..own });
        }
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

/// A choice in progress.
struct Choice<'a> {
    facts: &'a [Fact],
    room: &'a Room<'a>,
    chosen: Vec<Option<Chosen>>,
    sections: BTreeSet<Section>,
    left: usize,
}

impl<'a> Choice<'a> {
    fn of(facts: &'a [Fact], relevant: &BTreeSet<usize>, room: &'a Room<'a>) -> Self {
        let (chosen, sections) = (vec![None; facts.len()], BTreeSet::new());
        let mut choice = Self { facts, room, chosen, sections, left: room.inside() };
        let share = room.budget * RESULTS_SHARE / 100;
        let mut left_for_results = share;
        for offer in offers(facts, relevant) {
            let left = choice.left;
            match offer.round {
                _ if offer.is_details => choice.add_details(offer.index),
                Round::Ranked(rank) => choice.add(&[offer.index], left, rank == Rank::Required),
                Round::Results => {
                    let is_best = left_for_results == share;
                    choice.add_with_needs(offer.index, left.min(left_for_results), is_best);
                    left_for_results -= left - choice.left;
                }
                Round::Rest | Round::LongDetails => choice.add_with_needs(offer.index, left, false),
            }
        }
        choice
    }

    fn add_with_needs(&mut self, index: usize, tokens_max: usize, may_cut: bool) {
        let (mut together, mut last) = (vec![index], &self.facts[index]);
        while let Some(key) = &last.needs {
            let needed = self.facts.iter().position(|other| other.has_key(key));
            let Some(needed) = needed.filter(|needed| !together.contains(needed)) else { break };
            together.push(needed);
            last = &self.facts[needed];
        }
        self.add(&together, tokens_max, may_cut);
    }

    /// Adds all of these facts that the card lacks, or none.
    fn add(&mut self, together: &[usize], tokens_max: usize, may_cut: bool) {
        let lacking =
            Vec::from_iter(together.iter().filter(|index| self.chosen[**index].is_none()));
        // The card mostly has the section already, and an empty set allocates nothing.
        let sections = lacking.iter().map(|index| self.facts[**index].shown_in());
        let sections = BTreeSet::from_iter(sections.filter(|one| !self.sections.contains(one)));
        let headings = sections.iter().map(|one| self.room.heading_tokens(*one));
        let Some(mut free) = tokens_max.checked_sub(headings.sum()) else { return };
        let mut texts = Vec::new();
        for index in &lacking {
            let fact = &self.facts[**index];
            // Texts that are cut share the room equally.
            let share = if may_cut { free / (lacking.len() - texts.len()) } else { free };
            let count = |text: &str| self.room.tokens(fact, text, share);
            let Some(chosen) = fitted(fact.essentials(), may_cut, count) else { return };
            free -= chosen.tokens;
            texts.push(chosen);
        }
        self.left -= tokens_max - free;
        self.sections.extend(sections);
        for (index, chosen) in lacking.into_iter().zip(texts) {
            self.chosen[*index] = Some(chosen);
        }
    }

    fn add_details(&mut self, index: usize) {
        let (fact, Some(brief)) = (&self.facts[index], &mut self.chosen[index]) else { return };
        let free = self.left + brief.tokens;
        if let Some(tokens) = self.room.tokens(fact, &fact.text, free) {
            self.left = free - tokens;
            *brief = Chosen { text: fact.text.clone(), tokens };
        }
    }
}

/// A text or its start, if `count` gives its tokens.
fn fitted(text: &str, may_cut: bool, count: impl Fn(&str) -> Option<usize>) -> Option<Chosen> {
    let (mut chars, mut tokens, mut text) = (text.chars().count(), count(text), Cow::from(text));
    while tokens.is_none() && may_cut && chars > CUT_CHARS_MIN {
        chars = chars * 2 / 3;
        text = clean(&text, chars).into();
        tokens = count(&text);
    }
    tokens.map(|tokens| Chosen { text: text.into_owned(), tokens })
}

/// Secures the place of all that a card of these facts shows as open, or to be avoided.
pub(crate) fn pin_what_is_open(facts: &mut [Fact], room: &Room<'_>) {
    let chosen = Choice::of(facts, &BTreeSet::new(), room).chosen;
    for (fact, chosen) in facts.iter_mut().zip(chosen) {
        if chosen.is_some() && matches!(fact.section, Section::Avoid | Section::Open) {
            fact.rank = Rank::Pinned;
        }
    }
}

/// Chooses the facts that fit. `relevant` has the places of those that are about the topic.
pub(crate) fn choose(facts: Vec<Fact>, relevant: &BTreeSet<usize>, room: &Room<'_>) -> Card {
    let chosen = Choice::of(&facts, relevant, room).chosen;
    let mut card = Card { facts: Vec::with_capacity(facts.len()), left_out: BTreeMap::new() };
    for (fact, chosen) in facts.into_iter().zip(chosen) {
        match chosen {
            Some(Chosen { text, .. }) => card.facts.push(Fact { text, ..fact }),
            None => *card.left_out.entry(fact.shown_in().as_str().to_owned()).or_default() += 1,
        }
    }
    card.facts.sort_by(|a, b| place(a).cmp(&place(b)));
    card
}
