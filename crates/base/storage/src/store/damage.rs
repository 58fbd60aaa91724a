//! The mark of a store whose files are damaged.
//!
//! ```text
//! a read or a write reports a corruption ─┐
//! RocksDB counts a wrong checksum        ─┴─► the mark, in memory and in the file db/DAMAGED
//! ```
//!
//! - Only a failed operation looks at its error, so an intact store pays nothing.
//! - The mark keeps the first cause, and never ends. It lies beside the tables, so it is copied,
//!   moved and deleted with them.
//! - A marked store still reads and writes. No damaged row is returned: a read fails at its block.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use super::read_budget::read_error;
use crate::Error;

/// The file in the folder of the database. It contains the cause.
const MARKER: &str = "DAMAGED";
/// The start of RocksDB's message about a wrong checksum or a malformed file.
const CORRUPTION: &str = "Corruption:";

/// Whether a store is damaged, and why.
pub(crate) struct Damage {
    data_dir: PathBuf,
    is_read_only: bool,
    cause: OnceLock<String>,
}

/// Whether a message of RocksDB reports damaged files.
pub(super) fn is_corruption(message: &str) -> bool {
    message.starts_with(CORRUPTION)
}

impl Damage {
    /// Reads the mark that an earlier run has left.
    pub(super) fn open(data_dir: &Path, is_read_only: bool) -> Self {
        let damage = Self { data_dir: data_dir.to_owned(), is_read_only, cause: OnceLock::new() };
        let path = damage.folder().join(MARKER);
        if path.exists() {
            // The file counts even if the failing disk has lost its content.
            let text = fs::read_to_string(&path).ok().filter(|text| !text.trim().is_empty());
            let cause = text.as_deref().map_or("an earlier run has found damage", str::trim);
            damage.cause.get_or_init(|| cause.to_owned());
        }
        damage
    }

    /// The first cause, if the store is marked.
    pub(super) fn cause(&self) -> Option<&str> {
        self.cause.get().map(String::as_str)
    }

    /// Wraps an error of RocksDB during a read, and marks the store if it reports damage.
    pub(crate) fn read_error(&self, action: &'static str) -> impl Fn(rocksdb::Error) -> Error {
        move |error| self.note(read_error(action)(error))
    }

    /// Marks the store if an error of the engine reports damage, and then adds the remedy to it.
    #[cold]
    pub(crate) fn note(&self, error: Error) -> Error {
        if !matches!(&error, Error::Engine { message, .. } if is_corruption(message)) {
            return error;
        }
        let message = error.to_string();
        self.mark(&message);
        Error::Corrupt { path: self.data_dir.clone(), message }
    }

    pub(super) fn mark(&self, cause: &str) {
        // A reader beside a running node leaves the directory alone.
        if self.cause.set(cause.to_owned()).is_err() || self.is_read_only {
            return;
        }
        tracing::error!(cause, "the store is damaged: replace this node");
        if let Err(error) = self.write_marker(cause) {
            // The verification after the next start finds the damage again.
            tracing::error!(%error, "cannot mark the data directory as damaged");
        }
    }

    fn write_marker(&self, cause: &str) -> io::Result<()> {
        let mut file = File::create(self.folder().join(MARKER))?;
        writeln!(file, "{cause}")?;
        file.sync_all()?;
        File::open(self.folder())?.sync_all()
    }

    fn folder(&self) -> PathBuf {
        self.data_dir.join("db")
    }
}
