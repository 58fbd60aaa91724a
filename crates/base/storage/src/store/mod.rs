//! The store of a node: one RocksDB with the logs and the state of all groups.
//!
//! - A change of state is one unsynced write of rows, applied position and membership ([`Batch`]).
//! - A change of the logs is one write ([`crate::LogBatch`]), which counts after a sync. Both kinds
//!   share one write-ahead log.
//! - The first failed write stops the store: later writes return [`Error::Stopped`]. After a failed
//!   fsync it is unknown what is on disk, and a successful retry proves nothing. Reads still work.
//! - The first wrong checksum marks the store as damaged ([`Store::damage`]).
//!
//! ```text
//! data directory
//! ├── db           RocksDB
//! ├── synced       the last synced position of its write-ahead log
//! └── snapshots    <group>/<name>: SST files and a manifest
//! ```

mod batch;
mod bulk;
pub(crate) mod compression;
pub(crate) mod damage;
pub(crate) mod derived;
pub(crate) mod directory;
mod disk_space;
pub(crate) mod engine;
pub(crate) mod footprint;
pub(crate) mod format_marker;
pub(crate) mod held_view;
mod hosting;
mod manifest_marker;
pub(crate) mod open_databases;
mod opening;
mod options;
mod place;
mod read;
pub(crate) mod read_budget;
mod reader;
pub(crate) mod remote;
mod replacement;
pub(crate) mod row_cache;
pub(crate) mod scrub;
mod shrink;
mod statistics;
#[cfg(test)]
mod tests;
mod torn_manifest;
mod verification;
mod view;
mod wal_sync_marker;
mod walk;
mod writes;

use std::{
    path::{Path, PathBuf},
    sync::{
        Arc, OnceLock,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    time::Instant,
};

use rocksdb::{Cache, DB, Options, WriteBatch, WriteOptions, statistics::StatsLevel};

pub use batch::Batch;
pub use disk_space::{DiskSpace, DiskSpaceProbe};
pub use engine::Order;
pub use footprint::Footprint;
pub use format_marker::FORMAT;
pub use open_databases::wait_until_closed;
pub use options::StoreOptions;
pub use read::{Read, RowBytes};
pub use read_budget::ReadBudget;
pub use replacement::InstallStep;
pub use statistics::StoreStatistics;
pub use verification::Verification;
pub use view::View;

use self::{
    compression::Compressor,
    damage::Damage,
    disk_space::DiskSpaceGuard,
    engine::{LOG, META, family},
    footprint::Changes,
    manifest_marker::ManifestMarker,
    open_databases::OpenDatabase,
    opening::recover_db,
    reader::Records,
    replacement::Replacements,
    row_cache::RowCache,
    wal_sync_marker::WalSyncMarker,
    writes::Writes,
};
use crate::{
    Error, GroupId, LogBatch, StateMeta, codec,
    keys::{Meta, NODE_KEY},
    log::LogWrite,
    row::NodeRow,
};

/// The error message of writes that [`Store::fail_writes`] makes fail.
const INJECTED_FAILURE: &str = "failure injected by a test";

/// The action in the errors of a write or a sync of the logs.
const WRITE_LOG: &str = "write the log";

/// Rows have one of so many parts of the cache. The others are for blocks.
const ROW_CACHE_PART: usize = 8;

/// A handle to the store of a node. Clones share the store.
#[derive(Clone)]
pub struct Store {
    inner: Arc<Inner>,
}

struct Inner {
    db: DB,
    /// The options of the database, which hold its statistics.
    database: Options,
    path: PathBuf,
    sync: bool,
    read_only: bool,
    cache: Cache,
    row_cache: RowCache,
    disk_space: DiskSpaceGuard,
    /// `None` if the store is read-only.
    sync_marker: Option<WalSyncMarker>,
    /// `None` if the store is read-only. It follows `db`, whose closing can extend the manifest.
    manifest_marker: Option<ManifestMarker>,
    stopped: OnceLock<String>,
    damage: Arc<Damage>,
    /// Whether RocksDB begins compactions by itself.
    compacts: AtomicBool,
    fail_writes: AtomicBool,
    syncs: AtomicU64,
    sync_micros: AtomicU64,
    /// The number of records that were read.
    read_records: AtomicU64,
    /// The written bytes at the last [`Store::shrink`].
    shrunk_at: AtomicU64,
    /// The sequence number at the start of the last scrub.
    scrub_began: AtomicU64,
    changes: Changes,
    writes: Writes,
    replacements: Replacements,
    remote_rows: OnceLock<Box<dyn remote::RemoteRows>>,
    /// The last field, so that it is dropped last.
    _open: OpenDatabase,
}

impl Store {
    /// Opens the store of a data directory, or creates it. Completes operations that a crash
    /// interrupted. A store of another format gives [`Error::WrongFormat`], and stays unchanged.
    pub fn open(options: &StoreOptions) -> Result<Self, Error> {
        let open = OpenDatabase::count();
        let path = &options.path;
        let rows_bytes = options.cache_bytes / ROW_CACHE_PART;
        // A hit takes no lock. With 0, the cache adapts its table to the size of the blocks.
        let cache = Cache::new_hyper_clock_cache(options.cache_bytes - rows_bytes, 0);
        let mut database = engine::database_options();
        database.set_max_open_files(i32::try_from(options.open_files_max).unwrap_or(i32::MAX));
        database.enable_statistics();
        database.set_statistics_level(StatsLevel::ExceptHistogramOrTimers);
        let damage = Arc::new(Damage::open(path, options.read_only));
        let compacts = options.compacts && damage.cause().is_none();
        let db = recover_db(options, &database, &cache, compacts)?;
        let writes = !options.read_only;
        if writes {
            wal_sync_marker::check(path, db.latest_sequence_number())?;
        }
        let sync_marker = writes.then(|| WalSyncMarker::open(path)).transpose()?;
        let manifest_marker =
            writes.then(|| ManifestMarker::start(db.path(), options.sync)).transpose()?;
        let disk_space = DiskSpaceGuard::start(
            path.clone(),
            options.disk_space_probe.clone(),
            options.free_bytes_min,
        )?;
        let inner = Inner {
            db,
            database,
            path: path.clone(),
            sync: options.sync,
            read_only: options.read_only,
            cache,
            row_cache: RowCache::new(rows_bytes)?,
            disk_space,
            sync_marker,
            manifest_marker,
            stopped: OnceLock::new(),
            damage,
            compacts: AtomicBool::new(compacts),
            fail_writes: AtomicBool::new(false),
            syncs: AtomicU64::new(0),
            sync_micros: AtomicU64::new(0),
            read_records: AtomicU64::new(0),
            shrunk_at: AtomicU64::new(0),
            scrub_began: AtomicU64::new(0),
            changes: Changes::new(),
            writes: Writes::default(),
            replacements: Replacements::default(),
            remote_rows: OnceLock::new(),
            _open: open,
        };
        let store = Self { inner: Arc::new(inner) };
        format_marker::ensure(&store)?;
        if !options.read_only {
            store.redo_installs()?;
            store.remove_snapshots()?;
            store.compact_if_overdue()?;
        }
        Ok(store)
    }

    /// The data directory.
    pub fn path(&self) -> &Path {
        &self.inner.path
    }

    /// A consistent view of the current rows. Those of remote groups come from other nodes.
    pub fn view(&self) -> View<'_> {
        View::new(self)
    }

    /// A view that records the rows read through it, for [`View::footprint`].
    pub fn recording_view(&self) -> View<'_> {
        View::recording(self)
    }

    /// Whether a view taken now would read the same rows as the one with this footprint.
    pub fn holds(&self, footprint: &Footprint) -> bool {
        self.inner.changes.holds(footprint)
    }

    /// A new batch of changes to the state of a group.
    pub fn batch(&self, group: GroupId) -> Batch<'_> {
        Batch::new(self, group)
    }

    /// Writes to the logs. The data is on disk after the next [`Store::sync_log`].
    pub fn write_log(&self, batch: LogBatch) -> Result<(), Error> {
        let (log, meta) = (family(self.db(), LOG)?, family(self.db(), META)?);
        let mut writes = WriteBatch::default();
        let mut compressor = Compressor::default();
        for write in batch.writes {
            match write {
                LogWrite::PutLog { key, value } => {
                    writes.put_cf(log, key, compressor.record(&value));
                }
                LogWrite::DeleteLog { from, to } => writes.delete_range_cf(log, from, to),
                LogWrite::PutMeta { key, value } => writes.put_cf(meta, key, value),
            }
        }
        let began = Instant::now();
        self.write(WRITE_LOG, writes, false)?;
        self.count_sync_time(began);
        Ok(())
    }

    /// Syncs the logs. All earlier writes are on disk when this returns.
    pub fn sync_log(&self) -> Result<(), Error> {
        self.writable()?;
        let _writing = self.inner.writes.begin();
        self.sync(WRITE_LOG)
    }

    /// Metadata of a group's state.
    pub fn state_meta(&self, group: GroupId, fact: StateMeta) -> Result<Option<Vec<u8>>, Error> {
        self.meta(group, fact.into())
    }

    /// The node and cluster of this data directory, if they are set.
    pub fn node(&self) -> Result<Option<NodeRow>, Error> {
        let found = self.db().get_cf(family(self.db(), META)?, NODE_KEY);
        let found = found.map_err(self.read_error("read the node of the data directory"))?;
        found.map(|bytes| codec::decode(&bytes)).transpose()
    }

    pub(crate) fn remote_rows(&self) -> Option<&dyn remote::RemoteRows> {
        self.inner.remote_rows.get().map(Box::as_ref)
    }

    /// Whether another handle keeps the database open.
    pub fn is_shared(&self) -> bool {
        Arc::strong_count(&self.inner) > 1
    }

    /// Sets the node and cluster of this data directory. The data is on disk when this returns.
    pub fn set_node(&self, row: &NodeRow) -> Result<(), Error> {
        let mut writes = WriteBatch::default();
        writes.put_cf(family(self.db(), META)?, NODE_KEY, codec::encode(row));
        self.write("write the node of the data directory", writes, true)
    }

    /// The free disk space, as the last probe found it. This never waits for the disk.
    pub fn disk_space(&self) -> Result<DiskSpace, Error> {
        self.inner.disk_space.space()
    }

    /// Returns an error while free disk space is below the minimum. Call this before proposing a
    /// command. It never waits for the disk.
    pub fn check_disk_space(&self) -> Result<(), Error> {
        self.inner.disk_space.check()
    }

    /// The cause, if the store has stopped accepting writes.
    pub fn stopped(&self) -> Option<&str> {
        self.inner.stopped.get().map(String::as_str)
    }

    /// The number of the oldest write in progress. Numbers are never reused, so a write that is
    /// reported for long does not end: the disk does not respond.
    pub fn oldest_write(&self) -> Option<u64> {
        self.inner.writes.oldest()
    }

    /// Makes all following writes fail like a disk failure, for tests of fail-stop behaviour.
    pub fn fail_writes(&self, fail: bool) {
        self.inner.fail_writes.store(fail, Ordering::SeqCst);
    }

    /// Calls `call` after each step of every later install, for tests that hold one half way.
    pub fn on_install_step(&self, call: impl Fn(InstallStep) + Send + Sync + 'static) {
        self.inner.replacements.on_step(call);
    }

    /// The number of syncs of the write-ahead log.
    pub fn syncs(&self) -> u64 {
        self.inner.syncs.load(Ordering::Relaxed)
    }

    /// Writes memory to tables and syncs the write-ahead log, so that the next start is fast.
    pub fn flush(&self) -> Result<(), Error> {
        const FLUSH: &str = "flush";
        self.writable()?;
        let _writing = self.inner.writes.begin();
        if self.inner.fail_writes.load(Ordering::SeqCst) {
            return Err(self.stop(FLUSH, INJECTED_FAILURE.to_owned()));
        }
        self.flush_families()?;
        self.inner.manifest_marker.iter().for_each(ManifestMarker::raise);
        self.db()
            .flush_wal(self.inner.sync)
            .map_err(|error| self.stop("sync the write-ahead log", error.into_string()))
    }

    /// An integer property that RocksDB has for a column family, such as
    /// `rocksdb.estimate-num-keys`.
    pub fn property(
        &self,
        family_name: &'static str,
        property: &str,
    ) -> Result<Option<u64>, Error> {
        let family = family(self.db(), family_name)?;
        self.db().property_int_value_cf(family, property).map_err(Error::engine("read a property"))
    }

    pub(crate) fn db(&self) -> &DB {
        &self.inner.db
    }

    pub(crate) fn changes(&self) -> &Changes {
        &self.inner.changes
    }

    pub(crate) fn replacements(&self) -> &Replacements {
        &self.inner.replacements
    }

    pub(crate) fn row_cache(&self) -> &RowCache {
        &self.inner.row_cache
    }

    pub(crate) fn records(&self) -> Records<'_> {
        let Inner { db, changes, row_cache, damage, .. } = &*self.inner;
        Records { db, changes, cache: row_cache, damage, read: &self.inner.read_records }
    }

    /// Wraps an error of RocksDB during a read, and marks the store if it reports damage.
    pub(crate) fn read_error(&self, action: &'static str) -> impl Fn(rocksdb::Error) -> Error {
        self.inner.damage.read_error(action)
    }

    pub(crate) fn cache(&self) -> &Cache {
        &self.inner.cache
    }

    pub(crate) fn is_read_only(&self) -> bool {
        self.inner.read_only
    }

    pub(crate) fn is_synced(&self) -> bool {
        self.inner.sync
    }

    pub(crate) fn meta(&self, group: GroupId, meta: Meta) -> Result<Option<Vec<u8>>, Error> {
        let found = self.db().get_cf(family(self.db(), META)?, meta.key(group));
        found.map_err(self.read_error("read the state of a group"))
    }

    /// Writes a batch. All writes to the store pass through here.
    pub(crate) fn write(
        &self,
        action: &'static str,
        batch: WriteBatch,
        sync: bool,
    ) -> Result<(), Error> {
        self.writable()?;
        let _writing = self.inner.writes.begin();
        if self.inner.fail_writes.load(Ordering::SeqCst) {
            return Err(self.stop(action, INJECTED_FAILURE.to_owned()));
        }
        // The sync is separate: during a write with sync, RocksDB blocks all other writers.
        let written = self.db().write_opt(batch, &WriteOptions::default());
        written.map_err(|error| self.stop(action, error.into_string()))?;
        if sync { self.sync(action) } else { Ok(()) }
    }

    /// Syncs the write-ahead log up to the last complete write.
    fn sync(&self, action: &'static str) -> Result<(), Error> {
        if !self.inner.sync {
            return Ok(());
        }
        let began = Instant::now();
        // Before the sync, which need not cover concurrent writes.
        let reached = self.db().latest_sequence_number();
        self.db().flush_wal(true).map_err(|error| self.stop(action, error.into_string()))?;
        self.inner.syncs.fetch_add(1, Ordering::Relaxed);
        self.raise_sync_marker(reached)?;
        self.count_sync_time(began);
        Ok(())
    }

    /// Adds to [`StoreStatistics::syncing`].
    fn count_sync_time(&self, began: Instant) {
        self.inner.sync_micros.fetch_add(began.elapsed().as_micros() as u64, Ordering::Relaxed);
    }

    fn raise_sync_marker(&self, sequence: u64) -> Result<(), Error> {
        let Some(marker) = &self.inner.sync_marker else {
            return Ok(());
        };
        marker.raise(sequence).map_err(|error| {
            let message = format!("{}: {error}", marker.path().display());
            self.stop("write the sync marker", message)
        })
    }

    /// Stops accepting writes after a failure.
    pub(crate) fn stop(&self, action: &'static str, message: String) -> Error {
        // A write returns the error of a compaction that has met damage.
        let error = self.inner.damage.note(Error::Engine { action, message });
        // Only the first failure is kept.
        let _ = self.inner.stopped.set(error.to_string());
        error
    }

    pub(crate) fn writable(&self) -> Result<(), Error> {
        if self.inner.read_only {
            return Err(Error::ReadOnly);
        }
        match self.inner.stopped.get() {
            Some(cause) => Err(Error::Stopped { cause: cause.clone() }),
            None => Ok(()),
        }
    }
}
