//! The limit of open files of the process, and its division.
//!
//! A store that cannot open a file stops the node. Clients therefore only get what remains after
//! the store and a reserve for peers, webhooks, snapshots and the search index.

use acquaint_storage::StoreOptions;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// The largest reserve.
const RESERVE_MAX: usize = 1_024;
/// The soft limit for a system that refuses its own hard limit, as macOS does.
const FALLBACK: u64 = 10_240;

/// A limit of open files.
#[derive(Clone, Copy, Debug)]
pub struct OpenFiles(pub usize);

impl OpenFiles {
    /// The lowest limit under which a node starts.
    pub const MIN: usize = 256;

    /// Raises the soft limit of the process to its hard limit, as far as the system permits.
    pub fn raise() {
        let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
        let set = |current| setrlimit(Resource::Nofile, Rlimit { current, maximum });
        if set(maximum).is_err() && current.is_some_and(|current| current < FALLBACK) {
            // Best effort: a node keeps within the limit that remains.
            let _ = set(Some(FALLBACK));
        }
    }

    /// The soft limit of the process.
    pub fn of_process() -> Self {
        let limit = getrlimit(Resource::Nofile).current;
        Self(limit.and_then(|limit| usize::try_from(limit).ok()).unwrap_or(usize::MAX))
    }

    /// The share of the store.
    pub(crate) fn for_store(self) -> usize {
        (self.0 / 4).min(StoreOptions::OPEN_FILES_MAX)
    }

    /// The share of the connections of clients.
    pub fn for_clients(self) -> usize {
        self.0 - self.for_store() - (self.0 / 4).min(RESERVE_MAX)
    }
}
