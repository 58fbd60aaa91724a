//! Flipped bits in tables: whatever meets them marks the store, and the mark stays.

use std::fs;
use std::ops::ControlFlow;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use acquaint_storage::{
    DerivedStore, Error, Family, FileScrub, GroupId, Key, LogBatch, OutgoingStream, Read,
    ScrubStep, SlotMap, Store, StoreOptions, Verification, row::FeedPosition,
};
use tempfile::TempDir;

const GROUP: GroupId = GroupId::Anchors(0);
const ROWS: u64 = 5_000;

type Operation = fn(&Store) -> Result<(), Error>;

fn open(dir: &TempDir) -> Store {
    Store::open(&StoreOptions { sync: false, ..StoreOptions::new(dir.path()) }).unwrap()
}

/// A number that does not compress.
fn noise(index: u64) -> u64 {
    index.wrapping_mul(0x9e37_79b9_7f4a_7c15)
}

fn keys() -> Vec<Key> {
    (0..ROWS).map(|index| Key::Outbox { group: GROUP, index, seq: 0 }).collect()
}

fn write_rows(store: &Store) {
    let mut batch = store.batch(GROUP);
    for (index, key) in (0..).zip(keys()) {
        batch.put(&key, &FeedPosition { index: noise(index), seq: 0 });
    }
    batch.commit().unwrap();
    store.flush().unwrap();
}

fn write_entries(store: &Store) {
    let mut batch = LogBatch::new();
    (0..ROWS).for_each(|index| batch.append(GROUP, index, noise(index).to_be_bytes()));
    store.write_log(batch).unwrap();
    store.flush().unwrap();
}

fn purge(store: &Store) {
    let mut batch = LogBatch::new();
    batch.purge_to(GROUP, ROWS - 2);
    store.write_log(batch).unwrap();
}

fn largest_table(folder: &Path) -> PathBuf {
    let files = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let tables = files.filter(|path| path.extension().is_some_and(|name| name == "sst"));
    tables.max_by_key(|path| fs::metadata(path).unwrap().len()).unwrap()
}

/// Flips one bit in the middle of a table.
fn flip(table: &Path) {
    let bytes = fs::read(table).unwrap();
    let (file, at) = (fs::File::options().write(true).open(table).unwrap(), bytes.len() / 2);
    file.write_all_at(&[bytes[at] ^ 1], at as u64).unwrap();
}

/// A store with a flipped bit that nothing has met yet.
fn damaged(fill: fn(&Store)) -> (TempDir, Store) {
    let dir = tempfile::tempdir().unwrap();
    fill(&open(&dir));
    flip(&largest_table(&dir.path().join("db")));
    let store = open(&dir);
    assert_eq!(store.damage(), None);
    (dir, store)
}

/// Runs a pass in small steps, and returns it with their number.
fn verify(store: &Store) -> (Verification, usize) {
    let (mut pass, mut steps) = (Verification::default(), 0);
    while !pass.is_complete() && store.damage().is_none() {
        store.verify(&mut pass, 4 << 10).unwrap();
        steps += 1;
    }
    (pass, steps)
}

fn stream(store: &Store) -> Result<(), Error> {
    OutgoingStream::new(store, GROUP, SlotMap::new(1))?.next_page(1 << 20).map(drop)
}

#[test]
fn every_kind_of_read_that_meets_a_flipped_bit_marks_the_store() {
    let of_rows: [(&str, Operation); 6] = [
        ("get", |store| keys().iter().try_for_each(|key| store.view().contains(key).map(drop))),
        ("many", |store| store.view().multi_contains(&keys()).map(drop)),
        ("batch", |store| store.batch(GROUP).multi_get::<FeedPosition>(&keys()).map(drop)),
        ("range", |store| store.inspect(Family::Data, &[], |_, _| ControlFlow::Continue(()))),
        ("digest", |store| store.view().digest(GROUP, &SlotMap::new(1)).map(drop)),
        ("stream", stream),
    ];
    let of_log: Operation = |store| store.read_log(GROUP, 0..ROWS, usize::MAX).map(drop);
    let reads = of_rows.into_iter().map(|(name, read)| (name, write_rows as fn(&Store), read));
    for (name, fill, read) in reads.chain([("log", write_entries as fn(&Store), of_log)]) {
        let (_dir, store) = damaged(fill);
        let error = read(&store).unwrap_err();
        assert!(matches!(error, Error::Corrupt { .. }), "{name}: {error}");
        assert!(store.damage().is_some_and(|cause| cause.contains(".sst")), "{name}");
    }
}

#[test]
fn a_verification_takes_small_steps_and_marks_only_a_damaged_store() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir);
    write_rows(&store);
    write_entries(&store);
    let (pass, steps) = verify(&store);
    assert!(pass.is_complete() && steps > 30 && store.damage().is_none(), "{steps} steps");

    let purged = |store: &Store| {
        write_entries(store);
        purge(store);
    };
    for fill in [write_rows, write_entries, purged] {
        let (_dir, store) = damaged(fill);
        verify(&store);
        assert!(store.damage().is_some_and(|cause| cause.contains("checksum mismatch")));
    }
}

#[test]
fn a_compaction_that_meets_a_flipped_bit_marks_the_store() {
    let next: [Operation; 2] = [
        |store| store.verify(&mut Verification::default(), 1),
        |store| store.write_log(LogBatch::new()),
    ];
    for operation in next {
        let (dir, store) = damaged(write_entries);
        purge(&store);
        store.shrink().unwrap();
        assert!(matches!(operation(&store), Ok(()) | Err(Error::Corrupt { .. })));
        assert!(store.damage().is_some());

        // No compaction stops the writes of the next run.
        drop(store);
        let store = open(&dir);
        for _ in 0..8 {
            write_entries(&store);
            store.shrink().unwrap();
        }
        assert!(matches!(store.scrub(&mut FileScrub::default()), Ok(ScrubStep::Waits(_))));
        assert_eq!(store.statistics().unwrap().compacted_bytes, 0);
    }
}

#[test]
fn the_mark_outlasts_the_damage_and_moves_with_the_directory() {
    let (dir, store) = damaged(write_rows);
    let reader = Store::open(&StoreOptions::new(dir.path()).read_only()).unwrap();
    verify(&reader);
    assert!(reader.damage().is_some() && !dir.path().join("db/DAMAGED").exists());
    verify(&store);
    let cause = store.damage().unwrap().to_owned();
    drop((store, reader));

    flip(&largest_table(&dir.path().join("db")));
    let moved = tempfile::tempdir().unwrap();
    fs::rename(dir.path(), moved.path()).unwrap();
    assert_eq!(open(&moved).damage(), Some(cause.as_str()));
    assert_eq!(open(&dir).damage(), None);
}

#[test]
fn a_scrub_reports_the_damage_of_derived_data() {
    let dir = tempfile::tempdir().unwrap();
    let scrub = |store: &DerivedStore| {
        let mut scrub = FileScrub::default();
        // The first round ends at a table that was not compacted.
        (0..20).filter_map(|_| store.scrub(&mut scrub).err()).last()
    };
    let store = DerivedStore::open(dir.path(), 8 << 20).unwrap();
    let row = |index| (noise(index).to_be_bytes().to_vec(), Some(vec![1]));
    store.write((0..ROWS).map(row).collect()).unwrap();
    assert!(scrub(&store).is_none());
    flip(&largest_table(dir.path()));
    let error = scrub(&store);
    assert!(matches!(error, Some(Error::Derived { is_damaged: true, .. })), "{error:?}");
}

#[test]
fn a_store_that_is_never_verified_compacts_after_many_starts() {
    let dir = tempfile::tempdir().unwrap();
    let options = StoreOptions { sync: false, compacts: false, ..StoreOptions::new(dir.path()) };
    let unmerged = (0..55).map(|index| {
        let store = Store::open(&options).unwrap();
        let mut batch = store.batch(GROUP);
        batch.put(&Key::Outbox { group: GROUP, index: 0, seq: 0 }, &FeedPosition { index, seq: 0 });
        batch.commit().unwrap();
        let tables = |family| store.property(family, "rocksdb.num-files-at-level0").unwrap();
        ["current", "history", "rows"].map(tables).into_iter().flatten().sum::<u64>()
    });
    let unmerged = Vec::from_iter(unmerged);
    assert!(unmerged[40] >= 40 && unmerged[54] < 36, "{unmerged:?}");
}
