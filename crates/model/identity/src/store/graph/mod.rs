//! The part of a graph that a command has read, with the writes that it has decided so far.
//!
//! - Writes are visible to later reads, so that one call can process several pieces of evidence.
//! - The record of a vertex is read once, and changed in place. Writes of loose rows lie over the
//!   stored ones.

mod held_vertex;
mod typed_rows;

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use self::held_vertex::HeldVertex;
use crate::model::{
    Effects, Evidence, EvidenceChange, EvidenceIdentifier, IdentifierId, KeyId, MatchingKey, Rank,
    Reader, RevokedRow, Row, RowKey, RowPrefix, RowValue, Rules, SourceId, Table, Vertex,
    VertexRow,
};
use crate::store::bonds::{Bonds, End};
use crate::store::rows::{IdMap, Rows};

/// The rows that a command reads and writes.
pub(crate) struct Graph<'a, E> {
    /// Not generic, so that the resolver is compiled once for all readers with this error.
    reader: &'a dyn Reader<Error = E>,
    pub(crate) rules: &'a Rules,
    /// The writes of loose rows.
    writes: Rows<Option<RowValue>>,
    vertices: RefCell<IdMap<KeyId, HeldVertex>>,
    /// The changes of the counted evidence.
    pub(crate) evidence: Vec<EvidenceChange>,
    /// Whether it reads only the outline of a vertex, until it needs another table.
    reads_outlines: bool,
    /// Vertices whose scope over their own interactions changed.
    rescoped: BTreeSet<KeyId>,
    /// The smallest ids among the browsers of people who have too many.
    pub(crate) first_browsers: BTreeMap<(Bonds, KeyId, Rank), Vec<KeyId>>,
    /// The matching keys that the command needed.
    keys: RefCell<IdMap<IdentifierId, Arc<MatchingKey>>>,
    /// The number of rows read so far. It counts towards the budget of the command.
    read: Cell<u32>,
    /// The number of tasks that were pending before the command, once it was read.
    pending_before: Cell<Option<u64>>,
    /// The revocations of sources before the command. Most commands have one source.
    revoked_before: RefCell<IdMap<SourceId, Option<Arc<RevokedRow>>>>,
    /// The number of safeguards before the command, once it was read.
    safeguards_before: Cell<Option<u64>>,
}

impl<'a, E> Graph<'a, E> {
    pub(crate) fn new(reader: &'a dyn Reader<Error = E>, rules: &'a Rules) -> Self {
        Self {
            reader,
            rules,
            writes: Rows::default(),
            vertices: RefCell::default(),
            evidence: Vec::new(),
            reads_outlines: false,
            rescoped: BTreeSet::new(),
            first_browsers: BTreeMap::new(),
            keys: RefCell::default(),
            read: Cell::new(0),
            pending_before: Cell::new(None),
            revoked_before: RefCell::default(),
            safeguards_before: Cell::new(None),
        }
    }

    /// The graph of a lookup, which changes nothing.
    pub(crate) fn of_lookup(reader: &'a dyn Reader<Error = E>, rules: &'a Rules) -> Self {
        Self { reads_outlines: true, ..Self::new(reader, rules) }
    }

    /// The number of rows read so far.
    pub(crate) fn read(&self) -> u32 {
        self.read.get()
    }

    fn count(&self, rows: usize) {
        let rows = u32::try_from(rows).unwrap_or(u32::MAX);
        self.read.set(self.read.get().saturating_add(rows));
    }

    /// All writes.
    pub(crate) fn finish(mut self) -> Result<Effects, E> {
        let mut vertices = Vec::new();
        for at in 0..self.vertices.get_mut().len() {
            let Some((&vertex, held)) = self.vertices.get_mut().get_index_mut(at) else { break };
            let Some(record) = held.changed.take() else { continue };
            let stored = held.stored.clone();
            let exists = record.has_rows() || self.has_loose_rows(vertex, &record)?;
            let record = exists.then_some(record);
            if record.as_deref() != stored.as_deref() {
                vertices.push((vertex, record.map(Arc::from)));
            }
        }
        let mut writes = std::mem::take(&mut self.writes).into_rows();
        // Rows that the command created and deleted again.
        writes.retain(|(key, value)| value.is_some() || !self.has_new_end(key));
        Ok(Effects { vertices, writes, evidence: self.evidence, ..Effects::default() })
    }

    fn has_loose_rows(&self, vertex: KeyId, record: &Vertex) -> Result<bool, E> {
        for range in record.loose_ranges(vertex) {
            if !self.loose_range(&range, None, 1)?.is_empty() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The writes of one table of loose rows so far, in order of key.
    pub(crate) fn writes_of(&self, table: &RowPrefix) -> Vec<(RowKey, bool)> {
        let rows = self.writes.range(table, None);
        rows.map(|(key, value)| (*key, value.is_some())).collect()
    }

    /// The vertices under which a row of one table was written or deleted.
    pub(crate) fn written_under(&self, table: Table) -> Vec<KeyId> {
        let vertices = self.vertices.borrow();
        let written = vertices.iter().filter(|(_, held)| held.written.contains(table));
        written.map(|(vertex, _)| *vertex).collect()
    }

    /// Whether the command has read the record of a vertex, and so may have changed it.
    pub(crate) fn holds(&self, vertex: KeyId) -> bool {
        self.vertices.borrow().contains_key(&vertex)
    }

    /// The holders of the vertices whose standing the command has changed.
    pub(crate) fn holders_of_changed_standings(&self) -> Vec<KeyId> {
        let standing = |row: Option<&VertexRow>| row.map(|row| self.rules.standing(row));
        let mut holders = Vec::new();
        for held in self.vertices.borrow().values().filter(|held| held.changed.is_some()) {
            let [old, new] = [held.stored.as_deref(), held.now()].map(|one| one?.row());
            if standing(old) != standing(new) {
                holders.extend(old.iter().chain(&new).flat_map(|row| row.holders.keys()));
            }
        }
        holders
    }

    /// Records that the scope of a vertex over its own interactions changed.
    pub(crate) fn rescope(&mut self, vertex: KeyId) {
        self.rescoped.insert(vertex);
    }

    pub(crate) fn rescoped(&self) -> &BTreeSet<KeyId> {
        &self.rescoped
    }

    pub(crate) fn put(&mut self, key: RowKey, value: impl Into<RowValue>) -> Result<(), E> {
        let value = value.into();
        match self.record_of(&key)? {
            Some(held) => {
                for (key, value) in held.change().put(key, value) {
                    self.writes.insert(key, Some(value));
                }
            }
            None => self.writes.insert(key, Some(value)),
        }
        Ok(())
    }

    pub(crate) fn delete(&mut self, key: RowKey) -> Result<(), E> {
        if let Some(held) = self.record_of(&key)? {
            if held.now().is_some_and(|record| record.get(&key).is_some()) {
                held.change().delete(&key);
            }
            return Ok(());
        }
        if let Some((vertex, _)) = key.owner() {
            // The record ends with its last loose row, which `finish` checks for changed ones.
            self.hold(vertex)?.change();
        }
        self.writes.insert(key, None);
        Ok(())
    }

    /// The record in which a row is about to be written or deleted. A loose row has none.
    fn record_of(&mut self, key: &RowKey) -> Result<Option<&mut HeldVertex>, E> {
        let Some((vertex, table)) = key.owner() else { return Ok(None) };
        let held = self.hold(vertex)?;
        held.written.insert(table);
        let is_loose = held.now().is_some_and(|record| record.has_spilled(table));
        Ok((!is_loose).then_some(held))
    }

    fn get(&self, key: &RowKey) -> Result<Option<RowValue>, E> {
        self.count(1);
        if let Some(owner) = key.owner()
            && let Some(row) = self.read_table(owner, |record| record.get(key))?
        {
            return Ok(row);
        }
        match self.writes.get(key) {
            Some(value) => Ok(value.clone()),
            None if self.has_new_end(key) => Ok(None),
            None => self.reader.loose_row(key),
        }
    }

    /// Reads a range with the writes applied. It must not span several vertices.
    pub(crate) fn scan(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<Row>, E> {
        if let Some(owner) = prefix.first().owner() {
            debug_assert!(!prefix.is_whole_table(), "{prefix:?} would miss the changed records");
            let scan = |record: &Vertex| record.scan(owner, prefix, after, limit);
            if let Some(rows) = self.read_table(owner, scan)? {
                // The rows of a vertex that this command has created cost no read.
                self.count(if self.is_new(&owner.0) { 1 } else { rows.len() + 1 });
                return Ok(rows);
            }
        }
        self.loose_range(prefix, after, limit)
    }

    /// Reads from a table in the record of a vertex. There is no result if its rows are loose.
    fn read_table<T: Default>(
        &self,
        (vertex, table): (KeyId, Table),
        read: impl FnOnce(&Vertex) -> T,
    ) -> Result<Option<T>, E> {
        let at = self.index_of(vertex)?;
        if self.vertices.borrow()[at].is_outline && !table.is_in_outline() {
            self.vertices.borrow_mut()[at] = HeldVertex::new(self.reader.vertex(vertex)?);
        }
        Ok(match self.vertices.borrow()[at].now() {
            Some(record) if record.has_spilled(table) => None,
            record => Some(record.map(read).unwrap_or_default()),
        })
    }

    fn loose_range(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<Row>, E> {
        let over = || self.writes.range(prefix, after);
        let deleted = over().filter(|(_, value)| value.is_none()).count();
        let below = self.reader.loose_range(prefix, after, limit.saturating_add(deleted))?;
        self.count(below.len() + 1);
        let mut over = over().peekable();
        if over.peek().is_none() {
            return Ok(below);
        }
        let mut rows = Vec::with_capacity(below.len() + 1);
        let mut below = below.into_iter().peekable();
        for (key, value) in over {
            if rows.len() >= limit {
                break;
            }
            while let Some(row) = below.next_if(|(other, _)| other < key) {
                rows.push(row);
            }
            below.next_if(|(other, _)| other == key);
            rows.extend(value.clone().map(|value| (*key, value)));
        }
        rows.extend(below);
        rows.truncate(limit);
        Ok(rows)
    }

    /// Whether the vertex is known to have had no row before the command.
    fn is_new(&self, vertex: &KeyId) -> bool {
        self.vertices.borrow().get(vertex).is_some_and(HeldVertex::is_new)
    }

    /// Whether the row is a bond with a vertex that this command created, so that the reader cannot
    /// have it.
    fn has_new_end(&self, key: &RowKey) -> bool {
        match key {
            RowKey::Link { vertex, neighbour, .. }
            | RowKey::Claim { vertex, neighbour, .. }
            | RowKey::Mail { vertex, neighbour, .. } => {
                self.is_new(vertex) || self.is_new(neighbour)
            }
            _ => false,
        }
    }

    /// The place of a vertex among the held ones. The first call reads its record.
    fn index_of(&self, vertex: KeyId) -> Result<usize, E> {
        if let Some(at) = self.vertices.borrow().get_index_of(&vertex) {
            return Ok(at);
        }
        self.count(1);
        let held = match self.reads_outlines {
            true => {
                HeldVertex { is_outline: true, ..HeldVertex::new(self.reader.outline(vertex)?) }
            }
            false => HeldVertex::new(self.reader.vertex(vertex)?),
        };
        Ok(self.vertices.borrow_mut().insert_full(vertex, held).0)
    }

    fn hold(&mut self, vertex: KeyId) -> Result<&mut HeldVertex, E> {
        let at = self.index_of(vertex)?;
        Ok(&mut self.vertices.get_mut()[at])
    }

    /// Reads the vertices of identifiers ahead, in one operation.
    pub(crate) fn fetch_vertices<'i>(
        &mut self,
        identifiers: impl Iterator<Item = &'i EvidenceIdentifier>,
    ) -> Result<(), E> {
        let mut vertices: Vec<KeyId> = identifiers.map(|one| self.key_of(one).vertex).collect();
        vertices.sort_unstable();
        vertices.dedup();
        self.count(vertices.len());
        let records = self.reader.vertices(&vertices)?;
        let held = self.vertices.get_mut();
        held.reserve(vertices.len());
        for (vertex, record) in vertices.into_iter().zip(records) {
            held.entry(vertex).or_insert_with(|| HeldVertex::new(record));
        }
        Ok(())
    }

    pub(crate) fn vertex(&mut self, vertex: KeyId) -> Result<Option<&VertexRow>, E> {
        Ok(self.hold(vertex)?.now().and_then(Vertex::row))
    }

    /// The row of a vertex, shared so that it can be kept while other rows change.
    pub(crate) fn shared_vertex(&mut self, vertex: KeyId) -> Result<Option<Arc<VertexRow>>, E> {
        Ok(self.hold(vertex)?.now().and_then(|record| record.row.clone()))
    }

    /// The row of a vertex, to be changed.
    pub(crate) fn vertex_mut(&mut self, vertex: KeyId) -> Result<Option<&mut VertexRow>, E> {
        Ok(self.hold(vertex)?.change().row.as_mut().map(Arc::make_mut))
    }

    pub(crate) fn set_vertex(&mut self, vertex: KeyId, row: Option<VertexRow>) -> Result<(), E> {
        self.hold(vertex)?.change().row = row.map(Arc::new);
        Ok(())
    }

    /// The matching key of an identifier.
    pub(crate) fn key_of(&self, identifier: &EvidenceIdentifier) -> Arc<MatchingKey> {
        let mut keys = self.keys.borrow_mut();
        let key = keys.entry(identifier.id).or_insert_with(|| {
            Arc::new(self.rules.matching.key_of(identifier.rank, &identifier.canonical))
        });
        Arc::clone(key)
    }

    /// The distinct vertices of evidence with their ranks, in order of id.
    pub(crate) fn vertices_of(&self, evidence: &Evidence) -> Vec<End> {
        let identifiers = evidence.identifiers.iter();
        let vertex = |identifier| self.key_of(identifier).vertex;
        let mut vertices: Vec<End> = identifiers.map(|one| (vertex(one), one.rank)).collect();
        vertices.sort_unstable();
        vertices.dedup_by_key(|(vertex, _)| *vertex);
        vertices
    }

    /// The vertex of the anchor of evidence.
    pub(crate) fn anchor_of(&self, evidence: &Evidence) -> Option<KeyId> {
        let mut identifiers = evidence.identifiers.iter();
        let anchor = identifiers.find(|identifier| identifier.id == evidence.anchor)?;
        Some(self.key_of(anchor).vertex)
    }

    /// The vertex under which evidence is stored.
    fn home_of(&self, evidence: &Evidence) -> KeyId {
        // A state machine must not fail on a command whose evidence lacks its anchor.
        self.anchor_of(evidence).unwrap_or(KeyId(evidence.anchor.0))
    }

    /// The key of evidence while it is counted.
    pub(crate) fn evidence_key(&self, evidence: &Evidence) -> RowKey {
        let (strand, source) = (evidence.strand, evidence.source.id());
        RowKey::Evidence { anchor: self.home_of(evidence), strand, source }
    }

    /// The key of its entry in the index of one of its vertices.
    pub(crate) fn index_key(&self, evidence: &Evidence, vertex: KeyId) -> RowKey {
        let (trust, strand, source) = (evidence.trust, evidence.strand, evidence.source.id());
        RowKey::VertexEvidence { vertex, trust, strand, source, anchor: self.home_of(evidence) }
    }
}
