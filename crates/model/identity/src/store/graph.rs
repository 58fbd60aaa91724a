//! The rows of a graph with the writes that a command has decided so far.
//!
//! - Writes are visible to later reads, so that one call can process several pieces of evidence.
//! - Vertex rows are kept decoded, since every task reads and changes them. They join the writes at
//!   the end.
//! - Most rows belong to a vertex. For a vertex that this command created, the reader is not asked.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, LazyLock};

use crate::model::{
    AttributionRow, CoOccurrenceRow, Effects, Evidence, EvidenceIdentifier, ExtentRow, FactId,
    FactRow, IdentifierId, IdentifierRow, KeyId, LinkRow, LoginRow, MatchingKey, ProfileRow, Rank,
    Reader, RevokedRow, RowKey, RowPrefix, RowValue, Rules, SafeguardsRow, SourceId, StrandId,
    TraitKind, TraitRow, ValueId, VertexRow,
};
use crate::store::bonds::{Bonds, End};
use crate::store::rows::{IdMap, Rows};

static NO_SAFEGUARDS: LazyLock<Arc<SafeguardsRow>> = LazyLock::new(Arc::default);

/// A vertex row in memory.
struct HeldVertex {
    row: Option<Arc<VertexRow>>,
    /// Whether it joins the writes.
    changed: bool,
    /// Whether the reader has no row of the vertex.
    is_new: bool,
}

impl HeldVertex {
    fn stored(value: Option<RowValue>) -> Self {
        let row = if let Some(RowValue::Vertex(row)) = value { Some(row) } else { None };
        Self { is_new: row.is_none(), changed: false, row }
    }
}

/// The rows that a command reads and writes.
pub(crate) struct Graph<'a, E> {
    /// Not generic, so that the resolver is compiled once for all readers with this error.
    reader: &'a dyn Reader<Error = E>,
    pub(crate) rules: &'a Rules,
    writes: Rows<Option<RowValue>>,
    vertices: IdMap<KeyId, HeldVertex>,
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

/// Extracts the row of one kind from a value. Storage decodes a value by its key, so another kind
/// means absence.
macro_rules! row {
    ($value:expr, $kind:ident) => {
        match $value {
            Some(RowValue::$kind(row)) => Some(row),
            _ => None,
        }
    };
}

impl<'a, E> Graph<'a, E> {
    pub(crate) fn new(reader: &'a dyn Reader<Error = E>, rules: &'a Rules) -> Self {
        Self {
            reader,
            rules,
            writes: Rows::default(),
            vertices: IdMap::default(),
            rescoped: BTreeSet::new(),
            first_browsers: BTreeMap::new(),
            keys: RefCell::default(),
            read: Cell::new(0),
            pending_before: Cell::new(None),
            revoked_before: RefCell::default(),
            safeguards_before: Cell::new(None),
        }
    }

    /// The number of rows read so far.
    pub(crate) fn read(&self) -> u32 {
        self.read.get()
    }

    fn count(&self, rows: usize) {
        let rows = u32::try_from(rows).unwrap_or(u32::MAX);
        self.read.set(self.read.get().saturating_add(rows));
    }

    /// All writes, including vertex rows.
    pub(crate) fn finish(mut self) -> Effects {
        let mut writes = std::mem::take(&mut self.writes).into_rows(self.vertices.len());
        // Rows that the command created and deleted again.
        writes.retain(|(key, value)| value.is_some() || !self.is_under_new(key));
        let vertices = self.vertices.into_iter().filter(|(_, held)| held.changed);
        writes.extend(
            vertices
                .map(|(vertex, held)| (RowKey::Vertex { vertex }, held.row.map(RowValue::Vertex))),
        );
        Effects { writes, ..Effects::default() }
    }

    /// The writes of one table so far, in order of key.
    pub(crate) fn writes_of(&self, table: &RowPrefix) -> Vec<(RowKey, bool)> {
        let rows = self.writes.range(table, None);
        rows.map(|(key, value)| (*key, value.is_some())).collect()
    }

    /// The ids that the keys written to one table begin with.
    pub(crate) fn written_ids(&self, table: &RowPrefix) -> impl Iterator<Item = KeyId> {
        self.writes.ids(table).map(KeyId)
    }

    /// Records that the scope of a vertex over its own interactions changed.
    pub(crate) fn rescope(&mut self, vertex: KeyId) {
        self.rescoped.insert(vertex);
    }

    pub(crate) fn rescoped(&self) -> &BTreeSet<KeyId> {
        &self.rescoped
    }

    pub(crate) fn put(&mut self, key: RowKey, value: impl Into<RowValue>) {
        self.writes.insert(key, Some(value.into()));
    }

    pub(crate) fn delete(&mut self, key: RowKey) {
        self.writes.insert(key, None);
    }

    fn get(&self, key: &RowKey) -> Result<Option<RowValue>, E> {
        self.count(1);
        match self.writes.get(key) {
            Some(value) => Ok(value.clone()),
            None if self.is_under_new(key) => Ok(None),
            None => self.reader.get(key),
        }
    }

    /// Whether the reader has no row of the vertex.
    fn is_new(&self, vertex: &KeyId) -> bool {
        self.vertices.get(vertex).is_some_and(|held| held.is_new)
    }

    /// Whether the row belongs to a vertex that this command created, so that the reader cannot
    /// have it. Some rows can outlive their vertex while tasks are pending.
    fn is_under_new(&self, key: &RowKey) -> bool {
        match key {
            RowKey::Link { vertex, neighbour, .. }
            | RowKey::Claim { vertex, neighbour, .. }
            | RowKey::Mail { vertex, neighbour, .. } => {
                self.is_new(vertex) || self.is_new(neighbour)
            }
            RowKey::Trait { vertex, .. }
            | RowKey::Profile { root: vertex }
            | RowKey::Extent { root: vertex } => self.is_new(vertex),
            RowKey::Member { holder, .. } => self.had_no_tasks() && self.is_new(holder),
            RowKey::CoOccurrence { vertex, other } => {
                self.had_no_tasks() && (self.is_new(vertex) || self.is_new(other))
            }
            _ => false,
        }
    }

    /// Whether no task was pending before the command, as far as this was read.
    fn had_no_tasks(&self) -> bool {
        self.pending_before.get() == Some(0)
    }

    /// The same question for a range.
    fn is_all_new(&self, prefix: &RowPrefix) -> bool {
        match prefix {
            RowPrefix::Links(vertex)
            | RowPrefix::LinksTowards(vertex, _)
            | RowPrefix::Claims(vertex)
            | RowPrefix::ClaimsTowards(vertex, _)
            | RowPrefix::MailsTowards(vertex, _)
            | RowPrefix::Traits(vertex)
            | RowPrefix::Candidates(vertex)
            // This range is read for identifiers. Strands of an earlier vertex with the same id may
            // be left, and are skipped.
            | RowPrefix::MembersOf(_, vertex) => self.is_new(vertex),
            RowPrefix::Members(vertex) | RowPrefix::CoOccurrences(vertex) => {
                self.had_no_tasks() && self.is_new(vertex)
            }
            _ => false,
        }
    }

    /// Reads a range with the writes applied. It must not be a range of vertex rows: those are held
    /// apart.
    pub(crate) fn scan(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, E> {
        let over = || self.writes.range(prefix, after);
        if self.is_all_new(prefix) {
            self.count(1);
            let mut rows = Vec::new();
            for (key, value) in over().filter_map(|(key, value)| Some((*key, value.clone()?))) {
                if rows.is_empty() {
                    // Most ranges have one row, and an array would grow to four at once.
                    rows.reserve_exact(1);
                }
                if rows.len() == limit {
                    break;
                }
                rows.push((key, value));
            }
            return Ok(rows);
        }
        let deleted = over().filter(|(_, value)| value.is_none()).count();
        let below = self.reader.scan(prefix, after, limit.saturating_add(deleted))?;
        self.count(below.len() + 1);
        let mut over = over().peekable();
        if over.peek().is_none() {
            return Ok(below);
        }
        let mut rows = Vec::with_capacity(below.len() + 1);
        let mut below = below.into_iter().peekable();
        for (key, value) in over {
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

    fn hold(&mut self, vertex: KeyId) -> Result<&mut HeldVertex, E> {
        let at = match self.vertices.get_index_of(&vertex) {
            Some(at) => at,
            None => {
                self.count(1);
                let held = HeldVertex::stored(self.reader.get(&RowKey::Vertex { vertex })?);
                self.vertices.insert_full(vertex, held).0
            }
        };
        Ok(&mut self.vertices[at])
    }

    /// Reads the vertices of identifiers ahead, in one operation.
    pub(crate) fn fetch_vertices<'i>(
        &mut self,
        identifiers: impl Iterator<Item = &'i EvidenceIdentifier>,
    ) -> Result<(), E> {
        let mut vertices: Vec<KeyId> = identifiers.map(|one| self.key_of(one).vertex).collect();
        vertices.sort_unstable();
        vertices.dedup();
        let keys: Vec<RowKey> = vertices.iter().map(|&vertex| RowKey::Vertex { vertex }).collect();
        self.count(keys.len());
        for (vertex, value) in vertices.into_iter().zip(self.reader.multi_get(&keys)?) {
            self.vertices.entry(vertex).or_insert_with(|| HeldVertex::stored(value));
        }
        Ok(())
    }

    pub(crate) fn vertex(&mut self, vertex: KeyId) -> Result<Option<&VertexRow>, E> {
        Ok(self.hold(vertex)?.row.as_deref())
    }

    /// The row of a vertex, shared so that it can be kept while other rows change.
    pub(crate) fn shared_vertex(&mut self, vertex: KeyId) -> Result<Option<Arc<VertexRow>>, E> {
        Ok(self.hold(vertex)?.row.clone())
    }

    /// The row of a vertex, to be changed.
    pub(crate) fn vertex_mut(&mut self, vertex: KeyId) -> Result<Option<&mut VertexRow>, E> {
        let held = self.hold(vertex)?;
        held.changed = true;
        Ok(held.row.as_mut().map(Arc::make_mut))
    }

    pub(crate) fn set_vertex(&mut self, vertex: KeyId, row: Option<VertexRow>) {
        let held =
            HeldVertex { row: row.map(Arc::new), changed: true, is_new: self.is_new(&vertex) };
        self.vertices.insert(vertex, held);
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

    pub(crate) fn has(&self, key: &RowKey) -> Result<bool, E> {
        Ok(self.get(key)?.is_some())
    }

    pub(crate) fn evidence(&self, key: &RowKey) -> Result<Option<Arc<Evidence>>, E> {
        Ok(row!(self.get(key)?, Evidence))
    }

    /// The evidence with this key, whose row before the command is known.
    pub(crate) fn evidence_since(
        &self,
        key: &RowKey,
        before: Option<RowValue>,
    ) -> Option<Arc<Evidence>> {
        row!(self.writes.get(key).cloned().unwrap_or(before), Evidence)
    }

    /// Whether the counts contain the evidence. Its index entries exist exactly while they do.
    pub(crate) fn counts(&self, evidence: &Evidence) -> Result<bool, E> {
        match evidence.identifiers.first() {
            Some(first) => self.has(&evidence.index_key(self.key_of(first).vertex)),
            None => Ok(false),
        }
    }

    /// The counted evidence of a strand, by source.
    pub(crate) fn counted_evidence(&self, strand: StrandId) -> Result<Vec<Arc<Evidence>>, E> {
        let mut found = Vec::new();
        for (_, value) in self.scan(&RowPrefix::EvidenceOf(strand), None, usize::MAX)? {
            if let RowValue::Evidence(evidence) = value
                && self.counts(&evidence)?
            {
                found.push(evidence);
            }
        }
        Ok(found)
    }

    /// Whether an index entry is one of evidence without authority over the vertex.
    pub(crate) fn is_claim(&self, key: &RowKey) -> Result<bool, E> {
        Ok(matches!(self.get(key)?, Some(RowValue::Claimed)))
    }

    pub(crate) fn link_at(&self, key: &RowKey) -> Result<Option<Arc<LinkRow>>, E> {
        Ok(row!(self.get(key)?, Link))
    }

    /// The link between two vertices.
    pub(crate) fn link(&self, a: End, b: End) -> Result<Option<Arc<LinkRow>>, E> {
        self.link_at(&Bonds::Links.keys(a, b).0)
    }

    /// The strongest bond between two vertices.
    pub(crate) fn bond(&self, a: End, b: End) -> Result<Option<Arc<LinkRow>>, E> {
        for bonds in [Bonds::Links, Bonds::Mails, Bonds::Claims] {
            let found = self.link_at(&bonds.keys(a, b).0)?;
            if found.is_some() {
                return Ok(found);
            }
        }
        Ok(None)
    }

    pub(crate) fn co_occurrence(&self, vertex: KeyId, other: KeyId) -> Result<CoOccurrenceRow, E> {
        let row = row!(self.get(&RowKey::CoOccurrence { vertex, other })?, CoOccurrence);
        Ok(row.map(Arc::unwrap_or_clone).unwrap_or_default())
    }

    pub(crate) fn attribution(&self, strand: StrandId) -> Result<Option<Arc<AttributionRow>>, E> {
        Ok(row!(self.get(&RowKey::Attribution { strand })?, Attribution))
    }

    pub(crate) fn revoked(&self, source: SourceId) -> Result<Option<Arc<RevokedRow>>, E> {
        let key = RowKey::Revoked { source };
        if let Some(written) = self.writes.get(&key) {
            return Ok(row!(written.clone(), Revoked));
        }
        if let Some(known) = self.revoked_before.borrow().get(&source) {
            return Ok(known.clone());
        }
        let row = row!(self.get(&key)?, Revoked);
        self.revoked_before.borrow_mut().insert(source, row.clone());
        Ok(row)
    }

    /// The row of a vertex before the command.
    pub(crate) fn vertex_before(&self, vertex: KeyId) -> Result<Option<Arc<VertexRow>>, E> {
        if self.is_new(&vertex) {
            return Ok(None);
        }
        Ok(row!(self.reader.get(&RowKey::Vertex { vertex })?, Vertex))
    }

    /// The row of a profile before the command.
    pub(crate) fn profile_before(&self, root: KeyId) -> Result<Option<Arc<ProfileRow>>, E> {
        if self.is_new(&root) {
            return Ok(None);
        }
        Ok(row!(self.reader.get(&RowKey::Profile { root })?, Profile))
    }

    pub(crate) fn identifier(&self, id: IdentifierId) -> Result<Option<Arc<IdentifierRow>>, E> {
        Ok(row!(self.get(&RowKey::Identifier { id })?, Identifier))
    }

    pub(crate) fn profile(&self, root: KeyId) -> Result<Option<Arc<ProfileRow>>, E> {
        Ok(row!(self.get(&RowKey::Profile { root })?, Profile))
    }

    pub(crate) fn extent(&self, root: KeyId) -> Result<Option<Arc<ExtentRow>>, E> {
        Ok(row!(self.get(&RowKey::Extent { root })?, Extent))
    }

    /// A row before the command.
    pub(crate) fn before(&self, key: &RowKey) -> Result<Option<RowValue>, E> {
        self.reader.get(key)
    }

    /// The number of pending tasks before the command.
    pub(crate) fn pending_before(&self) -> Result<u64, E> {
        if let Some(rows) = self.pending_before.get() {
            return Ok(rows);
        }
        let rows = match self.reader.get(&RowKey::PendingCount)? {
            Some(RowValue::PendingCount(rows)) => rows,
            _ => 0,
        };
        self.pending_before.set(Some(rows));
        Ok(rows)
    }

    pub(crate) fn safeguard_count(&self) -> Result<u64, E> {
        let count = |row| if let Some(RowValue::SafeguardCount(count)) = row { count } else { 0 };
        if let Some(written) = self.writes.get(&RowKey::SafeguardCount) {
            return Ok(count(written.clone()));
        }
        if self.safeguards_before.get().is_none() {
            self.safeguards_before.set(Some(count(self.reader.get(&RowKey::SafeguardCount)?)));
        }
        Ok(self.safeguards_before.get().unwrap_or(0))
    }

    /// The safeguards of a vertex. Without any in the graph, the budget is that of programs that
    /// do not know them.
    pub(crate) fn safeguards(&self, vertex: KeyId) -> Result<Arc<SafeguardsRow>, E> {
        let key = RowKey::Safeguards { vertex };
        let row = if self.safeguard_count()? > 0 { self.get(&key)? } else { None };
        Ok(row!(row, Safeguards).unwrap_or_else(|| Arc::clone(&NO_SAFEGUARDS)))
    }

    pub(crate) fn fact(&self, fact: FactId) -> Result<Option<Arc<FactRow>>, E> {
        Ok(row!(self.get(&RowKey::Fact { fact })?, Fact))
    }

    /// The days of a login.
    pub(crate) fn login(&self, vertex: KeyId) -> Result<Option<Arc<LoginRow>>, E> {
        Ok(row!(self.get(&RowKey::login(vertex))?, Login))
    }

    pub(crate) fn trait_row(
        &self,
        vertex: KeyId,
        kind: TraitKind,
        value: ValueId,
    ) -> Result<Option<Arc<TraitRow>>, E> {
        Ok(row!(self.get(&RowKey::Trait { vertex, kind, value })?, Trait))
    }
}
