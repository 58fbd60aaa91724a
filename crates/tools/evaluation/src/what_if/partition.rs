//! The view of a partition that comparisons need: profile and owners of each vertex.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_identity::{IdentifierId, KeyId, Memory, Placement, Rank, Reader, RowPrefix, Rules};
use serde::Serialize;

/// A vertex of the identity graph.
struct Vertex {
    rank: Rank,
    /// Whether its namespace names people.
    names_person: bool,
    canonical: IdentifierId,
    placement: Placement,
    identifiers: u64,
}

/// The ownership of an asset: an identifier that names no person, such as a phone or a browser.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Ownership {
    /// One person owns it.
    OnePerson,
    /// It changes hands: each day has one owner.
    ByDay,
    /// Several people use it, and none dominates.
    Shared,
    /// It was seen with no person.
    Unlinked,
}

/// The partition under some rules, by vertex.
pub(super) struct Partition {
    vertices: BTreeMap<KeyId, Vertex>,
}

/// The size of a profile.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Size {
    /// Values that name people; those with the same matching key count once.
    pub(super) people: u64,
    /// All identifiers, those of its assets included.
    pub(super) identifiers: u64,
}

impl Partition {
    pub(super) fn of(memory: &Memory, rules: &Rules) -> Self {
        let mut vertices = BTreeMap::new();
        for (vertex, record) in memory.all_vertices() {
            let Some(row) = record.row() else { continue };
            let rule = rules.namespaces.get(usize::from(row.rank.0));
            let Ok(identifiers) = memory.scan(&RowPrefix::Identifiers(*vertex), None, usize::MAX);
            let known = Vertex {
                rank: row.rank,
                names_person: rule.is_some_and(|rule| rule.layer == 0),
                canonical: row.canonical,
                placement: row.placement.clone(),
                identifiers: identifiers.len() as u64,
            };
            vertices.insert(*vertex, known);
        }
        Self { vertices }
    }

    pub(super) fn vertices(&self) -> impl Iterator<Item = KeyId> {
        self.vertices.keys().copied()
    }

    /// Identifiers, all spellings counted.
    pub(super) fn identifiers(&self) -> u64 {
        self.vertices.values().map(|vertex| vertex.identifiers).sum()
    }

    pub(super) fn names_person(&self, vertex: KeyId) -> bool {
        self.vertices.get(&vertex).is_some_and(|vertex| vertex.names_person)
    }

    /// The canonical identifier of a vertex, with the rank of its namespace.
    pub(super) fn name(&self, vertex: KeyId) -> Option<(Rank, IdentifierId)> {
        let vertex = self.vertices.get(&vertex)?;
        Some((vertex.rank, vertex.canonical))
    }

    /// The profile of a vertex, by its root. A shared asset is a profile of its own.
    pub(super) fn profile(&self, vertex: KeyId) -> KeyId {
        let placement = |vertex: &KeyId| self.vertices.get(vertex).map(|vertex| &vertex.placement);
        let holder = placement(&vertex).and_then(|placement| placement.holder(vertex));
        match holder.as_ref().and_then(placement) {
            Some(Placement::Profile { root }) => *root,
            _ => vertex,
        }
    }

    /// The ownership of an asset, and its owners.
    pub(super) fn owners(&self, vertex: KeyId) -> (Ownership, BTreeSet<KeyId>) {
        match self.vertices.get(&vertex).map(|vertex| &vertex.placement) {
            Some(Placement::Owned { owner, .. }) => {
                (Ownership::OnePerson, BTreeSet::from([*owner]))
            }
            Some(Placement::ByDay { periods, .. }) => {
                (Ownership::ByDay, periods.iter().map(|period| period.owner).collect())
            }
            Some(Placement::Unowned { .. }) => (Ownership::Shared, BTreeSet::new()),
            // A must-link fact puts an asset into a person's profile.
            Some(Placement::Profile { root }) if self.names_person(*root) => {
                (Ownership::OnePerson, BTreeSet::from([*root]))
            }
            Some(Placement::Profile { .. }) | None => (Ownership::Unlinked, BTreeSet::new()),
        }
    }

    /// Every profile that holds a value that names a person.
    pub(super) fn people(&self) -> BTreeMap<KeyId, Size> {
        let mut profiles: BTreeMap<KeyId, Size> = BTreeMap::new();
        for (id, vertex) in &self.vertices {
            let size = profiles.entry(self.profile(*id)).or_default();
            size.people += u64::from(vertex.names_person);
            size.identifiers += vertex.identifiers;
        }
        profiles.retain(|_, size| size.people > 0);
        profiles
    }

    /// The number of assets by ownership.
    pub(super) fn assets(&self) -> BTreeMap<Ownership, u64> {
        let mut assets = BTreeMap::new();
        for vertex in self.vertices().filter(|vertex| !self.names_person(*vertex)) {
            *assets.entry(self.owners(vertex).0).or_default() += 1;
        }
        assets
    }
}
