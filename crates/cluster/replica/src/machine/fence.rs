//! The latest marks of erased identifiers in an anchors group.
//!
//! The receiving node checks all marks. These stop a message that it has checked before it learned
//! of an erasure. Such a message stores nothing, and has the outcome of a duplicate.

use acquaint_profile::IdentifierId;
use acquaint_storage::command::{AnchorsOutcome, IngestBatch, MessageOutcome};
use acquaint_storage::row::FenceRow;
use acquaint_storage::{Batch, Error, Key, Read};
use parking_lot::Mutex;

/// The marks that a group keeps beside those of the last command. The limit is a part of the
/// command's meaning.
const EARLIER_MARKS_MAX: usize = 4_096;

/// The row of a group, once it has been read.
#[derive(Default)]
pub(super) struct Fence(Mutex<Option<FenceRow>>);

/// The indexes of the messages that the fence has taken from a command.
pub(super) struct Stopped(Vec<usize>);

impl Fence {
    /// Takes the messages that a mark rejects from a command.
    pub(super) fn stop(
        &self,
        command: &mut IngestBatch,
        batch: &Batch<'_>,
    ) -> Result<Stopped, Error> {
        let mut known = self.0.lock();
        let FenceRow(marks) = match &mut *known {
            Some(row) => row,
            None => known.insert(stored(batch)?),
        };
        let (workspace, mut index, mut stopped) = (command.workspace, 0, Vec::new());
        if !marks.is_empty() {
            command.messages.retain(|message| {
                let ids = message.identifiers.iter().map(|one| (workspace, IdentifierId(one.id.0)));
                let mut own = ids.filter_map(|id| marks.get(&id));
                let stops =
                    own.any(|(_, mark)| mark.rejects(message.interaction.time, message.by_day));
                stopped.extend(stops.then_some(index));
                index += 1;
                !stops
            });
        }
        Ok(Stopped(stopped))
    }

    /// Adds marks, and drops the oldest ones.
    pub(super) fn add(
        &self,
        new: FenceRow,
        batch: &mut Batch<'_>,
    ) -> Result<AnchorsOutcome, Error> {
        let mut all = Vec::from_iter(stored(batch)?.0);
        all.sort_by_key(|(_, (index, _))| *index);
        let mut row = FenceRow(all.into_iter().rev().take(EARLIER_MARKS_MAX).collect());
        for (id, (index, mark)) in new.0 {
            if row.0.get(&id).is_none_or(|(known, _)| *known < index) {
                row.0.insert(id, (index, mark));
            }
        }
        batch.put(&Key::Fence { group: batch.group() }, &row);
        *self.0.lock() = Some(row);
        Ok(AnchorsOutcome::Fenced)
    }

    /// Drops the cached row.
    pub(super) fn forget(&self) {
        *self.0.lock() = None;
    }
}

fn stored(batch: &Batch<'_>) -> Result<FenceRow, Error> {
    Ok(batch.get(&Key::Fence { group: batch.group() })?.unwrap_or_default())
}

impl Stopped {
    /// The outcomes of all messages, from those of the others.
    pub(super) fn complete(self, mut outcomes: Vec<MessageOutcome>) -> Vec<MessageOutcome> {
        for index in self.0 {
            outcomes.insert(index, MessageOutcome { duplicate: true, ..MessageOutcome::default() });
        }
        outcomes
    }
}
