//! Messages of unknown age that name an erased person, such as the rows of next week's list.
//!
//! They bring nobody back. Once another message has, they count again, so that no opt-out of a
//! returned customer is lost.

use std::collections::BTreeSet;

use acquaint_access::Caller;
use acquaint_api::tracking::{RejectReason, Rejection};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_profile::Identifier;

use crate::Ingest;
use crate::ingest::NormalizedRequest;

const DETAIL: &str = "the message names an erased person, and has no time that shows it to be \
    later than the erasure";

/// The indexes of such messages in their request, each with its erased identifiers.
pub(crate) type Undated = Vec<(usize, Vec<Identifier>)>;

impl Ingest {
    /// Rejects those whose person has not returned.
    pub(crate) async fn reject_unreturned(
        &self,
        caller: &Caller,
        request: &mut NormalizedRequest,
    ) -> Result<(), Error> {
        let undated = std::mem::take(&mut request.undated);
        // Another node may have acknowledged the return.
        self.local.barrier().await?;
        let read = move |context: &ReadContext<'_>| unreturned(context, undated);
        let rejected = self.reads.read_for_write(caller, read).await?;
        for entry in &mut request.entries {
            let mut indexes = entry.indexes.iter();
            let messages = &mut entry.batch.messages.messages;
            messages.retain(|_| indexes.next().is_some_and(|index| !rejected.contains(index)));
            entry.indexes.retain(|index| !rejected.contains(index));
        }
        request.entries.retain(|entry| !entry.indexes.is_empty());
        request.opt_outs.retain(|opt_out| !rejected.contains(&opt_out.index));
        for index in rejected {
            let verdict = &mut request.verdicts[index];
            let (message_id, detail) = (verdict.message_id.take(), DETAIL.to_owned());
            *verdict = Rejection { message_id, reason: RejectReason::Erased, detail }.into();
        }
        Ok(())
    }
}

fn unreturned(context: &ReadContext<'_>, undated: Undated) -> Result<BTreeSet<usize>, Error> {
    let mut rejected = BTreeSet::new();
    for (index, identifiers) in undated {
        let mut has_returned = false;
        for identifier in &identifiers {
            has_returned |= context.has_evidence(identifier)?;
        }
        rejected.extend((!has_returned).then_some(index));
    }
    Ok(rejected)
}
