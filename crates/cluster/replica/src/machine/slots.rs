//! The slots that an anchors group owns.
//!
//! - The slot map of the group is a row that its own log sets. All replicas therefore refuse the
//!   same commands, even where the registry of the node has another version.
//! - The row is cached, because every command needs it. Only `set` and a new snapshot change it.
//! - A command with a slot of another group is refused as a whole. Its sender has an old slot map.

use acquaint_consensus::At;
use acquaint_storage::command::{AnchorsOutcome, IngestBatch};
use acquaint_storage::{Batch, Error, Key, Read, Slot, SlotMap};
use parking_lot::Mutex;

/// The slot map of a group.
#[derive(Default)]
pub(super) struct Slots {
    /// The row, once it has been read.
    known: Mutex<Option<SlotMap>>,
}

impl Slots {
    /// The version of the group's slot map, if a message of the command belongs to another group. 0
    /// if the group has no slot map yet.
    pub(super) fn not_owned(
        &self,
        at: At,
        command: &IngestBatch,
        batch: &Batch<'_>,
    ) -> Result<Option<u64>, Error> {
        let Some(map) = self.get(at, batch)? else {
            return Ok(Some(0));
        };
        let owns = |slot| map.group_of(slot) == at.group;
        let mut slots = command.messages.iter().map(|message| Slot::of(&message.anchor));
        Ok((!slots.all(owns)).then_some(map.version))
    }

    /// Sets the slot map, unless the group has a newer one.
    pub(super) fn set(
        &self,
        at: At,
        map: SlotMap,
        batch: &mut Batch<'_>,
    ) -> Result<AnchorsOutcome, Error> {
        let known = self.get(at, batch)?;
        if known.is_none_or(|known| known.version < map.version) {
            batch.put(&Key::Slots { group: at.group }, &map);
            *self.known.lock() = Some(map);
        }
        Ok(AnchorsOutcome::SlotsSet)
    }

    /// Drops the cached row.
    pub(super) fn forget(&self) {
        *self.known.lock() = None;
    }

    fn get(&self, at: At, batch: &Batch<'_>) -> Result<Option<SlotMap>, Error> {
        let mut known = self.known.lock();
        if known.is_none() {
            *known = batch.get(&Key::Slots { group: at.group })?;
        }
        Ok(*known)
    }
}
