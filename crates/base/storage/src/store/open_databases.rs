//! The count of the databases that this process has open.
//!
//! The thread that drops the last handle closes a database, and that can be any thread. An ordinary
//! exit destroys the static objects of RocksDB, and a thread that uses them afterwards aborts the
//! process. A program therefore calls [`wait_until_closed`] before it exits.

use std::time::Duration;

use parking_lot::{Condvar, Mutex};

static COUNT: Mutex<usize> = Mutex::new(0);
static CLOSED: Condvar = Condvar::new();

/// A guard that counts one database as open.
///
/// It is created before the database is opened. It is the last field of its owner, so that it is
/// dropped after all objects of RocksDB.
pub(crate) struct OpenDatabase(());

impl OpenDatabase {
    pub(crate) fn count() -> Self {
        *COUNT.lock() += 1;
        Self(())
    }
}

impl Drop for OpenDatabase {
    fn drop(&mut self) {
        *COUNT.lock() -= 1;
        CLOSED.notify_all();
    }
}

/// Blocks until all stores of this process are closed. Returns `false` if one is
/// still open after `time_max`; the process must then end without its exit handlers.
#[must_use]
pub fn wait_until_closed(time_max: Duration) -> bool {
    let mut count = COUNT.lock();
    CLOSED.wait_while_for(&mut count, |count| *count > 0, time_max);
    *count == 0
}
