//! Changes of many rows at once, for a store whose groups do not run.

use std::mem;
use std::path::Path;

use bytes::Bytes;
use rocksdb::WriteBatch;

use super::Store;
use super::compression::Compressor;
use super::engine::{STATE, family};
use super::place::family_of;
use crate::keys::hex;
use crate::{Error, GroupId, Key, KeyRange, Order};

/// The rows that one write deletes.
const DELETED_ROWS_MAX: usize = 10_000;
/// The size of one write of a load.
const LOADED_BYTES: usize = 1 << 20;

impl Store {
    /// Adds rows to whole sections that have none. The keys must ascend through all pages.
    pub fn load_rows<E: From<Error>>(
        &self,
        pages: impl Iterator<Item = Result<Vec<(Bytes, Bytes)>, E>>,
    ) -> Result<(), E> {
        const ACTION: &str = "load rows";
        self.writable()?;
        let _changing = self.changes().begin_all();
        let mut writes = WriteBatch::default();
        let mut compressor = Compressor::default();
        let mut previous = Bytes::new();
        for page in pages {
            for (key, value) in page? {
                if key <= previous {
                    let message = "the rows to load are not in order";
                    return Err(Error::BadKey { key: hex(&key), message }.into());
                }
                writes.put_cf(family(self.db(), family_of(&key))?, &key, compressor.record(&value));
                if writes.size_in_bytes() >= LOADED_BYTES {
                    self.write(ACTION, mem::take(&mut writes), false)?;
                }
                previous = key;
            }
        }
        Ok(self.write(ACTION, writes, true)?)
    }

    /// Deletes all rows of a range.
    pub fn delete_rows(&self, range: &KeyRange) -> Result<(), Error> {
        if range.from.len() == 2 && range.to.len() == 2 {
            let _changing = self.changes().begin_all();
            return self.delete_sections(range);
        }
        let mut rest = range.clone();
        loop {
            // The group matters only for metadata.
            let mut batch = self.batch(GroupId::Registry);
            for key in self.view().scan_keys(&rest, Order::Ascending, DELETED_ROWS_MAX)? {
                let key = Key::decode(&key)?;
                batch.delete(&key);
                rest = rest.after(&key);
            }
            if batch.is_empty() {
                return Ok(());
            }
            batch.commit()?;
        }
    }

    /// Deletes the records of whole sections.
    pub(crate) fn delete_sections(&self, range: &KeyRange) -> Result<(), Error> {
        let mut deletes = WriteBatch::default();
        for name in STATE {
            deletes.delete_range_cf(family(self.db(), name)?, &range.from, &range.to);
        }
        self.write("delete rows", deletes, false)
    }

    /// Makes an empty directory a copy of this store. The copy shares its tables by hard links.
    pub fn copy_to(&self, data_dir: &Path) -> Result<(), Error> {
        let checkpoint = rocksdb::checkpoint::Checkpoint::new(self.db());
        checkpoint
            .and_then(|copy| copy.create_checkpoint_with_log_size(data_dir.join("db"), 0))
            .map_err(self.read_error("copy the store"))
    }
}
