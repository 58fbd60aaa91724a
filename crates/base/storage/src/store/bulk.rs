//! Changes of many rows at once, for a store whose groups do not run.

use std::path::Path;

use rocksdb::WriteBatch;

use super::Store;
use super::engine::{STATE, family};
use crate::{Error, GroupId, Key, KeyRange, Order};

/// The rows that one write deletes.
const DELETED_ROWS_MAX: usize = 10_000;

impl Store {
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
