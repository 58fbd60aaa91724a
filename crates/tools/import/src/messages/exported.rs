//! The lines of an export, which is imported again.
//!
//! - Interactions are sent as they are. The node keeps their source, trust and identifiers.
//! - Facts can refer to messages, so they are stated after the last message.
//! - Profiles follow from both, and are not sent.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use acquaint_api::ErrorCode;
use acquaint_api::profiles::{ExportedLine, FactBody};
use acquaint_api::tracking::RejectReason;
use acquaint_client::{Client, ClientError};
use serde::Serialize;

use super::entry::{Entry, Reject};
use crate::error::Error;
use crate::transfer::with_retries;

/// The facts and the number of profiles of a file. Clones share them.
#[derive(Clone, Default)]
pub struct Exported(Arc<Mutex<Found>>);

#[derive(Default)]
struct Found {
    profiles: u64,
    /// The facts with their line numbers.
    facts: Vec<(u64, FactBody)>,
}

/// The parts of an export that are no messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Restored {
    /// Profiles, which follow from the messages.
    pub profiles: u64,
    /// Operator facts that were stated again.
    pub facts: u64,
}

/// The content of a line.
#[derive(Debug)]
pub(crate) enum Line {
    /// A message to send, or a fact that cannot be read.
    Item(Result<Entry, Reject>),
    /// A profile, or a fact for later.
    Kept,
}

impl Exported {
    /// Reads a line. `None` if it is not from an export.
    pub(crate) fn read(&self, number: u64, bytes: &[u8]) -> Option<Line> {
        let text = std::str::from_utf8(bytes).ok()?.trim();
        match ExportedLine::of(text.as_bytes())? {
            ExportedLine::Interaction(_) => {
                return Some(Line::Item(Ok(Entry::new(number, text.to_owned()))));
            }
            ExportedLine::Profile => self.found().profiles += 1,
            ExportedLine::Fact(fact) => match serde_json::from_slice(fact) {
                Ok(fact) => self.found().facts.push((number, fact)),
                Err(error) => {
                    let detail = format!("invalid fact: {error}");
                    let reject = Reject::new(number, RejectReason::InvalidMember, detail, text);
                    return Some(Line::Item(Err(reject)));
                }
            },
        }
        Some(Line::Kept)
    }

    /// States the facts, and passes on those that the node refuses. `None` if the file was no
    /// export.
    pub(crate) async fn restore(
        &self,
        client: &Client,
        retries_max: u32,
        mut reject: impl FnMut(Reject) -> std::io::Result<()>,
    ) -> Result<Option<Restored>, Error> {
        let Found { profiles, facts } = std::mem::take(&mut *self.found());
        let mut restored = Restored { profiles, facts: 0 };
        for (number, fact) in &facts {
            let Err(source) =
                with_retries(retries_max, || client.restore_fact(&fact.id, fact)).await
            else {
                restored.facts += 1;
                continue;
            };
            let Some(reason) = reason(&source) else {
                return Err(Error::Fact { id: fact.id.clone(), source });
            };
            let line = serde_json::json!({ "fact": fact }).to_string();
            reject(Reject::new(*number, reason, source.to_string(), &line))?;
        }
        Ok((restored != Restored { profiles: 0, facts: 0 }).then_some(restored))
    }

    fn found(&self) -> MutexGuard<'_, Found> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The reason for which a fact is rejected. `None` if the other facts would fail too.
fn reason(error: &ClientError) -> Option<RejectReason> {
    match error.code()? {
        ErrorCode::IdentifierBlocked => Some(RejectReason::Erased),
        // The message of a `revoke_message` can have left with an erased person.
        ErrorCode::InvalidRequest => Some(RejectReason::InvalidMember),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn lines_of_an_export_are_told_from_messages() {
        let exported = Exported::default();
        let message = r#"{"interaction":{"messageId":"m","properties":{"n":1.50}}}"#;
        for (line, expected) in [
            (message, "sent"),
            (r#"{"profile":{"id":"pf_x"}}"#, "kept"),
            (
                r#"{"fact":{"id":"1","kind":"block","key":"email:a@b.c","author":"ops","reason":"r","time":"t"}}"#,
                "kept",
            ),
            (r#"{"fact":{"id":"1"}}"#, "rejected"),
            (r#"{"type":"track","userId":"u","event":"e"}"#, "other"),
            (r#"{"profile":{"plan":"gold"},"type":"identify","userId":"u"}"#, "other"),
            (r#"{"profile":"u","userId":"u"}"#, "other"),
            (r#"{"interaction":{"#, "other"),
            ("[]", "other"),
            ("", "other"),
        ] {
            let found = match exported.read(7, line.as_bytes()) {
                Some(Line::Item(Ok(entry))) => {
                    assert_eq!(entry, Entry::new(7, line.to_owned()));
                    "sent"
                }
                Some(Line::Item(Err(_))) => "rejected",
                Some(Line::Kept) => "kept",
                None => "other",
            };
            assert_eq!(found, expected, "{line}");
        }
        let found = exported.found();
        assert_eq!((found.profiles, found.facts.len()), (1, 1));
    }
}
