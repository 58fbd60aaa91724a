//! Disk failures and the errors that they cause.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
        mpsc,
    },
    thread,
    time::{Duration, Instant},
};

use acquaint_storage::{
    DiskSpaceProbe, Error, FORMAT, GroupId, Key, LogBatch, LogMeta, Read, StateMeta, Store,
    StoreOptions,
    row::{FeedPosition, WatermarkRow},
};

const GROUP: GroupId = GroupId::Identity(0);

fn key() -> Key {
    Key::Watermark { identity: GROUP, from: GroupId::Anchors(0) }
}

fn watermark(index: u64) -> WatermarkRow {
    WatermarkRow { position: FeedPosition { index, seq: 0 } }
}

fn put(store: &Store, index: u64) -> Result<(), Error> {
    let mut batch = store.batch(GROUP);
    batch.put(&key(), &watermark(index));
    batch.put_meta(StateMeta::Applied, index.to_be_bytes());
    batch.commit()
}

/// A closed store with one row, which is in a table on disk.
fn closed_store() -> tempfile::TempDir {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(&StoreOptions::new(dir.path())).unwrap();
    put(&store, 1).unwrap();
    store.flush().unwrap();
    dir
}

fn db_file(dir: &Path, wanted: impl Fn(&str) -> bool) -> PathBuf {
    let files = fs::read_dir(dir.join("db")).unwrap().map(|entry| entry.unwrap().path());
    let mut files = files.filter(|path| wanted(path.file_name().unwrap().to_str().unwrap()));
    files.next().unwrap()
}

fn open_error(dir: &Path) -> Error {
    Store::open(&StoreOptions::new(dir)).err().unwrap()
}

#[test]
fn after_a_failed_write_there_are_no_more() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(&StoreOptions::new(dir.path())).unwrap();
    put(&store, 1).unwrap();
    assert_eq!(store.stopped(), None);
    store.fail_writes(true);
    assert!(matches!(put(&store, 2), Err(Error::Engine { .. })));
    store.fail_writes(false);
    assert!(matches!(put(&store, 3), Err(Error::Stopped { .. })));
    let mut batch = LogBatch::new();
    batch.put(GROUP, LogMeta::Vote, *b"vote");
    assert!(matches!(store.write_log(batch), Err(Error::Stopped { .. })));
    assert!(matches!(store.sync_log(), Err(Error::Stopped { .. })));
    assert!(store.stopped().unwrap().contains("write the state of a group"));
    // Reads still work, and the clone shares the same store.
    assert_eq!(store.view().get(&key()).unwrap(), Some(watermark(1)));
    assert!(store.clone().stopped().is_some());

    drop(store);
    let store = Store::open(&StoreOptions::new(dir.path())).unwrap();
    put(&store, 4).unwrap();
}

#[test]
fn a_failed_flush_is_the_last_write_too() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(&StoreOptions::new(dir.path())).unwrap();
    store.fail_writes(true);
    assert!(matches!(store.flush(), Err(Error::Engine { .. })));
    store.fail_writes(false);
    assert!(matches!(put(&store, 1), Err(Error::Stopped { .. })));
    assert!(store.stopped().unwrap().contains("flush"));
}

#[test]
fn a_directory_is_open_once_for_writing_and_can_be_looked_at_meanwhile() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(&StoreOptions::new(dir.path())).unwrap();
    put(&store, 1).unwrap();
    let error = open_error(dir.path());
    assert!(matches!(error, Error::Locked { .. }), "{error}");
    assert!(error.to_string().contains("in use by another process"), "{error}");

    let looking = Store::open(&StoreOptions::new(dir.path()).read_only()).unwrap();
    assert_eq!(looking.view().get(&key()).unwrap(), Some(watermark(1)));
    assert!(matches!(put(&looking, 2), Err(Error::ReadOnly)));
}

#[test]
fn looking_at_nothing_makes_nothing() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("nothing");
    let error = Store::open(&StoreOptions::new(&path).read_only()).err().unwrap();
    assert!(matches!(error, Error::NoStore { .. }), "{error}");
    assert!(!path.exists());
}

#[test]
fn damaged_files_are_named_as_such() {
    type Damage = fn(&Path);
    let damages: [(&str, Damage); 6] = [
        ("a pointer that is gone", |dir| fs::remove_file(dir.join("db/CURRENT")).unwrap()),
        ("a pointer to no manifest", |dir| fs::write(dir.join("db/CURRENT"), "garbage").unwrap()),
        ("a manifest of garbage", |dir| {
            let path = db_file(dir, |name| name.starts_with("MANIFEST"));
            let bytes = fs::metadata(&path).unwrap().len() as usize;
            fs::write(path, vec![0x5A; bytes]).unwrap();
        }),
        ("a manifest that is gone", |dir| {
            fs::remove_file(db_file(dir, |name| name.starts_with("MANIFEST"))).unwrap();
        }),
        ("a table cut short", |dir| {
            let file = fs::OpenOptions::new()
                .write(true)
                .open(db_file(dir, |name| name.ends_with(".sst")))
                .unwrap();
            file.set_len(10).unwrap();
        }),
        ("a table that is gone", |dir| {
            fs::remove_file(db_file(dir, |name| name.ends_with(".sst"))).unwrap()
        }),
    ];
    for (name, damage) in damages {
        let dir = closed_store();
        damage(dir.path());
        let error = open_error(dir.path());
        assert!(matches!(error, Error::Corrupt { .. }), "{name}: {error}");
        assert!(
            error.to_string().contains("restore the directory from a backup"),
            "{name}: {error}"
        );
    }
}

/// RocksDB takes a record that seems to reach beyond the end of the file for an unfinished write.
#[test]
fn a_wrong_length_in_the_manifest_is_damage_and_costs_no_table() {
    let dir = closed_store();
    let path = db_file(dir.path(), |name| name.starts_with("MANIFEST"));
    let whole = fs::read(&path).unwrap();
    let mut start = 0;
    while start < whole.len() {
        for (place, bits) in [(5, 0x40), (5, 0xFF), (6, 0x04)] {
            let mut bytes = whole.clone();
            bytes[start + place] ^= bits;
            fs::write(&path, bytes).unwrap();
            let error = open_error(dir.path());
            assert!(matches!(error, Error::Corrupt { .. }), "record at {start}: {error}");
        }
        start += 7 + usize::from(u16::from_le_bytes([whole[start + 4], whole[start + 5]]));
    }
    fs::write(&path, whole).unwrap();
    let store = Store::open(&StoreOptions::new(dir.path())).unwrap();
    assert_eq!(store.view().get(&key()).unwrap(), Some(watermark(1)));
}

/// A closed store with 100 writes in its write-ahead log, synced up to write `synced`, and the path
/// of that log.
fn store_with_log(synced: u64) -> (tempfile::TempDir, PathBuf) {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(&StoreOptions::new(dir.path())).unwrap();
    for index in 1..=100 {
        put(&store, index).unwrap();
        if index == synced {
            let mut log = LogBatch::new();
            log.append(GroupId::Registry, index, b"an entry".to_vec());
            store.write_log(log).unwrap();
            store.sync_log().unwrap();
        }
    }
    drop(store);
    let log = db_file(dir.path(), |name| name.ends_with(".log"));
    assert!(fs::metadata(&log).unwrap().len() > 1000);
    (dir, log)
}

/// Everything up to the last write was synced, so damage before it means that acknowledged data is
/// lost.
#[test]
fn a_write_ahead_log_that_lost_what_was_synced_is_not_passed_over() {
    for part in [4, 2] {
        let (dir, log) = store_with_log(100);
        let mut bytes = fs::read(&log).unwrap();
        let place = bytes.len() / part;
        bytes[place] ^= 0x55;
        fs::write(&log, &bytes).unwrap();
        for _ in 0..2 {
            let error = open_error(dir.path());
            assert!(matches!(error, Error::Corrupt { .. }), "{error}");
            assert_eq!(fs::read(&log).unwrap(), bytes, "what follows the damage stays");
        }
    }
}

/// Damage of an unsynced tail after a power failure: a truncated log, zeros at its end, a record
/// with a gap.
#[test]
fn a_write_ahead_log_that_a_crash_tore_keeps_what_is_whole() {
    for (cut, zeros, last) in [(3, 0, 99), (0, 5000, 100), (30, 30, 99)] {
        let (dir, log) = store_with_log(50);
        let mut bytes = fs::read(&log).unwrap();
        bytes.truncate(bytes.len() - cut);
        bytes.extend(vec![0; zeros]);
        fs::write(&log, bytes).unwrap();
        let store = Store::open(&StoreOptions::new(dir.path())).unwrap();
        assert_eq!(store.view().get(&key()).unwrap(), Some(watermark(last)), "{cut} {zeros}");
    }
}

const SECTOR_BYTES: usize = 512;

/// The files after a power failure in a flush of a synced row, and that row. The manifest has zeros
/// from the first sector that begins in the records of this flush.
fn store_with_torn_manifest(earlier_flushes: u64) -> (tempfile::TempDir, PathBuf, WatermarkRow) {
    let running = tempfile::tempdir().unwrap();
    let store = Store::open(&StoreOptions::new(running.path())).unwrap();
    // A fourth table would start a compaction, which changes files during the copy.
    for index in 1..=3 {
        let crashed = tempfile::tempdir().unwrap();
        let copy = || {
            fs::create_dir_all(crashed.path().join("db")).unwrap();
            for file in fs::read_dir(running.path().join("db")).unwrap().map(Result::unwrap) {
                // RocksDB deletes obsolete files meanwhile.
                let _ = fs::copy(file.path(), crashed.path().join("db").join(file.file_name()));
            }
        };
        put(&store, index).unwrap();
        store.sync_log().unwrap();
        copy();
        let manifest = db_file(crashed.path(), |name| name.starts_with("MANIFEST"));
        let torn_at = (fs::read(&manifest).unwrap().len() + 1).next_multiple_of(SECTOR_BYTES);
        let marker = fs::read(crashed.path().join("db/SYNCED")).unwrap();
        store.flush().unwrap();
        copy();
        fs::write(crashed.path().join("db/SYNCED"), marker).unwrap();
        let mut bytes = fs::read(&manifest).unwrap();
        if index > earlier_flushes && torn_at < bytes.len() {
            bytes[torn_at..].fill(0);
            fs::write(&manifest, bytes).unwrap();
            return (crashed, manifest, watermark(index));
        }
    }
    panic!("no flush has reached the next sector");
}

#[test]
fn a_manifest_that_a_power_failure_tore_loses_no_row() {
    let mut refused_readers = 0;
    for earlier_flushes in 0..2 {
        let (dir, manifest, row) = store_with_torn_manifest(earlier_flushes);
        let torn = fs::read(&manifest).unwrap();
        if let Err(error) = Store::open(&StoreOptions::new(dir.path()).read_only()) {
            assert!(error.to_string().contains("start the node once"), "{error}");
            refused_readers += 1;
        }
        assert_eq!(fs::read(&manifest).unwrap(), torn);
        for _ in 0..2 {
            let store = Store::open(&StoreOptions::new(dir.path())).unwrap();
            assert_eq!(store.view().get(&key()).unwrap().as_ref(), Some(&row));
        }
    }
    assert!(refused_readers > 0, "no record was torn");
}

/// The checksum of a record in a log of RocksDB: CRC-32C, rotated and with an offset.
fn record_checksum(bytes: &[u8]) -> u32 {
    let shift = |crc: u32, _| (crc >> 1) ^ ((crc & 1) * 0x82f6_3b78);
    let crc = !bytes.iter().fold(!0, |crc, byte| (0..8).fold(crc ^ u32::from(*byte), shift));
    crc.rotate_right(15).wrapping_add(0xa282_ead8)
}

#[test]
fn a_manifest_that_is_torn_between_two_fragments_loses_no_row() {
    const BLOCK_BYTES: usize = 32 << 10;
    const HEADER_BYTES: usize = 7;
    const FIRST_FRAGMENT: u8 = 2;

    let dir = closed_store();
    let manifest = db_file(dir.path(), |name| name.starts_with("MANIFEST"));
    let mut bytes = fs::read(&manifest).unwrap();
    let length = BLOCK_BYTES - bytes.len() - HEADER_BYTES;
    let fragment = [vec![FIRST_FRAGMENT], vec![1; length]].concat();
    bytes.extend(record_checksum(&fragment).to_le_bytes());
    bytes.extend(u16::try_from(length).unwrap().to_le_bytes());
    bytes.extend(fragment);
    bytes.extend([0; 100]);
    fs::write(&manifest, bytes).unwrap();

    let refused = Store::open(&StoreOptions::new(dir.path()).read_only()).err().unwrap();
    assert!(refused.to_string().contains("start the node once"), "{refused}");
    let store = Store::open(&StoreOptions::new(dir.path())).unwrap();
    assert_eq!(store.view().get(&key()).unwrap(), Some(watermark(1)));
}

#[test]
fn a_torn_manifest_with_earlier_damage_is_refused_and_stays_as_it_is() {
    let (dir, manifest, _) = store_with_torn_manifest(0);
    let mut bytes = fs::read(&manifest).unwrap();
    bytes[10] ^= 0x55;
    fs::write(&manifest, &bytes).unwrap();
    let error = open_error(dir.path());
    assert!(matches!(error, Error::Corrupt { .. }), "{error}");
    assert_eq!(fs::read(&manifest).unwrap(), bytes);
}

#[test]
fn another_database_is_not_touched() {
    let dir = tempfile::tempdir().unwrap();
    let mut options = rocksdb::Options::default();
    options.create_if_missing(true);
    options.create_missing_column_families(true);
    let db = rocksdb::DB::open_cf(&options, dir.path().join("db"), ["theirs"]).unwrap();
    drop(db);
    let error = open_error(dir.path());
    assert!(matches!(error, Error::WrongFormat { .. }), "{error}");
    let families = rocksdb::DB::list_cf(&options, dir.path().join("db")).unwrap();
    assert_eq!(families, ["default", "theirs"]);
}

#[test]
fn a_store_of_another_format_is_refused_and_no_file_changes() {
    let files = |dir: &Path| {
        let paths = fs::read_dir(dir.join("db")).unwrap().map(|file| file.unwrap().path());
        BTreeMap::from_iter(paths.map(|path| (path.clone(), fs::read(path).unwrap())))
    };
    let ours = ["log", "meta", "current", "history", "rows"];
    for (format, families) in [(FORMAT - 1, &["meta", "other"][..]), (FORMAT + 1, &ours[..])] {
        let dir = tempfile::tempdir().unwrap();
        let mut options = rocksdb::Options::default();
        options.create_if_missing(true);
        options.create_missing_column_families(true);
        let db = rocksdb::DB::open_cf(&options, dir.path().join("db"), families).unwrap();
        // It stays in the write-ahead log, which an opening for writing would turn into a table.
        let marker = [&b"\x01\0\x08acquaint"[..], &[format as u8]].concat();
        db.put_cf(db.cf_handle("meta").unwrap(), b"\xFF\xFFs", marker).unwrap();
        drop(db);
        let before = files(dir.path());

        let expected = format!("found acquaint format {format}, expected acquaint format {FORMAT}");
        for options in [StoreOptions::new(dir.path()), StoreOptions::new(dir.path()).read_only()] {
            let error = Store::open(&options).err().unwrap();
            assert!(error.to_string().ends_with(&expected), "{error}");
        }
        assert!(files(dir.path()) == before && fs::read_dir(dir.path()).unwrap().count() == 1);
    }
}

/// The longest wait for the thread that probes the disk.
const PROBED_WITHIN: Duration = Duration::from_secs(20);

fn wait_until(what: &str, is_so: impl Fn() -> bool) {
    let begun = Instant::now();
    while !is_so() {
        assert!(begun.elapsed() < PROBED_WITHIN, "{what} takes longer than {PROBED_WITHIN:?}");
        thread::sleep(Duration::from_millis(10));
    }
}

#[test]
fn work_is_refused_below_the_watermark_and_taken_again_above_it() {
    let dir = tempfile::tempdir().unwrap();
    let free = Arc::new(AtomicU64::new(1000));
    let seen = free.clone();
    let mut options = StoreOptions::new(dir.path());
    options.free_bytes_min = 500;
    options.disk_space_probe = DiskSpaceProbe::new(move |_| Ok(seen.load(Ordering::SeqCst)));
    let store = Store::open(&options).unwrap();
    store.check_disk_space().unwrap();

    free.store(499, Ordering::SeqCst);
    wait_until("the refusal", || store.check_disk_space().is_err());
    let refused = store.check_disk_space();
    assert!(
        matches!(refused, Err(Error::DiskLow { free_bytes: 499, free_bytes_min: 500 })),
        "{refused:?}"
    );
    // A command that was already proposed is still written.
    put(&store, 1).unwrap();

    free.store(500, Ordering::SeqCst);
    wait_until("the end of the refusal", || store.check_disk_space().is_ok());
}

#[test]
fn no_caller_waits_for_a_probe_that_hangs() {
    let dir = tempfile::tempdir().unwrap();
    // A probe waits for its result.
    let (results, next) = mpsc::channel();
    let next = parking_lot::Mutex::new(next);
    let mut options = StoreOptions::new(dir.path());
    options.free_bytes_min = 500;
    options.disk_space_probe = DiskSpaceProbe::new(move |_| {
        Ok(next.lock().recv_timeout(PROBED_WITHIN).expect("a caller waits for the probe"))
    });
    results.send(1000).unwrap();
    let store = Store::open(&options).unwrap();
    drop(options);

    wait_until("the stale result", || store.disk_space().unwrap().is_stale);
    // The last result stays valid.
    store.check_disk_space().unwrap();
    results.send(499).unwrap();
    wait_until("the next result", || store.check_disk_space().is_err());
    wait_until("the next stale result", || store.disk_space().unwrap().is_stale);

    drop(store);
    wait_until("the end of the thread", || results.send(1000).is_err());
}

#[test]
fn the_file_system_is_asked_for_free_space() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(&StoreOptions::new(dir.path())).unwrap();
    assert!(store.disk_space().unwrap().free_bytes > 0);
}
