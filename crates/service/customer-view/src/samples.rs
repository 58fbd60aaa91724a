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
use acquaint_profile::{Day, IdentifierId, Interaction, StrandId};
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{Order, Read, Span};

use crate::context::ReadContext;
use crate::fold::lags;

/// Interactions of one strand that are read.
const ROWS_MAX: usize = 16;
/// Interactions of one strand that are searched for the first message of a source.
const SEARCHED_MAX: usize = 256;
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
        let (anchor, strand) = (context.anchor(IdentifierId(anchor.0)), Some(StrandId(strand.0)));
        let places =
            anchor.positions(strand, Span::ALL, Order::Ascending, ROWS_MAX, &context.view)?;
        if places.is_empty() {
            return Err(lags());
        }
        let keys = Vec::from_iter(places.into_iter().map(|place| anchor.interaction_key(place)));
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

/// The earliest message of some evidence on its first day. `None` if a limit has ended the search.
pub fn first_message(
    context: &ReadContext<'_>,
    evidence: &identity::Evidence,
    day: identity::Day,
) -> Result<Option<Interaction>, Error> {
    let anchor = context.anchor(IdentifierId(evidence.anchor.0));
    let strand = Some(StrandId(evidence.strand.0));
    // The day of a public key's message is that of its receipt, whatever time it states.
    let from = (evidence.trust == identity::Trust::Server).then(|| Day(day.0).start());
    let span = Span::between(from, None);
    // The first row is nearly always the one, so the longer scan is rare.
    for (skipped, rows_max) in [(0, 1), (1, SEARCHED_MAX)] {
        let places = anchor.positions(strand, span, Order::Ascending, rows_max, &context.view)?;
        for place in places.into_iter().skip(skipped) {
            if context.is_half_spent() {
                return Ok(None);
            }
            let row = context.view.get::<InteractionRow>(&anchor.interaction_key(place))?;
            let first = row.filter(|row| {
                row.revoked_by.is_empty()
                    && row.contribution.day == day
                    && row.interaction.source == evidence.source.0
            });
            if let Some(row) = first {
                return Ok(Some(row.interaction));
            }
        }
    }
    Ok(None)
}
