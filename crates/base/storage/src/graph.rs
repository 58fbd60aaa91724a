//! Access to the records of a workspace's identity graph.

use std::sync::Arc;

use acquaint_identity::{KeyId, Reader, RowKey, RowPrefix, RowValue, Vertex};

use crate::{Batch, Error, Key, KeyRange, Order, PartitionId, Read, row::IdentityRow};

impl PartitionId {
    /// Writes the vertices and the loose rows of a decision. A missing value is a deletion.
    pub fn write(
        &self,
        vertices: Vec<(KeyId, Option<Arc<Vertex>>)>,
        rows: Vec<(RowKey, Option<RowValue>)>,
        batch: &mut Batch<'_>,
    ) {
        for (vertex, record) in vertices {
            batch.set_vertex(*self, vertex, record);
        }
        for (row, value) in rows {
            match value {
                Some(value) => batch.put(&self.key(row), &IdentityRow(value)),
                None => batch.delete(&self.key(row)),
            }
        }
    }
}

/// Reads an identity partition through a view or a batch.
pub struct Graph<'a, R> {
    rows: &'a R,
    partition: PartitionId,
}

impl<'a, R: Read> Graph<'a, R> {
    /// A reader for the rows of one partition.
    pub fn new(rows: &'a R, partition: PartitionId) -> Self {
        Self { rows, partition }
    }
}

impl<R: Read> Reader for Graph<'_, R> {
    type Error = Error;

    fn vertex(&self, vertex: KeyId) -> Result<Option<Arc<Vertex>>, Error> {
        self.rows.vertex(self.partition, vertex)
    }

    fn outline(&self, vertex: KeyId) -> Result<Option<Arc<Vertex>>, Error> {
        self.rows.outline(self.partition, vertex)
    }

    fn vertices(&self, vertices: &[KeyId]) -> Result<Vec<Option<Arc<Vertex>>>, Error> {
        self.rows.vertices(self.partition, vertices)
    }

    fn vertices_from(
        &self,
        first: KeyId,
        limit: usize,
    ) -> Result<Vec<(KeyId, Arc<Vertex>)>, Error> {
        let PartitionId { group, workspace, epoch } = self.partition;
        let all = KeyRange::vertices(group, workspace, epoch);
        let range = all.starting_at(&self.partition.vertex_key(first));
        let with_id = |(key, record)| match key {
            Key::Vertex { vertex, .. } => Some((vertex, Arc::new(record))),
            _ => None,
        };
        Ok(self.rows.scan_records(&range, limit)?.into_iter().filter_map(with_id).collect())
    }

    fn loose_row(&self, key: &RowKey) -> Result<Option<RowValue>, Error> {
        Ok(self.rows.get(&self.partition.key(*key))?.map(|IdentityRow(value)| value))
    }

    fn loose_range(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, Error> {
        let PartitionId { group, workspace, epoch } = self.partition;
        let mut range = KeyRange::identity(group, workspace, epoch, prefix);
        if let Some(after) = after {
            range = range.after(&self.partition.key(*after));
        }
        let of_graph = |(key, IdentityRow(value))| match key {
            Key::Identity { row, .. } => Some((row, value)),
            _ => None,
        };
        let rows = self.rows.scan(&range, Order::Ascending, limit)?;
        Ok(rows.into_iter().filter_map(of_graph).collect())
    }
}
