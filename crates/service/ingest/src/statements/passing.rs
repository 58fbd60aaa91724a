//! Stores the copies of the refusals of a request, after its messages and before its response.

use acquaint_access::Caller;
use acquaint_api::tracking::{Note, Report, Verdict, VerdictKind};
use acquaint_error::Error;
use acquaint_profile::{Interaction, MessageId};
use acquaint_query::ReadContext;

use super::Refusal;
use crate::Ingest;
use crate::admission::Permit;
use crate::normalize::Normalizer;

/// The messages whose customers one read finds.
const READ_MESSAGES_MAX: usize = 128;
/// The number of copies at which a read ends earlier.
pub(super) const READ_COPIES_MAX: usize = 256;

/// The result of one read.
#[derive(Default)]
struct Found {
    copies: Vec<Interaction>,
    /// The index of the message of each copy.
    indexes: Vec<usize>,
    /// The messages whose address has too many customers, with the limit in words.
    omissions: Vec<(usize, String)>,
    /// The refusals for the next read.
    rest: Vec<Refusal>,
}

impl Found {
    fn read(context: &ReadContext<'_>, refusals: Vec<Refusal>) -> Result<Self, Error> {
        let mut found = Self { rest: refusals, ..Self::default() };
        for _ in 0..READ_MESSAGES_MAX {
            let has_room = found.copies.len() < READ_COPIES_MAX;
            let Some(mut refusal) = found.rest.pop_if(|_| has_room) else { break };
            let copies = refusal.copies(context)?;
            found.omissions.extend(copies.omission.map(|limit| (refusal.index, limit)));
            found.copies.extend(copies.interactions);
            found.indexes.resize(found.copies.len(), refusal.index);
            if refusal.has_pages() {
                found.rest.push(refusal);
                // A page has folded many profiles, so the next one gets a read of its own.
                break;
            }
        }
        Ok(found)
    }
}

impl Ingest {
    /// Stores the copies of the refusals of a stored request, and completes its report.
    pub(crate) async fn pass_on(
        &self,
        caller: &Caller,
        normalizer: &Normalizer<'_>,
        mut refusals: Vec<Refusal>,
        permit: &mut Permit<'_>,
        report: &mut Report,
    ) -> Result<(), Error> {
        for refusal in &mut refusals {
            refusal.set_duplicate(report.verdicts[refusal.index].verdict == VerdictKind::Duplicate);
        }
        if !report.position.identified && refusals.iter().any(Refusal::is_by_address) {
            // The same request can have given the address to its customer.
            self.local.catch_up().await.map_err(undetermined)?;
        } else if !caller.is_public() {
            self.local.barrier().await.map_err(undetermined)?;
        }
        while !refusals.is_empty() {
            let read = self.query.read_for_write(caller, |context| Found::read(context, refusals));
            let Found { copies, indexes, omissions, rest } = read.await.map_err(undetermined)?;
            refusals = rest;
            for (index, limit) in omissions {
                note_omission(&mut report.verdicts[index], limit);
            }
            if copies.is_empty() {
                continue;
            }
            let stored = self.store_statements(caller, normalizer, copies, permit).await;
            let stored = stored.map_err(undetermined)?;
            report.position.groups.extend(stored.position.groups);
            for (index, copy) in indexes.into_iter().zip(stored.verdicts) {
                let verdict = &mut report.verdicts[index];
                let is_line =
                    verdict.message_id.as_ref().is_some_and(|id| id.starts_with(MessageId::LINE));
                if is_line && copy.verdict == VerdictKind::Accepted {
                    verdict.verdict = VerdictKind::Accepted;
                }
            }
        }
        Ok(())
    }
}

/// The messages are stored, so the error must be one that asks for a retry.
pub(super) fn undetermined(error: Error) -> Error {
    Error::Unavailable { message: format!("cannot pass a refusal on to its customers: {error}") }
}

fn note_omission(verdict: &mut Verdict, limit: String) {
    match &mut verdict.detail {
        Some(detail) => *detail = format!("{detail}; {limit}"),
        None => {
            verdict.notes.push(Note::FactNotTaken);
            verdict.detail = Some(limit);
        }
    }
}
