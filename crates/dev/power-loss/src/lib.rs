//! A disk whose power a test can cut: a FUSE file system in the memory of the test.
//!
//! ```text
//!   program ──write, fsync──► kernel ──FUSE──► PowerFilesystem ──► Volume ─┬─ Content
//!                                                                          └─ Directories
//!   test ──power_off──► every call fails with EIO
//!        ──SIGKILL────► program
//!        ──power_on───► synced data survives, and a random part of the rest
//! ```
//!
//! - A write is visible at once and durable when its file is synced. A name is durable when its
//!   directory is synced. POSIX promises no more; ext4 and others do.
//! - A power cut keeps a random prefix of the unsynced writes of each file, and perhaps some
//!   sectors of the next write.
//! - [`Disk::hang`] makes reads, writes and syncs neither complete nor fail, as a broken controller
//!   or a lost network disk does.
//! - `kill -9` cannot test this: the kernel keeps what a killed process has written, synced or not.
//! - The test needs Linux, root and `/dev/fuse`. On other systems this crate is empty.
//!
//! ```no_run
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! use std::path::Path;
//!
//! use acquaint_power_loss::{Disk, DiskOptions, private_mounts};
//!
//! private_mounts()?;
//! let disk = Disk::mount(Path::new("/tmp/store"), &DiskOptions::default())?;
//! // Start the program on /tmp/store and load it. Then:
//! disk.power_off();
//! // Kill the program, and let it recover from what is left:
//! disk.power_on();
//! # Ok(())
//! # }
//! ```

#![cfg(target_os = "linux")]

mod content;
mod directory;
mod disk;
mod filesystem;
mod hang;
mod mounts;
mod volume;

pub use disk::{Disk, DiskOptions};
pub use mounts::private_mounts;
pub use volume::{DiskCounts, FsyncMode};
