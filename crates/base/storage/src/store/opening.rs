//! Opens or creates the RocksDB of a data directory.
//!
//! Opening a database for writing deletes the files that its recovery does not need. So the
//! manifest and the write-ahead log are first compared with their markers.

use std::{fs, path::Path};

use rocksdb::{Cache, ColumnFamilyDescriptor, DB, Options};

use super::directory::fsync;
use super::engine::{self, FAMILIES};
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
    let names = if is_new { FAMILIES.to_vec() } else { format_marker::families(path, &db_path)? };
    let families = names.iter().map(|name| {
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
        if !is_new {
            check_log(path, database, &names, cache)?;
        }
        DB::open_cf_descriptors(database, &db_path, families)
    };
    opened.map_err(|error| engine::open_error(path, error))
}

/// Refuses a write-ahead log that lacks synced writes, by a recovery that changes no file.
fn check_log(path: &Path, database: &Options, names: &[&str], cache: &Cache) -> Result<(), Error> {
    let db_path = path.join("db");
    let recover = |names: &[&str]| {
        let families = engine::families(names, cache);
        match DB::open_cf_descriptors_read_only(database, &db_path, families, false) {
            Ok(db) => wal_sync_marker::check(path, db.latest_sequence_number()),
            // The opening for writing then fails too, names the cause, and deletes nothing.
            Err(_) => Ok(()),
        }
    };
    // With only the empty family, RocksDB counts the writes without storing them, which is fast. It
    // may skip older logs, so only a recovery of all families can refuse the store.
    let Err(lost) = recover(&["default"]).or_else(|_| recover(names)) else { return Ok(()) };

    // The log of a running node grows during the check. This call only takes the lock, and fails.
    let mut locking = Options::default();
    locking.set_error_if_exists(true);
    match DB::open(&locking, &db_path).map_err(|error| engine::open_error(path, error)) {
        Err(locked @ Error::Locked { .. }) => Err(locked),
        _ => Err(lost),
    }
}
