//! Changes of many rows at once, for a store whose groups do not run.

use std::path::Path;

use bytes::Bytes;
use rocksdb::{IngestExternalFileOptions, SstFileWriter, WriteBatch};

use super::{
    Store,
    engine::{DATA, family, family_options},
};
use crate::{Error, KeyRange};

/// The size at which a load starts a new table.
const TABLE_BYTES: u64 = 64 << 20;

impl Store {
    /// Adds rows as whole tables. The keys must ascend through all pages.
    pub fn load_rows<E: From<Error>>(
        &self,
        pages: impl Iterator<Item = Result<Vec<(Bytes, Bytes)>, E>>,
    ) -> Result<(), E> {
        self.writable()?;
        let _changing = self.changes().begin_all();
        let failed = |error| Error::engine("load rows")(error);
        let (options, path) = (family_options(DATA, self.cache()), self.path().join("load.sst"));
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
            let data = family(self.db(), DATA)?;
            self.db().ingest_external_file_cf_opts(data, &moving, vec![&path]).map_err(failed)?;
        }
        Ok(())
    }

    /// Deletes all rows of a range.
    pub fn delete_rows(&self, range: &KeyRange) -> Result<(), Error> {
        let _changing = self.changes().begin_all();
        let mut deletes = WriteBatch::default();
        deletes.delete_range_cf(family(self.db(), DATA)?, &range.from, &range.to);
        self.write("delete rows", deletes, false)
    }

    /// Makes an empty directory a copy of this store. The copy shares its tables by hard links.
    pub fn copy_to(&self, data_dir: &Path) -> Result<(), Error> {
        let checkpoint = rocksdb::checkpoint::Checkpoint::new(self.db());
        checkpoint
            .and_then(|copy| copy.create_checkpoint_with_log_size(data_dir.join("db"), 0))
            .map_err(Error::engine("copy the store"))
    }
}
