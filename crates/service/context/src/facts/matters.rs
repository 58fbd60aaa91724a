//! Promises, tickets and feedback, each with the id that closes it.

use acquaint_api::story::{MatterBody, MatterKind, MatterState};
use jiff::Timestamp;

use super::Fact;
use super::line::Line;
use crate::ages::recency;
use crate::section::Section;

pub(super) fn fact(matter: &MatterBody, now: Timestamp) -> Fact {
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
    line.text("; then: ", matter.update.as_ref().filter(|update| !texts.contains(update)));
    line.add(", agent ", matter.agent.as_ref());
    line.add(", ", (matter.claimed && matter.kind == MatterKind::Promise).then_some("unverified"));
    line.properties(&matter.details, is_open);
    let recency = recency(now, &matter.updated_at);
    let (section, weight) = match is_open {
        // Much feedback needs no answer, and is never closed.
        true if matter.kind == MatterKind::Feedback || matter.claimed => {
            (Section::Open, recency / 2)
        }
        true => (Section::Open, 100 + recency / 2 + 50 * u64::from(matter.overdue)),
        false => (Section::Closed, recency),
    };
    line.fact(section).of(&matter.updated_at, &matter.source).weighing(weight)
}

/// A day, or a time to the minute.
fn due(due: &str) -> String {
    due.get(..16).map_or_else(|| due.to_owned(), |time| time.replace('T', " ") + " UTC")
}
