//! The use of RocksDB: column families, options and range reads.
//!
//! - All column families share one write-ahead log. State can be written without a sync, because
//!   the log entries that caused it come earlier in it, and recovery keeps a prefix.
//! - The options affect speed and size only. They can change without a migration.
//! - `track_and_verify_wals_in_manifest` must stay off: with it, RocksDB 11.8 crashes when a copy
//!   of a store is opened read-only.

use std::{ops::ControlFlow, path::Path, sync::Once};

use acquaint_priority::Priority;
use rocksdb::{
    BlockBasedIndexType, BlockBasedOptions, Cache, ColumnFamilyDescriptor, DB, DBCompressionType,
    DBRawIterator, DBRecoveryMode, DataBlockIndexType, Env, LogLevel, Options, ReadOptions,
    SliceTransform,
};

use crate::{Error, KeyRange};

/// The heads and the vertices, which messages write again and again.
pub(crate) const CURRENT: &str = "current";
/// The rows that are written once.
pub(crate) const HISTORY: &str = "history";
/// The other rows.
pub(crate) const ROWS: &str = "rows";
/// The Raft logs.
pub(crate) const LOG: &str = "log";
/// The metadata of each group.
pub(crate) const META: &str = "meta";
/// All column families, including RocksDB's own, which stays empty.
pub(crate) const FAMILIES: [&str; 6] = ["default", LOG, META, CURRENT, HISTORY, ROWS];
/// The column families with the state of the groups.
pub(crate) const STATE: [&str; 3] = [CURRENT, HISTORY, ROWS];

/// The length of the key prefix in the bloom filters. It covers slot, kind, workspace and anchor in
/// rows of an anchor; in identity graph rows it covers section, kind, workspace, epoch, table and
/// the first 11 bytes of the vertex.
pub(crate) const PREFIX_BYTES: usize = 23;
/// The size of a write buffer's bloom filter, as a share of the buffer. The filter lets reads skip
/// the buffer.
const WRITE_BUFFER_BLOOM: f64 = 0.02;
/// The bloom filter bits per key. About one in a hundred reads of a missing key touches a block.
const BLOOM_BITS: f64 = 10.0;
/// The block size: point reads of small rows need small blocks, compression needs large ones.
const BLOCK_BYTES: usize = 8 << 10;
/// The block size of heads and vertices. A lookup decompresses a block for each uncached one.
const CURRENT_BLOCK_BYTES: usize = 4 << 10;
/// The total size of all write buffers.
const WRITE_BUFFERS_BYTES: usize = 256 << 20;
/// The maximum size of the write-ahead log, which recovery has to read.
const WAL_BYTES_MAX: u64 = 512 << 20;
/// The maximum number of RocksDB's own message files.
const INFO_LOGS_MAX: usize = 4;
/// The number of threads for flushes and compactions.
const BACKGROUND_JOBS_MAX: i32 = 4;

/// The options of the database.
pub(crate) fn database_options() -> Options {
    static THREADS: Once = Once::new();
    THREADS.call_once(start_threads);
    let mut options = Options::default();
    options.create_if_missing(true);
    options.create_missing_column_families(true);
    options.set_paranoid_checks(true);
    // After a power failure, recovery keeps the intact prefix of the log. The sync marker detects a
    // prefix that lacks synced writes.
    options.set_wal_recovery_mode(DBRecoveryMode::PointInTime);
    options.set_max_background_jobs(BACKGROUND_JOBS_MAX);
    options.set_db_write_buffer_size(WRITE_BUFFERS_BYTES);
    options.set_max_total_wal_size(WAL_BYTES_MAX);
    options.set_bytes_per_sync(1 << 20);
    options.set_keep_log_file_num(INFO_LOGS_MAX);
    options.set_log_level(LogLevel::Warn);
    options
}

/// Starts the threads for flushes and compactions, which all databases of the process share.
/// RocksDB would start them with the priority of the first caller, or with the lowest of all.
fn start_threads() {
    Priority::Background.run(|| {
        // Without these threads, RocksDB starts its own.
        let Ok(mut environment) = Env::new() else { return };
        // It divides the jobs in the same way.
        let flushes = BACKGROUND_JOBS_MAX / 4;
        environment.set_high_priority_background_threads(flushes);
        environment.set_low_priority_background_threads(BACKGROUND_JOBS_MAX - flushes);
    });
}

/// The column families with their options.
pub(crate) fn families(names: &[&str], cache: &Cache) -> Vec<ColumnFamilyDescriptor> {
    names
        .iter()
        .map(|name| ColumnFamilyDescriptor::new(*name, family_options(name, cache)))
        .collect()
}

/// The options of tables whose indexes and filters share a cache with their rows.
pub(crate) fn table_options(cache: &Cache) -> BlockBasedOptions {
    let mut table = BlockBasedOptions::default();
    table.set_block_cache(cache);
    table.set_block_size(BLOCK_BYTES);
    table.set_cache_index_and_filter_blocks(true);
    table.set_cache_index_and_filter_blocks_with_high_priority(true);
    table.set_pin_l0_filter_and_index_blocks_in_cache(true);
    // Indexes and filters are partitioned. A small cache then holds the parts in use, instead of
    // loading a whole index for one row and evicting other data.
    table.set_index_type(BlockBasedIndexType::TwoLevelIndexSearch);
    table.set_partition_filters(true);
    table.set_metadata_block_size(BLOCK_BYTES);
    table.set_pin_top_level_index_and_filter(true);
    table
}

/// The options of a column family, and of files to be ingested into it.
pub(crate) fn family_options(name: &str, cache: &Cache) -> Options {
    let mut table = table_options(cache);
    let mut options = Options::default();
    // LZ4 also at the last level: see `docs/internals/write-path.md`.
    // An entry of a log is large, so its own compression leaves no repetitions.
    options.set_compression_type(if name == LOG {
        DBCompressionType::None
    } else {
        DBCompressionType::Lz4
    });
    match name {
        CURRENT | HISTORY | ROWS => {
            table.set_bloom_filter(BLOOM_BITS, false);
            // Point reads find a row within a block by hash instead of binary search.
            table.set_data_block_index_type(DataBlockIndexType::BinaryAndHash);
            // Most rows that a write looks up do not exist yet. The filter is cheaper than
            // searching a full write buffer.
            options.set_memtable_prefix_bloom_ratio(WRITE_BUFFER_BLOOM);
            options.set_memtable_whole_key_filtering(true);
            options.set_write_buffer_size(if name == ROWS { 32 << 20 } else { 64 << 20 });
            match name {
                CURRENT => table.set_block_size(CURRENT_BLOCK_BYTES),
                _ => {
                    options.set_prefix_extractor(SliceTransform::create_fixed_prefix(PREFIX_BYTES))
                }
            }
        }
        // Entries are read in ranges and soon deleted, so filters do not pay.
        LOG => options.set_write_buffer_size(64 << 20),
        _ => options.set_write_buffer_size(1 << 20),
    }
    options.set_level_compaction_dynamic_level_bytes(true);
    options.set_block_based_table_factory(&table);
    options
}

/// Converts an error of opening the database to one that tells the user what to do.
pub(crate) fn open_error(path: &Path, error: rocksdb::Error) -> Error {
    let (path, message) = (path.to_owned(), error.clone().into_string());
    if message.contains("LOCK")
        && (message.contains("While lock file") || message.contains("lock hold by"))
    {
        return Error::Locked { path };
    }
    match error.kind() {
        rocksdb::ErrorKind::Corruption => Error::Corrupt { path, message },
        // The manifest names a missing file.
        rocksdb::ErrorKind::IOError if message.contains("No such file") => {
            Error::Corrupt { path, message }
        }
        _ => Error::Engine { action: "open the store", message },
    }
}

/// The order in which a range is read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Order {
    /// From the smallest key to the greatest.
    Ascending,
    /// From the greatest key to the smallest.
    Descending,
}

/// Read options for a range.
pub(crate) fn range_options(mut options: ReadOptions, range: &KeyRange) -> ReadOptions {
    options.set_iterate_lower_bound(range.from.clone());
    options.set_iterate_upper_bound(range.to.clone());
    options.set_total_order_seek(true);
    options
}

/// Read options for a range of rows in this order. If all keys of the range share their first
/// [`PREFIX_BYTES`] bytes, bloom filters skip files and write buffers without matching rows.
pub(crate) fn row_range_options(range: &KeyRange, order: Order) -> ReadOptions {
    let mut options = range_options(ReadOptions::default(), range);
    // The filters are queried with the prefix of the bound at which the read starts.
    let has_one_prefix = match order {
        Order::Ascending => range.is_within(PREFIX_BYTES),
        Order::Descending => range.ends_within(PREFIX_BYTES),
    };
    if has_one_prefix {
        options.set_total_order_seek(false);
        options.set_prefix_same_as_start(true);
    }
    options
}

/// Calls `row` with each key and value of an iterator with [`range_options`], until it breaks.
pub(crate) fn for_each(
    mut rows: DBRawIterator<'_>,
    order: Order,
    failed: impl FnOnce(rocksdb::Error) -> Error,
    mut row: impl FnMut(&[u8], &[u8]) -> ControlFlow<()>,
) -> Result<(), Error> {
    match order {
        Order::Ascending => rows.seek_to_first(),
        Order::Descending => rows.seek_to_last(),
    }
    while let Some((key, value)) = rows.item() {
        if row(key, value).is_break() {
            break;
        }
        match order {
            Order::Ascending => rows.next(),
            Order::Descending => rows.prev(),
        }
    }
    // An iterator with an error looks like one at its end.
    rows.status().map_err(failed)
}

/// The handle of a column family.
pub(crate) fn family<'a>(
    db: &'a DB,
    name: &'static str,
) -> Result<&'a rocksdb::ColumnFamily, Error> {
    let missing =
        || Error::Engine { action: "find a column family", message: format!("{name} is not open") };
    db.cf_handle(name).ok_or_else(missing)
}
