//! Failures, notes and other events, with their properties under any name.

use std::collections::BTreeMap;

use acquaint_api::profiles::ProfileBody;
use acquaint_api::story::{StoryEventBody, StoryEventKind};

use super::feelings::is_last_answer;
use super::line::Line;
use super::{Fact, Origin, named_channel};
use crate::calendar::Calendar;
use crate::section::Section;

/// The last words of the names of properties that refer to a booking, an invoice or the like.
const REFERENCES: &[&str] = &["id", "number", "no", "ref", "reference", "code", "pnr"];
/// The number of events with one name above which a single one says little.
const FREQUENT: u64 = 10;

/// Adds the events, which have the latest first.
pub(super) fn add(
    profile: &ProfileBody,
    events: &[StoryEventBody],
    calendar: &Calendar,
    facts: &mut Vec<Fact>,
) {
    let (mut ranks, mut references) = (BTreeMap::new(), BTreeMap::new());
    for (index, event) in events.iter().enumerate() {
        if is_last_answer(profile, event) || events[..index].iter().any(|one| is_same(one, event)) {
            continue;
        }
        let rank: &mut u64 = ranks.entry(&event.event).or_default();
        *rank += 1;
        let count = profile.events.as_ref().and_then(|counts| counts.get(&event.event)).copied();
        // A booking is as recent as the latest event about it, and until its day has come.
        let own = calendar.recency(&event.time);
        let mut recency = own.max(if *rank == 1 { 20 } else { 0 });
        for (name, value) in &event.details {
            if name.rsplit('_').next().is_some_and(|last| REFERENCES.contains(&last)) {
                recency = recency.max(*references.entry(value).or_insert(own) * 3 / 4 / *rank);
            }
            recency = recency.max(if calendar.is_future_day(value) { 80 } else { 0 });
        }
        let (section, share) = match event.kind {
            StoryEventKind::Failure => (Section::Problems, 100),
            StoryEventKind::Note => (Section::Notes, 100),
            StoryEventKind::Answer => (Section::Feelings, 80),
            StoryEventKind::Notable => (Section::Activity, 100),
            StoryEventKind::Routine if event.details.is_empty() => (Section::Activity, 10),
            StoryEventKind::Routine if count.is_some_and(|count| count < FREQUENT) => {
                (Section::Activity, 60)
            }
            StoryEventKind::Routine => (Section::Activity, 20),
        };
        let fact = line(event, count.filter(|count| *count > 1 && *rank == 1)).fact(section);
        let fact = match &event.text {
            Some(words) => fact.saying(words),
            None => Fact { origin: Origin::Event(event.event.clone()), ..fact },
        };
        let weight = recency * share / 50 / (*rank + 1);
        facts.push(fact.of(&event.time, &event.source).weighing(weight));
    }
}

fn is_same(a: &StoryEventBody, b: &StoryEventBody) -> bool {
    (&a.event, &a.text, &a.reason, &a.details) == (&b.event, &b.text, &b.reason, &b.details)
}

fn line(event: &StoryEventBody, count: Option<u64>) -> Line {
    let mut line = Line::new(event.event.as_str());
    line.add(" on ", named_channel(&event.channel));
    line.add(" ", count.map(|count| format!("(latest of {count})")));
    line.text(": ", event.reason.as_ref());
    match event.kind {
        StoryEventKind::Note if event.claimed => line.text(" (unverified): ", event.text.as_ref()),
        StoryEventKind::Answer => line.quote(": ", event.text.as_ref()),
        _ => line.text(": ", event.text.as_ref()),
    }
    line.properties(&event.details, true);
    line
}
