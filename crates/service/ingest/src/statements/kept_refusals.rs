//! Copies of opt-outs that are stored already.
//!
//! - An opt-out by an address reaches all its customers, also those who come later. So a message
//!   that gives such an address to somebody is followed by the copies that its customers lack.
//! - They are stored before the response. After a crash, the retry of the message completes them.
//! - The sweep after an upgrade gives the same copies.
//! - Such a copy has the original time, so a later grant stands.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_access::{Caller, Workspace};
use acquaint_api::tracking::Report;
use acquaint_error::Error;
use acquaint_profile::rollup::{Consent, Entry, PartReader, Parts};
use acquaint_profile::{
    Form, IdentifierId, Interaction, MessageId, Monoid, Rollup, StrandId, Strength, Timestamp,
    Trust, WorkspaceId, same_purpose,
};
use acquaint_query::{Attribution, ReadContext};
use acquaint_storage::command::IngestMessage;
use acquaint_storage::row::{InteractionRow, RollupRow};
use acquaint_storage::{Error as StorageError, KeyRange, Order, Read, RollupId, View};

use super::Refusal;
use super::passing::{READ_COPIES_MAX, undetermined};
use super::plan::LOGIN;
use crate::Ingest;
use crate::admission::Permit;
use crate::normalize::Normalizer;
use crate::normalize::consents::Consents;

/// The interactions of one anchor and millisecond among which a refusal is searched.
const SAME_TIME_MAX: usize = 1_024;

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
                is_decision: is_grant || consents.has_refusal && address == anchor,
            }));
        }
    }

    /// Whether its customers can lack a copy. `known` has the messages that have added no evidence,
    /// and so have given no address to anybody.
    pub(crate) fn is_news(&self, known: &BTreeSet<usize>) -> bool {
        self.is_decision || !known.contains(&self.index)
    }
}

/// An opt-out of one purpose that is stored under an address, and speaks for this address.
struct StoredOptOut {
    purpose: String,
    time: Timestamp,
    is_proved: bool,
    row: InteractionRow,
    refusal: Refusal,
}

impl StoredOptOut {
    /// Those under an address that are wanted.
    fn all(
        view: &View<'_>,
        workspace: &Workspace,
        address: IdentifierId,
        mut is_wanted: impl FnMut(&str, Timestamp, bool) -> Result<bool, StorageError>,
    ) -> Result<Vec<Self>, StorageError> {
        let (rollup, mut all) = (consents_under(view, workspace.id, address)?, Vec::new());
        for (purpose, entry, is_proved) in BTreeSet::from_iter(rollup.opt_outs()) {
            if is_wanted(purpose, entry.time, is_proved)?
                && let Some(row) = interaction_of(view, workspace.id, address, entry)?
                && let Some(refusal) = Refusal::of_any(workspace, 0, &row.interaction)
                && refusal.is_by_address()
            {
                let (purpose, time) = (purpose.clone(), entry.time);
                all.push(Self { purpose, time, is_proved, row, refusal });
            }
        }
        Ok(all)
    }
}

/// The copies that the customers of an address lack of the opt-outs that are stored under it.
pub fn stored_copies(
    context: &ReadContext<'_>,
    address: IdentifierId,
) -> Result<Vec<Interaction>, Error> {
    copies_after(context, address, &[])
}

/// The same after messages with these strands. Of a crowd, the others have their copies already.
fn copies_after(
    context: &ReadContext<'_>,
    address: IdentifierId,
    strands: &[StrandId],
) -> Result<Vec<Interaction>, Error> {
    let (view, workspace) = (&context.view, context.workspace);
    let opt_outs = StoredOptOut::all(view, workspace, address, |_, _, _| Ok(true))?;
    let mut addresses = Vec::new();
    for opt_out in &opt_outs {
        addresses = opt_out.refusal.addresses(context)?;
        if !addresses.is_empty() {
            break;
        }
    }
    let Some(&(vertex, _)) = addresses.first() else { return Ok(Vec::new()) };
    let mut holders = context.holders(vertex)?;
    if holders.next.is_some() || holders.omission.is_some() {
        holders.others.extend(context.holders_by(vertex, strands)?);
    }
    let (owner, others, mut copies) = (&holders.owner, &holders.others, Vec::new());
    let reaching = opt_outs.iter().filter(|one| one.refusal.reaches(&holders));
    for StoredOptOut { purpose, time, is_proved, row, refusal } in reaching {
        let id = &row.interaction.message_id;
        let mut customers = Vec::from_iter(owner.iter().map(|(_, owner)| owner));
        if !id.is(MessageId::COPY) || id.is(MessageId::ADDRESS_COPY) {
            customers.extend(others);
        } else {
            // This copy was made for one customer, and says nothing about the others.
            let having = Attribution::default().of(context, address, row.strand, time.day())?;
            customers.retain(|_| having == owner.as_ref().map(|(id, _)| *id));
        }
        for place in customers.into_iter().flat_map(|customer| &customer.lasting) {
            // The owner has the message itself, which follows each of its identifiers.
            if owner.is_some() && row.interaction.identifiers.contains(place.anchor()) {
                continue;
            }
            let own = consents_under(view, workspace.id, place.anchor().id(&workspace.secret))?;
            if !has_opt_out(&own, purpose, *time, *is_proved) {
                copies.push(refusal.copy(purpose, place));
            }
        }
    }
    Ok(copies)
}

/// The same for any identifier that a fact can take from its customer, also for a browser.
pub fn lasting_copies(
    context: &ReadContext<'_>,
    anchor: IdentifierId,
) -> Result<Vec<Interaction>, Error> {
    let (view, workspace) = (&context.view, context.workspace);
    let rollup = consents_under(view, workspace.id, anchor)?;
    let opt_outs = BTreeSet::from_iter(rollup.opt_outs());
    let mut copies = if opt_outs.is_empty() { Vec::new() } else { stored_copies(context, anchor)? };
    for (purpose, entry, is_proved) in opt_outs {
        let Some(row) = interaction_of(view, workspace.id, anchor, entry)? else { continue };
        let Some(refusal) = Refusal::of_any(workspace, 0, &row.interaction) else { continue };
        for place in refusal.places_with_customer(context, entry)? {
            let own = consents_under(view, workspace.id, place.anchor().id(&workspace.secret))?;
            if !has_opt_out(&own, purpose, entry.time, is_proved) {
                copies.push(refusal.copy(purpose, &place));
            }
        }
    }
    Ok(copies)
}

/// The rollup of an anchor without its large parts.
fn consents_under(
    view: &View<'_>,
    workspace: WorkspaceId,
    anchor: IdentifierId,
) -> Result<Rollup, StorageError> {
    let id = RollupId { workspace, anchor, day: None };
    let reader = PartReader::new(Parts::default());
    // The main row has all consents.
    let main = view.get_bytes(&id.key(), |row| RollupRow::decode_parts(row, &reader))?;
    Ok(main.map_or_else(Rollup::empty, |main| main.rollup))
}

/// Whether a rollup has a copy of an opt-out, or a later opt-out that is at least as hard to lift.
fn has_opt_out(rollup: &Rollup, purpose: &str, time: Timestamp, is_proved: bool) -> bool {
    let mut same = rollup.opt_outs().filter(|(own, ..)| same_purpose(own, purpose));
    same.any(|(_, entry, has_proof)| match has_proof {
        true => entry.time >= time,
        false => entry.time == time && !is_proved,
    })
}

/// Whether a rollup has a proved grant that lifts an opt-out of this time.
fn has_lifted(rollup: &Rollup, purpose: &str, time: Timestamp) -> bool {
    rollup.consents.entries.iter().any(|(key, held)| {
        let is_later = held.time > time && !matches!(held.value, Consent::Doubtful(_));
        is_later && !key.public && same_purpose(&key.subject, purpose)
    })
}

/// The interaction that an entry of a rollup comes from.
fn interaction_of(
    view: &View<'_>,
    workspace: WorkspaceId,
    anchor: IdentifierId,
    entry: &Entry<Consent>,
) -> Result<Option<InteractionRow>, StorageError> {
    let (from, to) = (Some(entry.time), Some(Timestamp(entry.time.0 + 1)));
    let range = KeyRange::interactions_between(workspace, &anchor, from, to);
    let rows = view.scan::<InteractionRow>(&range, Order::Ascending, SAME_TIME_MAX)?;
    let mut rows = rows.into_iter().map(|(_, row)| row);
    Ok(rows.find(|row| row.interaction.message_id == entry.message_id))
}

/// The addresses with an opt-out that the anchor of a link may lack, each with these links' strands.
fn refused_addresses(
    view: &View<'_>,
    workspace: &Workspace,
    links: &[AddressLink],
) -> Result<BTreeMap<IdentifierId, Vec<StrandId>>, StorageError> {
    let rollup = |anchor| RollupId { workspace: workspace.id, anchor, day: None }.key();
    // Few addresses are anchors at all.
    let keys = Vec::from_iter(links.iter().map(|link| rollup(link.address)));
    let are_anchors = view.multi_contains(&keys)?;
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
        if !StoredOptOut::all(view, workspace, link.address, is_lacking)?.is_empty() {
            refused.entry(link.address).or_default().push(link.strand);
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
    pub(crate) async fn keep_refusals(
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
        if !addresses.is_empty() && !report.position.identified {
            self.local.catch_up().await.map_err(undetermined)?;
        }
        while !addresses.is_empty() {
            let read = self.query.read_for_write(caller, |context| {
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
        Ok(())
    }
}
