//! Reads of ranges of any length, in pages.

use std::ops::ControlFlow;
use std::sync::Arc;

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{Evidence, KeyId, Reader, RowKey, RowPrefix, RowValue, VertexRow};
use acquaint_profile::{IdentifierId, StrandId, WorkspaceId};
use acquaint_storage::codec::Stored;
use acquaint_storage::command::StrandPlace;
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{Key, KeyRange, Order, Read, View};

/// The rows of one read.
pub(crate) const PAGE_ROWS: usize = 64;

/// The keys of the interactions of an anchor, or the index of one of its strands.
pub(crate) fn range(
    workspace: WorkspaceId,
    anchor: IdentifierId,
    strand: Option<StrandId>,
) -> KeyRange {
    match strand {
        Some(strand) => {
            KeyRange::strand_interactions_between(workspace, &anchor, &strand, None, None)
        }
        None => KeyRange::interactions(workspace, &anchor),
    }
}

/// The next interactions of an anchor or of one of its strands, oldest first. Empty at the end.
pub(crate) fn interactions(
    view: &View<'_>,
    workspace: WorkspaceId,
    anchor: IdentifierId,
    strand: Option<StrandId>,
    after: &mut Option<Key>,
) -> Result<Vec<(Key, InteractionRow)>, Error> {
    let range = after.iter().fold(range(workspace, anchor, strand), KeyRange::after);
    let mut keys = Vec::new();
    for key in view.scan_keys(&range, Order::Ascending, PAGE_ROWS)? {
        keys.push(match after.insert(Key::decode(&key)?).clone() {
            Key::StrandInteraction { slot, time, row, .. } => {
                Key::Interaction { slot, workspace, anchor, time, row }
            }
            key => key,
        });
    }
    let rows = view.multi_get::<InteractionRow>(&keys)?;
    Ok(keys.into_iter().zip(rows).filter_map(|(key, row)| Some((key, row?))).collect())
}

/// Calls `visit` with each row of a range.
pub(crate) fn each<T: Stored>(
    view: &View<'_>,
    mut range: KeyRange,
    mut visit: impl FnMut(Key, T) -> Result<(), Error>,
) -> Result<(), Error> {
    loop {
        let rows = view.scan(&range, Order::Ascending, PAGE_ROWS)?;
        let last = rows.get(PAGE_ROWS - 1).map(|(key, _)| key.clone());
        rows.into_iter().try_for_each(|(key, row)| visit(key, row))?;
        let Some(last) = last else { return Ok(()) };
        range = range.after(&last);
    }
}

/// The same for a range of the identity graph.
pub(crate) fn each_of_graph(
    context: &ReadContext<'_>,
    prefix: RowPrefix,
    mut visit: impl FnMut(RowKey, RowValue) -> Result<(), Error>,
) -> Result<(), Error> {
    until_of_graph(context, prefix, |key, row| visit(key, row).map(ControlFlow::Continue)).map(drop)
}

/// The same until `visit` breaks. Returns whether it did.
pub(crate) fn until_of_graph(
    context: &ReadContext<'_>,
    prefix: RowPrefix,
    mut visit: impl FnMut(RowKey, RowValue) -> Result<ControlFlow<()>, Error>,
) -> Result<bool, Error> {
    let mut after = None;
    loop {
        let rows = context.rows().scan(&prefix, after.as_ref(), PAGE_ROWS)?;
        after = rows.get(PAGE_ROWS - 1).map(|(key, _)| *key);
        for (key, row) in rows {
            if visit(key, row)?.is_break() {
                return Ok(true);
            }
        }
        if after.is_none() {
            return Ok(false);
        }
    }
}

/// Calls `visit` with the evidence in the index of a vertex or of a source.
pub(crate) fn each_evidence(
    context: &ReadContext<'_>,
    index: RowPrefix,
    mut visit: impl FnMut(StrandPlace, &Evidence),
) -> Result<(), Error> {
    each_of_graph(context, index, |key, _| {
        if let RowKey::VertexEvidence { strand, source, .. }
        | RowKey::SourceStrand { source, strand } = key
            && let Some(RowValue::Evidence(one)) =
                context.rows().get(&RowKey::Evidence { strand, source })?
        {
            visit(
                StrandPlace { anchor: IdentifierId(one.anchor.0), strand: StrandId(strand.0) },
                &one,
            );
        }
        Ok(())
    })
}

/// The vertex of an identifier, if the graph has it.
pub(crate) fn vertex_of(
    context: &ReadContext<'_>,
    id: IdentifierId,
) -> Result<Option<KeyId>, Error> {
    context.resolve(|resolver| resolver.resolve(acquaint_identity::IdentifierId(id.0)))
}

/// The row of a vertex.
pub(crate) fn vertex_row(
    context: &ReadContext<'_>,
    vertex: KeyId,
) -> Result<Option<Arc<VertexRow>>, Error> {
    Ok(match context.rows().get(&RowKey::Vertex { vertex })? {
        Some(RowValue::Vertex(row)) => Some(row),
        _ => None,
    })
}
