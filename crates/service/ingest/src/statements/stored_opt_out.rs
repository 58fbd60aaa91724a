//! The opt-outs that are stored under an identifier, and the copies that customers lack of them.
//!
//! A copy has the time of its opt-out, so a later grant stands.

use std::collections::BTreeSet;

use acquaint_access::Workspace;
use acquaint_customer_view::{Attribution, Holders, ReadContext, SharersPage};
use acquaint_error::Error;
use acquaint_identity::KeyId;
use acquaint_profile::rollup::{Consent, Consents, Entry, PartReader, Parts};
use acquaint_profile::{
    IdentifierId, Identifiers, Interaction, MessageId, Monoid, Rollup, StrandId, Timestamp, Trust,
    WorkspaceId, same_purpose,
};
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{Anchor, Error as StorageError, KeyRange, Order, Read, View};

use super::OptOut;
use super::copying::READ_COPIES_MAX;

/// The interactions of one anchor and millisecond among which an opt-out is searched.
const SAME_TIME_MAX: usize = 1_024;
/// The addresses that one read of a cursor looks at.
const READ_ADDRESSES_MAX: usize = 256;

/// An opt-out of one purpose that is stored under an anchor.
pub struct StoredOptOut {
    /// The purpose.
    pub purpose: String,
    /// Its entry in the rollup of the anchor.
    pub entry: Entry<Consent>,
    /// Its message.
    pub row: InteractionRow,
    is_proved: bool,
    opt_out: OptOut,
}

impl StoredOptOut {
    /// Those that no later decision under the same anchor has replaced.
    pub fn under(context: &ReadContext<'_>, anchor: IdentifierId) -> Result<Vec<Self>, Error> {
        Ok(Self::wanted(&context.view, context.workspace, anchor, |_, _, _| Ok(true))?)
    }

    /// The wanted ones that speak for the address under which they are stored.
    pub(super) fn by_address(
        view: &View<'_>,
        workspace: &Workspace,
        address: IdentifierId,
        is_wanted: impl FnMut(&str, Timestamp, bool) -> Result<bool, StorageError>,
    ) -> Result<Vec<Self>, StorageError> {
        let mut all = Self::wanted(view, workspace, address, is_wanted)?;
        all.retain(|one| one.opt_out.is_by_address());
        Ok(all)
    }

    /// `is_wanted` gets the purpose, the time, and whether it is proved.
    fn wanted(
        view: &View<'_>,
        workspace: &Workspace,
        anchor: IdentifierId,
        mut is_wanted: impl FnMut(&str, Timestamp, bool) -> Result<bool, StorageError>,
    ) -> Result<Vec<Self>, StorageError> {
        let rollup = consents_under(view, workspace.id, anchor)?;
        let mut all = Vec::new();
        for (purpose, entry, is_proved) in BTreeSet::from_iter(rollup.opt_outs()) {
            if is_wanted(purpose, entry.time, is_proved)?
                && let Some(row) = interaction_of(view, workspace.id, anchor, entry)?
                && let Some(opt_out) = OptOut::of_any(workspace, 0, &row.interaction)
            {
                let purpose = purpose.clone();
                all.push(Self { purpose, entry: entry.clone(), row, is_proved, opt_out });
            }
        }
        Ok(all)
    }

    /// Its copy under other identifiers, unless these have one.
    pub fn copy_for(
        &self,
        context: &ReadContext<'_>,
        place: &Identifiers,
    ) -> Result<Option<Interaction>, Error> {
        let is_lacking = self.is_lacking_at(context, &self.purpose, place)?;
        Ok(is_lacking.then(|| self.opt_out.copy(&self.purpose, place)))
    }

    /// The grants among some decisions that lift it. That of a page lifts only a page's opt-out.
    pub fn lifting<'a>(&self, decisions: &'a Consents) -> impl Iterator<Item = &'a Entry<Consent>> {
        let lifting = decisions.entries.iter().filter(|(key, entry)| {
            matches!(entry.value, Consent::Granted | Consent::GrantedUntil(_))
                && entry.time > self.entry.time
                && same_purpose(&key.subject, &self.purpose)
                && (!key.public || self.row.interaction.trust == Trust::Public)
        });
        lifting.map(|(_, entry)| entry)
    }

    /// The messages of such grants that are the latest decisions under an anchor.
    pub fn lifting_under(
        &self,
        context: &ReadContext<'_>,
        anchor: IdentifierId,
    ) -> Result<Vec<InteractionRow>, Error> {
        let (view, workspace) = (&context.view, context.workspace.id);
        let decisions = consents_under(view, workspace, anchor)?.consents;
        let mut rows = Vec::new();
        for grant in self.lifting(&decisions) {
            rows.extend(interaction_of(view, workspace, anchor, grant)?);
        }
        Ok(rows)
    }

    /// A copy of it just after a grant that must not lift it.
    pub fn copy_after(&self, grant: Timestamp, place: &Identifiers) -> Interaction {
        let mut copy = self.opt_out.copy(&self.purpose, place);
        let origin = format!("{}\n{}", copy.message_id.as_str(), grant.0);
        copy.message_id = MessageId::derived_as(MessageId::COPY, origin.as_bytes());
        copy.time = Timestamp(grant.0 + 1);
        copy
    }

    fn is_lacking_at(
        &self,
        context: &ReadContext<'_>,
        purpose: &str,
        place: &Identifiers,
    ) -> Result<bool, Error> {
        let workspace = context.workspace;
        let own =
            consents_under(&context.view, workspace.id, place.anchor().id(&workspace.secret))?;
        Ok(!has_opt_out(&own, purpose, self.entry.time, self.is_proved))
    }

    /// The copies that the further phone numbers of its message lack.
    fn copies_under_numbers(&self, context: &ReadContext<'_>) -> Result<Vec<Interaction>, Error> {
        let mut lacking = Vec::new();
        for copy in self.opt_out.copies_under_numbers(context)? {
            let purpose = copy.properties.get("purpose").and_then(|purpose| purpose.as_str());
            if self.is_lacking_at(context, purpose.unwrap_or_default(), &copy.identifiers)? {
                lacking.push(copy);
            }
        }
        Ok(lacking)
    }
}

/// The opt-outs that are stored under an address, and speak for it.
struct AddressOptOuts {
    address: IdentifierId,
    vertex: KeyId,
    opt_outs: Vec<StoredOptOut>,
}

impl AddressOptOuts {
    /// None if no opt-out under the identifier reaches other customers.
    fn read(context: &ReadContext<'_>, address: IdentifierId) -> Result<Option<Self>, Error> {
        let all = |_: &str, _, _| Ok(true);
        let opt_outs = StoredOptOut::by_address(&context.view, context.workspace, address, all)?;
        let mut vertex = None;
        for one in &opt_outs {
            vertex = one.opt_out.addresses(context)?.first().map(|(vertex, _)| *vertex);
            if vertex.is_some() {
                break;
            }
        }
        Ok(vertex.map(|vertex| Self { address, vertex, opt_outs }))
    }

    /// The copies that these customers of the address lack.
    fn copies(
        &self,
        context: &ReadContext<'_>,
        holders: &Holders,
    ) -> Result<Vec<Interaction>, Error> {
        let Holders { owner, others, .. } = holders;
        let mut copies = Vec::new();
        for stored in self.opt_outs.iter().filter(|one| one.opt_out.reaches(holders)) {
            let InteractionRow { interaction, strand, .. } = &stored.row;
            let id = &interaction.message_id;
            let mut customers = Vec::from_iter(owner.iter().map(|(_, owner)| owner));
            if !id.is(MessageId::COPY) || id.is(MessageId::ADDRESS_COPY) {
                customers.extend(others);
            } else {
                // This copy was made for one customer, and says nothing about the others.
                let day = stored.entry.time.day();
                let having = Attribution::default().of(context, self.address, *strand, day)?;
                customers.retain(|_| having == owner.as_ref().map(|(id, _)| *id));
            }
            for place in customers.into_iter().flat_map(|customer| &customer.lasting) {
                // The owner has the message itself, which follows each of its identifiers.
                if owner.is_none() || !interaction.identifiers.contains(place.anchor()) {
                    copies.extend(stored.copy_for(context, place)?);
                }
            }
        }
        Ok(copies)
    }
}

/// A walk through all customers of some addresses, which finds the copies that they lack.
pub struct CopyCursor {
    /// Each address with its next page of customers. The first page has no number.
    waiting: Vec<(IdentifierId, Option<SharersPage>)>,
    /// The phone numbers that have got a copy. Each waits only once.
    numbers: BTreeSet<IdentifierId>,
    crowded: BTreeSet<IdentifierId>,
}

impl CopyCursor {
    /// Begins with the first customers of these addresses.
    pub fn new(addresses: impl IntoIterator<Item = IdentifierId>) -> Self {
        let waiting = addresses.into_iter().map(|address| (address, None)).collect();
        Self { waiting, numbers: BTreeSet::new(), crowded: BTreeSet::new() }
    }

    /// Whether it has passed all customers.
    pub fn is_done(&self) -> bool {
        self.waiting.is_empty()
    }

    /// The addresses of which a limit has left customers out.
    pub fn crowded(&self) -> &BTreeSet<IdentifierId> {
        &self.crowded
    }

    /// Finds the next copies. The caller stores them before it calls this again.
    pub fn advance(&mut self, context: &ReadContext<'_>) -> Result<Vec<Interaction>, Error> {
        let mut copies = Vec::new();
        let mut numbers = BTreeSet::new();
        for _ in 0..READ_ADDRESSES_MAX {
            let has_room = copies.len() < READ_COPIES_MAX;
            let Some((address, page)) = self.waiting.pop_if(|_| has_room) else { break };
            let Some(stored) = AddressOptOuts::read(context, address)? else { continue };
            let holders = match page {
                Some(page) => context.further_holders(page)?,
                None => context.holders(stored.vertex)?,
            };
            copies.extend(stored.copies(context, &holders)?);
            for one in stored.opt_outs.iter().filter(|_| page.is_none()) {
                for copy in one.copies_under_numbers(context)? {
                    numbers.insert(copy.identifiers.anchor().id(&context.workspace.secret));
                    copies.push(copy);
                }
            }
            self.crowded.extend(holders.omission.map(|_| address));
            if let Some(next) = holders.next {
                self.waiting.push((address, Some(next)));
                // A page has folded many profiles, so the next one gets a read of its own.
                break;
            }
        }
        // Only a later read sees the copies under these numbers, and can pass them on.
        numbers.retain(|number| self.numbers.insert(*number));
        self.waiting.extend(numbers.into_iter().map(|number| (number, None)));
        // The opt-outs of one message have the same copies under its numbers.
        let mut seen = BTreeSet::new();
        copies.retain(|copy| {
            seen.insert((copy.identifiers.anchor().clone(), copy.message_id.clone()))
        });
        Ok(copies)
    }
}

/// The copies that the customers of an address lack after messages with these strands. Of a crowd,
/// the others have their copies already.
pub(super) fn copies_after(
    context: &ReadContext<'_>,
    address: IdentifierId,
    strands: &[(IdentifierId, StrandId)],
) -> Result<Vec<Interaction>, Error> {
    let Some(stored) = AddressOptOuts::read(context, address)? else { return Ok(Vec::new()) };
    let mut holders = context.holders(stored.vertex)?;
    if holders.next.is_some() || holders.omission.is_some() {
        holders.others.extend(context.holders_by(stored.vertex, strands)?);
    }
    stored.copies(context, &holders)
}

/// The copies that keep the opt-outs under an identifier with its customers, if a fact takes it
/// from them. It can also be a browser.
pub fn lasting_copies(
    context: &ReadContext<'_>,
    anchor: IdentifierId,
) -> Result<Vec<Interaction>, Error> {
    let opt_outs = StoredOptOut::under(context, anchor)?;
    if opt_outs.is_empty() {
        return Ok(Vec::new());
    }
    let mut copies = copies_after(context, anchor, &[])?;
    for stored in opt_outs {
        for place in stored.opt_out.places_with_customer(context, &stored.entry)? {
            copies.extend(stored.copy_for(context, &place)?);
        }
    }
    Ok(copies)
}

/// The rollup of an anchor without its large parts.
pub(super) fn consents_under(
    view: &View<'_>,
    workspace: WorkspaceId,
    anchor: IdentifierId,
) -> Result<Rollup, StorageError> {
    let reader = PartReader::new(Parts::default());
    // The main row has all consents.
    let main = Anchor::totals(&[Anchor::new(workspace, anchor)], view, &reader)?.pop().flatten();
    Ok(main.map_or_else(Rollup::empty, |(main, _)| main.rollup))
}

/// Whether a rollup has a copy of an opt-out, or a later opt-out that is at least as hard to lift.
pub(super) fn has_opt_out(
    rollup: &Rollup,
    purpose: &str,
    time: Timestamp,
    is_proved: bool,
) -> bool {
    let mut same = rollup.opt_outs().filter(|(own, ..)| same_purpose(own, purpose));
    same.any(|(_, entry, has_proof)| match has_proof {
        true => entry.time >= time,
        false => entry.time == time && !is_proved,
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
