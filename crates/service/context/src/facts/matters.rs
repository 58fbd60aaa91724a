//! Promises, tickets and feedback, each with the id that closes it.
//!
//! Each text of a ticket after its opening is a fact of its own.

use acquaint_api::story::{MatterBody, MatterKind, MatterState, Side, WordsBody};
use jiff::Timestamp;

use super::contacts::{OPEN_DAYS, is_slight, spoken};
use super::line::Line;
use super::{Fact, counted};
use crate::ages::{day, days, recency};
use crate::section::Section;
use crate::text::outline::beside_thread;

/// The weight of the latest text of each side, in percent of that of its ticket.
const LATEST_SHARE: u64 = 70;
/// The same for a greeting, thanks, or the text of a bot.
const SLIGHT_SHARE: u64 = 10;

pub(super) fn add(matters: &[MatterBody], now: Timestamp, facts: &mut Vec<Fact>) {
    for matter in matters {
        let summary = summary(matter, now);
        add_thread(matter, &summary, facts);
        facts.push(summary);
    }
}

/// The sides are ranked apart, so that no number of the customer's texts displaces the reply.
fn add_thread(matter: &MatterBody, summary: &Fact, facts: &mut Vec<Fact>) {
    let is_opening = |words: &WordsBody| {
        matter.opened_at.as_ref() == Some(&words.time)
            && matter.text.as_ref().is_some_and(|text| text.ends_with(&words.text))
    };
    let (mut requests, mut replies) = (0, 0);
    for words in matter.words.iter().rev().filter(|words| !is_opening(words)) {
        let is_reply = matches!(words.side, Side::Agent | Side::Unknown);
        let share = if is_reply || !is_slight(words) {
            let rank = if is_reply { &mut replies } else { &mut requests };
            *rank += 1;
            LATEST_SHARE / *rank
        } else {
            SLIGHT_SHARE
        };
        let fact = spoken(words, " in ticket ", Some(&matter.id)).fact(summary.section);
        let fact = fact.of(&words.time, &words.source).saying(Some(&words.text));
        let subject = matter.subject.as_ref().or(matter.text.as_ref()).cloned();
        facts.push(Fact { subject, ..fact.weighing(summary.weight * share / 100) });
    }
}

fn summary(matter: &MatterBody, now: Timestamp) -> Fact {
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
    line.add(", due ", matter.due_at.as_deref().filter(|_| is_open).map(due));
    line.add(" ", matter.overdue.then_some("(overdue)"));
    line.add(", id ", Some(&matter.id));
    line.add(", unanswered since ", matter.waiting_since.as_deref().map(day));
    let update = beside_thread(matter.update.as_deref(), &matter.words);
    line.text("; then: ", update.as_ref().filter(|update| !texts.contains(update)));
    line.add(", agent ", matter.agent.as_ref());
    line.add(", ", (matter.claimed && matter.kind == MatterKind::Promise).then_some("unverified"));
    let left_out = matter.words_left_out;
    line.add(", ", (left_out > 0).then(|| counted(left_out, "more message") + " in the timeline"));
    line.properties(&matter.details, is_open);
    let recency = recency(now, &matter.updated_at);
    let is_urgent = matter.overdue || matter.waiting_since.is_some();
    // A customer can write to a ticket after its end.
    let waits = matter.waiting_since.is_some()
        && days(now, &matter.updated_at).is_some_and(|days| days < OPEN_DAYS);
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

/// A day, or a time to the minute.
fn due(due: &str) -> String {
    due.get(..16).map_or_else(|| due.to_owned(), |time| time.replace('T', " ") + " UTC")
}
