//! Promises, tickets and feedback, each with the id that closes it.
//!
//! Each text of a ticket after its opening is a fact of its own.

use acquaint_api::story::{MatterBody, MatterKind, MatterState, Side, WordsBody};

use super::contacts::{OPEN_DAYS, is_slight, spoken};
use super::fact::keep_replies;
use super::line::Line;
use super::{Fact, Origin, counted};
use crate::calendar::Calendar;
use crate::section::Section;
use crate::text::outline::beside_thread;

/// The weight of the latest text of each side, in percent of that of its ticket.
const LATEST_SHARE: u64 = 70;
/// The same for a greeting, thanks, or the text of a bot.
const SLIGHT_SHARE: u64 = 10;

/// Adds the matters. `last_contact` is the place of the ticket that is the last contact.
pub(super) fn add(
    matters: &[MatterBody],
    last_contact: Option<usize>,
    calendar: &Calendar,
    facts: &mut Vec<Fact>,
) {
    for (place, matter) in matters.iter().enumerate() {
        let mut summary = Fact { origin: Origin::Matter(place), ..summary(matter, calendar) };
        if last_contact == Some(place) && summary.section == Section::Open {
            facts.push(reference(matter));
        } else if last_contact == Some(place) {
            (summary.section, summary.weight) = (Section::LastContact, 100);
        }
        let thread = thread(matter, &summary);
        let reply = matter.words.iter().find(|words| words.side == Side::Agent);
        let is_reply =
            |one: &&Fact| reply.is_some_and(|words| one.time.as_ref() == Some(&words.time));
        // An open matter needs its place more than its request needs the first reply.
        if summary.section != Section::Open {
            summary.needs = thread.iter().find(is_reply).map(Fact::key);
        }
        facts.push(summary);
        facts.extend(thread);
    }
}

/// The last contact, if it is an open ticket. The open matters have its words.
fn reference(ticket: &MatterBody) -> Fact {
    let time = ticket.words.last().map(|last| &last.time).or(ticket.opened_at.as_ref());
    let fact =
        Line::new(format!("in ticket {}, see open matters", ticket.id)).fact(Section::LastContact);
    fact.of(time.unwrap_or(&ticket.updated_at), "")
}

/// The sides are ranked apart, so that no number of the customer's texts displaces the reply.
fn thread(matter: &MatterBody, summary: &Fact) -> Vec<Fact> {
    let is_opening = |words: &WordsBody| {
        matter.opened_at.as_ref() == Some(&words.time)
            && matter.text.as_ref().is_some_and(|text| text.ends_with(&words.text))
    };
    let (mut requests, mut replies) = (0, 0);
    keep_replies(matter.words.iter().rev().filter(|words| !is_opening(words)).map(|words| {
        let is_reply = matches!(words.side, Side::Agent | Side::Unknown);
        let share = if is_reply || !is_slight(words) {
            let rank = if is_reply { &mut replies } else { &mut requests };
            *rank += 1;
            LATEST_SHARE / *rank
        } else {
            SLIGHT_SHARE
        };
        let fact = spoken(words, " in ticket ", Some(&matter.id)).fact(summary.section);
        let fact = fact.of(&words.time, &words.source).saying(&words.text);
        let subject = matter.subject.as_ref().or(matter.text.as_ref()).cloned();
        (words.side, Fact { subject, ..fact.weighing(summary.weight * share / 100) })
    }))
}

fn summary(matter: &MatterBody, calendar: &Calendar) -> Fact {
    let (is_open, kind) = (matter.state == MatterState::Open, matter.kind.as_str());
    let mut line = Line::new(match (is_open, matter.kind, matter.last_step.as_str()) {
        (true, MatterKind::Promise, _) => "promised".to_owned(),
        (true, _, step @ ("reopened" | "escalated")) => format!("{step} {kind}"),
        (true, ..) => format!("open {kind}"),
        (false, _, "updated" | "changed") => format!("{kind} closed"),
        (false, _, step) => format!("{kind} {step}"),
    });
    let mut texts = Vec::from_iter([&matter.subject, &matter.text].into_iter().flatten());
    texts.dedup();
    line.text(": ", texts.first().copied());
    line.text("; ", texts.get(1).copied());
    // The line has the date of the latest step, and these words are those of the first.
    let opened = matter.opened_at.as_deref().map(|time| calendar.day(time));
    line.add(", opened ", opened.filter(|day| *day != calendar.day(&matter.updated_at)));
    let due = matter.due_at.as_deref().filter(|_| is_open);
    line.add(", due ", due.map(|due| calendar.clock(due)));
    line.add(" ", matter.overdue.then_some("(overdue)"));
    line.add(", id ", Some(&matter.id));
    line.add(", unanswered since ", matter.waiting_since.as_deref().map(|time| calendar.day(time)));
    let update = beside_thread(matter.update.as_deref(), &matter.words);
    line.text("; then: ", update.as_ref().filter(|update| !texts.contains(update)));
    line.add(", agent ", matter.agent.as_ref());
    line.add(", ", (matter.claimed && matter.kind == MatterKind::Promise).then_some("unverified"));
    let left_out = matter.words_left_out;
    line.add(", ", (left_out > 0).then(|| counted(left_out, "more message") + " in the timeline"));
    line.properties(&matter.details, is_open);
    let recency = calendar.recency(&matter.updated_at);
    let is_urgent = matter.overdue || matter.waiting_since.is_some();
    // A customer can write to a ticket after its end.
    let waits = matter.waiting_since.is_some() && calendar.is_within(OPEN_DAYS, &matter.updated_at);
    let (section, weight) = match is_open || waits {
        // Much feedback needs no answer, and is never closed.
        true if matter.kind == MatterKind::Feedback || matter.claimed => {
            (Section::Open, recency / 2)
        }
        true => (Section::Open, 100 + recency / 2 + 50 * u64::from(is_urgent)),
        false => (Section::Closed, recency),
    };
    line.fact(section).of(&matter.updated_at, &matter.source).weighing(weight)
}
