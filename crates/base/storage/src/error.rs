//! The error type of this crate.
//!
//! - `Engine`, `Io` and `Stopped` are failures of the machine. They stop the node; nothing is
//!   retried here.
//! - `Corrupt` reports damaged files. An open store is marked then, see [`crate::Store::damage`].
//! - `Decode`, `MissingRow`, `BadKey`, `LogHole` and `Snapshot` report damaged or inconsistent data
//!   and name it.
//! - `ReadTooLarge`, `NotInMemory` and `ReadCancelled` end a read at the limits of its view.
//! - `DiskLow` and `Replacing` go away by themselves. `DiskLow` is returned before anything is
//!   written, and `Replacing` before anything is read.

use std::path::PathBuf;

use crate::GroupId;

/// An error of the storage crate.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A RocksDB operation failed.
    #[error("cannot {action}: {message}")]
    Engine {
        /// The failed operation.
        action: &'static str,
        /// The message from RocksDB.
        message: String,
    },
    /// The store of derived data failed. The node continues.
    #[error("cannot use the derived data in {}: {message}", path.display())]
    Derived {
        /// Its directory.
        path: PathBuf,
        /// Whether it must be built again.
        is_damaged: bool,
        /// The cause.
        message: String,
    },
    /// A file system operation failed.
    #[error("cannot {action} {}: {source}", path.display())]
    Io {
        /// The failed operation.
        action: &'static str,
        /// The file or directory.
        path: PathBuf,
        /// The error from the operating system.
        source: std::io::Error,
    },
    /// An earlier write failed. The store accepts no more writes.
    #[error("the store accepts no writes after a failure: {cause}")]
    Stopped {
        /// The first failure.
        cause: String,
    },
    /// The store was opened read-only.
    #[error("cannot write to a read-only store")]
    ReadOnly,
    /// Another process has the directory open.
    #[error(
        "the data directory {} is in use by another process; stop it, or choose another directory", path.display()
    )]
    Locked {
        /// The data directory.
        path: PathBuf,
    },
    /// The data directory contains no store.
    #[error("cannot open {}: it contains no store", path.display())]
    NoStore {
        /// The data directory.
        path: PathBuf,
    },
    /// Files of the store are damaged.
    #[error(
        "the store in {} is damaged: {message}; replace a member of a cluster; for a single node, restore the directory from a backup", path.display()
    )]
    Corrupt {
        /// The data directory.
        path: PathBuf,
        /// The description of the damage.
        message: String,
    },
    /// The directory holds a store of another format or another product.
    #[error("cannot open the store in {}: found {found}, expected {expected}", path.display())]
    WrongFormat {
        /// The data directory.
        path: PathBuf,
        /// The format found in the directory.
        found: String,
        /// The format that this program reads.
        expected: String,
    },
    /// A stored value cannot be decoded.
    #[error("cannot decode {name} version {version}: {message}")]
    Decode {
        /// The expected type.
        name: &'static str,
        /// The version in the encoded value.
        version: u8,
        /// The reason.
        message: String,
    },
    /// Identity rules need an algorithm that this program does not have.
    #[error(
        "cannot compute identity by version {version} of the algorithm: this program has version {known}"
    )]
    UnknownAlgorithm {
        /// The version of the rules.
        version: u32,
        /// The version of this program.
        known: u32,
    },
    /// A row is missing although other rows refer to it.
    #[error("missing row: {key}")]
    MissingRow {
        /// The key of the missing row.
        key: String,
    },
    /// A key cannot be decoded.
    #[error("cannot decode key {key}: {message}")]
    BadKey {
        /// The key in hexadecimal.
        key: String,
        /// The reason.
        message: &'static str,
    },
    /// A log entry is missing.
    #[error("missing entry {index} in the log of {group}")]
    LogHole {
        /// The group.
        group: GroupId,
        /// The index of the first missing entry.
        index: u64,
    },
    /// The files of a snapshot do not match its manifest.
    #[error("cannot use the snapshot in {}: {message}", path.display())]
    Snapshot {
        /// The directory of the snapshot.
        path: PathBuf,
        /// The reason.
        message: String,
    },
    /// A read exceeds the limit of its view.
    #[error("the read exceeds the limit of {bytes_max} bytes")]
    ReadTooLarge {
        /// The limit.
        bytes_max: u64,
    },
    /// A row is not in memory, and the view must not wait for the disk.
    #[error("the row is not in memory")]
    NotInMemory,
    /// The read was cancelled.
    #[error("the read was cancelled")]
    ReadCancelled,
    /// A snapshot is replacing the state of the group, so its rows are incomplete.
    #[error("cannot read {group}: a snapshot is replacing its state")]
    Replacing {
        /// The group.
        group: GroupId,
    },
    /// Other nodes hold the group, and none of them has answered.
    #[error("cannot read {group} from another node: {reason}")]
    Unreachable {
        /// The group.
        group: GroupId,
        /// The last failure.
        reason: String,
    },
    /// Free disk space is below the minimum.
    #[error(
        "cannot accept writes: {free_bytes} bytes of free disk space are below the minimum of {free_bytes_min}"
    )]
    DiskLow {
        /// The free space in bytes.
        free_bytes: u64,
        /// The minimum in bytes.
        free_bytes_min: u64,
    },
}

impl Error {
    /// Wraps an error of RocksDB during `action`.
    pub(crate) fn engine(action: &'static str) -> impl FnOnce(rocksdb::Error) -> Self {
        move |error| Self::Engine { action, message: error.into_string() }
    }

    /// Wraps a file system error during `action` at `path`.
    pub(crate) fn io(
        action: &'static str,
        path: &std::path::Path,
    ) -> impl FnOnce(std::io::Error) -> Self {
        let path = path.to_owned();
        move |source| Self::Io { action, path, source }
    }
}
