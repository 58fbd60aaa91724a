//! A private mount namespace: only the test sees its disks, and the kernel removes them.

use std::io;

use nix::mount::{MsFlags, mount};
use nix::sched::{CloneFlags, unshare};

/// Gives the calling thread a private mount namespace. Threads and processes that it starts later
/// share it. The kernel removes the mounts with the last of them, also after `kill -9`.
///
/// # Errors
/// When the kernel refuses, which it does without root.
pub fn private_mounts() -> io::Result<()> {
    unshare(CloneFlags::CLONE_NEWNS)?;
    let nothing = None::<&str>;
    mount(nothing, "/", nothing, MsFlags::MS_REC | MsFlags::MS_PRIVATE, nothing)?;
    Ok(())
}
