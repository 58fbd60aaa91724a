//! Removes the bytes of deleted and overwritten values from the files of a database.
//!
//! ```text
//! older views end ─► flush all families ─► compact range by range ─► replaced files are gone
//! ```
//!
//! - A deleted value survives in the write-ahead log until every family is flushed, in a compaction
//!   while a view can read it, and in a replaced table while an iterator has it.
//! - All keys are compacted, because a new table can contain a value whose deletion is above it.
//! - The manifest keeps the first and last key of replaced tables. Keys contain only hashes.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;

use rocksdb::{
    BottommostLevelCompaction, ColumnFamily, CompactOptions, DB, FlushOptions, LiveFile, Options,
    WriteBatch,
};

use super::Store;
use super::directory::{directories, fsync, remove_dir};
use crate::row::PositionRow;
use crate::{Error, GroupId, SnapshotFiles, codec};

/// The approximate size of the tables in one compaction. A stopping node waits for it.
const RANGE_BYTES: usize = 256 << 20;

const ACTION: &str = "scrub";

/// The progress of a scrub. It removes what was deleted before its first step.
pub struct FileScrub {
    range_bytes: usize,
    stage: Stage,
    /// The tables and write-ahead logs from before the compactions.
    old: BTreeSet<PathBuf>,
}

/// The result of a step of a scrub.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScrubStep {
    /// The next step can follow at once.
    More,
    /// The scrub waits for the named event.
    Waits(String),
    /// The scrub is complete.
    Done,
}

enum Stage {
    New,
    /// Views from before this sequence number must end.
    Views(u64),
    Compacting(Vec<Range>),
    /// These paths must disappear, unless they become tables of the database.
    Releasing(BTreeSet<PathBuf>),
}

struct Range {
    family: String,
    from: Option<Vec<u8>>,
    to: Option<Vec<u8>>,
}

impl Default for FileScrub {
    fn default() -> Self {
        Self::new(RANGE_BYTES)
    }
}

impl FileScrub {
    /// A scrub that compacts tables of about this size in each step.
    pub fn new(range_bytes: usize) -> Self {
        Self { range_bytes, stage: Stage::New, old: BTreeSet::new() }
    }

    /// Does a step.
    pub(super) fn step(&mut self, db: &DB) -> Result<ScrubStep, Error> {
        match &mut self.stage {
            Stage::New => self.stage = Stage::Views(db.latest_sequence_number()),
            Stage::Views(sequence) => {
                let oldest = db.property_int_value("rocksdb.oldest-snapshot-sequence");
                // Without a view it is 0.
                let oldest = oldest.map_err(Error::engine(ACTION))?;
                if oldest.is_none_or(|oldest| (1..*sequence).contains(&oldest)) {
                    return Ok(ScrubStep::Waits("the end of an older export or backup".to_owned()));
                }
                self.old = files(db, "log")?;
                let families = flush(db)?;
                let tables = db.live_files().map_err(Error::engine(ACTION))?;
                self.old.extend(paths(db, &tables));
                let ranges =
                    families.iter().flat_map(|family| ranges(family, &tables, self.range_bytes));
                self.stage = Stage::Compacting(ranges.collect());
            }
            Stage::Compacting(ranges) => match ranges.pop() {
                Some(Range { family, from, to }) => {
                    let mut options = CompactOptions::default();
                    options.set_bottommost_level_compaction(BottommostLevelCompaction::Force);
                    db.compact_range_cf_opt(handle(db, &family)?, from, to, &options);
                }
                None => self.stage = Stage::Releasing(&files(db, "sst")? | &self.old),
            },
            Stage::Releasing(left) => {
                let live = paths(db, &db.live_files().map_err(Error::engine(ACTION))?);
                // The library does not return the error of a compaction.
                if let Some(table) = live.intersection(&self.old).next() {
                    self.stage = Stage::New;
                    return Err(failed(format!("{} was not compacted", table.display())));
                }
                left.retain(|path| !live.contains(path) && path.try_exists().unwrap_or(true));
                if let Some(path) = left.first() {
                    return Ok(ScrubStep::Waits(format!("the last reader of {}", path.display())));
                }
                fsync(db.path())?;
                return Ok(ScrubStep::Done);
            }
        }
        Ok(ScrubStep::More)
    }
}

impl Store {
    /// Does a step of a scrub. It blocks for up to one compaction.
    pub fn scrub(&self, scrub: &mut FileScrub) -> Result<ScrubStep, Error> {
        self.writable()?;
        // No compaction gets past a damaged block, so the old tables would stay.
        if self.damage().is_some() {
            return Ok(ScrubStep::Waits("the replacement of this damaged node".to_owned()));
        }
        self.check_disk_space()?;
        if let Stage::Views(sequence) = scrub.stage {
            self.inner.scrub_began.fetch_max(sequence, Ordering::Relaxed);
        }
        let step = scrub.step(self.db());
        step.map_err(|error| self.inner.damage.note(error))
    }

    /// Whether a scrub waits for the end of a view with this sequence number.
    pub(crate) fn delays_scrub(&self, sequence: u64) -> bool {
        sequence < self.inner.scrub_began.load(Ordering::Relaxed)
    }

    /// Deletes the snapshots of a group that are incomplete, or from before an applied entry.
    pub fn remove_snapshots_before(&self, group: GroupId, index: u64) -> Result<(), Error> {
        let (parent, doomed) = (self.snapshot_dir(group, ""), self.snapshot_dir(group, "old.tmp"));
        remove_dir(&doomed)?;
        for dir in directories(&parent)? {
            // Only incomplete snapshots have an extension.
            if dir.extension().is_some() || is_before(&dir, index)? {
                // A transfer that ends now must not install half of its files.
                fs::rename(&dir, &doomed).map_err(Error::io("rename", &dir))?;
                remove_dir(&doomed)?;
                fsync(&parent)?;
            }
        }
        Ok(())
    }

    /// Deletes a folder of the data directory durably, if it exists.
    pub fn remove_folder(&self, name: &str) -> Result<(), Error> {
        remove_dir(&self.path().join(name))?;
        fsync(self.path())
    }
}

/// Whether a snapshot lacks the entry at this index, or is of no use.
fn is_before(dir: &Path, index: u64) -> Result<bool, Error> {
    let files = match SnapshotFiles::open(dir) {
        Err(Error::Snapshot { .. }) => return Ok(true),
        Err(Error::Io { source, .. }) if source.kind() == std::io::ErrorKind::NotFound => {
            return Ok(true);
        }
        files => files?,
    };
    let applied = files.manifest().applied.as_deref().map(codec::decode::<PositionRow>);
    Ok(applied.transpose()?.is_none_or(|applied| applied.index < index))
}

/// Flushes all families, and returns their names.
fn flush(db: &DB) -> Result<Vec<String>, Error> {
    let names = DB::list_cf(&Options::default(), db.path()).map_err(Error::engine(ACTION))?;
    let families = names.iter().map(|name| handle(db, name)).collect::<Result<Vec<_>, _>>()?;
    // The flush of an empty family releases no write-ahead log. No row has the empty key.
    let mut batch = WriteBatch::default();
    families.iter().for_each(|family| batch.delete_cf(family, []));
    db.write(batch).map_err(Error::engine(ACTION))?;
    db.flush_cfs_opt(&families, &FlushOptions::default()).map_err(Error::engine(ACTION))?;
    Ok(names)
}

/// Ranges that together have all keys of a family.
fn ranges(family: &str, tables: &[LiveFile], range_bytes: usize) -> Vec<Range> {
    let mut tables: Vec<_> = tables.iter().filter(|one| one.column_family_name == family).collect();
    tables.sort_by_key(|table| &table.end_key);
    let (mut ends, mut bytes) = (Vec::new(), 0);
    for table in tables {
        bytes += table.size;
        if bytes >= range_bytes {
            ends.push(table.end_key.clone());
            bytes = 0;
        }
    }
    let bounds = [None].into_iter().chain(ends.clone()).zip(ends.into_iter().chain([None]));
    bounds.map(|(from, to)| Range { family: family.to_owned(), from, to }).collect()
}

fn handle<'a>(db: &'a DB, name: &str) -> Result<&'a ColumnFamily, Error> {
    db.cf_handle(name).ok_or_else(|| failed(format!("the column family {name} is not open")))
}

fn paths(db: &DB, tables: &[LiveFile]) -> BTreeSet<PathBuf> {
    tables.iter().map(|table| db.path().join(table.name.trim_start_matches('/'))).collect()
}

fn files(db: &DB, extension: &str) -> Result<BTreeSet<PathBuf>, Error> {
    let listed = fs::read_dir(db.path()).and_then(|all| all.map(|one| Ok(one?.path())).collect());
    let mut paths: BTreeSet<PathBuf> = listed.map_err(Error::io("list", db.path()))?;
    paths.retain(|path| path.extension().is_some_and(|own| own == extension));
    Ok(paths)
}

fn failed(message: String) -> Error {
    Error::Engine { action: ACTION, message }
}
