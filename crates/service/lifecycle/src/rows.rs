//! Reads of ranges of any length, in pages.

use std::ops::ControlFlow;
use std::sync::Arc;

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{Evidence, KeyId, Reader, RowKey, RowPrefix, RowValue, VertexRow};
use acquaint_profile::{IdentifierId, StrandId};
use acquaint_storage::codec::Stored;
use acquaint_storage::command::StrandPlace;
use acquaint_storage::row::{InteractionRow, StrandRow};
use acquaint_storage::{Anchor, Key, KeyRange, Order, Position, Read, Span, View};

/// The rows of one read.
pub(crate) const PAGE_ROWS: usize = 64;
/// The positions of one read, at most.
const PAGE_POSITIONS_MAX: usize = 4_096;

/// The next interactions of an anchor or of one of its strands, oldest first. Empty at the end.
pub(crate) fn interactions(
    view: &View<'_>,
    anchor: Anchor,
    strand: Option<StrandId>,
    after: &mut Option<Position>,
) -> Result<Vec<(Key, InteractionRow)>, Error> {
    let rest = after.iter().copied().fold(Span::ALL, Span::after);
    let positions = anchor.positions(strand, rest, Order::Ascending, PAGE_ROWS, view)?;
    *after = positions.last().copied().or(*after);
    let keys = Vec::from_iter(positions.into_iter().map(|place| anchor.interaction_key(place)));
    let rows = view.multi_get::<InteractionRow>(&keys)?;
    Ok(keys.into_iter().zip(rows).filter_map(|(key, row)| Some((key, row?))).collect())
}

/// Calls `visit` with the positions of the same interactions in an order, until it breaks.
pub(crate) fn until_position(
    view: &View<'_>,
    (anchor, strand): (Anchor, Option<StrandId>),
    order: Order,
    mut visit: impl FnMut(Position) -> ControlFlow<()>,
) -> Result<(), Error> {
    let behind = if order == Order::Ascending { Span::after } else { Span::before };
    // Most callers need a few positions or all of them, so the pages grow.
    let (mut span, mut limit) = (Span::ALL, PAGE_ROWS);
    loop {
        let page = anchor.positions(strand, span, order, limit, view)?;
        let has_ended = page.iter().copied().try_for_each(&mut visit).is_break();
        let Some(last) = page.get(limit - 1).filter(|_| !has_ended) else { return Ok(()) };
        (span, limit) = (behind(span, *last), PAGE_POSITIONS_MAX.min(2 * limit));
    }
}

/// Calls `visit` with each strand of an anchor.
pub(crate) fn each_strand(
    view: &View<'_>,
    anchor: Anchor,
    mut visit: impl FnMut(StrandId, StrandRow),
) -> Result<(), Error> {
    let mut after = None;
    loop {
        let page = anchor.strands(after, PAGE_ROWS, view)?;
        after = page.get(PAGE_ROWS - 1).map(|(last, _)| *last);
        page.into_iter().for_each(|(strand, row)| visit(strand, row));
        if after.is_none() {
            return Ok(());
        }
    }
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

/// Calls `visit` with the evidence in the index of a vertex, or of a revoked source.
pub(crate) fn each_evidence(
    context: &ReadContext<'_>,
    index: RowPrefix,
    mut visit: impl FnMut(StrandPlace, &Evidence),
) -> Result<(), Error> {
    each_of_graph(context, index, |key, row| {
        if let Some(one) = context.rows().indexed_evidence(&key)?.or(row.into_evidence()) {
            let (anchor, strand) = (IdentifierId(one.anchor.0), StrandId(one.strand.0));
            visit(StrandPlace { anchor, strand }, &one);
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
