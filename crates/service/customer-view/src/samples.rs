//! Sample messages for the evidence of strands.
//!
//! - They are the earliest messages of each strand, so they do not depend on the order of arrival.
//! - Revoked messages and those of other sources are skipped.
//! - Identity knows a strand only through its messages. If there are none, this node lags behind,
//!   which is an error.
//! - The number of rows read is bounded. A strand whose earliest messages all have other sources
//!   gives no sample, and a read that has spent half of its budget gives no more of them.

use std::collections::BTreeSet;

use acquaint_error::Error;
use acquaint_identity as identity;
use acquaint_profile::{IdentifierId, StrandId};
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{KeyRange, Order, Read};

use crate::context::ReadContext;
use crate::fold::{interaction, lags};

/// Interactions of one strand that are read.
const ROWS_MAX: usize = 16;
/// Samples of one strand.
const PER_STRAND_MAX: usize = 3;

/// At most `limit` message ids of these strands and sources, sorted. Each strand has its anchor.
pub fn sample_message_ids(
    context: &ReadContext<'_>,
    strands: &BTreeSet<(identity::IdentifierId, identity::StrandId)>,
    sources: &BTreeSet<identity::Source>,
    limit: usize,
) -> Result<Vec<String>, Error> {
    let mut ids = BTreeSet::new();
    for (anchor, strand) in strands {
        if context.is_half_spent() {
            break;
        }
        let (anchor, strand) = (IdentifierId(anchor.0), StrandId(strand.0));
        let range = KeyRange::strand_interactions_between(
            context.workspace.id,
            &anchor,
            &strand,
            None,
            None,
        );
        let places = context.view.scan_keys(&range, Order::Ascending, ROWS_MAX)?;
        if places.is_empty() {
            return Err(lags());
        }
        let keys = places.iter().map(|place| interaction(place));
        let keys = keys.collect::<Result<Vec<_>, _>>()?;
        let rows = context.view.multi_get::<InteractionRow>(&keys)?;
        let matching = rows.into_iter().flatten().filter(|row| {
            let is_of = |source: &identity::Source| source.0 == row.interaction.source;
            row.revoked_by.is_empty() && sources.iter().any(is_of)
        });
        let of_strand = matching.map(|row| row.interaction.message_id.as_str().to_owned());
        ids.extend(of_strand.take(PER_STRAND_MAX));
    }
    let disclosed = context.disclosed_apart();
    Ok(ids.iter().take(limit).map(|id| disclosed.message_id(id).into_owned()).collect())
}
