//! The RocksDB of an old data directory.
//!
//! - It is opened read-only. RocksDB then reads its write-ahead log into memory, and changes no
//!   file.
//! - The format marker says where the rows are. An interrupted conversion of format 1 still has
//!   that marker and all flat rows.

mod compact;
#[cfg(test)]
mod fuzz;
mod log;
mod pack;

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use acquaint_storage::row::NodeRow;
use acquaint_storage::{Error as StorageError, SlotMap};
use rocksdb::{ColumnFamily, DB, DBRawIterator, DBRecoveryMode, Options, ReadOptions};
use rustix::fs::{FlockOperation, fcntl_lock};
use rustix::io::Errno;

use super::{Release, keys, value};
use crate::Error;

pub(crate) use log::{OldReplica, entry};

/// The column family with all rows of format 1.
const FLAT: &str = "data";
const PACKS: &str = "packs";
const HISTORY: &str = "history";
const ROWS: &str = "rows";
const LOG: &str = "log";
const META: &str = "meta";

const FORMAT_KEY: [u8; 3] = [0xFF, 0xFF, b's'];
const NODE_KEY: [u8; 3] = [0xFF, 0xFF, b'n'];

/// The open files of one store. A conversion opens the stores of all members.
const OPEN_FILES_MAX: i32 = 64;

/// A key with its expanded value.
pub(crate) type OldRow = (Vec<u8>, Vec<u8>);

/// The store of an old release, whose node cannot start while this is open.
pub(crate) struct OldStore {
    db: DB,
    path: PathBuf,
    is_flat: bool,
    release: Release,
    _lock: Option<File>,
}

/// The format of the store in a data directory, if an earlier release has written it.
pub(crate) fn format(data_dir: &Path) -> Result<Option<u32>, Error> {
    // The library would create the folder, and an unfinished restore would then pass for a store.
    if !data_dir.join("db").exists() {
        return Ok(None);
    }
    // Opening the living store names the cause of any failure here, and mends a torn manifest.
    let Ok(db) = open_db(data_dir, &["default".to_owned(), META.to_owned()]) else {
        return Ok(None);
    };
    format_of(&db, data_dir)
}

fn format_of(db: &DB, path: &Path) -> Result<Option<u32>, Error> {
    let Some(meta) = db.cf_handle(META) else { return Ok(None) };
    let Some(marker) = db.get_cf(meta, FORMAT_KEY).map_err(failure(path))? else { return Ok(None) };
    let (product, format): (String, u32) = value::decode("format marker", &marker)?;
    Ok((product == "acquaint" && (1..=3).contains(&format)).then_some(format))
}

fn open_db(data_dir: &Path, families: &[String]) -> Result<DB, rocksdb::Error> {
    let mut options = Options::default();
    options.set_wal_recovery_mode(DBRecoveryMode::PointInTime);
    options.set_max_open_files(OPEN_FILES_MAX);
    DB::open_cf_for_read_only(&options, data_dir.join("db"), families, false)
}

fn damaged(path: &Path, message: String) -> Error {
    StorageError::Corrupt { path: path.to_owned(), message }.into()
}

fn failure(path: &Path) -> impl Fn(rocksdb::Error) -> Error {
    move |error| {
        let is_corruption = error.kind() == rocksdb::ErrorKind::Corruption;
        let message = error.into_string();
        match is_corruption || message.contains("No such file") {
            true => damaged(path, message),
            false => StorageError::Engine { action: "read the old store", message }.into(),
        }
    }
}

/// Takes a share of the lock that a running node holds alone. A copy may lack the file.
fn lock(data_dir: &Path) -> Result<Option<File>, Error> {
    let path = data_dir.join("db/LOCK");
    let file = match File::open(&path) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        file => file.map_err(Error::io("open", &path))?,
    };
    match fcntl_lock(&file, FlockOperation::NonBlockingLockShared) {
        Ok(()) => Ok(Some(file)),
        Err(Errno::AGAIN | Errno::ACCESS) => {
            Err(StorageError::Locked { path: data_dir.to_owned() }.into())
        }
        Err(error) => Err(Error::io("lock", &path)(error.into())),
    }
}

/// The content of a small file, if it exists.
fn read_marker(path: &Path) -> Result<Option<Vec<u8>>, Error> {
    match fs::read(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        bytes => bytes.map(Some).map_err(Error::io("read", path)),
    }
}

/// Fails if the node has found damage, or if the write-ahead log lacks a write that was synced.
fn check_whole(db: &DB, data_dir: &Path) -> Result<(), Error> {
    if let Some(cause) = read_marker(&data_dir.join("db/DAMAGED"))? {
        let cause = String::from_utf8_lossy(&cause);
        return Err(damaged(data_dir, format!("its node has found damage: {}", cause.trim())));
    }
    let marker = read_marker(&data_dir.join("synced"))?.unwrap_or_default();
    // The marker is not synced itself, so one with a wrong checksum counts as missing.
    let synced = marker
        .split_first_chunk::<8>()
        .filter(|(number, checksum)| checksum.starts_with(&crc32fast::hash(*number).to_be_bytes()))
        .map_or(0, |(number, _)| u64::from_be_bytes(*number));
    let last = db.latest_sequence_number();
    if last < synced {
        let message =
            format!("the write-ahead log ends at write {last}, but write {synced} was synced");
        return Err(damaged(data_dir, message));
    }
    Ok(())
}

impl OldStore {
    /// Opens the store of a data directory. It fails while its node runs, and if it is damaged.
    pub(crate) fn open(data_dir: &Path) -> Result<Self, Error> {
        let path = data_dir.to_owned();
        if !data_dir.join("db").exists() {
            return Err(StorageError::NoStore { path }.into());
        }
        let lock = lock(data_dir)?;
        let families = DB::list_cf(&Options::default(), data_dir.join("db"));
        let db = families.and_then(|all| open_db(data_dir, &all)).map_err(failure(data_dir))?;
        check_whole(&db, data_dir)?;
        let Some(format) = format_of(&db, data_dir)? else {
            return Err(Error::Refused(format!(
                "cannot convert {}: no earlier release has written its store",
                path.display()
            )));
        };
        let mut store =
            Self { db, path, is_flat: format == 1, release: Release::Later, _lock: lock };
        if store.has_first_types()? {
            store.release = Release::First;
        }
        Ok(store)
    }

    /// Whether the first release has written it. The row of its node and those of its workspaces
    /// have fewer fields.
    fn has_first_types(&self) -> Result<bool, Error> {
        let node = self.get(META, &NODE_KEY)?;
        if !self.is_flat || node.is_none_or(|node| node.first() != Some(&1)) {
            return Ok(false);
        }
        let prefix = [&keys::REGISTRY[..], b"y"].concat();
        let workspace = self.rows(&prefix, &[])?.next().transpose()?;
        Ok(workspace.is_none_or(|(_, row)| super::first::workspace(&row).is_ok()))
    }

    /// The data directory.
    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    pub(crate) fn release(&self) -> Release {
        self.release
    }

    pub(crate) fn is_first_release(&self) -> bool {
        self.release == Release::First
    }

    /// The node and its cluster, if they are set.
    pub(crate) fn node(&self) -> Result<Option<NodeRow>, Error> {
        self.get(META, &NODE_KEY)?.map(|bytes| node(&bytes)).transpose()
    }

    /// A loose row that can change.
    pub(super) fn row(&self, key: &[u8]) -> Result<Option<Vec<u8>>, Error> {
        self.get(self.family_of(ROWS), key)
    }

    /// Such rows whose keys have a prefix, and follow a key.
    pub(super) fn rows(&self, prefix: &[u8], after: &[u8]) -> Result<Rows<'_>, Error> {
        self.range(self.family_of(ROWS), prefix, after)
    }

    /// A loose row that is written once, such as an interaction.
    pub(super) fn history_row(&self, key: &[u8]) -> Result<Option<Vec<u8>>, Error> {
        self.get(self.family_of(HISTORY), key)
    }

    /// Such rows whose keys have a prefix, and follow a key.
    pub(super) fn history_rows(&self, prefix: &[u8], after: &[u8]) -> Result<Rows<'_>, Error> {
        self.range(self.family_of(HISTORY), prefix, after)
    }

    /// Calls `visit` with the dedup marks of a slot, except for those in the short form.
    pub(super) fn dedup_marks(
        &self,
        slot: u16,
        mut visit: impl FnMut(OldRow) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let kind = keys::of_slot(slot, keys::SEEN);
        for pack in self.packs(&slot.to_be_bytes())? {
            let (key, record) = pack?;
            for (rest, row) in pack::rows(&key, &record, keys::SEEN)? {
                visit(([&kind[..], &key[2..], &rest].concat(), row))?;
            }
        }
        self.history_rows(&kind, &[])?.try_for_each(|row| visit(row?))
    }

    /// The rows of a table in the packs whose keys have a prefix, each with the end of its key.
    pub(super) fn packed_rows<'a>(
        &'a self,
        prefix: &[u8],
        table: u8,
    ) -> Result<impl Iterator<Item = Result<OldRow, Error>> + use<'a>, Error> {
        Ok(self.packs(prefix)?.flat_map(move |pack| {
            match pack.and_then(|(key, record)| pack::rows(&key, &record, table)) {
                Ok(rows) => rows.into_iter().map(Ok).collect(),
                Err(error) => vec![Err(error)],
            }
        }))
    }

    /// The packs whose keys have a prefix. None begins like a compact loose row, so they come as
    /// they are stored.
    fn packs<'a>(
        &'a self,
        prefix: &[u8],
    ) -> Result<impl Iterator<Item = Result<OldRow, Error>> + use<'a>, Error> {
        let packs = (!self.is_flat).then(|| self.range(PACKS, prefix, &[])).transpose()?;
        Ok(packs.into_iter().flatten())
    }

    fn family_of(&self, packed: &'static str) -> &'static str {
        if self.is_flat { FLAT } else { packed }
    }

    fn family(&self, name: &str) -> Result<&ColumnFamily, Error> {
        let missing = || damaged(&self.path, format!("the column family {name} is missing"));
        self.db.cf_handle(name).ok_or_else(missing)
    }

    fn get(&self, family: &str, key: &[u8]) -> Result<Option<Vec<u8>>, Error> {
        let record = self.db.get_pinned_cf(self.family(family)?, key);
        record.map_err(failure(&self.path))?.map(|record| compact::value(key, &record)).transpose()
    }

    fn range(&self, family: &str, prefix: &[u8], after: &[u8]) -> Result<Rows<'_>, Error> {
        let mut records = self.records(family, prefix)?;
        records.seek(prefix.max([after, &[0]].concat().as_slice()));
        Ok(Rows { records, path: &self.path })
    }

    /// An iterator that cannot leave the keys with a prefix.
    fn records(&self, family: &str, prefix: &[u8]) -> Result<DBRawIterator<'_>, Error> {
        let mut options = ReadOptions::default();
        options.set_iterate_range(rocksdb::PrefixRange(prefix));
        options.fill_cache(false);
        Ok(self.db.raw_iterator_cf_opt(self.family(family)?, options))
    }
}

/// Decodes the row of a node. Version 1 had no generation.
pub(super) fn node(bytes: &[u8]) -> Result<NodeRow, Error> {
    type First = ([u8; 16], u64, SlotMap, BTreeMap<u64, String>, bool);
    const NAME: &str = "NodeRow";
    match value::split(NAME, bytes)? {
        (1, body) => {
            let (cluster, node, slot_map, peers, is_first): First = value::body(NAME, body)?;
            Ok(NodeRow { cluster, node, slot_map, peers, is_first, generation: 0 })
        }
        (2, body) => value::body(NAME, body),
        (version, _) => Err(value::unknown_version(NAME, version)),
    }
}

/// Rows in the order of their keys. A reader must stop at the first error.
pub(super) struct Rows<'a> {
    records: DBRawIterator<'a>,
    path: &'a Path,
}

impl Iterator for Rows<'_> {
    type Item = Result<OldRow, Error>;

    fn next(&mut self) -> Option<Self::Item> {
        let Some((key, record)) = self.records.item() else {
            // An iterator with an error looks like one at its end.
            return self.records.status().map_err(failure(self.path)).err().map(Err);
        };
        let row = compact::value(key, record).map(|value| (key.to_vec(), value));
        self.records.next();
        Some(row)
    }
}
