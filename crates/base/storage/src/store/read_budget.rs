//! The budget of a view: a limit on the bytes that a request reads, and a way to stop it.
//!
//! - Without a budget, a view reads as much as its caller asks for.
//! - The limit applies before a row is decoded. A read can exceed it by one batch of rows.
//! - A view can be restricted to rows in memory. It then never waits for the disk, so an async task
//!   may use it.

use std::{
    cell::Cell,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use rocksdb::ErrorKind;

use crate::Error;

/// The limits of the reads through one view.
#[derive(Clone, Debug, Default)]
pub struct ReadBudget {
    /// The maximum size of all rows, and of what is made from them.
    pub bytes_max: u64,
    /// Whether a row that is not in memory is an error.
    pub memory_only: bool,
    /// Reads fail once this is set, for example because the client has disconnected.
    pub cancelled: Option<Arc<AtomicBool>>,
}

/// A budget, with the bytes that are spent.
#[derive(Debug, Default)]
pub(crate) struct Meter {
    budget: Option<ReadBudget>,
    spent: Cell<u64>,
}

impl Meter {
    pub(crate) fn new(budget: ReadBudget) -> Self {
        Self { budget: Some(budget), spent: Cell::new(0) }
    }

    /// Fails if the view must not wait.
    pub(crate) fn check_wait(&self) -> Result<(), Error> {
        match self.budget.as_ref().is_some_and(|budget| budget.memory_only) {
            true => Err(Error::NotInMemory),
            false => self.spend(0),
        }
    }

    pub(crate) fn spent(&self) -> u64 {
        self.spent.get()
    }

    pub(crate) fn refund(&self, bytes: u64) {
        self.spent.set(self.spent.get().saturating_sub(bytes));
    }

    /// Counts bytes. Call it before the bytes are used.
    pub(crate) fn spend(&self, bytes: usize) -> Result<(), Error> {
        let spent = self.spent.get().saturating_add(bytes as u64);
        self.spent.set(spent);
        let Some(budget) = &self.budget else {
            return Ok(());
        };
        if budget.cancelled.as_ref().is_some_and(|cancelled| cancelled.load(Ordering::Relaxed)) {
            return Err(Error::ReadCancelled);
        }
        match spent > budget.bytes_max {
            true => Err(Error::ReadTooLarge { bytes_max: budget.bytes_max }),
            false => Ok(()),
        }
    }
}

/// Wraps an error of RocksDB during a read. A row that is not in memory has an error of its own.
pub(super) fn read_error(action: &'static str) -> impl Fn(rocksdb::Error) -> Error {
    move |error| match error.kind() {
        ErrorKind::Incomplete => Error::NotInMemory,
        _ => Error::engine(action)(error),
    }
}
