//! The resolver's access to stored records: RocksDB in the server, maps in tests.

use std::sync::Arc;

use crate::model::{
    Evidence, IdentifierId, IdentifierRow, KeyId, Row, RowKey, RowPrefix, RowValue, SourceId,
    StrandId, Table, Vertex,
};

/// The records in one read of a range over several vertices.
const PAGE_MIN: usize = 4;
const PAGE_MAX: usize = 256;

/// A part of the counted evidence of a source.
#[derive(Debug)]
pub struct SourcePage {
    /// The evidence with its keys. It can be empty although more follows.
    pub evidence: Vec<(RowKey, Arc<Evidence>)>,
    /// The number of rows that were searched for it.
    pub read: usize,
    /// The last of these rows, if more can follow.
    pub last: Option<RowKey>,
}

/// A consistent snapshot of a graph: the records of its vertices, and its loose rows.
///
/// [`Reader::get`] and [`Reader::scan`] find a row in either. The only error of a method is a
/// failed read.
pub trait Reader {
    /// The error of a failed read.
    type Error;

    /// The record of a vertex.
    fn vertex(&self, vertex: KeyId) -> Result<Option<Arc<Vertex>>, Self::Error>;

    /// The same, or only its [`Outline`](crate::Outline).
    fn outline(&self, vertex: KeyId) -> Result<Option<Arc<Vertex>>, Self::Error> {
        self.vertex(vertex)
    }

    /// Several records, which a store can read faster than one by one.
    fn vertices(&self, vertices: &[KeyId]) -> Result<Vec<Option<Arc<Vertex>>>, Self::Error> {
        vertices.iter().map(|vertex| self.vertex(*vertex)).collect()
    }

    /// At most `limit` records in order of id, from the id `first` on.
    fn vertices_from(
        &self,
        first: KeyId,
        limit: usize,
    ) -> Result<Vec<(KeyId, Arc<Vertex>)>, Self::Error>;

    /// A loose row.
    fn loose_row(&self, key: &RowKey) -> Result<Option<RowValue>, Self::Error>;

    /// At most `limit` loose rows of a range in order of key, starting after the key `after`.
    fn loose_range(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, Self::Error>;

    /// Any row.
    fn get(&self, key: &RowKey) -> Result<Option<RowValue>, Self::Error> {
        let Some((vertex, table)) = key.owner() else { return self.loose_row(key) };
        match if table.is_in_outline() { self.outline(vertex)? } else { self.vertex(vertex)? } {
            Some(record) if record.has_spilled(table) => self.loose_row(key),
            record => Ok(record.and_then(|record| record.get(key))),
        }
    }

    /// At most `limit` rows of any range in order of key, starting after the key `after`.
    fn scan(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, Self::Error> {
        let Some((vertex, table)) = prefix.first().owner() else {
            return self.loose_range(prefix, after, limit);
        };
        if prefix.is_whole_table() {
            return match table {
                Table::Candidates => self.loose_range(prefix, after, limit),
                _ => scan_all_vertices(self, table, prefix, after, limit),
            };
        }
        match self.vertex(vertex)? {
            Some(record) if record.has_spilled(table) => self.loose_range(prefix, after, limit),
            Some(record) => Ok(record.scan((vertex, table), prefix, after, limit)),
            None => Ok(Vec::new()),
        }
    }

    /// The vertex of an identifier, and thus of a profile id.
    fn vertex_of(&self, id: IdentifierId) -> Result<Option<KeyId>, Self::Error> {
        // Most identifiers are spelled as their matching key, and share its id.
        let vertex = KeyId(id.0);
        if let Some(record) = self.outline(vertex)?
            && let Some(row) = record.row()
            && (row.canonical == id || self.identifier(vertex, id)?.is_some())
        {
            return Ok(Some(vertex));
        }
        let spelling = self.loose_row(&RowKey::Spelling { id })?;
        Ok(if let Some(RowValue::Spelling(vertex)) = spelling { Some(vertex) } else { None })
    }

    /// An identifier of a vertex.
    fn identifier(
        &self,
        vertex: KeyId,
        id: IdentifierId,
    ) -> Result<Option<Arc<IdentifierRow>>, Self::Error> {
        let row = self.get(&RowKey::Identifier { vertex, id })?;
        Ok(if let Some(RowValue::Identifier(row)) = row { Some(row) } else { None })
    }

    /// The evidence that an entry in the index of a vertex names.
    fn indexed_evidence(&self, entry: &RowKey) -> Result<Option<Arc<Evidence>>, Self::Error> {
        let Some(key) = entry.indexed() else { return Ok(None) };
        Ok(self.get(&key)?.and_then(RowValue::into_evidence))
    }

    /// The counted evidence of a strand, from at most `limit` sources.
    fn evidence_of(
        &self,
        anchor: IdentifierId,
        strand: StrandId,
        limit: usize,
    ) -> Result<Vec<Arc<Evidence>>, Self::Error> {
        let Some(anchor) = self.vertex_of(anchor)? else { return Ok(Vec::new()) };
        let rows = self.scan(&RowPrefix::EvidenceOf(anchor, strand), None, limit)?;
        Ok(rows.into_iter().filter_map(|(_, value)| value.into_evidence()).collect())
    }

    /// The counted evidence of a source, among the next `limit` rows of all evidence.
    ///
    /// A source has no index, which would cost each new strand a record. Revocations are rare.
    fn evidence_from(
        &self,
        source: SourceId,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<SourcePage, Self::Error> {
        let rows = self.scan(&RowPrefix::Evidence, after, limit)?;
        let (read, last) = (rows.len(), rows.get(limit - 1).map(|(key, _)| *key));
        let own = rows.into_iter().filter_map(|(key, value)| match key {
            RowKey::Evidence { source: own, .. } if own == source => {
                Some((key, value.into_evidence()?))
            }
            _ => None,
        });
        Ok(SourcePage { evidence: own.collect(), read, last })
    }
}

/// The first rows that one vertex after the other has in a table.
fn scan_all_vertices<R: Reader + ?Sized>(
    reader: &R,
    table: Table,
    prefix: &RowPrefix,
    after: Option<&RowKey>,
    limit: usize,
) -> Result<Vec<Row>, R::Error> {
    let mut rows = Vec::new();
    let mut next = Some(after.and_then(RowKey::owner).map_or(KeyId([0; 16]), |(vertex, _)| vertex));
    while let Some(first) = next.filter(|_| rows.len() < limit) {
        let wanted = (limit - rows.len()).clamp(PAGE_MIN, PAGE_MAX);
        let page = reader.vertices_from(first, wanted)?;
        next = page.get(wanted - 1).and_then(|(last, _)| successor(*last));
        for (vertex, record) in page {
            let left = limit - rows.len();
            match table.range(vertex).filter(|_| record.has_spilled(table)) {
                Some(own) => rows.extend(reader.loose_range(&own, after, left)?),
                None => rows.extend(record.scan((vertex, table), prefix, after, left)),
            }
        }
    }
    Ok(rows)
}

fn successor(vertex: KeyId) -> Option<KeyId> {
    u128::from_be_bytes(vertex.0).checked_add(1).map(|next| KeyId(next.to_be_bytes()))
}
