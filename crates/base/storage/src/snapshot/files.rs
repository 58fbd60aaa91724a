//! The directory of a snapshot.

use std::{
    fs::{self, File},
    io::{Read, Write},
    path::{Component, Path, PathBuf},
};

use super::{Manifest, incoming::is_receiving};
use crate::{
    Error, GroupId, Store,
    store::directory::{directories, fsync, remove_dir},
};

/// The number of bytes per read when a checksum is computed.
const CHUNK_BYTES: usize = 1 << 20;

/// The suffix of an incomplete directory.
pub(super) const UNFINISHED: &str = ".tmp";

/// The prefix of a directory that a stream has written.
pub(super) const STREAMED: &str = "streamed-";

/// The directory in which release e4eb9d30 keeps a snapshot for its peers.
const SENDING: &str = "sending";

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
        check_names(dir, &manifest)?;
        Ok(Self::new(dir.to_owned(), manifest))
    }

    pub(super) fn new(dir: PathBuf, manifest: Manifest) -> Self {
        Self { dir, manifest }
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

    /// The paths of the files.
    pub(super) fn paths(&self) -> Vec<PathBuf> {
        self.manifest.files.iter().map(|file| self.dir.join(&file.name)).collect()
    }

    /// Returns the snapshot if it lies in the data directory, or else copies it there.
    pub(super) fn adopt(&self, store: &Store) -> Result<Self, Error> {
        let name = self.dir.file_name().and_then(|name| name.to_str());
        let name = name.ok_or_else(|| broken(&self.dir, "the directory has no name".to_owned()))?;
        let home = store.snapshot_dir(self.manifest.group, name);
        // An existing copy may have been damaged since it was made.
        if let Ok(there) = Self::open(&home)
            && there.manifest == self.manifest
            && (there.dir == self.dir || there.verify().is_ok())
        {
            return Ok(there);
        }
        write_dir(&home, store.is_synced(), |unfinished| {
            for (file, from) in self.manifest.files.iter().zip(self.paths()) {
                fs::copy(&from, unfinished.join(&file.name)).map_err(Error::io("copy", &from))?;
            }
            Ok(self.manifest.clone())
        })
    }
}

impl Store {
    /// The directory for a snapshot of a group.
    pub fn snapshot_dir(&self, group: GroupId, name: &str) -> PathBuf {
        self.snapshots_dir(group).join(name)
    }

    /// The complete snapshots of a group, sorted by name.
    pub fn snapshots(&self, group: GroupId) -> Result<Vec<SnapshotFiles>, Error> {
        let mut found = Vec::new();
        for dir in directories(&self.snapshots_dir(group))? {
            if !is_unfinished(&dir) && !is_receiving(&dir) {
                found.push(SnapshotFiles::open(&dir)?);
            }
        }
        Ok(found)
    }

    /// Deletes a snapshot's directory.
    pub fn remove_snapshot(&self, snapshot: &SnapshotFiles) -> Result<(), Error> {
        self.writable()?;
        remove_dir(&snapshot.dir)
    }

    /// Removes incomplete directories and those of transfers after a crash. No install may need
    /// them.
    pub(crate) fn remove_unfinished(&self) -> Result<(), Error> {
        remove_dir(&self.path().join("checkpoints"))?;
        for group in directories(&self.path().join("snapshots"))? {
            for dir in directories(&group)?.iter().filter(|dir| is_left_over(dir)) {
                remove_dir(dir)?;
            }
        }
        Ok(())
    }

    pub(super) fn snapshots_dir(&self, group: GroupId) -> PathBuf {
        self.path().join("snapshots").join(group.to_string())
    }
}

/// Creates a directory that appears only when it is complete and synced. An existing one is
/// replaced.
pub(super) fn write_dir(
    dir: &Path,
    sync: bool,
    fill: impl FnOnce(&Path) -> Result<Manifest, Error>,
) -> Result<SnapshotFiles, Error> {
    let mut unfinished = dir.as_os_str().to_owned();
    unfinished.push(UNFINISHED);
    let unfinished = PathBuf::from(unfinished);
    remove_dir(&unfinished)?;
    fs::create_dir_all(&unfinished).map_err(Error::io("create", &unfinished))?;
    let manifest = fill(&unfinished)?;
    write_manifest(&unfinished, dir, &manifest, sync)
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
    Ok(SnapshotFiles::new(dir.to_owned(), manifest.clone()))
}

/// Rejects file names that leave the directory. The manifest may come from another node.
pub(super) fn check_names(dir: &Path, manifest: &Manifest) -> Result<(), Error> {
    for file in &manifest.files {
        let mut parts = Path::new(&file.name).components();
        let is_name = matches!((parts.next(), parts.next()), (Some(Component::Normal(_)), None));
        if !is_name || file.name == SnapshotFiles::MANIFEST {
            return Err(broken(dir, format!("invalid file name {:?}", file.name)));
        }
    }
    Ok(())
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

fn is_unfinished(dir: &Path) -> bool {
    dir.to_string_lossy().ends_with(UNFINISHED)
}

fn is_left_over(dir: &Path) -> bool {
    let name = dir.file_name().unwrap_or_default().to_string_lossy();
    is_unfinished(dir) || name.starts_with(STREAMED) || name == SENDING
}

fn broken(dir: &Path, message: String) -> Error {
    Error::Snapshot { path: dir.to_owned(), message }
}
