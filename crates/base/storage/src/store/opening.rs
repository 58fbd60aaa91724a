//! Opens or creates the RocksDB of a data directory.
//!
//! Opening a database for writing deletes the files that its recovery does not need. So the
//! manifest and the write-ahead log are first compared with their markers, and the format is
//! checked, by a recovery that changes no file.

use std::fs;

use rocksdb::{Cache, ColumnFamilyDescriptor, DB, Options};

use super::directory::fsync;
use super::engine::{self, FAMILIES, META};
use super::manifest_marker::CheckedManifest;
use super::torn_manifest::TornManifest;
use super::wal_sync_marker;
use super::{StoreOptions, format_marker};
use crate::Error;

/// Opens the database, also after a power failure has torn its manifest.
pub(super) fn recover_db(
    options: &StoreOptions,
    database: &Options,
    cache: &Cache,
    compacts: bool,
) -> Result<DB, Error> {
    let db_path = options.path.join("db");
    let manifest = CheckedManifest::read(&options.path, &db_path)?;
    let open = || open_db(options, database, cache, compacts);
    open().or_else(|error| {
        match manifest.and_then(|manifest| TornManifest::behind(&error, &db_path, manifest)) {
            Some(torn) if options.read_only => Err(torn.into_error()),
            Some(torn) => torn.recover(open),
            None => Err(error),
        }
    })
}

fn open_db(
    options: &StoreOptions,
    database: &Options,
    cache: &Cache,
    compacts: bool,
) -> Result<DB, Error> {
    let (path, db_path) = (&options.path, options.path.join("db"));
    let is_new = format_marker::is_new(path, &db_path)?;
    if !is_new {
        check_unchanged(options, database, cache)?;
    }
    let families = FAMILIES.iter().map(|name| {
        let mut options = engine::family_options(name, cache);
        // See `Store::set_compactions`.
        options.set_disable_auto_compactions(!compacts);
        ColumnFamilyDescriptor::new(*name, options)
    });
    let opened = if options.read_only {
        if is_new {
            return Err(Error::NoStore { path: path.clone() });
        }
        DB::open_cf_descriptors_read_only(database, &db_path, families, false)
    } else {
        if is_new {
            fs::create_dir_all(&db_path).map_err(Error::io("create", &db_path))?;
        }
        if is_new && options.sync {
            // RocksDB syncs its own directory. The directories above it are new too.
            db_path.ancestors().skip(1).take(2).filter(|dir| dir.exists()).try_for_each(fsync)?;
        }
        DB::open_cf_descriptors(database, &db_path, families)
    };
    opened.map_err(|error| engine::open_error(path, error))
}

/// Refuses a database of another format. For a writer, also refuses a write-ahead log that lacks
/// synced writes.
fn check_unchanged(options: &StoreOptions, database: &Options, cache: &Cache) -> Result<(), Error> {
    let path = &options.path;
    let db_path = path.join("db");
    // After a failure, the real opening fails too, names the cause, and deletes nothing.
    let recover = |names: &[&str]| {
        let families = engine::families(names, cache);
        DB::open_cf_descriptors_read_only(database, &db_path, families, false).ok()
    };
    // RocksDB counts the writes to the other families without storing them, which is fast.
    let metadata = recover(&["default", META]);
    if let Some(db) = &metadata {
        format_marker::check(path, db)?;
    }
    format_marker::check_families(path, &db_path)?;
    if options.read_only {
        return Ok(());
    }
    let check_log = |recovered: Option<DB>| {
        recovered.map_or(Ok(()), |db| wal_sync_marker::check(path, db.latest_sequence_number()))
    };
    // The fast recovery may skip older logs, so only that of all families can refuse the store.
    let Err(lost) = check_log(metadata).or_else(|_| check_log(recover(&FAMILIES))) else {
        return Ok(());
    };

    // The log of a running node grows during the check. This call only takes the lock, and fails.
    let mut locking = Options::default();
    locking.set_error_if_exists(true);
    match DB::open(&locking, &db_path).map_err(|error| engine::open_error(path, error)) {
        Err(locked @ Error::Locked { .. }) => Err(locked),
        _ => Err(lost),
    }
}
