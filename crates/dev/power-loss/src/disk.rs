//! A disk whose power a test can cut.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use fuser::{BackgroundSession, Config, MountOption};
use nix::mount::{MntFlags, umount2};
use parking_lot::Mutex;

use super::filesystem::PowerFilesystem;
use super::hang::Hang;
use super::volume::{DiskCounts, FsyncMode, Volume};

/// The settings of a disk.
#[derive(Clone, Copy, Debug)]
pub struct DiskOptions {
    /// Whether `fsync` works.
    pub fsync: FsyncMode,
    /// Writes beyond it fail with `ENOSPC`. Only written bytes use memory.
    pub capacity_bytes: u64,
    /// The seed of the random losses.
    pub seed: u64,
}

impl Default for DiskOptions {
    fn default() -> Self {
        Self { fsync: FsyncMode::Durable, capacity_bytes: 8 << 30, seed: 0 }
    }
}

/// A mounted disk. Its content is in the memory of this process and is dropped with the value.
#[derive(Debug)]
pub struct Disk {
    volume: Arc<Mutex<Volume>>,
    hang: Arc<Hang>,
    path: PathBuf,
    /// `None` once the disk is dropped.
    session: Option<BackgroundSession>,
}

impl Disk {
    /// Mounts an empty disk on a directory. Call [`crate::private_mounts`] first.
    ///
    /// # Errors
    /// When FUSE refuses the mount.
    pub fn mount(path: &Path, options: &DiskOptions) -> io::Result<Self> {
        let volume = Volume::new(options.fsync, options.capacity_bytes, options.seed);
        let volume = Arc::new(Mutex::new(volume));
        let mut config = Config::default();
        config.mount_options = vec![MountOption::FSName("acquaint-power".to_owned())];
        let hang = Arc::<Hang>::default();
        let filesystem = PowerFilesystem::new(volume.clone(), hang.clone());
        Ok(Self {
            volume,
            hang,
            path: path.to_owned(),
            session: Some(fuser::spawn_mount(filesystem, path, &config)?),
        })
    }

    /// Cuts the power: every call fails from now on. Kill the process that uses the disk, then call
    /// [`Disk::power_on`].
    pub fn power_off(&self) {
        self.volume.lock().power_off();
    }

    /// Cuts the power after `calls` more writes, syncs and changes of names, unless
    /// [`Disk::power_off`] comes first.
    pub fn power_off_after(&self, calls: u64) {
        self.volume.lock().power_off_after(calls);
    }

    /// Whether the power is off.
    pub fn is_off(&self) -> bool {
        self.volume.lock().is_off()
    }

    /// Switches the power on again: synced data survives, and a random part of the rest.
    pub fn power_on(&self) {
        self.volume.lock().power_on();
    }

    /// Makes every read, write and sync wait until [`Disk::resume`]. A process that waits cannot be
    /// killed, either.
    pub fn hang(&self) {
        self.hang.begin();
    }

    /// Completes the waiting calls, and responds again.
    pub fn resume(&self) {
        self.hang.end();
    }

    /// The number of calls that wait for [`Disk::resume`].
    pub fn waiting_calls(&self) -> usize {
        self.hang.calls()
    }

    /// Changes the capacity, also to less than the disk holds.
    pub fn set_capacity(&self, bytes: u64) {
        self.volume.lock().set_capacity(bytes);
    }

    /// The size of all files.
    pub fn used_bytes(&self) -> u64 {
        self.volume.lock().used_bytes()
    }

    /// Statistics of calls and losses.
    pub fn counts(&self) -> DiskCounts {
        self.volume.lock().counts()
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        // A process that waits for the disk could never end.
        self.resume();
        // Detach, because a process may still use the disk. The session ends when its last file is
        // closed.
        if let Err(error) = umount2(&self.path, MntFlags::MNT_DETACH) {
            eprintln!("{} stays mounted: {error}", self.path.display());
        }
        drop(self.session.take());
    }
}
