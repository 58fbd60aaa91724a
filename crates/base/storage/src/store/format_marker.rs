//! The format marker: a row with the product and the format number of a store.
//!
//! The marker protects directories of other products and of other formats from being changed.

use std::{fs, io, path::Path};

use rocksdb::{DB, Options, WriteBatch};
use serde::{Deserialize, Serialize};

use super::{
    Store,
    engine::{FAMILIES, META, family, open_error},
};
use crate::{
    Error,
    codec::{self, Stored},
    keys::FORMAT_MARKER_KEY,
};

/// The format of keys, records and column families. A change that this program could not read needs
/// the next number.
pub const FORMAT: u32 = 4;

/// The product name in the marker.
const PRODUCT: &str = "acquaint";

/// The content of the marker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct FormatMarker {
    pub(crate) product: String,
    pub(crate) format: u32,
}

impl Stored for FormatMarker {
    const NAME: &'static str = "FormatMarker";
    const VERSION: u8 = 1;
}

impl FormatMarker {
    pub(crate) fn ours() -> Self {
        Self { product: PRODUCT.to_owned(), format: FORMAT }
    }
}

/// Whether the directory has no database yet. A database without its `CURRENT` file is damaged and
/// not new: RocksDB would create an empty database in its place and delete the tables.
pub(crate) fn is_new(path: &Path, db_path: &Path) -> Result<bool, Error> {
    if db_path.join("CURRENT").exists() {
        return Ok(false);
    }
    let entries = match fs::read_dir(db_path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(true),
        entries => entries.map_err(Error::io("list", db_path))?,
    };
    for entry in entries {
        let file = entry.map_err(Error::io("list", db_path))?.path();
        if file.extension().is_some_and(|extension| extension == "sst" || extension == "log") {
            let message = "the file CURRENT is missing".to_owned();
            return Err(Error::Corrupt { path: path.to_owned(), message });
        }
    }
    Ok(true)
}

/// Rejects a database with the marker of another product or format. Returns whether it has a
/// marker. The column family of the metadata must be open.
pub(super) fn check(path: &Path, db: &DB) -> Result<bool, Error> {
    let found = db.get_cf(family(db, META)?, FORMAT_MARKER_KEY);
    let Some(bytes) = found.map_err(|error| open_error(path, error))? else { return Ok(false) };
    let marker: FormatMarker = codec::decode(&bytes)?;
    if marker != FormatMarker::ours() {
        return Err(wrong(path, format!("{} format {}", marker.product, marker.format)));
    }
    Ok(true)
}

/// Rejects a database with an unknown column family.
pub(super) fn check_families(path: &Path, db_path: &Path) -> Result<(), Error> {
    // This also fails for a damaged directory. Opening the database gives a clearer error.
    let found = DB::list_cf(&Options::default(), db_path).unwrap_or_default();
    match found.iter().find(|name| !FAMILIES.contains(&name.as_str())) {
        Some(other) => Err(wrong(path, format!("the column family {other}"))),
        None => Ok(()),
    }
}

/// Gives an empty store its marker, which is on disk when this returns. Any other store must have
/// it already.
pub(super) fn ensure(store: &Store) -> Result<(), Error> {
    if check(store.path(), store.db())? {
        return Ok(());
    }
    if store.is_read_only() || !is_empty(store)? {
        return Err(wrong(store.path(), "no format marker".to_owned()));
    }
    let mut batch = WriteBatch::default();
    let marker = codec::encode(&FormatMarker::ours());
    batch.put_cf(family(store.db(), META)?, FORMAT_MARKER_KEY, marker);
    store.write("write the format marker", batch, true)
}

fn is_empty(store: &Store) -> Result<bool, Error> {
    for name in FAMILIES {
        let mut rows = store.db().raw_iterator_cf(family(store.db(), name)?);
        rows.seek_to_first();
        rows.status().map_err(store.read_error("read the store"))?;
        if rows.valid() {
            return Ok(false);
        }
    }
    Ok(true)
}

fn wrong(path: &Path, found: String) -> Error {
    let ours = FormatMarker::ours();
    Error::WrongFormat {
        path: path.to_owned(),
        found,
        expected: format!("{} format {}", ours.product, ours.format),
    }
}
