//! The records of all clients of a run.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_history::{Clock, NumberSet, Recorder, SetInput, SetOutput, Step, Stepped};
use acquaint_storage::GroupId;
use parking_lot::Mutex;

use super::answers::Answers;

/// A key of a board.
pub(crate) type BoardKey = (GroupId, u8);

/// The records that all clients share.
#[derive(Clone)]
pub(crate) struct Records {
    pub(crate) strong: Recorder<BoardKey, SetInput, SetOutput>,
    pub(super) answers: Answers,
    inner: Arc<Mutex<Inner>>,
}

#[derive(Default)]
struct Inner {
    /// The padding of each message, by key and number.
    paddings: BTreeMap<BoardKey, Vec<usize>>,
    steps: Vec<Step<BoardKey>>,
    acknowledged: BTreeMap<BoardKey, NumberSet>,
    operations: Operations,
    is_stopped: bool,
    running_clients: u64,
}

/// The operations of all clients.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Operations {
    /// Acknowledged messages.
    pub writes: u64,
    /// Messages with an unknown outcome.
    pub unknown: u64,
    /// Successful reads.
    pub reads: u64,
    /// Requests that failed or had no response.
    pub refused: u64,
}

impl Records {
    pub(crate) fn new() -> Self {
        Records {
            strong: Recorder::new(Clock::default()),
            answers: Answers::default(),
            inner: Arc::default(),
        }
    }

    pub(crate) fn operations(&self) -> Operations {
        self.inner.lock().operations
    }

    pub(crate) fn steps(&self) -> Vec<Step<BoardKey>> {
        self.inner.lock().steps.clone()
    }

    pub(crate) fn acknowledged(&self) -> BTreeMap<BoardKey, NumberSet> {
        self.inner.lock().acknowledged.clone()
    }

    /// Stops the clients after their current operation.
    pub(crate) fn end(&self) {
        self.inner.lock().is_stopped = true;
    }

    /// The number of running clients.
    pub(crate) fn running_clients(&self) -> u64 {
        self.inner.lock().running_clients
    }

    /// The padding of a message that a client has sent.
    pub(crate) fn padding(&self, board_key: BoardKey, message: u32) -> usize {
        self.inner.lock().paddings[&board_key][message as usize]
    }

    pub(super) fn next_message(&self, board_key: BoardKey, padding: usize) -> u32 {
        let mut inner = self.inner.lock();
        let paddings = inner.paddings.entry(board_key).or_default();
        paddings.push(padding);
        u32::try_from(paddings.len() - 1).unwrap_or(u32::MAX)
    }

    pub(super) fn is_stopped(&self) -> bool {
        self.inner.lock().is_stopped
    }

    pub(super) fn client_started(&self) {
        self.inner.lock().running_clients += 1;
    }

    pub(super) fn client_ended(&self) {
        self.inner.lock().running_clients -= 1;
    }

    /// Records a failed request, and whether its operation ends with an unknown outcome.
    pub(super) fn refused(&self, is_unknown: bool) {
        let operations = &mut self.inner.lock().operations;
        operations.refused += 1;
        operations.unknown += u64::from(is_unknown);
    }

    /// Records an acknowledged write.
    pub(super) fn written(&self, step: Step<BoardKey>) {
        let mut inner = self.inner.lock();
        inner.operations.writes += 1;
        if let Stepped::Wrote(message) = step.stepped {
            inner.acknowledged.entry(step.key).or_default().insert(message);
        }
        inner.steps.push(step);
    }

    /// Records a successful read, with a step if it belongs to the session.
    pub(super) fn read(&self, step: Option<Step<BoardKey>>) {
        let mut inner = self.inner.lock();
        inner.operations.reads += 1;
        inner.steps.extend(step);
    }
}
