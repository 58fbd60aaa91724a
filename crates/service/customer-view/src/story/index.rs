//! Reads the index of notable interactions.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_error::Error;
use acquaint_profile::reading::Shelf;
use acquaint_profile::{Day, Timestamp};
use acquaint_storage::row::Shelved;
use acquaint_storage::{InteractionId, Key, NotableRange, Order, Span};

use crate::context::ReadContext;
use crate::fold::extent::Part;
use crate::fold::shelves::{Depth, Place, Shelves};
use crate::fold::{Folded, after};

/// The rows of an anchor that are read in one range, and not shelf by shelf.
const SHORT_ROWS_MAX: usize = 128;

/// The rows of the index for the parts of a fold.
pub fn shelves(
    context: &ReadContext<'_>,
    folded: &Folded,
    depth: Depth,
) -> Result<Arc<Shelves>, Error> {
    let mut kept = folded.shelves.borrow_mut();
    if let Some((_, shelves)) = kept.as_ref().filter(|(own, _)| *own == depth) {
        return Ok(Arc::clone(shelves));
    }
    let rollup = &folded.profile.rollup;
    let expected = (!folded.truncated).then_some(rollup.story.notable);
    let shelves = Arc::new(read(context, &folded.parts, depth, expected)?);
    *kept = Some((depth, Arc::clone(&shelves)));
    Ok(shelves)
}

/// Reads the anchors of a profile until it has the `expected` number of rows. Most anchors are
/// browsers without any.
fn read(
    context: &ReadContext<'_>,
    parts: &[Part],
    depth: Depth,
    expected: Option<u64>,
) -> Result<Shelves, Error> {
    let mut shelves: BTreeMap<Place, BTreeMap<(Timestamp, InteractionId), Key>> = BTreeMap::new();
    let (mut found, mut truncated) = (0, false);
    let spent_max = context.view.spent() + context.part_bytes_max as u64 / 2;
    for part in parts.iter().filter(|part| part.strand.is_none()) {
        if Some(found) == expected {
            break;
        }
        // Full shelves under many browsers must not fail the read. The strongest anchors are first.
        if context.view.spent() > spent_max {
            truncated = true;
            break;
        }
        for Shelved { public, shelf, position } in places_of(context, part, depth)? {
            if !part.has(position) {
                continue;
            }
            found += 1;
            if let rows_max @ 1.. = depth.rows_max(shelf) {
                let own = shelves.entry((public, shelf)).or_default();
                own.insert(position, context.anchor(part.anchor).interaction_key(position));
                if own.len() > rows_max + 1 {
                    own.pop_first();
                }
            }
        }
    }
    let shelves =
        shelves.into_iter().map(|(place, own)| (place, own.into_values().rev().collect()));
    Ok(Shelves { keys: shelves.collect(), has_all: Some(found) == expected, truncated })
}

/// The rows of an anchor that can be among the latest of this part.
fn places_of(context: &ReadContext<'_>, part: &Part, depth: Depth) -> Result<Vec<Shelved>, Error> {
    let (view, anchor) = (&context.view, context.anchor(part.anchor));
    let whole = NotableRange::All(None);
    let mut places = anchor.notable_places(whole, Order::Ascending, SHORT_ROWS_MAX + 1, view)?;
    if places.len() <= SHORT_ROWS_MAX {
        return Ok(places);
    }
    places.clear();
    let always = [Day(0)..=Day(u32::MAX)];
    for shelf in Shelf::ALL.into_iter().filter(|shelf| depth.rows_max(*shelf) > 0) {
        for public in [false, true] {
            let end = places.len() + depth.rows_max(shelf) + 1;
            for days in part.days.as_deref().unwrap_or(&always).iter().rev() {
                let span = Span::between(Some(days.start().start()), Some(after(*days.end())));
                let (range, left) = (NotableRange::Shelf(public, shelf, span), end - places.len());
                places.extend(anchor.notable_places(range, Order::Descending, left, view)?);
            }
        }
    }
    Ok(places)
}
