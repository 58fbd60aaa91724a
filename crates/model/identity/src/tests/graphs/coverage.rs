//! Counts are exact, every vertex is found, and every interaction has exactly one owner.

use std::collections::{BTreeMap, BTreeSet};

use crate::intake::logins::OWN_MAILBOXES_MAX;
use crate::tests::{World, counted, vertex_of};
use crate::{
    Evidence, KeyId, Lookup, Placement, RowKey, RowValue, Scope, SortedMap, StrandId, TraitKind,
    VertexRow,
};

pub(crate) fn check(world: &World) -> Result<(), String> {
    let rows = Rows::of(world);
    rows.counts_are_exact(world)?;
    rows.marks_are_exact(world)?;
    rows.profiles_are_whole()?;
    rows.identifiers_are_held()?;
    rows.interactions_are_somebodys_once()?;
    Ok(())
}

/// Every vertex is found, even while tasks are pending.
pub(crate) fn everybody_is_found(world: &World) -> Result<(), String> {
    let vertices = world.memory.rows().filter_map(|(key, _)| match key {
        RowKey::Vertex { vertex } => Some(*vertex),
        _ => None,
    });
    for vertex in vertices {
        ensure(world.resolver().lookup(vertex).unwrap() != Lookup::Unknown, || {
            format!("{vertex:?} vanished")
        })?;
    }
    Ok(())
}

#[derive(Default)]
struct Rows<'a> {
    vertices: BTreeMap<KeyId, &'a VertexRow>,
    evidence: Vec<&'a Evidence>,
    all: BTreeMap<RowKey, &'a RowValue>,
}

fn ensure(holds: bool, wrong: impl FnOnce() -> String) -> Result<(), String> {
    if holds { Ok(()) } else { Err(wrong()) }
}

impl<'a> Rows<'a> {
    fn of(world: &'a World) -> Self {
        let mut rows = Self::default();
        for (key, value) in world.memory.rows() {
            rows.all.insert(*key, value);
            if let (RowKey::Vertex { vertex }, RowValue::Vertex(row)) = (key, value) {
                rows.vertices.insert(*vertex, row);
            }
        }
        rows.evidence = counted(world);
        rows
    }

    fn counts_are_exact(&self, world: &World) -> Result<(), String> {
        let mut neighbours: BTreeMap<_, u32> = BTreeMap::new();
        let (mut traits, mut candidates, mut kiosks, mut attributed_strands, mut references) = (
            BTreeMap::<KeyId, u32>::new(),
            BTreeMap::<KeyId, u32>::new(),
            BTreeMap::<KeyId, u32>::new(),
            BTreeMap::<KeyId, u32>::new(),
            BTreeMap::<KeyId, u32>::new(),
        );
        for (key, value) in &self.all {
            match (key, value) {
                (RowKey::Link { vertex, rank, neighbour }, _) => {
                    *neighbours.entry((*vertex, *rank)).or_default() += 1;
                    let is_kiosk =
                        self.vertices.get(neighbour).is_some_and(|n| world.rules.is_kiosk(n));
                    *kiosks.entry(*vertex).or_default() += u32::from(is_kiosk);
                }
                (RowKey::Trait { kind: TraitKind::Seen, .. }, _) => {}
                (RowKey::Trait { vertex, .. }, _) => *traits.entry(*vertex).or_default() += 1,
                (RowKey::Candidate { vertex, .. }, _) => {
                    *candidates.entry(*vertex).or_default() += 1
                }
                (RowKey::Attribution { .. }, RowValue::Attribution(row)) => {
                    for vertex in &row.vertices {
                        *attributed_strands.entry(*vertex).or_default() += 1;
                    }
                }
                (RowKey::Identifier { vertex, .. }, RowValue::Identifier(row)) => {
                    *references.entry(*vertex).or_default() += row.references;
                }
                _ => {}
            }
        }
        for (vertex, row) in &self.vertices {
            let of = |counts: &BTreeMap<KeyId, u32>| counts.get(vertex).copied().unwrap_or(0);
            let is_login = world.rules.namespace(row.rank).exclusive;
            let links = neighbours.iter().filter(|((of, _), _)| of == vertex);
            let links: SortedMap<_, _> = links.map(|((_, rank), count)| (*rank, *count)).collect();
            let is_exact = links == row.neighbours
                && of(&traits) == row.traits
                && of(&candidates) == row.candidates
                && of(&attributed_strands) == row.attributed_strands
                && of(&references) == row.references
                && (!is_login || of(&kiosks) == row.kiosks);
            ensure(is_exact, || format!("a count of {vertex:?} is wrong: {row:?}"))?;
        }
        Ok(())
    }

    /// Exactly the logins with few mailboxes, none of which has another login, have the mark.
    fn marks_are_exact(&self, world: &World) -> Result<(), String> {
        let mut links = Vec::new();
        for key in self.all.keys() {
            if let RowKey::Link { vertex, rank, neighbour } = key
                && world.rules.namespace(self.vertices[vertex].rank).exclusive
                && world.rules.is_mailbox(*rank)
            {
                links.push((vertex, neighbour));
            }
        }
        for (key, value) in &self.all {
            if let (RowKey::Trait { vertex, .. }, RowValue::Login(row)) = (key, value) {
                let (own, others): (Vec<_>, Vec<_>) =
                    links.iter().copied().partition(|(login, _)| *login == vertex);
                let shares = others.iter().any(|(_, mailbox)| own.contains(&(vertex, mailbox)));
                let expected = !shares && own.len() <= OWN_MAILBOXES_MAX as usize;
                ensure(row.shares_no_mailbox == expected, || {
                    format!("the mark of {vertex:?} should be {expected}")
                })?;
            }
        }
        Ok(())
    }

    /// Every vertex that forms a profile is in the profile of its root, and in no other.
    fn profiles_are_whole(&self) -> Result<(), String> {
        let mut of: BTreeMap<KeyId, KeyId> = BTreeMap::new();
        for (key, value) in &self.all {
            if let (RowKey::Profile { root }, RowValue::Profile(profile)) = (key, value) {
                for vertex in &profile.vertices {
                    let other = of.insert(*vertex, *root);
                    ensure(other.is_none(), || format!("{vertex:?} stands in two profiles"))?;
                }
                let contested =
                    profile.vertices.iter().map(|vertex| self.vertices[vertex].candidates);
                let contested: u32 = contested.sum();
                ensure(profile.contested == contested, || {
                    format!("{root:?} has {contested} refused links, not {}", profile.contested)
                })?;
            }
        }
        for (vertex, row) in &self.vertices {
            let expected = match &row.placement {
                Placement::Profile { root } => Some(root),
                Placement::Owned { .. } => row.is_lent().then_some(vertex),
                Placement::ByDay { .. } | Placement::Unowned { .. } => Some(vertex),
            };
            ensure(of.get(vertex) == expected, || {
                format!("{vertex:?} stands in {:?}, not in {expected:?}", of.get(vertex))
            })?;
        }
        Ok(())
    }

    /// Exactly the holders of a vertex have member rows for its identifiers.
    fn identifiers_are_held(&self) -> Result<(), String> {
        let mut expected = BTreeSet::new();
        for key in self.all.keys() {
            if let RowKey::Identifier { vertex, id } = key {
                let vertex = *vertex;
                let Some(of) = self.vertices.get(&vertex) else {
                    return Err(format!("{id:?} has no vertex"));
                };
                ensure(!of.holders.is_empty(), || format!("{vertex:?} has no home"))?;
                for holder in of.holders.keys() {
                    expected.insert((*holder, vertex, *id));
                }
            }
        }
        let mut found = BTreeSet::new();
        for key in self.all.keys() {
            if let RowKey::Member { holder, vertex, id, strand } = key
                && *strand == crate::ownership::membership::ALL_STRANDS
            {
                found.insert((*holder, *vertex, *id));
            }
        }
        ensure(expected == found, || {
            let differing: Vec<_> = expected.symmetric_difference(&found).collect();
            format!("members that are missing or too many: {differing:?}")
        })
    }

    /// On each of its days a strand belongs to one holder, which forms a profile or is the anchor.
    fn interactions_are_somebodys_once(&self) -> Result<(), String> {
        let mut strands = BTreeSet::new();
        for evidence in &self.evidence {
            strands.insert(evidence.strand);
            let anchor = evidence.identifiers.iter().find(|i| i.id == evidence.anchor);
            let anchor = vertex_of(anchor.expect("the anchor is an identifier"));
            let holders = self.holders(evidence.strand, anchor)?;
            for day in &evidence.days {
                let on_day = holders.iter().filter(|(_, scope)| scope.contains(*day));
                let on_day: Vec<_> = on_day.collect();
                ensure(on_day.len() == 1, || {
                    format!("strand {:?} is of {on_day:?} on {day:?}", evidence.strand)
                })?;
            }
            for (holder, _) in holders {
                let makes = |row: &VertexRow| matches!(row.placement, Placement::Profile { .. });
                let is_person = self.vertices.get(&holder).is_some_and(|row| makes(row));
                let is_shared =
                    |row: &&VertexRow| row.is_lent() || row.placement.holder(holder).is_none();
                let is_shared_contact = self.vertices.get(&holder).is_some_and(is_shared)
                    && evidence.identifiers.iter().any(|one| vertex_of(one) == holder);
                ensure(holder == anchor || is_person || is_shared_contact, || {
                    format!("strand {:?} is held by {holder:?}", evidence.strand)
                })?;
            }
        }
        for key in self.all.keys() {
            let strand = match key {
                RowKey::Attribution { strand } => *strand,
                RowKey::Member { strand, .. }
                    if *strand != crate::ownership::membership::ALL_STRANDS =>
                {
                    *strand
                }
                _ => continue,
            };
            ensure(strands.contains(&strand), || format!("{strand:?} is held, but not known"))?;
        }
        Ok(())
    }

    fn holders(&self, strand: StrandId, anchor: KeyId) -> Result<SortedMap<KeyId, Scope>, String> {
        let row = self.vertices[&anchor];
        let by_strand = row.holders.values().any(|scope| *scope == Scope::Strands);
        let attribution = match self.all.get(&RowKey::Attribution { strand }) {
            Some(RowValue::Attribution(row)) => Some(row),
            _ => None,
        };
        ensure(by_strand == attribution.is_some(), || {
            format!(
                "{strand:?} of {anchor:?} by itself: {by_strand}, with holders: {attribution:?}"
            )
        })?;
        let Some(attribution) = attribution else {
            return Ok(row.holders.clone());
        };
        for holder in attribution.holders.keys() {
            let key =
                RowKey::Member { holder: *holder, vertex: anchor, id: attribution.anchor, strand };
            ensure(self.all.contains_key(&key), || format!("{holder:?} misses {strand:?}"))?;
        }
        Ok(attribution.holders.clone())
    }
}
