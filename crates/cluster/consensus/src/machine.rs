//! The state machine of a group.

use acquaint_storage::{Batch, GroupId};
use bytes::Bytes;

/// The position of a command in the log of its group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct At {
    /// The group.
    pub group: GroupId,
    /// The index in the log.
    pub index: u64,
}

/// A deterministic state machine whose state is rows of the store.
///
/// - `apply` reads only from the batch and writes only to it. The batch is committed together with
///   the applied position.
/// - A refusal is an outcome, equal on every replica. An error stops the node: an entry that cannot
///   be applied is never skipped.
/// - `apply` is called in log order, and never twice for one index on the same state.
/// - `apply` precedes the write of its rows. It must not wake readers
///   or show them anything: `refresh` and `published` do that.
pub trait Machine: Send + Sync + 'static {
    /// Applies one command to the batch, and returns the outcome for the proposer.
    fn apply(
        &self,
        at: At,
        command: &[u8],
        batch: &mut Batch<'_>,
    ) -> Result<Bytes, acquaint_storage::Error>;

    /// Whether a small command is fast enough to be applied on the task of the group. Slower ones
    /// are applied on the group's own thread, and never before their entry is committed.
    fn is_brief(&self, _command: &[u8]) -> bool {
        true
    }

    /// Called after each write, when its rows are readable and the applied index does not cover
    /// them yet. Copies of rows in memory are renewed here, so they are never older than the
    /// applied index. An error stops the node.
    fn refresh(&self) -> Result<(), acquaint_storage::Error> {
        Ok(())
    }

    /// Like `refresh`, after a snapshot has replaced the whole state. All cached data is stale
    /// then.
    fn restored(&self) -> Result<(), acquaint_storage::Error> {
        Ok(())
    }

    /// Called when the applied index covers every entry up to `index`. This is a hint to wake
    /// readers: a crash may skip it, so readers must check the rows.
    fn published(&self, _index: u64) {}
}

/// A machine that accepts every command and does nothing, for tests.
#[cfg(test)]
pub(crate) struct Nothing;

#[cfg(test)]
impl Machine for Nothing {
    fn apply(
        &self,
        _at: At,
        _command: &[u8],
        _batch: &mut Batch<'_>,
    ) -> Result<Bytes, acquaint_storage::Error> {
        Ok(Bytes::new())
    }
}
