//! Snapshots of a group: a stream between two stores, and files in the receiver.
//!
//! ```text
//! Store ──stream──► SnapshotFiles: a manifest and SST files, synced ──install──► Store
//! ```
//!
//! - The applied position and the membership are read from the same view as the rows.
//! - The directory of a snapshot appears only when it is complete and synced.
//! - An install interrupted by a crash is repeated at the next start, before anything reads the
//!   group.

mod files;
mod install;
mod manifest;
pub(crate) mod stream;

pub use files::SnapshotFiles;
pub(crate) use install::InstallRow;
pub use manifest::{Manifest, SnapshotFile};
