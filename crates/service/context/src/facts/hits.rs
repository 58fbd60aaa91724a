//! The facts about the topic: hits from the whole history, and earlier values of traits.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_api::profiles::{HitBody, PassageBody, ProfileBody, TimelinePage, TraitChangeBody};
use acquaint_api::story::Side;
use acquaint_profile::FactEvent;
use acquaint_profile::reading::MatterKind;
use acquaint_recall::asks_for_earlier;

use super::line::Line;
use super::{Fact, named_channel, trait_value, value_text, words_of};
use crate::ages::day;
use crate::section::Section;
use crate::topic::relevant;

/// The score below which a hit is worth less than the usual facts.
const SCORE_MIN: u32 = 25;
/// The weight of what follows a hit in percent of its own, nearest first, and that of the rest.
const FOLLOWING_SHARES: [u64; 3] = [75, 65, 45];
const OTHER_SHARE: u64 = 40;
/// The share of a change of a trait that the topic does not name: less than that of two replies.
const UNNAMED_SHARE: u64 = 64;

/// The facts of the search for a topic.
pub(crate) fn about(topic: &str, found: &TimelinePage, profile: &ProfileBody) -> Vec<Fact> {
    let mut facts = changes(topic, &found.changes, profile);
    // The profile and the changes have what these messages say.
    let hits = found.hits.iter().filter(|hit| hit.passage.event != "identify");
    facts.extend(hits.filter(|hit| hit.score >= SCORE_MIN).flat_map(with_related));
    facts.sort_by_key(|fact| std::cmp::Reverse(fact.weight));
    let mut known = BTreeSet::new();
    facts.retain(|fact| known.insert(fact.text.clone()));
    if found.older.is_some() {
        let text = "only the later part of a long history was searched; the timeline has the rest";
        facts.push(Fact::new(Section::Topic, text));
    }
    facts
}

fn with_related(hit: &HitBody) -> Vec<Fact> {
    let score = u64::from(hit.score);
    let mut facts = vec![passage_fact(&hit.passage).weighing(score)];
    let (mut shares, mut others) = (FOLLOWING_SHARES.into_iter(), Vec::from_iter(&hit.related));
    // The other side has the answer, however often this one has asked.
    others.sort_by_key(|one| one.speaker == hit.passage.speaker || one.speaker == Some(Side::Bot));
    for related in others {
        let share = (related.time >= hit.passage.time).then(|| shares.next()).flatten();
        facts.push(passage_fact(related).weighing(score * share.unwrap_or(OTHER_SHARE) / 100));
    }
    facts
}

/// The fact of an interaction. Only the own words of a side are quoted.
pub(crate) fn passage_fact(passage: &PassageBody) -> Fact {
    let mut line = Line::new(passage.speaker.map_or(passage.event.as_str(), |side| side.as_str()));
    line.add(if passage.speaker.is_some() { " " } else { " with " }, passage.agent.as_ref());
    let is_doubtful = passage.claimed && (passage.internal || passage.speaker == Some(Side::Agent));
    line.add(" ", is_doubtful.then_some("(unverified)"));
    let mut details = passage.details.clone();
    let ticket = passage.conversation.as_ref().filter(|id| take_ticket(&mut details, id));
    line.add(" in ticket ", ticket);
    line.add(" on ", named_channel(&passage.channel).filter(|_| ticket.is_none()));
    line.add(" ", passage.internal.then_some("(internal)"));
    let can_be_replaced = FactEvent::of(&passage.event).is_some_and(FactEvent::is_statement);
    line.add(" ", can_be_replaced.then_some("(at that time)"));
    let words = match passage.speaker {
        Some(_) => passage.text.as_ref().map(|words| format!("\"{}\"", words.replace('"', "'"))),
        None => passage.text.clone(),
    };
    line.add(": ", words);
    for (name, value) in passage.matched.iter().filter_map(|name| details.remove_entry(name)) {
        line.add(", ", Some(format!("{} {value}", words_of(&name))));
    }
    line.properties(&details, true);
    line.fact(Section::Topic).of(&passage.time, &passage.source).saying(passage.text.as_ref())
}

/// Removes the detail that has this id of a ticket, and returns whether there was one.
fn take_ticket(details: &mut BTreeMap<String, String>, id: &str) -> bool {
    let has_id = |name: &&&str| details.get(**name).is_some_and(|own| own == id);
    MatterKind::Ticket.ids().iter().find(has_id).and_then(|name| details.remove(*name)).is_some()
}

/// The changes of the traits that the topic names. If it asks for something earlier, also those of
/// others, except for removed traits.
fn changes(topic: &str, changes: &[TraitChangeBody], profile: &ProfileBody) -> Vec<Fact> {
    let current = |name: &String| profile.traits.as_ref()?.get(name).map(trait_value);
    let (mut facts, mut names) = (Vec::new(), Vec::new());
    for change in changes {
        let later = names.iter().filter(|name| **name == &change.name).count() as u64;
        let is_current = later == 0 && current(&change.name) == Some(&change.value);
        if let Some(text) = change_line(change, is_current) {
            facts.push(Fact::new(Section::Topic, text).weighing(300 / (later + 3)));
            names.push(&change.name);
        }
    }
    let named = BTreeSet::from_iter(relevant(topic, &facts).into_iter().map(|place| names[place]));
    let wants_others = asks_for_earlier(topic);
    let weighed = facts.into_iter().zip(names).filter_map(|(fact, name)| {
        if named.contains(name) {
            return Some(fact);
        }
        let weight = fact.weight * UNNAMED_SHARE / 100;
        (wants_others && current(name).is_some()).then(|| fact.weighing(weight))
    });
    weighed.collect()
}

/// The text of a change that has an earlier value.
fn change_line(change: &TraitChangeBody, is_current: bool) -> Option<String> {
    let (name, before) = (words_of(&change.name), value_text(change.before.as_ref()?)?);
    let day =
        format!("{}{}", day(&change.time), if change.reduced { " at the latest" } else { "" });
    Some(match value_text(&change.value) {
        Some(value) if is_current => format!("{name}: {value} (since {day}, before: {before})"),
        Some(value) => format!("{name} was {value} (from {day}, before: {before})"),
        None => format!("{name} was {before} (until {day})"),
    })
}
