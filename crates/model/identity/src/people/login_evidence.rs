//! The evidence that decides about the class of a login and about its contacts.

use std::sync::Arc;

use crate::model::{Evidence, KeyId, RowPrefix, VertexRow};
use crate::store::graph::Graph;

/// The number of evidence rows that decide about a login, the first in order of key. A clerk is
/// detected after three customers, and serves thousands.
pub(super) const EVIDENCE_READ_MAX: u16 = 256;

/// The most trusted evidence of a login, the first in order of key.
pub(super) fn evidence_of<E>(
    graph: &Graph<'_, E>,
    login: KeyId,
    row: &VertexRow,
) -> Result<Vec<Arc<Evidence>>, E> {
    let prefix = RowPrefix::VertexEvidenceOf(login, row.trust());
    let mut found = Vec::new();
    for (key, _) in graph.scan(&prefix, None, EVIDENCE_READ_MAX.into())? {
        found.extend(graph.indexed_evidence(&key)?);
    }
    Ok(found)
}
