//! Finds the rows of one person.
//!
//! - The days of a person on a shared identifier are *inferred*: a partner can have used it, too.
//! - The graph lacks revoked evidence. If a workspace has any, all its strands are read. Those
//!   under an identifier of the person are certain, and the others are inferred.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_customer_view::timeline::Merge;
use acquaint_customer_view::{
    Claimants, Part, Reach, ReadContext, TimelineOptions, astray, certain,
};
use acquaint_error::Error;
use acquaint_identity::{
    EvidenceIdentifier, FactRow, KeyId, Lookup, ProfileView, Scope, Statement,
};
use acquaint_profile::{IdentifierId, Interaction, StrandId, Strength};
use acquaint_storage::codec::{self, Stored};
use acquaint_storage::row::{InteractionRow, StrandRow};
use acquaint_storage::{Anchor, KeyRange, Order, Read, Slot};

use super::elsewhere::Elsewhere;
use crate::export::chunks::Chunks;

/// Keys or facts in one read.
const ROWS: usize = 256;
/// The limit of the facts, the revoked strands, and the identifiers in the messages of a person.
const ITEMS_MAX: usize = 100_000;

/// The rows of a person.
#[derive(Default)]
pub(super) struct Person {
    /// The profile, reduced to the exported parts. None if the graph does not know the person.
    pub(super) view: Option<ProfileView>,
    /// The vertices of the person alone, and the ids of their identifiers.
    pub(super) vertices: BTreeSet<KeyId>,
    pub(super) ids: BTreeSet<IdentifierId>,
    /// The exported interactions.
    pub(super) parts: Vec<Part>,
    /// The number of inferred interactions that are not among them.
    pub(super) left_out: u64,
    pub(super) facts: Vec<FactRow>,
    /// The messages that no identifier leads to.
    pub(super) elsewhere: Elsewhere,
    /// The profiles that only a page connects with the person.
    pub(super) claimants: Claimants,
}

impl Person {
    pub(super) fn find(
        context: &ReadContext<'_>,
        chunks: &Chunks<'_>,
        key: &ProfileKey,
        with_inferred: bool,
    ) -> Result<Self, Error> {
        let (mut person, mut all, mut unknown) = (Self::default(), Vec::new(), None);
        match context.subject(key) {
            Ok(Reach { view, claims, .. }) => {
                all = stored_parts(context, &view)?;
                person.claimants = context.claimants(&view, |_| true, ROWS)?;
                person.claimants.ids.extend(claims.ids);
                person.claimants.ids.remove(&view.canonical);
                person.claimants.has_more |= claims.has_more;
                let certain = certain(view.clone());
                for member in view.members.iter().filter(|one| !matches!(one.scope, Scope::Days(_)))
                {
                    person.vertices.insert(member.vertex);
                    person.ids.extend(member.identifiers.iter().map(|one| IdentifierId(one.id.0)));
                }
                person.parts = stored_parts(context, &certain)?;
                person.view = Some(if with_inferred { view } else { certain });
            }
            Err(error @ Error::Refused { code: ErrorCode::ProfileNotFound, .. }) => {
                person.vertices.insert(context.vertex(key)?);
                person.ids.extend(context.workspace.identifier_id(key));
                unknown = Some(error);
            }
            Err(error) => return Err(error),
        }
        if person.add_facts(context)? {
            person.add_revoked(context, &mut all)?;
        }
        person.elsewhere = Elsewhere::search(context, chunks, (&person, key), &all)?;
        let as_guest = person.elsewhere.as_guest.len() as u64;
        let is_empty = all.is_empty() && person.facts.is_empty() && as_guest == 0;
        if let Some(error) = unknown.filter(|_| is_empty) {
            return Err(error);
        }
        if with_inferred {
            person.parts = all;
            return Ok(person);
        } else if all.len() > person.parts.len() {
            person.left_out = count(context, &all)?.saturating_sub(count(context, &person.parts)?);
        }
        person.left_out += as_guest;
        Ok(person)
    }

    /// Whether a vertex belongs to another customer, and never did to this one.
    pub(super) fn is_other(&self, context: &ReadContext<'_>, vertex: KeyId) -> Result<bool, Error> {
        if self.vertices.contains(&vertex) {
            return Ok(false);
        }
        let Lookup::Profile(found) = context.resolve(|resolver| resolver.lookup(vertex))? else {
            return Ok(false);
        };
        Ok(self.view.as_ref().is_none_or(|own| {
            // A truncated view lacks some members of its profile.
            let is_unlisted = own.truncated && own.root == found.root;
            !is_unlisted && own.members.iter().all(|member| member.vertex != vertex)
        }))
    }

    /// Adds the facts that name the person. Returns whether any fact revokes evidence.
    fn add_facts(&mut self, context: &ReadContext<'_>) -> Result<bool, Error> {
        let (mut after, mut revokes) = (None, false);
        loop {
            let page = context.resolve(|resolver| resolver.facts(after, ROWS))?;
            let Some(last) = page.last() else { return Ok(revokes) };
            after = Some(last.fact.id);
            for row in page {
                let statement = &row.fact.statement;
                revokes |= row.undone.is_none()
                    && matches!(statement, Statement::Revoke(_) | Statement::RevokeMessage(_));
                if named(&row).iter().any(|one| self.vertices.contains(&vertex(context, one))) {
                    self.facts.push(row);
                }
            }
            check_count("facts", self.facts.len())?;
        }
    }

    /// Adds the strands of the person that `all` lacks. Only the certain ones become parts.
    fn add_revoked(&mut self, context: &ReadContext<'_>, all: &mut Vec<Part>) -> Result<(), Error> {
        let known: BTreeSet<_> = all.iter().map(|part| (part.anchor, part.strand)).collect();
        // Strands of other people can be stored under these.
        let members = self.view.iter().flat_map(|view| &view.members);
        let divided: BTreeSet<_> =
            members.filter(|one| one.scope != Scope::All).map(|one| one.vertex).collect();
        let mut add = |row: StrandRow| {
            let Some(evidence) = row.sources.into_values().next() else { return Ok(()) };
            let anchor = IdentifierId(evidence.anchor.0);
            let strand = Some(StrandId(evidence.strand.0));
            let identifiers = evidence.identifiers.iter();
            let vertices: Vec<_> = identifiers.map(|one| (one.id, vertex(context, one))).collect();
            let own = || vertices.iter().filter(|(_, vertex)| self.vertices.contains(vertex));
            let is_known = known.contains(&(anchor, None)) || known.contains(&(anchor, strand));
            if is_known || own().next().is_none() {
                return Ok(());
            }
            let part = Part { strand, ..Part::whole(anchor, Strength::Weak) };
            if own().any(|(id, vertex)| *id == evidence.anchor && !divided.contains(vertex)) {
                self.parts.push(part.clone());
            } else {
                for (_, vertex) in vertices {
                    if self.is_other(context, vertex)? {
                        return Ok(());
                    }
                }
            }
            all.push(part);
            check_count("revoked strands", all.len())
        };
        for slot in (0..Slot::COUNT).filter_map(Slot::new) {
            let mut after = None;
            loop {
                let heads = KeyRange::heads(slot, context.workspace.id);
                let page = Anchor::strands_in(heads, after, ROWS, &context.view)?;
                after = page.get(ROWS - 1).map(|(anchor, strand, _)| (*anchor, *strand));
                page.into_iter().try_for_each(|(.., row)| add(row))?;
                if after.is_none() {
                    break;
                }
            }
        }
        Ok(())
    }
}

/// The parts of a profile. An order that has moved away is still stored under her identifiers.
fn stored_parts(context: &ReadContext<'_>, view: &ProfileView) -> Result<Vec<Part>, Error> {
    let mut parts = context.extent(view)?;
    parts.iter_mut().filter(|part| !part.is_thing).for_each(|part| part.without.clear());
    Ok(parts)
}

/// The identifiers in a fact.
pub(super) fn named(row: &FactRow) -> Vec<&EvidenceIdentifier> {
    match &row.fact.statement {
        Statement::RevokeMessage(revoked) => vec![&revoked.identifier],
        statement => statement.ends(),
    }
}

pub(crate) fn vertex(context: &ReadContext<'_>, identifier: &EvidenceIdentifier) -> KeyId {
    context.serving_rules().rules.matching.key_of(identifier.rank, &identifier.canonical).vertex
}

pub(super) fn check_count(items: &str, count: usize) -> Result<(), Error> {
    if count > ITEMS_MAX {
        let message = format!("the number of {items} of the person exceeds limit {ITEMS_MAX}");
        return Err(Error::conflict(message));
    }
    Ok(())
}

fn count(context: &ReadContext<'_>, parts: &[Part]) -> Result<u64, Error> {
    let mut merge = Merge::new(context, parts, &TimelineOptions::default(), Order::Descending)?;
    let mut count = 0;
    while !merge.is_empty() {
        count += merge.take(ROWS)?.len() as u64;
    }
    Ok(count)
}

/// Visits the interactions of parts, latest first, also those that no timeline shows.
pub(crate) fn for_each_interaction<E: From<Error>>(
    context: &ReadContext<'_>,
    parts: &[Part],
    mut visit: impl FnMut(&Interaction) -> Result<(), E>,
) -> Result<(), E> {
    let mut merge = Merge::new(context, parts, &TimelineOptions::default(), Order::Descending)?;
    while !merge.is_empty() {
        for (_, key) in merge.take(ROWS)? {
            let row = context.view.get::<InteractionRow>(&key).map_err(Error::from)?;
            visit(&row.ok_or_else(astray)?.interaction)?;
        }
    }
    Ok(())
}

/// Visits the rows of a range without filling the cache.
pub(super) fn for_each_row<T: Stored, E: From<acquaint_storage::Error>>(
    context: &ReadContext<'_>,
    range: &KeyRange,
    mut visit: impl FnMut(T) -> Result<(), E>,
) -> Result<(), E> {
    let mut done = Ok(());
    context.view.sweep(range, |_, row| {
        done = codec::decode(row).map_err(E::from).and_then(&mut visit);
        if done.is_ok() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })?;
    done
}
