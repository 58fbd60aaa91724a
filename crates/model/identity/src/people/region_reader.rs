//! Reads the region around some profiles.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::model::{
    CoOccurrenceRow, FactId, FactRow, KeyId, LinkRow, Placement, Rank, RowKey, RowPrefix, RowValue,
    Safeguard, Statement, ValueId, VertexRow,
};
use crate::ownership::kept_browsers::is_left_out;
use crate::people::region::{Bond, Edge, Region, Universe, Vertex};
use crate::people::traits::names_and_dates;
use crate::store::bonds::Bonds;
use crate::store::graph::Graph;
use crate::store::rows::IdMap;

/// A vertex with everything that connects it.
struct ConnectedVertex {
    row: Arc<VertexRow>,
    root: KeyId,
    links: Vec<(KeyId, Arc<LinkRow>)>,
    co_occurrences: Vec<(KeyId, Arc<CoOccurrenceRow>)>,
    /// All vertices that anything connects it with, some more than once.
    connected: Vec<KeyId>,
}

/// A reader of regions. It keeps what it has read while a region grows.
pub(crate) struct RegionReader {
    universe: Universe,
    read: IdMap<KeyId, ConnectedVertex>,
    facts: BTreeMap<FactId, Arc<FactRow>>,
    /// The vertices of the profiles read so far, by root.
    profiles: IdMap<KeyId, Vec<KeyId>>,
    vertices_max: usize,
}

impl RegionReader {
    pub(crate) fn new(universe: Universe, vertices_max: usize) -> Self {
        Self {
            universe,
            read: IdMap::default(),
            facts: BTreeMap::new(),
            profiles: IdMap::default(),
            vertices_max,
        }
    }

    /// Reads the region around the core profiles. Returns `None` if it exceeds the limit.
    pub(crate) fn around<E>(
        &mut self,
        graph: &mut Graph<'_, E>,
        core: &BTreeSet<KeyId>,
    ) -> Result<Option<Region>, E> {
        for root in core {
            if !self.read_profile(graph, *root)? {
                return Ok(None);
            }
        }
        let mut connected: Vec<KeyId> = Vec::new();
        for root in core {
            for vertex in &self.profiles[root] {
                connected.extend(&self.read[vertex].connected);
            }
        }
        connected.sort_unstable();
        connected.dedup();
        let mut roots = core.clone();
        let rules = graph.rules;
        for vertex in connected {
            let Some(row) = graph.vertex(vertex)? else {
                continue;
            };
            if let Placement::Profile { root } = row.placement
                && self.universe.contains(row, rules)
                && roots.insert(root)
                && !self.read_profile(graph, root)?
            {
                return Ok(None);
            }
        }
        self.assemble(graph, core.clone(), &roots).map(Some)
    }

    /// Reads the vertices of a profile. Returns false if they exceed the limit.
    fn read_profile<E>(&mut self, graph: &mut Graph<'_, E>, root: KeyId) -> Result<bool, E> {
        if self.profiles.contains_key(&root) {
            return Ok(true);
        }
        let profile = graph.profile(root)?;
        let vertices = profile.iter().flat_map(|profile| &profile.vertices).copied();
        if self.read.len() + vertices.clone().count() > self.vertices_max {
            return Ok(false);
        }
        for vertex in vertices.clone() {
            if let Some(row) = graph.shared_vertex(vertex)? {
                let read = self.read_vertex(graph, vertex, row, root)?;
                self.read.insert(vertex, read);
            }
        }
        let vertices = vertices.filter(|vertex| self.read.contains_key(vertex)).collect();
        self.profiles.insert(root, vertices);
        Ok(true)
    }

    fn read_vertex<E>(
        &mut self,
        graph: &mut Graph<'_, E>,
        vertex: KeyId,
        row: Arc<VertexRow>,
        root: KeyId,
    ) -> Result<ConnectedVertex, E> {
        let mut read = ConnectedVertex {
            row,
            root,
            links: Vec::new(),
            co_occurrences: Vec::new(),
            connected: Vec::new(),
        };
        if !read.row.is_isolated() {
            self.read_links(graph, vertex, &mut read)?;
            self.read_claims(graph, vertex, &mut read)?;
        }
        if self.universe == Universe::People && !read.row.is_isolated() {
            for (key, value) in graph.scan(&RowPrefix::CoOccurrences(vertex), None, usize::MAX)? {
                if let (RowKey::CoOccurrence { other, .. }, RowValue::CoOccurrence(row)) =
                    (key, value)
                {
                    read.connected.push(other);
                    if vertex < other {
                        read.co_occurrences.push((other, row));
                    }
                }
            }
        }
        self.read_facts(graph, &mut read)?;
        for safeguard in graph.safeguards(vertex)?.facts.values() {
            if let Safeguard::Together(a, b) = safeguard {
                read.connected.extend([*a, *b]);
            }
        }
        Ok(read)
    }

    /// Reads the links of a vertex to others of the universe.
    fn read_links<E>(
        &self,
        graph: &mut Graph<'_, E>,
        vertex: KeyId,
        read: &mut ConnectedVertex,
    ) -> Result<(), E> {
        let is_asset = !graph.rules.names_people(read.row.rank);
        let ranks: Vec<Rank> = read.row.neighbours.keys().copied().collect();
        for rank in ranks {
            let rules = graph.rules;
            let wanted = match self.universe {
                // The links of an asset with facts are stored at the asset. People find it by
                // their co-occurrences.
                Universe::People => rules.names_people(rank) || is_asset,
                Universe::Assets(layer) => rules.namespace(rank).layer == layer,
            };
            if !wanted || rules.is_hub(&read.row, rank) {
                continue;
            }
            for (key, value) in
                graph.scan(&RowPrefix::LinksTowards(vertex, rank), None, usize::MAX)?
            {
                let RowKey::Link { neighbour, .. } = key else {
                    continue;
                };
                let Some(other) = graph.vertex(neighbour)? else {
                    continue;
                };
                // Staff do not own what they typed for customers.
                let is_foreign = is_asset && other.is_foreign_to_login(vertex);
                let recurs = value.recurs();
                if other.is_isolated()
                    || is_foreign
                    || rules.stops(&read.row, rank, recurs)
                    || rules.stops(other, read.row.rank, recurs)
                    || !self.universe.contains(other, rules)
                    || is_left_out(graph, Bonds::Links, (neighbour, rank), (vertex, read.row.rank))?
                {
                    continue;
                }
                read.connected.push(neighbour);
                if let RowValue::Link(link) = value {
                    read.links.push((neighbour, link));
                }
            }
        }
        Ok(())
    }

    /// Reads the claims between a vertex and others that can link them.
    fn read_claims<E>(
        &self,
        graph: &mut Graph<'_, E>,
        vertex: KeyId,
        read: &mut ConnectedVertex,
    ) -> Result<(), E> {
        let rules = graph.rules;
        if self.universe != Universe::People || !rules.names_people(read.row.rank) {
            return Ok(());
        }
        let ranks: Vec<Rank> = read.row.claims.keys().copied().collect();
        for rank in ranks {
            if !rules.names_people(rank) || rules.claims_too_many(&read.row, rank) {
                continue;
            }
            for (key, value) in
                graph.scan(&RowPrefix::ClaimsTowards(vertex, rank), None, usize::MAX)?
            {
                let RowKey::Claim { neighbour, .. } = key else {
                    continue;
                };
                let claim = match &value {
                    RowValue::Link(claim) => Some(claim.clone()),
                    _ => {
                        let ends = ((vertex, read.row.rank), (neighbour, rank));
                        graph.link_at(&Bonds::Claims.keys(ends.0, ends.1).0)?
                    }
                };
                let (Some(claim), Some(other)) = (claim, graph.vertex(neighbour)?) else {
                    continue;
                };
                if other.is_isolated() || !rules.admits_claim(&read.row, other, &claim) {
                    continue;
                }
                read.connected.push(neighbour);
                // Only one of the two holds the edge.
                if let RowValue::Link(_) = value {
                    read.links.push((neighbour, claim));
                }
            }
        }
        Ok(())
    }

    fn read_facts<E>(
        &mut self,
        graph: &mut Graph<'_, E>,
        read: &mut ConnectedVertex,
    ) -> Result<(), E> {
        for id in &read.row.facts {
            let Some(fact) = graph.fact(*id)? else {
                continue;
            };
            let ends = fact.fact.statement.ends();
            let ends: Vec<KeyId> = ends.into_iter().map(|end| graph.key_of(end).vertex).collect();
            if matches!(fact.fact.statement, Statement::MustLink(..)) {
                let mut blocked = false;
                for end in &ends {
                    blocked |= graph.vertex(*end)?.is_none_or(VertexRow::is_blocked);
                }
                if blocked {
                    continue;
                }
            }
            read.connected.extend(ends);
            self.facts.insert(*id, fact);
        }
        Ok(())
    }

    /// Replaces ids by indexes, and reads the traits.
    fn assemble<E>(
        &self,
        graph: &mut Graph<'_, E>,
        core: BTreeSet<KeyId>,
        roots: &BTreeSet<KeyId>,
    ) -> Result<Region, E> {
        let mut region = Region { core, ..Region::default() };
        let vertices = roots.iter().flat_map(|root| self.profiles[root].iter().copied());
        let mut vertices: Vec<KeyId> = vertices.collect();
        vertices.sort_unstable();
        vertices.dedup();
        for vertex in &vertices {
            let read = &self.read[vertex];
            let key = match graph.identifier(*vertex, read.row.canonical)? {
                Some(row) => row.key_value().to_owned(),
                None => String::new(),
            };
            let (mut first_names, mut birth_dates) = names_and_dates(graph, *vertex, &read.row)?;
            if graph.rules.is_mailbox(read.row.rank) {
                for values in [&mut first_names, &mut birth_dates] {
                    values.retain(|(value, _)| !read.row.foreign.contains(&ValueId::of(value)));
                }
            }
            region.vertices.push(Vertex {
                id: *vertex,
                row: read.row.clone(),
                root: read.root,
                key,
                first_names,
                birth_dates,
            });
        }
        for (low, vertex) in vertices.iter().enumerate() {
            let read = &self.read[vertex];
            for (fact, safeguard) in &graph.safeguards(*vertex)?.facts {
                let pair = |b: &KeyId| region.index_of(*b).map(|high| (low, high, *fact));
                match safeguard {
                    Safeguard::Apart(a, b) if a == vertex => {
                        let found = pair(b);
                        region.apart.extend(found);
                    }
                    Safeguard::Together(a, b) if a == vertex => {
                        let found = pair(b);
                        region.together.extend(found);
                    }
                    _ => {}
                }
            }
            for (other, link) in &read.links {
                if let Some(high) = region.index_of(*other) {
                    let bond = Bond::Link(link.clone());
                    region.edges.push(Edge::new(low, high, bond));
                }
            }
            for (other, row) in &read.co_occurrences {
                if let Some(high) = region.index_of(*other) {
                    let bond = Bond::CoOccurrence(row.clone());
                    region.edges.push(Edge::new(low, high, bond));
                }
            }
        }
        let facts = self.facts.values().filter_map(|fact| {
            let ends = fact.fact.statement.ends().into_iter();
            let ends: Option<Vec<usize>> =
                ends.map(|end| region.index_of(graph.key_of(end).vertex)).collect();
            Some((Arc::clone(fact), ends?))
        });
        region.facts = facts.collect();
        Ok(region)
    }
}
