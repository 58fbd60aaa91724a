//! Checkpoints of the store, from which groups are exported.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::Arc,
};

use rocksdb::{Cache, DB, Options, ReadOptions, SstFileWriter};

use super::{
    Manifest, SnapshotFile, SnapshotFiles,
    files::{FILE_BYTES, checksum, write_dir},
};
use crate::{
    Error, GroupId, KeyRange, SlotMap, Store,
    keys::Meta,
    store::{
        damage::Damage,
        directory::remove_dir,
        engine::{self, FAMILIES, META, STATE, family, range_options},
        open_databases::OpenDatabase,
    },
};

/// The files that a checkpoint keeps open: the minimum of RocksDB. It is read in the order of keys.
const OPEN_FILES_MAX: i32 = 20;

/// The whole store at one time, as hard links that are removed on drop. Several groups can be
/// exported from one checkpoint.
pub struct Checkpoint {
    db: DB,
    dir: PathBuf,
    cache: Cache,
    sync: bool,
    /// The mark of the store, whose tables these are.
    damage: Arc<Damage>,
    /// The last field, so that it is dropped last.
    _open: OpenDatabase,
}

impl Checkpoint {
    /// Writes the rows of a group to the directory `dir`. The directory appears only when it is
    /// complete and synced.
    ///
    /// If `dir` already has an intact snapshot of the same state, it is reused.
    pub fn export(
        &self,
        group: GroupId,
        map: &SlotMap,
        dir: &Path,
    ) -> Result<SnapshotFiles, Error> {
        let mut manifest = Manifest {
            group,
            slot_map: *map,
            applied: self.meta(group, Meta::Applied)?,
            membership: self.meta(group, Meta::Membership)?,
            files: Vec::new(),
        };
        if let Ok(there) = SnapshotFiles::open(dir)
            && manifest.is_of_the_state_of(there.manifest())
            && there.verify().is_ok()
        {
            return Ok(there);
        }
        write_dir(dir, self.sync, |unfinished| {
            for range in map.ranges(group) {
                for name in STATE {
                    self.export_range(name, &range, unfinished, &mut manifest.files)?;
                }
            }
            Ok(manifest)
        })
    }

    fn meta(&self, group: GroupId, meta: Meta) -> Result<Option<Vec<u8>>, Error> {
        let found = self.db.get_cf(family(&self.db, META)?, meta.key(group));
        found.map_err(self.damage.read_error("read the state of a group"))
    }

    /// Writes the records of a column family in whole sections to files of limited size.
    fn export_range(
        &self,
        family_name: &'static str,
        range: &KeyRange,
        dir: &Path,
        files: &mut Vec<SnapshotFile>,
    ) -> Result<(), Error> {
        let mut options = range_options(ReadOptions::default(), range);
        options.fill_cache(false);
        let mut rows = self.db.raw_iterator_cf_opt(family(&self.db, family_name)?, options);
        rows.seek_to_first();
        let file_options = engine::family_options(family_name, &self.cache);
        while rows.valid() {
            let name = format!("{family_name}-{:06}.sst", files.len());
            files.push(export_file(&mut rows, &file_options, dir, name)?);
        }
        // An iterator with an error looks like one at its end.
        rows.status().map_err(self.damage.read_error("read a checkpoint"))
    }
}

/// Writes rows to one file until it reaches the size limit.
fn export_file(
    rows: &mut rocksdb::DBRawIterator<'_>,
    options: &Options,
    dir: &Path,
    name: String,
) -> Result<SnapshotFile, Error> {
    let path = dir.join(&name);
    let failed = |error| Error::engine("write a snapshot")(error);
    let mut writer = SstFileWriter::create(options);
    writer.open(&path).map_err(failed)?;
    let mut count = 0;
    while let Some((key, value)) = rows.item() {
        writer.put(key, value).map_err(failed)?;
        count += 1;
        rows.next();
        if writer.file_size() >= FILE_BYTES {
            break;
        }
    }
    writer.finish().map_err(failed)?;
    let (bytes, crc32) = checksum(&path)?;
    Ok(SnapshotFile { name, bytes, crc32, rows: count })
}

/// Removes the hard links.
impl Drop for Checkpoint {
    fn drop(&mut self) {
        if let Err(error) = remove_dir(&self.dir) {
            tracing::warn!(%error, "cannot remove a checkpoint before the next start");
        }
    }
}

impl Store {
    /// Makes a checkpoint of the current state. This flushes memory to tables and creates hard
    /// links.
    pub fn checkpoint(&self) -> Result<Checkpoint, Error> {
        self.writable()?;
        let parent = self.path().join("checkpoints");
        fs::create_dir_all(&parent).map_err(Error::io("create", &parent))?;
        let dir = parent.join(self.next_checkpoint().to_string());
        let made = rocksdb::checkpoint::Checkpoint::new(self.db());
        // With a log size of 0, RocksDB flushes memory first, so that the tables contain
        // everything.
        made.and_then(|checkpoint| checkpoint.create_checkpoint_with_log_size(&dir, 0))
            .map_err(self.read_error("make a checkpoint"))?;
        let open = OpenDatabase::count();
        let cache = self.cache().clone();
        let mut options = Options::default();
        options.set_max_open_files(OPEN_FILES_MAX);
        // Each shard would keep a file open.
        options.set_table_cache_num_shard_bits(0);
        let db = DB::open_cf_descriptors_read_only(
            &options,
            &dir,
            engine::families(&FAMILIES, &cache),
            false,
        )
        .map_err(self.read_error("open a checkpoint"))?;
        let damage = Arc::clone(self.damage_mark());
        Ok(Checkpoint { db, dir, cache, sync: self.is_synced(), damage, _open: open })
    }
}
