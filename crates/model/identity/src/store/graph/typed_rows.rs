//! The rows of a graph by their types.

use std::sync::{Arc, LazyLock};

use super::Graph;
use crate::model::{
    AttributionRow, CoOccurrenceRow, Evidence, ExtentRow, FactId, FactRow, IdentifierId,
    IdentifierRow, KeyId, LinkRow, LoginRow, ProfileRow, RevokedRow, RowKey, RowPrefix, RowValue,
    SafeguardsRow, SourceId, SourcePage, StrandId, TraitKind, TraitRow, ValueId, VertexRow,
};
use crate::store::bonds::{Bonds, End};

static NO_SAFEGUARDS: LazyLock<Arc<SafeguardsRow>> = LazyLock::new(Arc::default);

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

impl<E> Graph<'_, E> {
    pub(crate) fn has(&self, key: &RowKey) -> Result<bool, E> {
        Ok(self.get(key)?.is_some())
    }

    pub(crate) fn evidence(&self, key: &RowKey) -> Result<Option<Arc<Evidence>>, E> {
        Ok(row!(self.get(key)?, Evidence))
    }

    /// The counted evidence with the strand and the source of another state.
    pub(crate) fn counted_like(&self, like: &Evidence) -> Result<Option<Arc<Evidence>>, E> {
        let anchor = match self.anchor_of(like) {
            Some(anchor) => anchor,
            // A retraction has no text from which the matching key would follow.
            None => row!(self.get(&RowKey::Spelling { id: like.anchor })?, Spelling)
                .unwrap_or(KeyId(like.anchor.0)),
        };
        self.evidence(&RowKey::Evidence { anchor, strand: like.strand, source: like.source.id() })
    }

    /// The evidence that an entry in the index of a vertex names.
    pub(crate) fn indexed_evidence(&self, entry: &RowKey) -> Result<Option<Arc<Evidence>>, E> {
        entry.indexed().map_or(Ok(None), |key| self.evidence(&key))
    }

    /// The counted evidence of a strand, by source.
    pub(crate) fn counted_evidence(
        &self,
        anchor: KeyId,
        strand: StrandId,
    ) -> Result<Vec<Arc<Evidence>>, E> {
        let rows = self.scan(&RowPrefix::EvidenceOf(anchor, strand), None, usize::MAX)?;
        Ok(rows.into_iter().filter_map(|(_, value)| value.into_evidence()).collect())
    }

    /// A page of the evidence that a source had before the command.
    pub(crate) fn evidence_from(
        &self,
        source: SourceId,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<SourcePage, E> {
        let page = self.reader.evidence_from(source, after, limit)?;
        self.count(page.read + 1);
        Ok(page)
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
        let at = self.index_of(vertex)?;
        Ok(self.vertices.borrow()[at].stored.as_ref().and_then(|record| record.row.clone()))
    }

    /// The row of a profile before the command.
    pub(crate) fn profile_before(&self, root: KeyId) -> Result<Option<Arc<ProfileRow>>, E> {
        let at = self.index_of(root)?;
        Ok(self.vertices.borrow()[at].stored.as_ref().and_then(|record| record.profile.clone()))
    }

    pub(crate) fn identifier(
        &self,
        vertex: KeyId,
        id: IdentifierId,
    ) -> Result<Option<Arc<IdentifierRow>>, E> {
        Ok(row!(self.get(&RowKey::Identifier { vertex, id })?, Identifier))
    }

    pub(crate) fn profile(&self, root: KeyId) -> Result<Option<Arc<ProfileRow>>, E> {
        Ok(row!(self.get(&RowKey::Profile { root })?, Profile))
    }

    pub(crate) fn extent(&self, root: KeyId) -> Result<Option<Arc<ExtentRow>>, E> {
        Ok(row!(self.get(&RowKey::Extent { root })?, Extent))
    }

    /// A loose row before the command.
    pub(crate) fn before(&self, key: &RowKey) -> Result<Option<RowValue>, E> {
        self.reader.loose_row(key)
    }

    /// The number of pending tasks before the command.
    pub(crate) fn pending_before(&self) -> Result<u64, E> {
        if let Some(rows) = self.pending_before.get() {
            return Ok(rows);
        }
        let rows = match self.reader.loose_row(&RowKey::PendingCount)? {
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
            self.safeguards_before
                .set(Some(count(self.reader.loose_row(&RowKey::SafeguardCount)?)));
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
