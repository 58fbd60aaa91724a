//! The directory in which a converted store is built, and its exchange with the old one.
//!
//! ```text
//! db (old), converting/db (new) ─ commit ─► converting/old, converting/db ─ open ─► db (new)
//! ```
//!
//! - The commit is one rename. Before it, the old program can still open the directory.
//! - Opening a store deletes a conversion that was not committed, and completes one that was. Each
//!   step can be repeated after a crash.

use std::fs::{self, File, TryLockError};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use crate::store::directory::{fsync, remove_dir};
use crate::{Error, Store};

const STAGING: &str = "converting";

/// A conversion in progress. No other process opens the data directory meanwhile.
pub struct Staging {
    data_dir: PathBuf,
    _lock: File,
}

impl Staging {
    /// Begins the conversion of an open store.
    pub fn begin(old: &Store) -> Result<Self, Error> {
        let staging = Self::lock(old.path())?;
        fs::create_dir(staging.path()).map_err(Error::io("create", &staging.path()))?;
        Ok(staging)
    }

    fn lock(data_dir: &Path) -> Result<Self, Error> {
        let file = File::open(data_dir).map_err(Error::io("open", data_dir))?;
        match file.try_lock() {
            Ok(()) => Ok(Self { data_dir: data_dir.to_owned(), _lock: file }),
            Err(TryLockError::WouldBlock) => Err(Error::Locked { path: data_dir.to_owned() }),
            Err(TryLockError::Error(error)) => Err(Error::io("lock", data_dir)(error)),
        }
    }

    /// The data directory of the new store.
    pub fn path(&self) -> PathBuf {
        self.data_dir.join(STAGING)
    }

    /// Makes the new store durable, and gives up the old one. Neither may have another handle.
    pub fn commit(self, old: Store, new: Store) -> Result<(), Error> {
        new.flush()?;
        drop((new, old));
        let path = self.path();
        for directory in [&path.join("db"), &path, &self.data_dir] {
            fsync(directory)?;
        }
        self.rename(&self.data_dir.join("db"), &path.join("old"))
    }

    /// Deletes the new store.
    pub fn discard(self) -> Result<(), Error> {
        remove_dir(&self.path())
    }

    fn rename(&self, from: &Path, to: &Path) -> Result<(), Error> {
        fs::rename(from, to).map_err(Error::io("rename", from))?;
        fsync(&self.path())?;
        fsync(&self.data_dir)
    }
}

impl Store {
    /// Whether a data directory has a store, also one in the middle of its exchange. It opens
    /// nothing, so the store can be in use.
    pub fn exists(data_dir: &Path) -> bool {
        ["db", STAGING].iter().any(|name| data_dir.join(name).exists())
    }
}

/// Completes or deletes the conversion in a data directory, if there is one.
pub(crate) fn settle(data_dir: &Path) -> Result<(), Error> {
    if !data_dir.join(STAGING).exists() {
        return Ok(());
    }
    let staging = Staging::lock(data_dir)?;
    let exists = |path: &Path| path.try_exists().map_err(Error::io("find", path));
    let new = staging.path().join("db");
    if exists(&staging.path().join("old"))? && exists(&new)? {
        // They describe the old database.
        remove_dir(&data_dir.join("snapshots"))?;
        let marker = data_dir.join("synced");
        match fs::remove_file(&marker) {
            Err(error) if error.kind() != ErrorKind::NotFound => {
                return Err(Error::io("remove", &marker)(error));
            }
            _ => fsync(data_dir)?,
        }
        staging.rename(&new, &data_dir.join("db"))?;
    }
    staging.discard()
}
