//! Snapshots of a group as files.
//!
//! ```text
//! Store ──checkpoint──► Checkpoint ──export──► SnapshotFiles   manifest and SST files, synced
//!                                                    │
//!                                             (any transport)
//!                                                    ▼
//! Store ◄──────────────install──────────────── SnapshotFiles   verified
//! ```
//!
//! - The applied position and the membership are read from the checkpoint, so that they match the
//!   rows.
//! - Nodes send no files, but a `stream`. [`Incoming`] receives the files of earlier programs.
//! - The directory of a snapshot appears only when it is complete and synced.
//! - An install interrupted by a crash is repeated at the next start, before anything reads the
//!   group.

mod checkpoint;
mod files;
mod incoming;
mod install;
mod manifest;
pub(crate) mod stream;

pub use checkpoint::Checkpoint;
pub use files::SnapshotFiles;
pub use incoming::Incoming;
pub(crate) use install::InstallRow;
pub use manifest::{Manifest, SnapshotFile};
