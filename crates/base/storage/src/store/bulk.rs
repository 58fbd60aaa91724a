//! Changes of many rows at once, for a store whose groups do not run.

use std::path::Path;

use bytes::Bytes;
use rocksdb::{IngestExternalFileOptions, SstFileWriter, WriteBatch};

use super::{
    Store,
    engine::{FLAT, STATE, family, family_options},
};
use crate::{Error, GroupId, Key, KeyRange, Order};

/// The size at which a load starts a new table.
const TABLE_BYTES: u64 = 64 << 20;
/// The rows that one write deletes.
const DELETED_ROWS_MAX: usize = 10_000;

impl Store {
    /// Adds rows to sections that have none. The keys must ascend through all pages.
    pub fn load_rows<E: From<Error>>(
        &self,
        pages: impl Iterator<Item = Result<Vec<(Bytes, Bytes)>, E>>,
    ) -> Result<(), E> {
        self.writable()?;
        let _changing = self.changes().begin_all();
        let failed = |error| Error::engine("load rows")(error);
        let (options, path) = (family_options(FLAT, self.cache()), self.path().join("load.sst"));
        let mut moving = IngestExternalFileOptions::default();
        moving.set_move_files(true);
        let mut pages = pages.filter(|page| !page.as_ref().is_ok_and(Vec::is_empty)).peekable();
        while pages.peek().is_some() {
            let mut table = SstFileWriter::create(&options);
            table.open(&path).map_err(failed)?;
            while let Some(page) = pages.next_if(|_| table.file_size() < TABLE_BYTES) {
                for (key, value) in page? {
                    table.put(key, value).map_err(failed)?;
                }
            }
            table.finish().map_err(failed)?;
            let data = family(self.db(), FLAT)?;
            self.db().ingest_external_file_cf_opts(data, &moving, vec![&path]).map_err(failed)?;
        }
        let all = KeyRange::with_prefix(Vec::new());
        self.convert(&all)?;
        Ok(self.delete_flat(&all)?)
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
