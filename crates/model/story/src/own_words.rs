//! The customer's own words in an interaction, which a model may read.

use acquaint_profile::Flags;
use acquaint_profile::reading::{MatterStep, Reading, Role};

use crate::Report;

/// The subject and the text of an interaction, if the customer has written them. `shown` is the
/// same interaction as the reader may see it.
pub fn own_words(sent: &Reading<'_>, shown: &Reading<'_>) -> Option<String> {
    if sent.role == Role::Routine || sent.interaction.flags.contains(Flags::REVOKED) {
        return None;
    }
    let report = Report::of(sent, shown);
    if report.is_reported || report.is_internal || !report.is_of_customer(sent) {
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
