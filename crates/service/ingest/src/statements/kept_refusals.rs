//! Copies of refusals that are stored already.
//!
//! - A customer who gets an address after its refusal has that refusal only through the address.
//!   So each message that links a refused address gives a copy to its owner: before the message,
//!   which can take the address away, and after it, since it can give the address to somebody.
//! - The sweep after an upgrade gives the same copies to all customers of an address.
//! - Such a copy has the original time, so a later grant stands.

use std::collections::BTreeSet;

use acquaint_access::{Caller, Workspace};
use acquaint_api::tracking::Report;
use acquaint_error::Error;
use acquaint_profile::rollup::{Consent, Entry, PartReader, Parts, StatementKey};
use acquaint_profile::{
    Form, IdentifierId, Identifiers, Interaction, MessageId, Strength, Timestamp, WorkspaceId,
};
use acquaint_query::{Attribution, Holders, ReadContext};
use acquaint_storage::command::IngestMessage;
use acquaint_storage::row::{InteractionRow, RollupRow};
use acquaint_storage::{KeyRange, Order, Read, RollupId, View};

use super::Refusal;
use super::passing::{READ_COPIES_MAX, undetermined};
use crate::Ingest;
use crate::admission::Permit;
use crate::normalize::Normalizer;

/// The interactions of one anchor and millisecond among which a refusal is searched.
const SAME_TIME_MAX: usize = 1_024;

/// The customers of an address who get its stored refusals.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// The one whose profile has them already.
    Owner,
    /// All who have or claim the address.
    Holders,
}

/// An address in a message that is stored under another identifier.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct AddressLink {
    address: IdentifierId,
    anchor: IdentifierId,
}

impl AddressLink {
    /// Adds the links of a message. Most messages have none.
    pub(crate) fn add_all(workspace: &Workspace, message: &IngestMessage, links: &mut Vec<Self>) {
        let identifiers = message.interaction.identifiers.iter().zip(&message.identifiers);
        for (identifier, hashed) in identifiers.skip(1) {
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
            links.extend(spellings.map(|address| Self { address, anchor: message.anchor }));
        }
    }
}

/// The copies that the customers of an address lack of the refusals that are stored under it.
pub fn stored_copies(
    context: &ReadContext<'_>,
    address: IdentifierId,
    reach: Reach,
) -> Result<Vec<Interaction>, Error> {
    let (workspace, mut copies) = (context.workspace, Vec::new());
    for (purpose, entry) in refusals(trusted_consents(&context.view, workspace.id, address)?) {
        let Some(row) = interaction_of(context, address, &entry)? else { continue };
        let Some(refusal) = Refusal::of(workspace, 0, &row.interaction) else { continue };
        let Some((vertex, _)) = refusal.addresses(context)?.into_iter().next() else { continue };
        let Holders { owner, mut others, .. } = match context.holders(vertex) {
            // As at the arrival, the address of a crowd speaks for nobody.
            Err(Error::Shared { .. }) => continue,
            holders => holders?,
        };
        // A copy was made for one customer, and says nothing about the other holders.
        let is_own = reach == Reach::Owner || row.interaction.message_id.is(MessageId::COPY);
        let having = Attribution::default().of(context, address, row.strand, entry.time.day())?;
        let owner = owner.filter(|(id, _)| !is_own || having == Some(*id)).map(|(_, one)| one);
        others.retain(|_| !is_own);
        let given = &row.interaction.identifiers;
        for place in owner.iter().chain(&others).flat_map(|customer| &customer.lasting) {
            let is_given = given.iter().any(|one| one == place.anchor());
            if !is_given && !has_refusal(context, place, &purpose, entry.time)? {
                copies.push(refusal.copy(&purpose, place));
            }
        }
    }
    Ok(copies)
}

/// The decisions of servers and proved logins under an anchor, by purpose.
type Consents = Vec<(String, Entry<Consent>)>;

fn trusted_consents(
    view: &View<'_>,
    workspace: WorkspaceId,
    anchor: IdentifierId,
) -> Result<Consents, acquaint_storage::Error> {
    let id = RollupId { workspace, anchor, day: None };
    let reader = PartReader::new(Parts::default());
    // The main row has all consents.
    let Some(main) = view.get_bytes(&id.key(), |row| RollupRow::decode_parts(row, &reader))? else {
        return Ok(Vec::new());
    };
    let entries = main.rollup.consents.entries.into_iter();
    let trusted = entries.filter(|(key, _)| !key.public);
    Ok(trusted.map(|(StatementKey { subject, .. }, entry)| (subject, entry)).collect())
}

fn refusals(mut consents: Consents) -> Consents {
    consents.retain(|(_, entry)| entry.value == Consent::Refused);
    consents
}

/// Whether an identifier has a refusal of this time or a later one.
fn has_refusal(
    context: &ReadContext<'_>,
    place: &Identifiers,
    purpose: &str,
    time: Timestamp,
) -> Result<bool, Error> {
    let anchor = place.anchor().id(&context.workspace.secret);
    let known = refusals(trusted_consents(&context.view, context.workspace.id, anchor)?);
    Ok(known.iter().any(|(own, entry)| own == purpose && entry.time >= time))
}

/// The interaction that an entry of a rollup comes from.
fn interaction_of(
    context: &ReadContext<'_>,
    anchor: IdentifierId,
    entry: &Entry<Consent>,
) -> Result<Option<InteractionRow>, Error> {
    let (from, to) = (Some(entry.time), Some(Timestamp(entry.time.0 + 1)));
    let range = KeyRange::interactions_between(context.workspace.id, &anchor, from, to);
    let rows = context.view.scan::<InteractionRow>(&range, Order::Ascending, SAME_TIME_MAX)?;
    let mut rows = rows.into_iter().map(|(_, row)| row);
    Ok(rows.find(|row| row.interaction.message_id == entry.message_id))
}

/// The addresses with a refusal that is later than the decision under the anchor of their link.
fn refused_addresses(
    view: &View<'_>,
    workspace: WorkspaceId,
    links: &[AddressLink],
) -> Result<BTreeSet<IdentifierId>, acquaint_storage::Error> {
    let key = |link: &AddressLink| RollupId { workspace, anchor: link.address, day: None }.key();
    // Few addresses are anchors at all.
    let are_anchors = view.multi_contains(&Vec::from_iter(links.iter().map(key)))?;
    let mut refused = BTreeSet::new();
    for (link, _) in links.iter().zip(are_anchors).filter(|(_, is_anchor)| *is_anchor) {
        let mut lacking = refusals(trusted_consents(view, workspace, link.address)?);
        if !lacking.is_empty() {
            let own = trusted_consents(view, workspace, link.anchor)?;
            lacking.retain(|(purpose, refusal)| {
                let is_later = |entry: &Entry<Consent>| {
                    entry.time >= refusal.time && !matches!(entry.value, Consent::Doubtful(_))
                };
                !own.iter().any(|(own, entry)| own == purpose && is_later(entry))
            });
        }
        refused.extend((!lacking.is_empty()).then_some(link.address));
    }
    Ok(refused)
}

impl Ingest {
    /// The linked addresses whose owners may lack a copy of a refusal.
    pub(crate) async fn refused_addresses(
        &self,
        workspace: WorkspaceId,
        mut links: Vec<AddressLink>,
    ) -> Result<BTreeSet<IdentifierId>, Error> {
        links.sort_unstable();
        links.dedup();
        self.local.read_rows(move |view| refused_addresses(view, workspace, &links)).await
    }

    /// Gives the owners of these addresses copies of their refusals. Returns the report of the last
    /// ones, if any was missing.
    pub(crate) async fn keep_refusals(
        &self,
        caller: &Caller,
        normalizer: &Normalizer<'_>,
        mut addresses: BTreeSet<IdentifierId>,
        permit: &mut Permit<'_>,
    ) -> Result<Vec<Report>, Error> {
        let mut reports = Vec::new();
        while !addresses.is_empty() {
            let read = self.query.read_for_write(caller, |context| {
                let mut copies = Vec::new();
                while copies.len() < READ_COPIES_MAX
                    && let Some(address) = addresses.pop_first()
                {
                    copies.extend(stored_copies(context, address, Reach::Owner)?);
                }
                Ok((copies, addresses))
            });
            let copies;
            (copies, addresses) = read.await.map_err(undetermined)?;
            if !copies.is_empty() {
                let stored = self.store_statements(caller, normalizer, copies, permit).await;
                reports.push(stored.map_err(undetermined)?);
            }
        }
        Ok(reports)
    }
}
