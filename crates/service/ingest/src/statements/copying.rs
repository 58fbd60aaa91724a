//! The stage of a request that copies opt-outs, after its messages are stored and before its
//! response.
//!
//! ```text
//! commit ─► its opt-outs go to the holders of their addresses ─┐
//!           stored opt-outs go to those who got an address  ◄──┘─► response
//! ```
//!
//! - It follows the commit, because the same request can give the address to its customer. Of two
//!   concurrent requests, one with the opt-out and one with the address, the later sees both.
//! - A crash in between loses no copy. The sender has no response, and repeats the request. Its
//!   messages are then duplicates, for which the stage runs again.
//! - It waits for the pending work of identity. If that takes too long, the known customers get
//!   their copies, and the sender is asked to repeat the request.
//! - The id of a copy follows from its content, so the repetition stores only the missing ones.

use std::time::{Duration, Instant};

use acquaint_access::Caller;
use acquaint_api::tracking::{Note, Report, Verdict, VerdictKind};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{Reader, RowKey};
use acquaint_profile::{IdentifierId, Interaction, MessageId};

use super::{AddressLink, CopyCursor, OptOut};
use crate::Ingest;
use crate::admission::Permit;
use crate::normalize::Normalizer;

/// The messages whose customers one read finds.
const READ_MESSAGES_MAX: usize = 128;
/// The number of copies at which a read ends earlier.
pub(super) const READ_COPIES_MAX: usize = 256;

/// The pause between two looks at the pending work of identity.
const PENDING_POLL: Duration = Duration::from_millis(20);

/// The parts of a request that can need copies.
pub(crate) struct OwedCopies {
    /// Its own opt-outs.
    pub(crate) opt_outs: Vec<OptOut>,
    /// The addresses that it can have given to a customer.
    pub(crate) links: Vec<AddressLink>,
    /// The addresses whose stored opt-outs must reach all their customers.
    pub(crate) addresses: Vec<IdentifierId>,
}

impl OwedCopies {
    pub(crate) fn is_empty(&self) -> bool {
        self.opt_outs.is_empty() && self.links.is_empty() && self.addresses.is_empty()
    }
}

/// The result of one read.
#[derive(Default)]
struct Found {
    copies: Vec<Interaction>,
    /// The index of the message of each copy.
    indexes: Vec<usize>,
    /// The messages whose address has too many customers, with the limit in words.
    omissions: Vec<(usize, String)>,
    /// The opt-outs for the next read.
    rest: Vec<OptOut>,
}

impl Found {
    fn read(context: &ReadContext<'_>, opt_outs: Vec<OptOut>) -> Result<Self, Error> {
        let mut found = Self { rest: opt_outs, ..Self::default() };
        for _ in 0..READ_MESSAGES_MAX {
            let has_room = found.copies.len() < READ_COPIES_MAX;
            let Some(mut opt_out) = found.rest.pop_if(|_| has_room) else { break };
            let copies = opt_out.copies(context)?;
            found.omissions.extend(copies.omission.map(|limit| (opt_out.index, limit)));
            found.copies.extend(copies.interactions);
            found.indexes.resize(found.copies.len(), opt_out.index);
            if opt_out.has_pages() {
                found.rest.push(opt_out);
                // A page has folded many profiles, so the next one gets a read of its own.
                break;
            }
        }
        Ok(found)
    }
}

impl Ingest {
    /// Stores all copies that a stored request owes, and completes its report.
    pub(crate) async fn copy_opt_outs(
        &self,
        caller: &Caller,
        normalizer: &Normalizer<'_>,
        OwedCopies { opt_outs, links, addresses }: OwedCopies,
        permit: &mut Permit<'_>,
        report: &mut Report,
    ) -> Result<(), Error> {
        if !opt_outs.is_empty() {
            self.copy_to_holders(caller, normalizer, opt_outs, permit, report).await?;
        }
        // Second, so that it finds the copies of the first step, and makes none of them again.
        if !links.is_empty() {
            self.copy_along_links(caller, normalizer, links, permit, report).await?;
        }
        if !addresses.is_empty() {
            self.copy_stored(caller, normalizer, addresses).await.map_err(undetermined)?;
        }
        Ok(())
    }

    /// Gives the opt-outs that are stored under some addresses to all customers who lack them.
    async fn copy_stored(
        &self,
        caller: &Caller,
        normalizer: &Normalizer<'_>,
        addresses: Vec<IdentifierId>,
    ) -> Result<(), Error> {
        self.local.catch_up().await?;
        self.wait_for_graph(caller).await?;
        let mut cursor = CopyCursor::new(addresses);
        while !cursor.is_done() {
            let read = move |context: &ReadContext<'_>| Ok((cursor.advance(context)?, cursor));
            let copies;
            (copies, cursor) = self.reads.read_for_write(caller, read).await?;
            if !copies.is_empty() {
                self.store_accepted(normalizer.workspace, copies).await?;
            }
        }
        if let addresses @ 1.. = cursor.crowded().len() {
            tracing::warn!(addresses, "a limit has kept opt-outs from some customers of a crowd");
        }
        Ok(())
    }

    /// Waits until identity has no pending work. After an import it has some for a while, and does
    /// not know all customers of a shared address before its end.
    pub(super) async fn wait_for_graph(&self, caller: &Caller) -> Result<(), Error> {
        let begun = Instant::now();
        let is_pending = |context: &ReadContext<'_>| -> Result<bool, Error> {
            Ok(context.rows().get(&RowKey::PendingCount)?.is_some())
        };
        while self.reads.read_for_write(caller, is_pending).await? {
            if begun.elapsed() >= self.local.wait_max() {
                return Err(Error::Unavailable { message: "identity work is pending".to_owned() });
            }
            tokio::time::sleep(PENDING_POLL).await;
        }
        Ok(())
    }

    /// Gives new opt-outs to the holders of their addresses.
    pub(super) async fn copy_to_holders(
        &self,
        caller: &Caller,
        normalizer: &Normalizer<'_>,
        mut opt_outs: Vec<OptOut>,
        permit: &mut Permit<'_>,
        report: &mut Report,
    ) -> Result<(), Error> {
        for opt_out in &mut opt_outs {
            opt_out.set_duplicate(report.verdicts[opt_out.index].verdict == VerdictKind::Duplicate);
        }
        let is_by_address = opt_outs.iter().any(OptOut::is_by_address);
        if !report.position.identified && is_by_address {
            // The same request can have given the address to its customer.
            self.local.catch_up().await.map_err(undetermined)?;
        } else if !caller.is_public() {
            self.local.barrier().await.map_err(undetermined)?;
        }
        let waited = if is_by_address { self.wait_for_graph(caller).await } else { Ok(()) };
        while !opt_outs.is_empty() {
            let read = self.reads.read_for_write(caller, |context| Found::read(context, opt_outs));
            let Found { copies, indexes, omissions, rest } = read.await.map_err(undetermined)?;
            opt_outs = rest;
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
        waited.map_err(undetermined)
    }
}

/// The messages are stored, so the error must be one that asks for a retry.
pub(super) fn undetermined(error: Error) -> Error {
    Error::Unavailable { message: format!("cannot pass an opt-out on to its customers: {error}") }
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
