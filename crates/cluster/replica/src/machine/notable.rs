//! Writes the two indexes of a notable interaction: its shelf, and the things that it names.
//!
//! The row on the shelf lists the things. Their rows are removed by this list, so they go whatever
//! the rules have become since.

use acquaint_profile::reading::{Shelf, ThingEntry};
use acquaint_profile::{IdentifierId, Interaction, Trust, WorkspaceId};
use acquaint_storage::row::{NotableRow, OfThingRow};
use acquaint_storage::{Batch, Error, InteractionId, Key, Read, Slot};

/// The place of an interaction, without its time.
type Place = (WorkspaceId, IdentifierId, InteractionId);

/// Puts a new interaction into the indexes.
pub(super) fn put(
    at: Place,
    interaction: &Interaction,
    (shelf, row): &(Shelf, NotableRow),
    batch: &mut Batch<'_>,
) {
    let key = notable_key(at, interaction, *shelf);
    for entry in &row.things {
        if let Some(of_thing) = key.of_thing(batch.group(), entry) {
            batch.put(&of_thing, &OfThingRow(entry.fingerprint));
        }
    }
    batch.put(&key, row);
}

/// Gives a stored interaction these rows, or none. Returns the things whose messages have changed.
pub(super) fn replace(
    at: Place,
    interaction: &Interaction,
    new: Option<&(Shelf, NotableRow)>,
    batch: &mut Batch<'_>,
) -> Result<Vec<IdentifierId>, Error> {
    let mut changed = Vec::new();
    for shelf in Shelf::ALL {
        let key = notable_key(at, interaction, shelf);
        let Some(old) = batch.get::<NotableRow>(&key)? else { continue };
        if new.is_some_and(|(own, row)| *own == shelf && *row == old) {
            return Ok(changed);
        }
        for entry in &old.things {
            if let Some(of_thing) = key.of_thing(batch.group(), entry) {
                batch.delete(&of_thing);
            }
            changed.push(entry.thing());
        }
        batch.delete(&key);
    }
    if let Some(new) = new {
        put(at, interaction, new, batch);
        changed.extend(new.1.things.iter().map(ThingEntry::thing));
    }
    Ok(changed)
}

/// The key of an interaction on a shelf.
fn notable_key((workspace, anchor, row): Place, interaction: &Interaction, shelf: Shelf) -> Key {
    let (public, time) = (interaction.trust != Trust::Server, interaction.time);
    Key::Notable { slot: Slot::of(&anchor), workspace, anchor, public, shelf, time, row }
}
