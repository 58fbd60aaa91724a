//! The format marker: a row with the product and the format number of a store.
//!
//! The marker protects directories of other products and of later formats from being changed.

use std::{fs, io, path::Path};

use rocksdb::{DB, Options, WriteBatch};
use serde::{Deserialize, Serialize};

use super::{
    Store,
    engine::{FAMILIES, META, PACKS, STATE, family},
};
use crate::{
    Error,
    codec::{self, Stored},
    keys::FORMAT_MARKER_KEY,
    layout::PROGRESS_KEY,
};

/// The format of keys, records and column families. A change that this program could not read needs
/// the next number.
pub const FORMAT: u32 = 3;
/// The format with packs, but without the compact form. Its records are valid in format 3.
pub(crate) const PLAIN_FORMAT: u32 = 2;
/// The format with a record for each row.
pub(crate) const FLAT_FORMAT: u32 = 1;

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

/// The column families to open. Those of format 2 are not created here, since an earlier program
/// would then reject the store. Rejects a database with unknown ones.
pub(crate) fn families(path: &Path, db_path: &Path) -> Result<Vec<&'static str>, Error> {
    // This also fails for a damaged directory. Opening the database gives a clearer error.
    let found = DB::list_cf(&Options::default(), db_path).unwrap_or_default();
    if let Some(other) = found.iter().find(|name| !FAMILIES.contains(&name.as_str())) {
        return Err(wrong(path, format!("the column family {other}")));
    }
    let is_opened = |name: &&str| !STATE.contains(name) || found.iter().any(|one| one == name);
    Ok(FAMILIES.into_iter().filter(is_opened).collect())
}

/// The format that the marker names. `None` for an empty store without one.
pub(crate) fn check(store: &Store) -> Result<Option<u32>, Error> {
    let found = store.db().get_cf(family(store.db(), META)?, FORMAT_MARKER_KEY);
    let Some(bytes) = found.map_err(store.read_error("read the format marker"))? else {
        if store.is_read_only() || !is_empty(store)? {
            return Err(wrong(store.path(), "no format marker".to_owned()));
        }
        return Ok(None);
    };
    let row: FormatMarker = codec::decode(&bytes)?;
    match (row.product.as_str(), row.format) {
        (PRODUCT, FLAT_FORMAT..=FORMAT) => Ok(Some(row.format)),
        (product, format) => Err(wrong(store.path(), format!("{product} format {format}"))),
    }
}

/// Writes the marker of this program's format, which ends a conversion. It is on disk when this
/// returns.
pub(crate) fn write(store: &Store) -> Result<(), Error> {
    let mut batch = WriteBatch::default();
    if store.conversion_progress()?.is_some() {
        batch.delete_cf(family(store.db(), PACKS)?, PROGRESS_KEY);
    }
    batch.put_cf(
        family(store.db(), META)?,
        FORMAT_MARKER_KEY,
        codec::encode(&FormatMarker::ours()),
    );
    store.write("write the format marker", batch, true)
}

fn is_empty(store: &Store) -> Result<bool, Error> {
    for name in store.families() {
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
