//! Damage to the synced part of RocksDB's manifest is refused, and an unsynced end is dropped.

use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    thread,
    time::{Duration, Instant},
};

use acquaint_storage::{
    DerivedStore, Error, GroupId, Key, Read, Store, StoreOptions,
    row::{FeedPosition, WatermarkRow},
};

const RUNS: u16 = 3;
const SECTOR_BYTES: usize = 512;
const BLOCK_BYTES: usize = 32 << 10;
const HEADER_BYTES: usize = 7;

const ROW: WatermarkRow = WatermarkRow { position: FeedPosition { index: 1, seq: 0 } };

fn key(number: u16) -> Key {
    Key::Watermark { identity: GroupId::Identity(0), from: GroupId::Anchors(number) }
}

fn open(dir: &Path) -> Result<Store, Error> {
    Store::open(&StoreOptions::new(dir))
}

fn put(store: &Store, number: u16) {
    let mut batch = store.batch(GroupId::Identity(0));
    batch.put(&key(number), &ROW);
    batch.commit().unwrap();
    store.sync_log().unwrap();
}

/// A closed store. Each run has left one row in a table, and one in the write-ahead log.
fn store_of_several_runs() -> tempfile::TempDir {
    let dir = tempfile::tempdir().unwrap();
    for run in 0..RUNS {
        let store = open(dir.path()).unwrap();
        put(&store, 2 * run);
        store.flush().unwrap();
        put(&store, 2 * run + 1);
    }
    dir
}

fn assert_whole(dir: &Path) {
    let store = open(dir).unwrap();
    for number in 0..2 * RUNS {
        assert_eq!(store.view().get(&key(number)).unwrap(), Some(ROW), "row {number}");
    }
}

fn manifest(db: &Path) -> PathBuf {
    db.join(fs::read_to_string(db.join("CURRENT")).unwrap().trim_end())
}

fn files(db: &Path) -> BTreeMap<PathBuf, u64> {
    let files = fs::read_dir(db).unwrap().map(Result::unwrap);
    files.map(|file| (file.path(), file.metadata().unwrap().len())).collect()
}

/// Asserts that each damaged form of the manifest is refused, and costs no file.
fn assert_refused(damaged: impl FnOnce(&[u8]) -> Vec<Vec<u8>>) {
    let dir = store_of_several_runs();
    let db = dir.path().join("db");
    let path = manifest(&db);
    let whole = fs::read(&path).unwrap();
    for (number, bytes) in damaged(&whole).into_iter().enumerate() {
        fs::write(&path, bytes).unwrap();
        let before = files(&db);
        for options in [StoreOptions::new(dir.path()), StoreOptions::new(dir.path()).read_only()] {
            let error = Store::open(&options).err();
            assert!(matches!(error, Some(Error::Corrupt { .. })), "damage {number}: {error:?}");
        }
        assert_eq!(files(&db), before, "damage {number}");
    }
    fs::write(&path, whole).unwrap();
    assert_whole(dir.path());
}

#[test]
fn a_cut_of_any_length_is_refused() {
    assert_refused(|whole| (0..whole.len()).map(|bytes| whole[..bytes].to_vec()).collect());
}

#[test]
fn zeros_in_any_header_or_up_to_the_end_are_refused() {
    assert_refused(|whole| {
        let mut damaged = Vec::new();
        let mut start = 0;
        while start < whole.len() {
            for end in [start + HEADER_BYTES, whole.len()] {
                let mut bytes = whole.to_vec();
                bytes[start..end].fill(0);
                damaged.push(bytes);
            }
            let length = u16::from_le_bytes([whole[start + 4], whole[start + 5]]);
            start += HEADER_BYTES + usize::from(length);
        }
        damaged
    });
}

/// A disk writes the sectors of an unsynced record in any order.
#[test]
fn an_unsynced_record_with_any_missing_sectors_is_dropped() {
    const SECTORS: usize = 3;
    for written in 0..(1 << SECTORS) - 1 {
        let dir = store_of_several_runs();
        let path = manifest(&dir.path().join("db"));
        let mut bytes = fs::read(&path).unwrap();
        let first_sector = bytes.len() / SECTOR_BYTES;
        let record_bytes = (first_sector + SECTORS) * SECTOR_BYTES - 100 - bytes.len();
        assert!(bytes.len() + record_bytes < BLOCK_BYTES);

        let mut record = vec![0x5A; record_bytes];
        let length = u16::try_from(record_bytes - HEADER_BYTES).unwrap().to_le_bytes();
        record[4..HEADER_BYTES].copy_from_slice(&[length[0], length[1], 1]);
        for byte in record {
            let sector = bytes.len() / SECTOR_BYTES - first_sector;
            bytes.push(if written & (1 << sector) == 0 { 0 } else { byte });
        }
        fs::write(&path, bytes).unwrap();
        assert_whole(dir.path());
    }
}

/// A copy makes RocksDB flush by itself, as a full write buffer does.
#[test]
fn the_marker_of_a_running_store_follows_the_flushes_of_rocksdb() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(dir.path()).unwrap();
    let marker = dir.path().join("db/SYNCED");
    store.flush().unwrap();
    let before = fs::read(&marker).unwrap();
    put(&store, 0);
    store.copy_to(tempfile::tempdir().unwrap().path()).unwrap();
    let begun = Instant::now();
    while fs::read(&marker).unwrap() == before {
        assert!(begun.elapsed() < Duration::from_secs(20), "the marker stays behind");
        thread::sleep(Duration::from_millis(10));
    }
}

#[test]
fn a_store_opens_with_a_torn_marker_or_without_one() {
    let dir = store_of_several_runs();
    let marker = dir.path().join("db/SYNCED");
    let mut bytes = fs::read(&marker).unwrap();
    bytes[12] ^= 1;
    fs::write(&marker, bytes).unwrap();
    assert_whole(dir.path());
    fs::remove_file(&marker).unwrap();
    assert_whole(dir.path());
}

#[test]
fn a_derived_store_with_a_cut_manifest_is_damaged() {
    let dir = tempfile::tempdir().unwrap();
    drop(DerivedStore::open(dir.path(), 8 << 20).unwrap());
    let path = manifest(dir.path());
    let whole = fs::read(&path).unwrap();
    fs::write(&path, &whole[..whole.len() - 1]).unwrap();
    let error = DerivedStore::open(dir.path(), 8 << 20).err();
    assert!(matches!(error, Some(Error::Derived { is_damaged: true, .. })), "{error:?}");
}
