//! The copies of an opt-out that a timeline leaves out, so that it shows the opt-out once.
//!
//! A copy has the time and the source of its opt-out. A profile can have the original and several
//! copies, or only copies, and a merge changes that. So the reader decides.

use acquaint_access::Disclosed;
use acquaint_error::Error;
use acquaint_profile::{Interaction, Timestamp};
use acquaint_replica::rollups::rollup_in;
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{Order, codec};

use super::{Merge, matches};
use crate::fold::astray;
use crate::fold::extent::Part;
use crate::{ReadContext, TimelineOptions};

/// The interactions of one millisecond among which the original is searched.
const SAME_TIME_MAX: usize = 64;

/// Whether an interaction is a copy of an opt-out, and the timeline of these parts has the original
/// or an earlier copy.
pub fn is_repeated(
    context: &ReadContext<'_>,
    disclosed: &Disclosed<'_>,
    parts: &[Part],
    filters: &TimelineOptions,
    copy: &Interaction,
) -> Result<bool, Error> {
    if !copy.is_opt_out_copy() {
        return Ok(false);
    }
    let stated = rollup_in(context.workspace, copy);
    let Some(purpose) = stated.refused().next() else { return Ok(false) };
    let moment = TimelineOptions {
        from: Some(copy.time),
        to: Some(Timestamp(copy.time.0 + 1)),
        ..TimelineOptions::default()
    };
    let taken = Merge::new(context, parts, &moment, Order::Descending)?.take(SAME_TIME_MAX)?;
    let keys = Vec::from_iter(taken.into_iter().map(|(_, key)| key));
    for bytes in context.view.multi_get_encoded(&keys)? {
        let InteractionRow { interaction: other, .. } = codec::decode(&bytes.ok_or_else(astray)?)?;
        let comes_first = !other.is_opt_out_copy()
            || (&other.message_id, other.identifiers.anchor())
                < (&copy.message_id, copy.identifiers.anchor());
        if comes_first
            && other.source == copy.source
            && matches(disclosed, &other, filters)
            && rollup_in(context.workspace, &other).refused().any(|own| own == purpose)
        {
            return Ok(true);
        }
    }
    Ok(false)
}
