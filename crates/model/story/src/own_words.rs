//! The customer's own words in an interaction, which a model may read.

use acquaint_profile::Flags;
use acquaint_profile::reading::{ContactStep, MatterKind, MatterStep, Reading, Role, Side, WORDS};

use crate::Report;

/// The subject and the text of an interaction, if the customer has written them. `shown` is the
/// same interaction as the reader may see it.
pub fn own_words(sent: &Reading<'_>, shown: &Reading<'_>) -> Option<String> {
    if sent.role == Role::Routine || sent.interaction.flags.contains(Flags::REVOKED) {
        return None;
    }
    let report = Report::of(sent, shown);
    if report.is_reported || report.is_internal || !is_of_customer(sent, &report) {
        return None;
    }
    let (subject, text) = match report.role {
        Role::Matter(_, MatterStep::Opened) => (report.subject, report.text),
        Role::Contact(_) => (report.subject, Some(report.text?)),
        Role::Answer => (None, report.text.or(report.reason)),
        _ => (None, report.text),
    };
    subject.into_iter().chain(text).reduce(|subject, text| format!("{subject}\n{text}"))
}

fn is_of_customer(sent: &Reading<'_>, report: &Report) -> bool {
    let is_in = |name| sent.property(WORDS).is_some_and(|words| words.name == name);
    match (report.role, report.side) {
        (Role::Order(_) | Role::Note | Role::Matter(MatterKind::Promise, _), _) => false,
        (Role::Contact(_), _) if is_in("answer") => false,
        (_, Some(side)) => side == Side::Customer,
        (Role::Answer | Role::Matter(_, MatterStep::Opened), None) => true,
        (Role::Matter(..), None) => sent.is_public(),
        (Role::Contact(ContactStep::Started | ContactStep::Message), None) => {
            report.agent.is_none()
        }
        (Role::Event, None) => sent.is_complaint() || sent.is_cancellation() || is_in("comment"),
        _ => false,
    }
}
