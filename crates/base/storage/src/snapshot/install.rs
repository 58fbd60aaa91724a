//! Replaces the state of a group by a snapshot.
//!
//! ```text
//! verify → write marker (synced) → delete rows → ingest files
//!        → write applied position and membership, delete marker (synced)
//! ```
//!
//! - Once the marker is on disk, the steps after it can be repeated from the files any number of
//!   times.
//! - A failure after the marker stops the store, because the rows are then a mix of old and new
//!   state until the install is repeated.
//! - The rows of the group cannot be read from before the deletion until the last step.
//! - The last step also records the position as the start of the group's local feed: the node has
//!   not applied the entries up to it one by one.

use std::fs;
use std::path::{Path, PathBuf};

use rocksdb::{IngestExternalFileOptions, WriteBatch};
use serde::{Deserialize, Serialize};

use super::SnapshotFiles;
use crate::{
    Error, GroupId, InstallStep, Store,
    codec::{self, Stored},
    keys::Meta,
    store::directory::remove_dir,
    store::engine::{META, Order, STATE, family, for_each},
};

/// The marker of an install: the name of the snapshot in the group's directory.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct InstallRow {
    pub(crate) name: String,
}

impl Stored for InstallRow {
    const NAME: &'static str = "InstallRow";
    const VERSION: u8 = 1;
}

impl Store {
    /// Replaces the rows, the applied position and the membership of a group by those of a
    /// snapshot.
    ///
    /// This store must have received the files, so that its next start can repeat an install that
    /// a crash interrupts. The caller must not write to the group during the install, and never to
    /// the files: they become tables.
    pub fn install(&self, snapshot: &SnapshotFiles) -> Result<(), Error> {
        self.install_until(snapshot, InstallStep::Done)
    }

    /// Repeats installs that a crash interrupted.
    pub(crate) fn redo_installs(&self) -> Result<(), Error> {
        for (group, row) in self.installs()? {
            let dir = self.snapshot_dir(group, &row.name);
            tracing::warn!(%group, snapshot = row.name, "repeating the install of a snapshot, which a crash interrupted");
            let snapshot = SnapshotFiles::open(&dir)?;
            snapshot.verify()?;
            self.replace_rows(&snapshot, InstallStep::Done)?;
        }
        Ok(())
    }

    fn install_until(&self, snapshot: &SnapshotFiles, last: InstallStep) -> Result<(), Error> {
        self.writable()?;
        snapshot.verify()?;
        let name = snapshot.name_in(self)?.to_owned();
        let key = Meta::Installing.key(snapshot.manifest().group);
        let mut marker = WriteBatch::default();
        marker.put_cf(family(self.db(), META)?, key, codec::encode(&InstallRow { name }));
        self.write("mark the install of a snapshot", marker, true)?;
        self.replacements().reached(InstallStep::Marked);
        if last == InstallStep::Marked {
            return Ok(());
        }
        self.replace_rows(snapshot, last)
    }

    /// Runs the steps after the marker.
    fn replace_rows(&self, snapshot: &SnapshotFiles, last: InstallStep) -> Result<(), Error> {
        let manifest = snapshot.manifest();
        let _changing = self.changes().begin_all();
        self.replacements().begin(manifest.group, &manifest.slot_map);
        for range in manifest.slot_map.ranges(manifest.group) {
            self.delete_sections(&range)?;
        }
        self.replacements().reached(InstallStep::Deleted);
        if last == InstallStep::Deleted {
            return Ok(());
        }
        self.ingest_files(snapshot)
            .map_err(|error| self.stop("install a snapshot", error.to_string()))?;
        self.replacements().reached(InstallStep::Ingested);
        if last == InstallStep::Ingested {
            return Ok(());
        }
        self.finish_install(snapshot)?;
        self.replacements().end(manifest.group);
        self.replacements().reached(InstallStep::Done);
        Ok(())
    }

    /// Adds the files to their column families.
    fn ingest_files(&self, snapshot: &SnapshotFiles) -> Result<(), Error> {
        let manifest = snapshot.manifest();
        // RocksDB takes hard links. The files keep their own names, under which they are needed
        // again if a crash comes before the last step.
        let links = snapshot.dir().join("links");
        remove_dir(&links)?;
        fs::create_dir(&links).map_err(Error::io("create", &links))?;
        let mut options = IngestExternalFileOptions::default();
        options.set_move_files(true);
        for name in STATE {
            let files = manifest.files.iter().filter(|file| file.name.starts_with(name));
            let paths = files.map(|file| link(snapshot.dir(), &links, &file.name));
            let paths = paths.collect::<Result<Vec<_>, _>>()?;
            if paths.is_empty() {
                continue;
            }
            self.db()
                .ingest_external_file_cf_opts(family(self.db(), name)?, &options, paths)
                .map_err(Error::engine("ingest its files"))?;
        }
        remove_dir(&links)
    }

    fn finish_install(&self, snapshot: &SnapshotFiles) -> Result<(), Error> {
        let (meta, manifest) = (family(self.db(), META)?, snapshot.manifest());
        let mut writes = WriteBatch::default();
        for (fact, row) in [
            (Meta::Applied, &manifest.applied),
            (Meta::Installed, &manifest.applied),
            (Meta::Membership, &manifest.membership),
        ] {
            match row {
                Some(row) => writes.put_cf(meta, fact.key(manifest.group), row),
                None => writes.delete_cf(meta, fact.key(manifest.group)),
            }
        }
        writes.delete_cf(meta, Meta::Installing.key(manifest.group));
        self.write("finish the install of a snapshot", writes, true)
    }

    /// The markers of unfinished installs.
    fn installs(&self) -> Result<Vec<(GroupId, InstallRow)>, Error> {
        let mut found = Vec::new();
        let rows = self.db().raw_iterator_cf(family(self.db(), META)?);
        for_each(rows, Order::Ascending, self.read_error("read a range"), |key, value| {
            if let Ok((group, Meta::Installing)) = Meta::parse(key) {
                found.push((group, value.to_vec()));
            }
            std::ops::ControlFlow::Continue(())
        })?;
        found.into_iter().map(|(group, row)| Ok((group, codec::decode(&row)?))).collect()
    }
}

/// Gives a file a name in another directory. A file system without hard links gets a copy.
fn link(from: &Path, to: &Path, name: &str) -> Result<PathBuf, Error> {
    let (from, to) = (from.join(name), to.join(name));
    let linked = fs::hard_link(&from, &to).or_else(|_| fs::copy(&from, &to).map(drop));
    linked.map_err(Error::io("link", &from))?;
    Ok(to)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

    use super::InstallStep::{Deleted, Done, Ingested, Marked};
    use super::*;
    use crate::{Key, KeyRange, Order, Read, SlotMap, StateMeta, StoreOptions, row::FeedPosition};

    const GROUP: GroupId = GroupId::Anchors(0);

    fn apply(store: &Store, indexes: std::ops::RangeInclusive<u64>) {
        let mut batch = store.batch(GROUP);
        for index in indexes {
            batch
                .put(&Key::Outbox { group: GROUP, index, seq: 0 }, &FeedPosition { index, seq: 0 });
            batch.put_meta(StateMeta::Applied, index.to_be_bytes());
        }
        batch.commit().unwrap();
    }

    fn state(store: &Store) -> (Vec<u64>, Option<Vec<u8>>) {
        let rows = store
            .view()
            .scan::<FeedPosition>(&KeyRange::outbox(GROUP), Order::Ascending, 1000)
            .unwrap();
        let indexes = rows.into_iter().map(|(_, row)| row.index).collect();
        (indexes, store.state_meta(GROUP, StateMeta::Applied).unwrap())
    }

    #[test]
    fn an_install_that_is_cut_short_after_any_step_is_done_again_at_the_next_start() {
        let source_dir = tempfile::tempdir().unwrap();
        let source = Store::open(&StoreOptions::new(source_dir.path())).unwrap();
        apply(&source, 10..=30);
        let map = SlotMap::new(1);

        for last in [Marked, Deleted, Ingested, Done] {
            let dir = tempfile::tempdir().unwrap();
            let options = StoreOptions::new(dir.path());
            let store = Store::open(&options).unwrap();
            apply(&store, 1..=12);
            let snapshot = store.receive_from(&source, GROUP, &map).unwrap();
            store.install_until(&snapshot, last).unwrap();
            assert_eq!(store.installs().unwrap().len(), usize::from(last != Done), "{last:?}");
            drop(store);

            let store = Store::open(&options).unwrap();
            assert_eq!(state(&store), state(&source), "{last:?}");
            assert_eq!(store.installs().unwrap(), [], "{last:?}");
            // The group can be written to, and can take another snapshot.
            apply(&store, 31..=32);
            store.copy_group(&source, GROUP, &map).unwrap();
            assert_eq!(state(&store), state(&source), "{last:?}");
        }
    }

    #[test]
    fn a_group_cannot_be_read_while_its_rows_are_replaced() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(&StoreOptions::new(dir.path())).unwrap();
        apply(&store, 1..=3);
        let snapshot = store.receive_from(&store, GROUP, &SlotMap::new(2)).unwrap();
        apply(&store, 4..=5);

        let (reached, steps) = std::sync::mpsc::channel();
        let (proceed, held) = std::sync::mpsc::sync_channel(0);
        let held = parking_lot::Mutex::new(held);
        store.on_install_step(move |step| {
            reached.send(step).unwrap();
            held.lock().recv().unwrap();
        });
        let before = store.view();
        let changes = |view: &crate::View<'_>, group| {
            view.scan::<FeedPosition>(&KeyRange::outbox(group), Order::Ascending, 9)
                .map(|rows| rows.len())
        };
        std::thread::scope(|scope| {
            let installed = scope.spawn(|| store.install(&snapshot));
            for step in steps.iter().take(4) {
                let now = store.view();
                let is_partial = matches!(step, InstallStep::Deleted | InstallStep::Ingested);
                match changes(&now, GROUP) {
                    Err(Error::Replacing { group: GROUP }) if is_partial => {}
                    Ok(5) if step == InstallStep::Marked => {}
                    Ok(3) if step == InstallStep::Done => {}
                    other => panic!("{step:?}: {other:?}"),
                }
                let row = Key::Outbox { group: GROUP, index: 1, seq: 0 };
                assert_eq!(now.contains(&row).is_err(), is_partial, "{step:?}");
                let rows = now.multi_contains(&vec![row; 5]);
                assert_eq!(rows.is_err(), is_partial, "{step:?}");
                assert_eq!(changes(&now, GroupId::Anchors(1)).unwrap(), 0, "another group");
                assert_eq!(changes(&before, GROUP).unwrap(), 5, "a view from before");
                proceed.send(()).unwrap();
            }
            installed.join().unwrap().unwrap();
        });
    }

    #[test]
    fn a_failure_after_the_marker_stops_the_store() {
        let dir = tempfile::tempdir().unwrap();
        let options = StoreOptions::new(dir.path());
        let store = Store::open(&options).unwrap();
        apply(&store, 1..=3);
        let snapshot = store.receive_from(&store, GROUP, &SlotMap::new(1)).unwrap();
        store.fail_writes(true);
        assert!(store.install(&snapshot).is_err());
        assert!(matches!(store.install(&snapshot), Err(Error::Stopped { .. })));
    }
}
