//! The facts of single interactions, and of changes of traits, as a search finds them.

use std::collections::BTreeMap;

use acquaint_api::profiles::{PassageBody, TraitChangeBody};
use acquaint_api::story::Side;
use acquaint_profile::FactEvent;
use acquaint_profile::reading::MatterKind;

use super::line::Line;
use super::{Fact, Origin, named_channel, value_text, words_of};
use crate::calendar::Calendar;
use crate::section::Section;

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
    let fact = line.fact(Section::Topic).of(&passage.time, &passage.source);
    match &passage.text {
        Some(words) => fact.saying(words),
        None => Fact { origin: Origin::Event(passage.event.clone()), ..fact },
    }
}

/// Removes the detail that has this id of a ticket, and returns whether there was one.
fn take_ticket(details: &mut BTreeMap<String, String>, id: &str) -> bool {
    let has_id = |name: &&&str| details.get(**name).is_some_and(|own| own == id);
    MatterKind::Ticket.ids().iter().find(has_id).and_then(|name| details.remove(*name)).is_some()
}

/// The text of a change that has an earlier value.
pub(crate) fn change_text(
    change: &TraitChangeBody,
    is_current: bool,
    calendar: &Calendar,
) -> Option<String> {
    let (name, before) = (words_of(&change.name), value_text(change.before.as_ref()?)?);
    let day = format!(
        "{}{}",
        calendar.day(&change.time),
        if change.reduced { " at the latest" } else { "" }
    );
    Some(match value_text(&change.value) {
        Some(value) if is_current => format!("{name}: {value} (since {day}, before: {before})"),
        Some(value) => format!("{name} was {value} (from {day}, before: {before})"),
        None => format!("{name} was {before} (until {day})"),
    })
}
