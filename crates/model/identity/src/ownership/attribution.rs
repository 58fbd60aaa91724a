//! Attribution of strands whose anchor is unowned, or belongs to another person than the one that
//! the strand names: each goes to the owner of its next identifier.
//!
//! - Under a shared mailbox, phone or card, a strand with the first name of one sharer belongs to
//!   that sharer.
//! - Evidence knows the days of each name, so the names decide for each day. A day with the names
//!   of two people is neither's.
//! - A strand without any owner stays with the anchor, so that no interaction is lost.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::model::{
    AttributionRow, Class, Day, Description, Evidence, KeyId, Placement, Rank, RowKey, RowPrefix,
    Rules, Scope, Sharing, StrandId, ValueId, VertexRow,
};
use crate::ownership::membership::{
    attributes_per_strand, has_no_owner, member_key, member_row, scopes_by_owner,
};
use crate::ownership::named_days::{Holders, with_exceptions};
use crate::ownership::namesakes::{person_of, sharer_like};
use crate::people::traits::typed;
use crate::store::bonds::End;
use crate::store::graph::Graph;
use crate::worklist::Worklist;

/// The number of strands that one task attributes at a time.
const STRANDS_MAX: usize = 64;

/// Attributes strands of a vertex after the key `after`. Returns the key from which to continue, if
/// there are more.
pub(crate) fn attribute_all<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    after: Option<RowKey>,
    work: &mut Worklist,
) -> Result<Option<RowKey>, E> {
    let rows = graph.scan(&RowPrefix::VertexEvidence(vertex), after.as_ref(), STRANDS_MAX)?;
    let last = (rows.len() == STRANDS_MAX).then(|| rows.last().map(|(key, _)| *key)).flatten();
    let strands: BTreeSet<(StrandId, KeyId)> = rows
        .into_iter()
        .filter_map(|(key, _)| match key {
            RowKey::VertexEvidence { strand, anchor, .. } => Some((strand, anchor)),
            _ => None,
        })
        .collect();
    for (strand, anchor) in strands {
        attribute(graph, anchor, strand, work)?;
    }
    Ok(last)
}

/// Attributes one strand.
pub(crate) fn attribute<E>(
    graph: &mut Graph<'_, E>,
    anchor: KeyId,
    strand: StrandId,
    work: &mut Worklist,
) -> Result<(), E> {
    let old = graph.attribution(strand)?;
    let new = find_holders(graph, anchor, strand)?;
    if old.as_deref() == new.as_ref() {
        return Ok(());
    }
    remove(graph, strand, work)?;
    let Some(new) = new else {
        return Ok(());
    };
    count_strands(graph, &new, 1)?;
    let rank = graph.vertex(new.anchor_vertex)?.map(|row| row.rank);
    if let (Some(rank), Some(identifier)) = (rank, graph.identifier(anchor, new.anchor)?) {
        for (holder, scope) in &new.holders {
            let key = member_key(*holder, new.anchor_vertex, new.anchor, strand);
            graph.put(key, member_row(&identifier, rank, scope.clone()))?;
            work.touch(*holder);
        }
    }
    graph.put(RowKey::Attribution { strand }, new)?;
    Ok(())
}

/// Removes the attribution of a strand at once. The vertices of its evidence may no longer exist
/// when the strand is attributed again.
pub(crate) fn remove<E>(
    graph: &mut Graph<'_, E>,
    strand: StrandId,
    work: &mut Worklist,
) -> Result<(), E> {
    let Some(old) = graph.attribution(strand)? else {
        return Ok(());
    };
    for holder in old.holders.keys() {
        graph.delete(member_key(*holder, old.anchor_vertex, old.anchor, strand))?;
        work.touch(*holder);
    }
    graph.delete(RowKey::Attribution { strand })?;
    count_strands(graph, &old, -1)
}

/// Updates the number of separately attributed strands of each vertex.
fn count_strands<E>(graph: &mut Graph<'_, E>, row: &AttributionRow, by: i32) -> Result<(), E> {
    for vertex in &row.vertices {
        if let Some(row) = graph.vertex_mut(*vertex)? {
            row.attributed_strands = row.attributed_strands.saturating_add_signed(by);
        }
    }
    Ok(())
}

/// The holders of a strand, if its anchor is unowned.
fn find_holders<E>(
    graph: &mut Graph<'_, E>,
    anchor_vertex: KeyId,
    strand: StrandId,
) -> Result<Option<AttributionRow>, E> {
    let evidence = graph.counted_evidence(anchor_vertex, strand)?;
    let Some(first) = evidence.first() else {
        return Ok(None);
    };
    let rules = graph.rules;
    if !graph.vertex(anchor_vertex)?.is_some_and(|row| attributes_per_strand(row, rules)) {
        return Ok(None);
    }
    let mut by_rank: Vec<(Rank, KeyId)> =
        graph.vertices_of(first).into_iter().map(|(vertex, rank)| (rank, vertex)).collect();
    by_rank.sort();
    let vertices = by_rank.iter().map(|(_, vertex)| *vertex).collect();
    let holders = match graph.safeguards(anchor_vertex)?.followed_by(&vertices) {
        Some(vertex) => following(graph, vertex)?,
        None => {
            let strand = Strand { vertices: &by_rank, anchor: anchor_vertex };
            strand.holders(graph, &evidence)?
        }
    };
    Ok(Some(AttributionRow { anchor: first.anchor, anchor_vertex, vertices, holders }))
}

/// The holders of a strand that follows a vertex, which keeps the days without an owner.
pub(crate) fn following<E>(graph: &mut Graph<'_, E>, vertex: KeyId) -> Result<Holders, E> {
    let owners = graph.vertex(vertex)?.and_then(|row| owners(&row.placement, vertex, vertex));
    Ok(owners.unwrap_or_else(|| held_by(vertex)))
}

fn held_by(holder: KeyId) -> Holders {
    Holders::from([(holder, Scope::All)])
}

/// The names and birth dates of each day that has any.
fn descriptions(evidence: &[Arc<Evidence>]) -> BTreeMap<Day, Description> {
    let mut by_day: BTreeMap<Day, Description> = BTreeMap::new();
    for evidence in evidence {
        for (name, days) in &evidence.first_names {
            for day in days {
                by_day.entry(*day).or_default().names.insert(name.clone());
            }
        }
        for (date, days) in &evidence.birth_dates {
            for day in days {
                by_day.entry(*day).or_default().birth_dates.insert(date.clone());
            }
        }
    }
    by_day
}

/// The vertices of a strand, the strongest first.
struct Strand<'a> {
    vertices: &'a [(Rank, KeyId)],
    anchor: KeyId,
}

impl Strand<'_> {
    /// The holders by the names of each day.
    fn holders<E>(
        &self,
        graph: &mut Graph<'_, E>,
        evidence: &[Arc<Evidence>],
    ) -> Result<Holders, E> {
        let by_day = descriptions(evidence);
        let mut by_description: BTreeMap<&Description, Holders> = BTreeMap::new();
        for given in by_day.values() {
            if !by_description.contains_key(given) {
                by_description.insert(given, self.holders_of_day(graph, given)?);
            }
        }
        let mut exceptions: BTreeMap<Day, &Holders> =
            by_day.iter().map(|(day, given)| (*day, &by_description[given])).collect();
        let has_unnamed_day = evidence.iter().any(|one| {
            !one.describes_person() || one.days.iter().any(|day| !by_day.contains_key(day))
        });
        let mut all = by_description.values();
        // The days of a public key are those of the receipt, so one name holds for all days.
        if let Some(first) = all.next().filter(|first| all.all(|other| other == *first))
            && !has_unnamed_day
        {
            return Ok(first.clone());
        }
        let from_mail = evidence.iter().any(|one| one.from_mail);
        let typist = if from_mail { Description::default() } else { self.typist(graph)? };
        let unnamed = self.first_holders(graph, &Description::default(), &typist)?;
        let nobody = held_by(self.resting_place(graph)?);
        for day in self.lent_days(graph)? {
            exceptions.entry(day).or_insert(&nobody);
        }
        Ok(with_exceptions(&unnamed, &exceptions))
    }

    /// The days on which its login was another person's on its device. A strand with a contact says
    /// itself whose it is.
    fn lent_days<E>(&self, graph: &mut Graph<'_, E>) -> Result<BTreeSet<Day>, E> {
        let has_contact = self.vertices.iter().any(|(rank, _)| graph.rules.is_contact(*rank));
        let Some(login) = graph.vertex(self.anchor)?.filter(|_| !has_contact) else {
            return Ok(BTreeSet::new());
        };
        let days = self.vertices.iter().filter_map(|(_, device)| login.lent_days.get(device));
        Ok(days.flatten().copied().collect())
    }

    /// The vertex that keeps the messages of no known customer: the strongest that several people
    /// use, or else the anchor.
    fn resting_place<E>(&self, graph: &mut Graph<'_, E>) -> Result<KeyId, E> {
        for (_, vertex) in self.vertices {
            if graph
                .vertex(*vertex)?
                .is_some_and(|row| row.is_lent() || row.placement.holder(*vertex).is_none())
            {
                return Ok(*vertex);
            }
        }
        Ok(self.anchor)
    }

    /// The holders of a day with these names. If these lead to several people, it has none.
    fn holders_of_day<E>(
        &self,
        graph: &mut Graph<'_, E>,
        given: &Description,
    ) -> Result<Holders, E> {
        if given.names.len() < 2 {
            return self.first_holders(graph, given, given);
        }
        let mut all = Vec::new();
        for name in &given.names {
            let one = Description::named(name);
            all.push(self.first_holders(graph, &one, &one)?);
        }
        all.dedup();
        Ok(if let [only] = &all[..] { only.clone() } else { held_by(self.resting_place(graph)?) })
    }

    /// The names that were typed on the weakest vertex, if that is the asset of one person. They
    /// stand in for those of a message without a name.
    fn typist<E>(&self, graph: &mut Graph<'_, E>) -> Result<Description, E> {
        let Some((rank, asset)) = self.vertices.last().filter(|(_, last)| *last != self.anchor)
        else {
            return Ok(Description::default());
        };
        match graph.shared_vertex(*asset)? {
            Some(row) if graph.rules.is_device(*rank) && row.placement.holder(*asset).is_some() => {
                typed(graph, *asset, &row)
            }
            _ => Ok(Description::default()),
        }
    }

    /// The holders according to the first vertex that has any. A mailbox, phone or card is compared
    /// with the `typist`, and a device with the names that were `given` in the message itself.
    fn first_holders<E>(
        &self,
        graph: &mut Graph<'_, E>,
        given: &Description,
        typist: &Description,
    ) -> Result<Holders, E> {
        let mut contact = None;
        for (rank, vertex) in self.vertices {
            if self.is_about_customer(graph, *vertex, given)? {
                contact = self.household_contact(graph)?;
                continue;
            }
            let is_device = graph.rules.is_device(*rank);
            // The device is that of the person who typed.
            if contact.is_some() && is_device {
                continue;
            }
            let names = if is_device { given } else { typist };
            if let Some(holders) = self.holders_by(graph, *vertex, names)? {
                return Ok(holders);
            }
        }
        // An anchor with an owner was passed over for its names, so it must not keep the messages.
        let rules = graph.rules;
        let is_owned = graph.vertex(self.anchor)?.is_some_and(|row| !has_no_owner(row, rules));
        Ok(held_by(match contact {
            Some(contact) => contact,
            None if is_owned => self.resting_place(graph)?,
            None => self.anchor,
        }))
    }

    /// The strongest contact that several people use. A strand about one of them stays with it,
    /// since the login that served them would collect strangers.
    fn household_contact<E>(&self, graph: &mut Graph<'_, E>) -> Result<Option<KeyId>, E> {
        let rules = graph.rules;
        let is_common =
            |row: &VertexRow| has_no_owner(row, rules) && !row.is_blocked() || row.is_lent();
        for (_, vertex) in self.vertices.iter().filter(|(rank, _)| rules.is_contact(*rank)) {
            if graph.vertex(*vertex)?.is_some_and(is_common) {
                return Ok(Some(*vertex));
            }
        }
        Ok(None)
    }

    /// Whether a login serves customers, and the strand is about one of them.
    fn is_about_customer<E>(
        &self,
        graph: &mut Graph<'_, E>,
        login: KeyId,
        given: &Description,
    ) -> Result<bool, E> {
        let rules = graph.rules;
        let Some(row) = graph.vertex(login)? else {
            return Ok(false);
        };
        let is_served = |(rank, vertex): &(Rank, KeyId)| {
            *vertex != login
                && rules.namespace(*rank).describes
                && serves(row, (*vertex, *rank), rules)
        };
        let mut values = given.names.iter().chain(&given.birth_dates);
        let names_another = matches!(&row.class, Class::Proxy { traits, .. }
            if values.any(|value| traits.contains(&ValueId::of(value))));
        Ok(names_another || self.vertices.iter().any(is_served))
    }

    /// The holders according to one vertex.
    fn holders_by<E>(
        &self,
        graph: &mut Graph<'_, E>,
        vertex: KeyId,
        given: &Description,
    ) -> Result<Option<Holders>, E> {
        let rules = graph.rules;
        let Some(row) = graph.shared_vertex(vertex)? else {
            return Ok(None);
        };
        let rule = rules.namespace(row.rank);
        if rule.exclusive && !row.is_blocked() {
            return Ok(owners(&row.placement, vertex, self.anchor));
        }
        if !has_no_owner(&row, rules)
            && let Some(placement) = fitting_owners(graph, (vertex, &row), given)?
        {
            return Ok(owners(&placement, vertex, self.anchor));
        }
        if !rules.is_mailbox(row.rank) && rule.sharing != Sharing::ByName {
            return Ok(None);
        }
        Ok(sharer_like(graph, &row, given)?.map(held_by))
    }
}

/// The placement of a vertex without the owners whom the names contradict. `None` if none is left.
fn fitting_owners<E>(
    graph: &mut Graph<'_, E>,
    (vertex, row): (KeyId, &VertexRow),
    given: &Description,
) -> Result<Option<Placement>, E> {
    let rules = graph.rules;
    let mut fits = |owner: KeyId| -> Result<bool, E> {
        if given.is_empty() {
            return Ok(true);
        }
        let person = person_of(graph, row, owner)?;
        let is_doubtful =
            given.birth_dates.iter().any(|date| row.foreign.contains(&ValueId::of(date)));
        Ok(given.contradiction(&person, rules).is_none()
            && (!is_doubtful || person.corroborates(given, rules)))
    };
    let Placement::ByDay { periods, handed_on } = &row.placement else {
        let is_left = row.placement.holder(vertex).map_or(Ok(false), fits)?;
        return Ok(is_left.then(|| row.placement.clone()));
    };
    let mut kept = Vec::new();
    for period in periods {
        kept.extend(fits(period.owner)?.then_some(*period));
    }
    Ok((!kept.is_empty()).then_some(Placement::ByDay { periods: kept, handed_on: *handed_on }))
}

/// Whether a login gave a vertex for one of its customers.
pub(crate) fn serves(login: &VertexRow, (vertex, rank): End, rules: &Rules) -> bool {
    match &login.class {
        Class::Staff { own } => !own.contains(&vertex),
        Class::Proxy { foreign, .. } if foreign.contains(&vertex) => true,
        _ => rules.is_busy(login) && rules.is_hub(login, rank),
    }
}

/// The owners of a vertex, each with the days on which a strand with it is theirs.
fn owners(placement: &Placement, vertex: KeyId, anchor: KeyId) -> Option<Holders> {
    if let Placement::ByDay { periods, .. } = placement {
        let mut holders = scopes_by_owner(periods);
        // The anchor keeps the days without another owner.
        let others = periods.iter().filter(|period| period.owner != anchor);
        let days = others.map(|period| period.days).collect();
        holders.insert(anchor, Scope::Except(days));
        return Some(holders);
    }
    placement.holder(vertex).map(held_by)
}
