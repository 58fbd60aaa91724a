//! Tests of streams between two stores.

#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::os::unix::fs::MetadataExt;

use rocksdb::IteratorMode;
use tempfile::TempDir;

use super::page::Record;
use super::{IncomingStream, OutgoingStream, StreamPage};
use crate::store::directory::directories;
use crate::store::engine::{STATE, family};
use crate::{FileScrub, GroupId, ScrubStep, SlotMap, Store, StoreOptions};

const GROUP: GroupId = GroupId::Anchors(0);

fn open(dir: &TempDir) -> Store {
    let mut options = StoreOptions::new(dir.path());
    (options.sync, options.free_bytes_min) = (false, 0);
    Store::open(&options).unwrap()
}

/// Writes records to every part of a group.
fn fill(store: &Store, group: GroupId, byte: u8) {
    for range in SlotMap::new(2).ranges(group) {
        for (name, number) in (0..20u8).flat_map(|number| STATE.map(|name| (name, number))) {
            let key = [range.from.clone(), vec![number]].concat();
            let value = vec![byte; usize::from(number) * 6];
            store.db().put_cf(family(store.db(), name).unwrap(), key, value).unwrap();
        }
    }
}

fn records(store: &Store) -> Vec<[Box<[u8]>; 2]> {
    let of =
        |name| store.db().full_iterator_cf(family(store.db(), name).unwrap(), IteratorMode::Start);
    STATE.into_iter().flat_map(of).map(|record| record.unwrap().into()).collect()
}

fn outgoing(store: &Store) -> OutgoingStream {
    OutgoingStream::new(store, GROUP, SlotMap::new(2)).unwrap()
}

#[test]
fn a_stream_copies_its_view_and_no_store_has_the_group_twice() {
    for (page_bytes, is_empty) in [(100, false), (usize::MAX, false), (100, true)] {
        let dirs = [(); 2].map(|()| tempfile::tempdir().unwrap());
        let [from, to] = dirs.each_ref().map(open);
        if !is_empty {
            fill(&from, GROUP, 1);
        }
        let expected = records(&from);
        fill(&from, GroupId::Anchors(1), 2);
        let mut sent = outgoing(&from);
        fill(&from, GROUP, 3);

        let mut received = IncomingStream::new(&to, sent.manifest().clone(), "1").unwrap();
        loop {
            let page = sent.next_page(page_bytes).unwrap();
            // As after a lost answer.
            (0..2).for_each(|_| received.write(&page).unwrap());
            if page.is_last {
                break;
            }
        }
        assert_eq!(directories(from.path()).unwrap(), [from.path().join("db")]);
        let files = received.finish().unwrap();
        to.install(&files).unwrap();
        for file in &files.manifest().files {
            let path = files.dir().join(&file.name);
            assert_eq!(path.metadata().unwrap().nlink(), 2, "the table is the same file");
        }

        drop(to);
        let to = open(&dirs[1]);
        assert!(!files.dir().exists(), "a start removes what a crash leaves");
        assert_eq!(records(&to), expected);
    }
}

#[test]
fn a_faulty_stream_is_refused_and_leaves_no_file() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir);
    let page = |records: &[(u8, [u8; 3])]| {
        let mut content = Vec::new();
        for (part, key) in records {
            Record { part: *part, key, value: b"value" }.append_to(&mut content);
        }
        StreamPage::new(0, true, &content).unwrap()
    };
    let good = page(&[(0, [0, 0, 1])]);
    for (page, reason) in [
        (StreamPage { crc32: !good.crc32, ..good.clone() }, "checksum"),
        (StreamPage { number: 1, ..good.clone() }, "page 0 is missing"),
        (StreamPage { is_last: false, ..good }, "end is missing"),
        (StreamPage::new(0, true, &[0, 0]).unwrap(), "end is missing"),
        (page(&[(0, [0x30, 0, 1])]), "another group"),
        (page(&[(9, [0, 0, 1])]), "another group"),
        (page(&[(1, [0, 0, 1]), (0, [0, 0, 2])]), "not in order"),
    ] {
        let manifest = outgoing(&store).manifest().clone();
        let mut received = IncomingStream::new(&store, manifest, "1").unwrap();
        let error = received.write(&page).and_then(|()| received.finish()).unwrap_err();
        assert!(error.to_string().contains(reason), "{error}");
        assert!(directories(&store.snapshots_dir(GROUP)).unwrap().is_empty());
    }
}

#[test]
fn a_scrub_ends_the_streams_that_it_waits_for() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir);
    fill(&store, GROUP, 1);
    let mut older = outgoing(&store);
    fill(&store, GroupId::Anchors(1), 2);
    let mut scrub = FileScrub::default();
    while store.scrub(&mut scrub).unwrap() == ScrubStep::More {}
    assert!(older.next_page(100).is_err());
    drop(older);
    let mut newer = outgoing(&store);
    assert_eq!(store.scrub(&mut scrub).unwrap(), ScrubStep::More);
    newer.next_page(100).unwrap();
}
