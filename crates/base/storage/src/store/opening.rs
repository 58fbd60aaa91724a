//! Opens or creates the RocksDB of a data directory.

use std::fs;

use rocksdb::{Cache, ColumnFamilyDescriptor, DB, Options};

use super::directory::fsync;
use super::engine::{self, FAMILIES};
use super::torn_manifest::{self, TornManifest};
use super::{StoreOptions, format_marker};
use crate::Error;

/// Opens the database, also after a power failure has torn its manifest.
pub(super) fn recover_db(
    options: &StoreOptions,
    database: &Options,
    cache: &Cache,
    compacts: bool,
) -> Result<DB, Error> {
    torn_manifest::check_end(&options.path, &options.path.join("db"))?;
    let open = || open_db(options, database, cache, compacts);
    open().or_else(|error| match TornManifest::behind(&error, &options.path.join("db")) {
        Some(torn) if options.read_only => Err(torn.into_error()),
        Some(torn) => torn.recover(open),
        None => Err(error),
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
        DB::open_cf_descriptors(database, &db_path, families)
    };
    opened.map_err(|error| engine::open_error(path, error))
}
