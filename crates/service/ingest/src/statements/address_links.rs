//! Copies of stored opt-outs for those to whom a message gives an address.
//!
//! An opt-out by an address reaches all its customers, also those who come later. So a message that
//! gives such an address to somebody is followed by the copies that its customers lack.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_access::{Caller, Workspace};
use acquaint_api::tracking::Report;
use acquaint_error::Error;
use acquaint_profile::rollup::Consent;
use acquaint_profile::{
    Form, IdentifierId, Interaction, MessageId, Rollup, StrandId, Strength, Timestamp, Trust,
    same_purpose,
};
use acquaint_storage::command::IngestMessage;
use acquaint_storage::{Anchor, Error as StorageError, View};

use super::copying::{READ_COPIES_MAX, undetermined};
use super::plan::LOGIN;
use super::stored_opt_out::{StoredOptOut, consents_under, copies_after, has_opt_out};
use crate::Ingest;
use crate::admission::Permit;
use crate::normalize::Normalizer;
use crate::normalize::consents::Consents;

/// An address in a message, and the anchor of this message.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct AddressLink {
    address: IdentifierId,
    anchor: IdentifierId,
    strand: StrandId,
    /// The index of the message in its request.
    index: usize,
    /// Whether the message can make a customer reachable: it has a grant, or is from an import.
    may_grant: bool,
    /// Whether it reports a grant as it is made, or has an opt-out under the address itself.
    is_decision: bool,
}

impl AddressLink {
    /// Adds the links of a message. Most messages have none.
    pub(crate) fn add_all(
        workspace: &Workspace,
        index: usize,
        message: &IngestMessage,
        consents: &Consents,
        links: &mut Vec<Self>,
    ) {
        let identifiers = message.interaction.identifiers.iter().zip(&message.identifiers);
        // A guest has no login, and can be one of several at the address that is her anchor.
        let may_be_sharer = identifiers.len() > 1
            && message.interaction.identifiers.anchor().namespace.as_str() != LOGIN;
        for (identifier, hashed) in identifiers.skip(usize::from(!may_be_sharer)) {
            let spec = workspace.namespaces.iter().nth(hashed.rank.0.into());
            // Nearly every message has a device or a browser, which is no address.
            if spec.is_none_or(|spec| (spec.strength, spec.form) == (Strength::Weak, Form::Uuid)) {
                continue;
            }
            // Vendors report the common spelling. An international number has it, and is not
            // parsed again.
            let is_common = identifier.value.starts_with('+');
            let common = if is_common { None } else { workspace.matching_id(identifier) };
            let spellings = common.into_iter().chain([IdentifierId(hashed.id.0)]);
            let IngestMessage { anchor, strand, .. } = *message;
            let may_grant =
                consents.has_grant || message.interaction.message_id.is(MessageId::LINE);
            let is_grant = consents.has_grant && consents.are_live;
            links.extend(spellings.map(|address| Self {
                address,
                anchor,
                strand,
                index,
                may_grant,
                is_decision: is_grant || consents.has_opt_out && address == anchor,
            }));
        }
    }

    /// Whether its customers can lack a copy. `known` has the messages that have added no evidence,
    /// and so have given no address to anybody.
    pub(crate) fn is_news(&self, known: &BTreeSet<usize>) -> bool {
        self.is_decision || !known.contains(&self.index)
    }
}

/// Whether a rollup has a proved grant that lifts an opt-out of this time.
fn has_lifted(rollup: &Rollup, purpose: &str, time: Timestamp) -> bool {
    rollup.consents.entries.iter().any(|(key, held)| {
        let is_later = held.time > time && !matches!(held.value, Consent::Doubtful(_));
        is_later && !key.public && same_purpose(&key.subject, purpose)
    })
}

/// The addresses with an opt-out that the anchor of a link may lack, each with these links'
/// anchors and strands.
fn refused_addresses(
    view: &View<'_>,
    workspace: &Workspace,
    links: &[AddressLink],
) -> Result<BTreeMap<IdentifierId, Vec<(IdentifierId, StrandId)>>, StorageError> {
    // Few addresses are anchors at all.
    let addresses =
        Vec::from_iter(links.iter().map(|link| Anchor::new(workspace.id, link.address)));
    let are_anchors = Anchor::have_totals(&addresses, view)?;
    let mut refused: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (link, _) in links.iter().zip(are_anchors).filter(|(_, is_anchor)| *is_anchor) {
        let is_lacking = |purpose: &str, time, is_proved| {
            // Only the graph knows where the customers of a guest's address keep their copies.
            if link.anchor == link.address {
                return Ok(true);
            }
            let own = consents_under(view, workspace.id, link.anchor)?;
            Ok(!has_opt_out(&own, purpose, time, is_proved) && !has_lifted(&own, purpose, time))
        };
        if !StoredOptOut::by_address(view, workspace, link.address, is_lacking)?.is_empty() {
            refused.entry(link.address).or_default().push((link.anchor, link.strand));
        }
    }
    Ok(refused)
}

/// Makes a copy the unproved opt-out of the page that has claimed the address. Anybody can claim
/// one for any login, so an operator must be able to take the copy back.
fn attribute_to_page(copy: &mut Interaction, page: &Normalizer<'_>) {
    let origin = format!("{}\n{}", copy.message_id, page.source);
    copy.message_id = MessageId::derived_as(MessageId::COPY, origin.as_bytes());
    page.source.clone_into(&mut copy.source);
    copy.trust = Trust::Public;
    copy.received = page.received;
    copy.set_import_run(None);
}

impl Ingest {
    /// Gives the customers of the addresses in a stored request the opt-outs of these addresses.
    pub(super) async fn copy_along_links(
        &self,
        caller: &Caller,
        normalizer: &Normalizer<'_>,
        mut links: Vec<AddressLink>,
        permit: &mut Permit<'_>,
        report: &mut Report,
    ) -> Result<(), Error> {
        // Another node may have acknowledged the opt-out a moment ago.
        if !caller.is_public() && links.iter().any(|link| link.may_grant) {
            self.local.barrier().await.map_err(undetermined)?;
        }
        links.sort_unstable();
        links.dedup_by_key(|link| (link.address, link.anchor, link.strand));
        let claimed = links.iter().filter(|link| caller.is_public() && link.anchor != link.address);
        let claimants = BTreeSet::from_iter(claimed.map(|link| link.anchor));
        let workspace = self.local.workspace(caller.workspace)?;
        let read = self.local.read_rows(move |view| refused_addresses(view, &workspace, &links));
        let mut addresses = read.await.map_err(undetermined)?;
        if addresses.is_empty() {
            return Ok(());
        }
        if !report.position.identified {
            self.local.catch_up().await.map_err(undetermined)?;
        }
        let waited = self.wait_for_graph(caller).await;
        while !addresses.is_empty() {
            let read = self.reads.read_for_write(caller, |context| {
                let mut copies = Vec::new();
                while copies.len() < READ_COPIES_MAX
                    && let Some((address, strands)) = addresses.pop_first()
                {
                    copies.extend(copies_after(context, address, &strands)?);
                }
                Ok((copies, addresses))
            });
            let mut copies;
            (copies, addresses) = read.await.map_err(undetermined)?;
            for copy in &mut copies {
                if claimants.contains(&copy.identifiers.anchor().id(&normalizer.workspace.secret)) {
                    attribute_to_page(copy, normalizer);
                }
            }
            if !copies.is_empty() {
                let stored = self.store_statements(caller, normalizer, copies, permit).await;
                report.position.groups.extend(stored.map_err(undetermined)?.position.groups);
            }
        }
        waited.map_err(undetermined)
    }
}
