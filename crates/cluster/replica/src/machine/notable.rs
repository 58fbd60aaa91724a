//! Writes the two indexes of a notable interaction: its shelf, and the things that it names.
//!
//! The row on the shelf lists the things. Their rows are removed by this list, so they go whatever
//! the rules have become since.

use acquaint_profile::reading::{Shelf, ThingEntry};
use acquaint_profile::{IdentifierId, Interaction, Trust};
use acquaint_storage::row::{NotableRow, OfThingRow, Shelved};
use acquaint_storage::{Anchor, Batch, Error, InteractionId};

/// The place of an interaction, without its time.
type Place = (Anchor, InteractionId);

/// Puts a new interaction into the indexes.
pub(super) fn put(
    (anchor, id): Place,
    interaction: &Interaction,
    (shelf, row): &(Shelf, NotableRow),
    batch: &mut Batch<'_>,
) -> Result<(), Error> {
    let place = on_shelf(id, interaction, *shelf);
    for entry in &row.things {
        let key = anchor.thing_key(batch.group(), place.position, entry);
        batch.put(&key, &OfThingRow(entry.fingerprint));
    }
    anchor.put_notable(place, row, batch)
}

/// Gives a stored interaction these rows, or none. Returns the things whose messages have changed.
pub(super) fn replace(
    at @ (anchor, id): Place,
    interaction: &Interaction,
    new: Option<&(Shelf, NotableRow)>,
    batch: &mut Batch<'_>,
) -> Result<Vec<IdentifierId>, Error> {
    let mut changed = Vec::new();
    for shelf in Shelf::ALL {
        let place = on_shelf(id, interaction, shelf);
        let Some(old) = anchor.notable_at(place, batch)? else { continue };
        if new.is_some_and(|(own, row)| *own == shelf && *row == old) {
            return Ok(changed);
        }
        for entry in &old.things {
            batch.delete(&anchor.thing_key(batch.group(), place.position, entry));
            changed.push(entry.thing());
        }
        anchor.delete_notable(place, batch)?;
    }
    if let Some(new) = new {
        put(at, interaction, new, batch)?;
        changed.extend(new.1.things.iter().map(ThingEntry::thing));
    }
    Ok(changed)
}

/// The place of an interaction on a shelf.
fn on_shelf(id: InteractionId, interaction: &Interaction, shelf: Shelf) -> Shelved {
    Shelved { public: interaction.trust != Trust::Server, shelf, position: (interaction.time, id) }
}
