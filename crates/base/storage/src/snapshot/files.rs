//! The directory of a snapshot.

use std::{
    fs::{self, File},
    io::{Read, Write},
    path::{Path, PathBuf},
};

use super::Manifest;
use crate::{
    Error, GroupId, Store,
    store::directory::{fsync, remove_dir},
};

/// The folder of all snapshots in a data directory.
const FOLDER: &str = "snapshots";

/// The number of bytes per read when a checksum is computed.
const CHUNK_BYTES: usize = 1 << 20;

/// The suffix of an incomplete directory.
pub(super) const UNFINISHED: &str = ".tmp";

/// The size at which a snapshot starts a new file.
pub(super) const FILE_BYTES: u64 = 64 << 20;

/// A snapshot on disk: a directory with a manifest and files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SnapshotFiles {
    dir: PathBuf,
    manifest: Manifest,
}

impl SnapshotFiles {
    /// The name of the manifest in the directory.
    pub const MANIFEST: &'static str = "manifest";

    /// Opens a snapshot and checks its manifest. [`SnapshotFiles::verify`] checks the files.
    pub fn open(dir: &Path) -> Result<Self, Error> {
        let path = dir.join(Self::MANIFEST);
        let bytes = fs::read(&path).map_err(Error::io("read", &path))?;
        let manifest =
            Manifest::from_bytes(&bytes).map_err(|error| broken(dir, error.to_string()))?;
        Ok(Self { dir: dir.to_owned(), manifest })
    }

    /// Checks the length and the CRC of each file.
    pub fn verify(&self) -> Result<(), Error> {
        for file in &self.manifest.files {
            let (bytes, crc32) = checksum(&self.dir.join(&file.name))?;
            if (bytes, crc32) != (file.bytes, file.crc32) {
                let message = format!(
                    "{} has {bytes} bytes and checksum {crc32:08x}, expected {} and {:08x}",
                    file.name, file.bytes, file.crc32
                );
                return Err(broken(&self.dir, message));
            }
        }
        Ok(())
    }

    /// The directory.
    pub fn dir(&self) -> &Path {
        &self.dir
    }

    /// The manifest.
    pub fn manifest(&self) -> &Manifest {
        &self.manifest
    }

    /// The name of the directory, which must be among the snapshots of this store.
    pub(super) fn name_in(&self, store: &Store) -> Result<&str, Error> {
        let name = self.dir.file_name().and_then(|name| name.to_str());
        name.filter(|name| store.snapshot_dir(self.manifest.group, name) == self.dir)
            .ok_or_else(|| broken(&self.dir, "another store has received it".to_owned()))
    }
}

impl Store {
    /// The directory for a snapshot of a group.
    pub fn snapshot_dir(&self, group: GroupId, name: &str) -> PathBuf {
        self.snapshots_dir(group).join(name)
    }

    /// Deletes a snapshot's directory.
    pub fn remove_snapshot(&self, snapshot: &SnapshotFiles) -> Result<(), Error> {
        self.writable()?;
        remove_dir(&snapshot.dir)
    }

    /// Removes the snapshots that a crash has left. No install may need them.
    pub(crate) fn remove_snapshots(&self) -> Result<(), Error> {
        remove_dir(&self.path().join(FOLDER))
    }

    pub(super) fn snapshots_dir(&self, group: GroupId) -> PathBuf {
        self.path().join(FOLDER).join(group.to_string())
    }
}

/// Writes the manifest, syncs all files, and renames the directory `unfinished` to `dir`.
pub(super) fn write_manifest(
    unfinished: &Path,
    dir: &Path,
    manifest: &Manifest,
    sync: bool,
) -> Result<SnapshotFiles, Error> {
    let path = unfinished.join(SnapshotFiles::MANIFEST);
    let mut file = File::create(&path).map_err(Error::io("create", &path))?;
    file.write_all(&manifest.to_bytes()).map_err(Error::io("write", &path))?;
    if sync {
        for file in &manifest.files {
            fsync(&unfinished.join(&file.name))?;
        }
        file.sync_all().map_err(Error::io("sync", &path))?;
        fsync(unfinished)?;
    }
    remove_dir(dir)?;
    fs::rename(unfinished, dir).map_err(Error::io("rename", unfinished))?;
    if sync {
        // The parent directories may be new too: the group's, that of all snapshots, and the data
        // directory.
        dir.ancestors().skip(1).take(3).try_for_each(fsync)?;
    }
    Ok(SnapshotFiles { dir: dir.to_owned(), manifest: manifest.clone() })
}

/// The length and the CRC of a file.
pub(super) fn checksum(path: &Path) -> Result<(u64, u32), Error> {
    let mut file = File::open(path).map_err(Error::io("open", path))?;
    let (mut hasher, mut bytes, mut chunk) = (crc32fast::Hasher::new(), 0, vec![0; CHUNK_BYTES]);
    loop {
        let read = file.read(&mut chunk).map_err(Error::io("read", path))?;
        if read == 0 {
            return Ok((bytes, hasher.finalize()));
        }
        hasher.update(&chunk[..read]);
        bytes += read as u64;
    }
}

fn broken(dir: &Path, message: String) -> Error {
    Error::Snapshot { path: dir.to_owned(), message }
}
