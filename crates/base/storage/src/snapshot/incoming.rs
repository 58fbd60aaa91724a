//! Receives the files of a snapshot in pieces, as release e4eb9d30 sends them.
//!
//! - The pieces of a file arrive in order. Received data survives failed attempts and restarts: the
//!   sender asks how much is present and continues from there.
//! - A group receives one snapshot at a time. A new one replaces an incomplete one.
//! - A snapshot is used only when it is complete, its checksums match and it is synced.

use std::{
    fs::{self, OpenOptions},
    io::Write,
    path::PathBuf,
};

use xxhash_rust::xxh3::xxh3_64;

use super::{
    Manifest, SnapshotFiles,
    files::{check_names, write_manifest},
};
use crate::{
    Error, GroupId, Store, codec,
    store::directory::{directories, remove_dir},
};

/// The suffix of the directory while a snapshot is being received.
const RECEIVING: &str = ".part";

/// A snapshot that is being received.
#[derive(Debug)]
pub struct Incoming {
    manifest: Manifest,
    dir: PathBuf,
    home: PathBuf,
    sync: bool,
}

impl Store {
    /// Starts or resumes receiving a snapshot. Already received data of the same snapshot is kept;
    /// other incomplete snapshots of the group are removed.
    pub fn receive(&self, manifest: Manifest) -> Result<Incoming, Error> {
        self.writable()?;
        let group = manifest.group;
        let name = format!("{:016x}", manifest.digest());
        let home = self.snapshot_dir(group, &name);
        check_names(&home, &manifest)?;
        let dir = self.snapshot_dir(group, &format!("{name}{RECEIVING}"));
        for other in self.receiving(group)? {
            if other != dir {
                remove_dir(&other)?;
            }
        }
        fs::create_dir_all(&dir).map_err(Error::io("create", &dir))?;
        Ok(Incoming { manifest, dir, home, sync: self.is_synced() })
    }

    pub(super) fn receiving(&self, group: GroupId) -> Result<Vec<PathBuf>, Error> {
        let mut found = directories(&self.snapshots_dir(group))?;
        found.retain(|dir| is_receiving(dir));
        Ok(found)
    }
}

/// Whether the directory belongs to a snapshot that is being received.
pub(super) fn is_receiving(dir: &std::path::Path) -> bool {
    dir.to_string_lossy().ends_with(RECEIVING)
}

impl Manifest {
    /// A hash that identifies the snapshot.
    pub fn digest(&self) -> u64 {
        xxh3_64(&codec::encode(self))
    }
}

impl Incoming {
    /// The manifest of the snapshot.
    pub fn manifest(&self) -> &Manifest {
        &self.manifest
    }

    /// The number of received bytes of each file.
    pub fn bytes(&self) -> Result<Vec<u64>, Error> {
        let lengths = self.manifest.files.iter().map(|file| {
            let path = self.dir.join(&file.name);
            match fs::metadata(&path) {
                Ok(metadata) => Ok(metadata.len().min(file.bytes)),
                Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(0),
                Err(error) => Err(Error::io("read the length of", &path)(error)),
            }
        });
        lengths.collect()
    }

    /// Writes a piece of a file. Data that is already present is skipped. A piece that leaves a gap
    /// or exceeds the length of the file is rejected.
    pub fn write(&self, file: usize, offset: u64, bytes: &[u8]) -> Result<(), Error> {
        let unfit =
            |message: &str| Error::Snapshot { path: self.dir.clone(), message: message.to_owned() };
        let known = self.manifest.files.get(file);
        let known = known.ok_or_else(|| unfit("piece of an unknown file"))?;
        if offset.saturating_add(bytes.len() as u64) > known.bytes {
            return Err(unfit("piece exceeds the length of its file"));
        }
        let path = self.dir.join(&known.name);
        let mut file = OpenOptions::new();
        let mut file =
            (file.create(true).append(true).open(&path)).map_err(Error::io("open", &path))?;
        let there = (file.metadata().map_err(Error::io("read the length of", &path))?).len();
        if there < offset {
            return Err(unfit("piece leaves a gap"));
        }
        let known = usize::try_from(there - offset).unwrap_or(usize::MAX);
        let rest = bytes.get(known..).unwrap_or_default();
        file.write_all(rest).map_err(Error::io("write", &path))
    }

    /// Completes the snapshot. If a checksum does not match, all received data is removed and the
    /// next attempt starts from the beginning.
    pub fn finish(self) -> Result<SnapshotFiles, Error> {
        let files = SnapshotFiles::new(self.dir.clone(), self.manifest.clone());
        if let Err(error) = files.verify() {
            remove_dir(&self.dir)?;
            return Err(error);
        }
        write_manifest(&self.dir, &self.home, &self.manifest, self.sync)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

    use tempfile::TempDir;

    use super::*;
    use crate::{Key, SlotMap, StateMeta, StoreOptions, row::FeedPosition};

    const GROUP: GroupId = GroupId::Anchors(0);

    fn store() -> (TempDir, Store) {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(&StoreOptions::new(dir.path())).unwrap();
        (dir, store)
    }

    fn snapshot(store: &Store, applied: u64) -> SnapshotFiles {
        let mut batch = store.batch(GROUP);
        for index in 0..applied {
            let key = Key::Change { group: GROUP, index, seq: 0 };
            batch.put(&key, &FeedPosition { index, seq: 0 });
        }
        batch.put_meta(StateMeta::Applied, applied.to_be_bytes());
        batch.commit().unwrap();
        let dir = store.snapshot_dir(GROUP, &applied.to_string());
        let checkpoint = store.checkpoint().unwrap();
        checkpoint.export(GROUP, &SlotMap::new(1), &dir).unwrap()
    }

    fn contents(files: &SnapshotFiles) -> Vec<u8> {
        fs::read(files.dir().join(&files.manifest().files[0].name)).unwrap()
    }

    #[test]
    fn what_was_received_before_a_restart_is_not_sent_again() {
        let (_from_dir, from) = store();
        let files = snapshot(&from, 500);
        let bytes = contents(&files);
        let half = bytes.len() / 2;
        let (to_dir, to) = store();
        let incoming = to.receive(files.manifest().clone()).unwrap();
        incoming.write(0, 0, &bytes[..half]).unwrap();
        drop((incoming, to));

        let to = Store::open(&StoreOptions::new(to_dir.path())).unwrap();
        let incoming = to.receive(files.manifest().clone()).unwrap();
        assert_eq!(incoming.bytes().unwrap(), [half as u64]);
        assert!(incoming.write(0, half as u64 + 1, &bytes[half + 1..]).is_err(), "a hole");
        assert!(incoming.write(1, 0, &[1]).is_err(), "another file");
        assert!(incoming.write(0, half as u64, &[0; 1 << 20]).is_err(), "too long");
        // Of an overlapping piece, only the missing part is added.
        incoming.write(0, half as u64 - 10, &bytes[half - 10..]).unwrap();
        let received = incoming.finish().unwrap();
        assert_eq!(contents(&received), bytes);
        to.install(&received).unwrap();
        assert_eq!(to.snapshots(GROUP).unwrap().len(), 1);
    }

    #[test]
    fn a_snapshot_that_is_damaged_on_the_way_begins_anew() {
        let (_from_dir, from) = store();
        let files = snapshot(&from, 500);
        let mut bytes = contents(&files);
        bytes[7] ^= 1;
        let (_to_dir, to) = store();
        let incoming = to.receive(files.manifest().clone()).unwrap();
        incoming.write(0, 0, &bytes).unwrap();
        assert!(incoming.finish().is_err());
        let again = to.receive(files.manifest().clone()).unwrap();
        assert_eq!(again.bytes().unwrap(), [0]);
    }

    #[test]
    fn another_snapshot_takes_the_place_of_one_that_is_not_whole() {
        let (_from_dir, from) = store();
        let first = snapshot(&from, 100);
        let second = snapshot(&from, 200);
        let (_to_dir, to) = store();
        let incoming = to.receive(first.manifest().clone()).unwrap();
        incoming.write(0, 0, &[1, 2, 3]).unwrap();
        to.receive(second.manifest().clone()).unwrap();
        assert_eq!(to.receiving(GROUP).unwrap().len(), 1);
        assert_eq!(to.snapshots(GROUP).unwrap(), [], "none is whole");
    }
}
