//! The queue of hubs, in the order of their hashes. Hubs have no index, so a page reads vertices.

use acquaint_api::review::{HubBody, HubsBody};
use acquaint_customer_view::{ReadContext, profile_id};
use acquaint_error::Error;
use acquaint_identity::{KeyId, Reader, RowKey, RowPrefix, RowValue, VertexRow};

/// The vertices that one page examines, at most.
const ROWS_MAX: usize = 50_000;
/// Rows in one read.
const PAGE_ROWS: usize = 500;

/// The hubs after a vertex.
pub(super) fn page(
    context: &ReadContext<'_>,
    mut last: Option<KeyId>,
    limit: usize,
) -> Result<HubsBody, Error> {
    let mut hubs = Vec::new();
    'reads: for _ in 0..ROWS_MAX / PAGE_ROWS {
        let after = last.map(|vertex| RowKey::Vertex { vertex });
        let rows = context.rows().scan(&RowPrefix::Vertices, after.as_ref(), PAGE_ROWS)?;
        if rows.is_empty() {
            return Ok(HubsBody { hubs, next: None });
        }
        for row in rows {
            let (RowKey::Vertex { vertex }, RowValue::Vertex(row)) = row else { continue };
            last = Some(vertex);
            hubs.extend(hub(context, vertex, &row)?);
            if hubs.len() == limit || context.is_half_spent() {
                break 'reads;
            }
        }
    }
    Ok(HubsBody { hubs, next: last.map(|vertex| vertex.to_string()) })
}

fn hub(
    context: &ReadContext<'_>,
    vertex: KeyId,
    row: &VertexRow,
) -> Result<Option<HubBody>, Error> {
    let sides = context.resolve(|resolver| Ok(resolver.hub_sides(row)))?;
    let Some(side) = sides.first().filter(|_| !row.is_isolated()) else {
        return Ok(None);
    };
    Ok(Some(HubBody {
        key: context.name(vertex)?,
        id: profile_id(context.noted(row.canonical)),
        namespace: context.namespace(side.rank.0).to_owned(),
        neighbours: side.neighbours,
        limit: side.cap,
    }))
}
