//! Merges the results of a search with the usual facts, so that nothing stands twice.
//!
//! - A passage that a usual fact stands for marks this fact. An order or a matter so comes with its
//!   present state. The fact moves to the topic, unless its own section says what holds now.
//! - The words of the customer need their reply, and another event needs its outcome.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_api::profiles::{HitBody, PassageBody, ProfileBody, TimelinePage, TraitChangeBody};
use acquaint_api::story::{MatterBody, OrderBody, Side};
use acquaint_profile::FactEvent;
use acquaint_recall::asks_for_earlier;

use super::{Relevance, Subject};
use crate::calendar::Calendar;
use crate::facts::{
    Fact, Found, Origin, PRODUCTS_MAX, change_line, order_fact, passage_fact, trait_value, words_of,
};
use crate::section::Section;

/// The score below which a partial match is worth less than the usual facts.
const SCORE_MIN: u32 = 25;
/// The least score of a match, and what puts it before all that is no match.
const MATCH_SCORE_MIN: u32 = 60;
const MATCH_BONUS: u64 = 100;
/// The weight of a match among the usual facts, if the share of the results has no room for it.
const MATCH_WEIGHT: u64 = 15;
/// The weight of a usual fact that has a whole wording, and stands for no single message.
const ANSWER_WEIGHT: u64 = 300;
/// The weight of what follows a hit in percent of its own, nearest first, and that of the rest.
const FOLLOWING_SHARES: [u64; 3] = [75, 65, 45];
const OTHER_SHARE: u64 = 40;
/// The share of a change of a trait that the topic does not name: less than that of two replies.
const UNNAMED_SHARE: u64 = 64;
/// The event of the messages whose content the profile and the changes have.
pub(super) const IDENTIFY: &str = "identify";

/// Adds the results to the facts, and returns the places of the usual ones about the topic.
pub(crate) fn merge(
    facts: &mut Vec<Fact>,
    found: &TimelinePage,
    subject: &Subject<'_>,
    profile: &ProfileBody,
    calendar: &Calendar,
) -> BTreeSet<usize> {
    let mut relevance = subject.topic.map(|topic| Relevance::of(topic, facts)).unwrap_or_default();
    // A fact from another time says nothing about a period.
    if !subject.period.is_unbounded() {
        relevance.some_words.clear();
    }
    let mut results =
        Results { facts, profile, calendar, places: BTreeMap::new(), threads: BTreeMap::new() };
    let numbers = found.tally.as_ref().map_or(&[][..], |tally| &tally.of_hits);
    let hits = found.hits.iter().enumerate().filter(|(_, hit)| hit.passage.event != IDENTIFY);
    let has_matches = hits.clone().any(|(place, _)| place < numbers.len());
    for (place, hit) in hits {
        match numbers.get(place) {
            Some(number) => results.add(hit, Some(*number), Section::Topic),
            None if hit.score < SCORE_MIN => {}
            None => {
                results.add(hit, None, if has_matches { Section::Near } else { Section::Topic })
            }
        }
    }
    results.order_threads();
    for place in &relevance.some_words {
        let fact = &mut facts[*place];
        // Only the subject of another member's matter is known, so it seldom has all words.
        let is_answer = relevance.all_words.contains(place) || fact.section == Section::Account;
        if is_answer && fact.origin == Origin::None && fact.section.keeps_its_facts() {
            fact.found.get_or_insert(alone(fact.section, ANSWER_WEIGHT));
        }
    }
    if !has_matches {
        mark_steps(facts, subject, &relevance.all_words, calendar);
    }
    for change in changes(subject.topic, &found.changes, profile, calendar) {
        let is_its_value = |fact: &&mut Fact| {
            let rest = change.text.strip_prefix(&fact.text);
            fact.section == Section::Traits && rest.is_some_and(|rest| rest.starts_with(" (since "))
        };
        match facts.iter_mut().find(is_its_value) {
            Some(fact) => *fact = Fact { section: fact.section, weight: fact.weight, ..change },
            None => facts.push(change),
        }
    }
    relevance.some_words
}

/// Marks the facts of the story that fit. No search reads the steps that name no customer, such as
/// a parcel under the id of its order, and a card must not deny what it shows.
fn mark_steps(
    facts: &mut [Fact],
    subject: &Subject<'_>,
    with_words: &BTreeSet<usize>,
    calendar: &Calendar,
) {
    for (place, fact) in facts.iter_mut().enumerate() {
        let has_words = subject.topic.is_none() || with_words.contains(&place);
        let is_in_period = fact.time.as_ref().is_some_and(|time| subject.covers(time, calendar));
        if fact.origin != Origin::None && has_words && is_in_period {
            fact.found.get_or_insert(alone(fact.section, ANSWER_WEIGHT));
        }
    }
}

/// A result that is in no thread.
fn alone(section: Section, weight: u64) -> Found {
    Found { section, weight, matches: Vec::new(), thread: Default::default(), time: String::new() }
}

/// The facts while the hits are added, best first.
struct Results<'a> {
    facts: &'a mut Vec<Fact>,
    profile: &'a ProfileBody,
    calendar: &'a Calendar,
    /// The fact of each passage, by its time and its message id.
    places: BTreeMap<(&'a str, &'a str), usize>,
    /// The number of each conversation with an id.
    threads: BTreeMap<&'a str, usize>,
}

impl<'a> Results<'a> {
    fn add(&mut self, hit: &'a HitBody, number: Option<u64>, section: Section) {
        let score =
            u64::from(if number.is_some() { hit.score.max(MATCH_SCORE_MIN) } else { hit.score });
        let own = self.place_of(&hit.passage);
        let thread = match (&self.facts[own].found, &hit.passage.conversation) {
            (Some(found), _) => found.thread.1,
            (None, Some(id)) => *self.threads.entry(id).or_insert(own),
            (None, None) => own,
        };
        let bonus = if number.is_some() { MATCH_BONUS } else { 0 };
        let found = self.mark(&hit.passage, section, thread, score + bonus);
        found.matches.extend(number);
        if number.is_some() {
            self.facts[own].weight = self.facts[own].weight.max(MATCH_WEIGHT);
        }
        let (mut shares, mut others) = (FOLLOWING_SHARES.into_iter(), Vec::from_iter(&hit.related));
        // The other side has the answer, however often this one has asked.
        others.sort_by_key(|one| {
            one.speaker == hit.passage.speaker || one.speaker == Some(Side::Bot)
        });
        others.retain(|one| !has_lost_its_reply(one, hit));
        for related in &others {
            let share = (related.time >= hit.passage.time).then(|| shares.next()).flatten();
            self.mark(related, section, thread, score * share.unwrap_or(OTHER_SHARE) / 100);
        }
        for passage in others.into_iter().chain([&hit.passage]) {
            let Some(needed) = needed_by(passage, hit) else { continue };
            let (place, needed) = (self.place_of(passage), self.place_of(needed));
            if place != needed && self.facts[place].section != Section::Open {
                self.facts[place].needs = Some(self.facts[needed].key());
            }
        }
    }

    /// Makes the fact of a passage a result. An earlier mark keeps its section and its thread.
    fn mark(
        &mut self,
        passage: &'a PassageBody,
        section: Section,
        thread: usize,
        weight: u64,
    ) -> &mut Found {
        let place = self.place_of(passage);
        let fact = &mut self.facts[place];
        let section = if fact.section.keeps_its_facts() { fact.section } else { section };
        let found = fact.found.get_or_insert_with(|| Found {
            thread: (String::new(), thread),
            time: passage.time.clone(),
            ..alone(section, 0)
        });
        found.weight = found.weight.max(weight);
        if passage.time < found.time {
            found.time.clone_from(&passage.time);
        }
        found
    }

    /// Gives each thread the time of its first result.
    fn order_threads(&mut self) {
        let mut starts: BTreeMap<usize, String> = BTreeMap::new();
        for found in self.facts.iter().filter_map(|fact| fact.found.as_ref()) {
            let start = starts.entry(found.thread.1).or_insert_with(|| found.time.clone());
            *start = found.time.as_str().min(start.as_str()).to_owned();
        }
        for found in self.facts.iter_mut().filter_map(|fact| fact.found.as_mut()) {
            found.thread.0.clone_from(&starts[&found.thread.1]);
        }
    }

    /// The place of the fact that stands for a passage. It is added if there is none.
    fn place_of(&mut self, passage: &'a PassageBody) -> usize {
        if let Some(place) = self.places.get(&(&*passage.time, &*passage.message_id)) {
            return *place;
        }
        let mut own = Fact { weight: 0, ..passage_fact(passage) };
        let usual = self.facts.iter().position(|fact| {
            fact.section != Section::Topic && self.stands_for(fact, passage, &own)
        });
        let place =
            usual.filter(|place| self.can_show(*place, passage, &mut own)).unwrap_or_else(|| {
                self.facts.push(own);
                self.facts.len() - 1
            });
        self.places.insert((&passage.time, &passage.message_id), place);
        place
    }

    fn order(&self, place: usize) -> Option<&'a OrderBody> {
        self.profile.story.as_ref()?.orders.get(place)
    }

    fn matter(&self, place: usize) -> Option<&'a MatterBody> {
        self.profile.story.as_ref()?.matters.get(place)
    }

    fn stands_for(&self, fact: &Fact, passage: &PassageBody, own: &Fact) -> bool {
        let names = |id: &String| {
            passage.details.values().chain(&passage.conversation).any(|one| one == id)
        };
        match (&fact.origin, &own.origin) {
            (Origin::Words(whole), Origin::Words(part)) => {
                fact.time == own.time && overlap(whole, part)
            }
            (Origin::Event(_), Origin::Event(_)) => {
                fact.time == own.time && fact.origin == own.origin && fact.found.is_none()
            }
            (Origin::Order(place), _) => self.order(*place).is_some_and(|order| {
                passage.speaker.is_none()
                    && order.steps.iter().any(|step| step.time == passage.time)
                    && order.id.as_ref().is_none_or(names)
            }),
            (Origin::Matter(place), own) => self.matter(*place).is_some_and(|matter| {
                let times = [matter.opened_at.as_ref(), Some(&matter.updated_at)];
                times.contains(&Some(&passage.time))
                    && match own {
                        Origin::Words(part) => overlap(&fact.text.replace('"', "'"), part),
                        _ => names(&matter.id) || matter.subject.as_ref().is_some_and(names),
                    }
            }),
            // A preference or a consent stands for the statement that is in force.
            (Origin::None, Origin::Event(event)) => {
                matches!(fact.section, Section::Preferences | Section::Consents | Section::Avoid)
                    && fact.time == own.time
                    && FactEvent::of(event).is_some_and(FactEvent::is_statement)
                    && passage
                        .details
                        .values()
                        .any(|name| fact.text.starts_with(&(words_of(name) + ":")))
            }
            _ => false,
        }
    }

    /// Makes a usual fact show what the search has found in it. If it cannot, the fact of the
    /// passage keeps only the words that the usual one lacks.
    fn can_show(&mut self, place: usize, passage: &PassageBody, own: &mut Fact) -> bool {
        let matched =
            passage.matched.iter().filter_map(|name| Some((name, passage.details.get(name)?)));
        let order = match self.facts[place].origin {
            Origin::Order(order) => self.order(order),
            _ => None,
        };
        let fact = &mut self.facts[place];
        if let Some(order) = order {
            let details = matched.filter(|(name, value)| is_beside_order(name, value, order));
            let details = details.map(|(name, value)| format!("{} {value}", words_of(name)));
            if fact.found.is_none() {
                let named = order_fact(order, &Vec::from_iter(details), self.calendar);
                fact.reword(named.text, named.brief);
            }
            return true;
        }
        let shown = fact.essentials().replace('"', "'");
        let words = match &own.origin {
            Origin::Words(words) => words.trim_matches(['…', ' ']),
            _ => "",
        };
        if fact.origin == Origin::None
            || shown.contains(words) && matched.clone().all(|(_, value)| shown.contains(value))
        {
            return true;
        }
        if !fact.section.keeps_its_facts() && !matches!(fact.origin, Origin::Matter(_)) {
            fact.brief =
                Some(own.essentials().to_owned()).filter(|brief| brief.len() < fact.text.len());
            return true;
        }
        // The passage has what the details would repeat.
        fact.reword(fact.essentials().to_owned(), None);
        let rest = PassageBody {
            text: passage.text.as_ref().map(|_| beyond(&shown, words)),
            ..passage.clone()
        };
        *own = Fact { weight: 0, ..passage_fact(&rest) };
        false
    }
}

/// Whether a detail that a search has found can be missing in the line of its order.
fn is_beside_order(name: &str, value: &String, order: &OrderBody) -> bool {
    let has_few_products = order.products.len() <= PRODUCTS_MAX;
    let is_in_line = matches!(name, "products" | "items") && has_few_products || name == "reason";
    !is_in_line && Some(value) != order.id.as_ref()
}

/// Whether a text, which may be cut, has the start of an excerpt.
fn overlap(text: &str, excerpt: &str) -> bool {
    const START_CHARS: usize = 40;
    text.contains(&String::from_iter(excerpt.trim_matches(['…', ' ']).chars().take(START_CHARS)))
}

/// An excerpt without the sentences at its start that a text has.
fn beyond(text: &str, excerpt: &str) -> String {
    let sentences = excerpt.split_inclusive(['.', '!', '?', ';', '。']);
    let known: usize = sentences.take_while(|one| text.contains(one.trim())).map(str::len).sum();
    format!("… {}", excerpt[known..].trim())
}

/// The passage without which another would mislead: its reply, or the later step with its outcome.
fn needed_by<'a>(passage: &PassageBody, hit: &'a HitBody) -> Option<&'a PassageBody> {
    let mut later = Vec::from_iter(
        hit.related.iter().chain([&hit.passage]).filter(|one| one.time > passage.time),
    );
    later.sort_by_key(|one| &one.time);
    let first_of = |side: Side| later.iter().find(|one| one.speaker == Some(side)).copied();
    match passage.speaker {
        Some(Side::Customer) => first_of(Side::Agent).or_else(|| first_of(Side::Bot)),
        Some(_) => None,
        None => later
            .last()
            .copied()
            .filter(|last| last.speaker.is_none() && last.event != passage.event),
    }
}

/// Whether a related passage is a question whose reply is beyond those that the hit has brought.
fn has_lost_its_reply(passage: &PassageBody, hit: &HitBody) -> bool {
    let asks = passage.text.as_ref().is_some_and(|text| text.contains(['?', '？', '؟']));
    asks && passage.speaker == Some(Side::Customer) && needed_by(passage, hit).is_none()
}

/// The changes of the traits that the topic names. If it asks for something earlier, also those of
/// others, except for removed traits. Without a topic, all are wanted.
fn changes(
    topic: Option<&str>,
    changes: &[TraitChangeBody],
    profile: &ProfileBody,
    calendar: &Calendar,
) -> Vec<Fact> {
    let current = |name: &String| profile.traits.as_ref()?.get(name).map(trait_value);
    let (mut facts, mut names) = (Vec::new(), Vec::new());
    for change in changes {
        let later = names.iter().filter(|name| **name == &change.name).count() as u64;
        let is_current = later == 0 && current(&change.name) == Some(&change.value);
        if let Some(text) = change_line(change, is_current, calendar) {
            facts.push(Fact::new(Section::Topic, text).weighing(300 / (later + 3)));
            names.push(&change.name);
        }
    }
    let named = topic.map(|topic| Relevance::of(topic, &facts).some_words);
    let named =
        named.map(|places| BTreeSet::from_iter(places.into_iter().map(|place| names[place])));
    let wants_others = topic.is_some_and(asks_for_earlier);
    let weighed = facts.into_iter().zip(names).filter_map(|(fact, name)| {
        let weight = match named.as_ref().is_none_or(|named| named.contains(name)) {
            true => fact.weight + MATCH_BONUS,
            false if wants_others && current(name).is_some() => fact.weight * UNNAMED_SHARE / 100,
            false => return None,
        };
        Some(Fact { weight: 0, found: Some(alone(Section::Topic, weight)), ..fact })
    });
    weighed.collect()
}
