//! The scanner finds what files hide, and the scrub of a store removes it.

#![allow(clippy::unwrap_used)]

use std::fs;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};

use acquaint_storage::row::SubscriptionRow;
use acquaint_storage::{
    DerivedStore, Error, FileScrub, GroupId, Key, LogBatch, ScrubStep, SlotMap, Store, StoreOptions,
};
use rocksdb::{DBCompressionType, Options, SstFileWriter};

use crate::scan;

/// It repeats itself, so a compressed block does not contain it.
const SECRET: &str = "lovelace-lovelace-lovelace-lovelace@example.com";

pub(crate) fn write_table(directory: &Path, compression: DBCompressionType) -> PathBuf {
    let (mut options, path) = (Options::default(), directory.join("1.sst"));
    options.set_compression_type(compression);
    let mut writer = SstFileWriter::create(&options);
    writer.open(&path).unwrap();
    for key in ["shared-prefix-a", "shared-prefix-b"] {
        writer.put(key, SECRET.repeat(4)).unwrap();
    }
    writer.finish().unwrap();
    path
}

fn has(path: &Path, text: &str) -> bool {
    let findings = scan(path, &[text.to_owned()]).unwrap();
    assert!(findings.unreadable.is_empty(), "{findings:?}");
    !findings.found.is_empty()
}

/// Repeats the steps of a scrub until it waits or is complete.
fn completes(mut step: impl FnMut() -> Result<ScrubStep, Error>) -> bool {
    for _ in 0..30 {
        while step().unwrap() == ScrubStep::More {}
        if step().unwrap() == ScrubStep::Done {
            return true;
        }
        // RocksDB deletes files in the background.
        std::thread::sleep(std::time::Duration::from_millis(20));
    }
    false
}

#[test]
fn compressed_values_and_shortened_keys_are_found() {
    let directory = tempfile::tempdir().unwrap();
    let path = write_table(directory.path(), DBCompressionType::Lz4);
    assert!(!String::from_utf8_lossy(&fs::read(&path).unwrap()).contains(SECRET));
    assert!(has(&path, &SECRET.to_uppercase()) && has(&path, "shared-prefix-b"));
    assert!(!has(&path, "babbage"));
}

#[test]
fn a_text_in_a_compressed_record_is_found_in_rows_and_logs() {
    let (directory, group) = (tempfile::tempdir().unwrap(), GroupId::Anchors(0));
    let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
    let texts = ["outbox", "row", "log"].map(|place| format!("{place}-{SECRET}"));
    // A short value would stay as it is.
    let long = |text: &str| format!("{}{text} and the end", " ".repeat(300));
    let (mut rows, mut log) = (store.batch(group), LogBatch::new());
    let key = Key::Outbox { group, index: 1, seq: 0 };
    rows.put(&key, &SubscriptionRow([long(&texts[0])].into()));
    rows.put(&Key::Fence { group }, &SubscriptionRow([long(&texts[1])].into()));
    log.append(group, 1, long(&texts[2]));
    store.write_log(log).and_then(|()| rows.commit()).unwrap();
    let found_in = |ending: &str| {
        let findings = scan(directory.path(), &texts).unwrap();
        assert!(findings.unreadable.is_empty(), "{findings:?}");
        let paths = findings.found.into_values().flatten();
        Vec::from_iter(paths.filter(|path| path.extension().is_some_and(|own| own == ending)))
    };
    let logs = found_in("log");
    assert_eq!(logs.len(), 3);
    let bytes = fs::read(&logs[0]).unwrap();
    assert!(!String::from_utf8_lossy(&bytes).contains(SECRET));
    store.flush().unwrap();
    assert_eq!(found_in("sst").len(), 3);

    // A crash can cut off the last write after its text.
    let torn = directory.path().join("1.log");
    let end = bytes.windows(7).rposition(|word| word == b"example").unwrap() + 7;
    fs::write(&torn, &bytes[..end]).unwrap();
    assert!(has(&torn, texts[0].trim_end_matches(".com")));
}

#[test]
fn half_a_table_is_reported() {
    let directory = tempfile::tempdir().unwrap();
    let path = write_table(directory.path(), DBCompressionType::Lz4);
    let file = fs::File::options().write(true).open(&path).unwrap();
    file.set_len(200).and_then(|()| file.set_modified(std::time::UNIX_EPOCH)).unwrap();
    assert!(scan(directory.path(), &[SECRET.to_owned()]).unwrap().unreadable.contains_key(&path));
    assert!(scan(&directory.path().join("missing"), &[SECRET.to_owned()]).is_err());
}

#[test]
fn a_text_across_two_blocks_of_a_log_is_found() {
    let directory = tempfile::tempdir().unwrap();
    let store = DerivedStore::open(directory.path(), 1 << 20).unwrap();
    let texts: Vec<String> = (0..1_500).map(|number| format!("{number:04}{SECRET}")).collect();
    store.write(vec![(b"key".to_vec(), Some(texts.concat().into_bytes()))]).unwrap();
    assert_eq!(scan(directory.path(), &texts).unwrap().found.len(), texts.len());
}

#[test]
fn a_scrub_outlasts_views_and_snapshots() {
    let (directory, group) = (tempfile::tempdir().unwrap(), GroupId::Registry);
    let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
    let write = |index, text: &str| {
        let (mut rows, mut log) = (store.batch(group), LogBatch::new());
        rows.put(&Key::Node { node: 1 }, &SubscriptionRow([text.to_owned()].into()));
        log.purge_to(group, index - 1);
        log.append(group, index, text);
        store.write_log(log).and_then(|()| rows.commit()).unwrap();
    };
    write(1, SECRET);
    store.receive_from(&store, group, &SlotMap::new(1)).unwrap();
    write(2, SECRET);
    let view = store.view();
    write(3, "babbage");

    let mut scrub = FileScrub::default();
    assert!(!completes(|| store.scrub(&mut scrub)));
    assert!(has(&store.path().join("db"), SECRET));
    drop(view);
    let _newer = store.view();
    assert!((0..100).any(|_| completes(|| store.scrub(&mut scrub))));
    assert!(has(&store.path().join("snapshots"), SECRET));
    store.remove_snapshots_before(group, 3).unwrap();
    assert!(!has(store.path(), SECRET) && has(store.path(), "babbage"));
}

#[test]
fn a_scrub_outlasts_an_iterator_that_began_after_the_deletion() {
    let directory = tempfile::tempdir().unwrap();
    let store = DerivedStore::open(directory.path(), 1 << 20).unwrap();
    let write = |text: &str| store.write(vec![(b"key".to_vec(), Some(text.into()))]).unwrap();
    let [mut first, mut second] = [(); 2].map(|()| FileScrub::default());
    write(SECRET);
    assert!((0..100).any(|_| completes(|| store.scrub(&mut first))));
    write("babbage");
    let read = store.view().for_each(b"k", b"", |_, _| {
        assert!(!completes(|| store.scrub(&mut second)));
        assert!(has(directory.path(), SECRET));
        Ok::<_, Error>(ControlFlow::Break(()))
    });
    read.unwrap();
    assert!((0..100).any(|_| completes(|| store.scrub(&mut second))));
    assert!(!has(directory.path(), SECRET) && has(directory.path(), "babbage"));
}

#[test]
fn ranges_cover_all_tables_while_writes_continue() {
    let directory = tempfile::tempdir().unwrap();
    let store = DerivedStore::open(directory.path(), 256 << 10).unwrap();
    let write = |key: u32, text: Option<&str>| {
        store
            .write(vec![(key.to_be_bytes().into(), text.map(|text| text.repeat(40).into()))])
            .unwrap();
    };
    // Ascending keys give many tables that do not overlap.
    (0..3_000).for_each(|key| write(key, Some(if key % 7 == 0 { SECRET } else { "babbage" })));
    (0..3_000).step_by(7).for_each(|key| write(key, None));
    let (mut scrub, mut steps) = (FileScrub::new(1), 0);
    let mut step = || {
        write(steps * 997 % 3_000, Some("babbage"));
        store.scrub(&mut scrub).inspect(|step| steps += u32::from(*step == ScrubStep::More))
    };
    assert!((0..100).any(|_| completes(&mut step)));
    assert!(steps > 4, "it had one range");
    assert!(!has(directory.path(), SECRET) && has(directory.path(), "babbage"));
}
