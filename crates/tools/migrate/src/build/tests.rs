//! Builds stores from the samples of all releases.

#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use acquaint_config::Config;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_storage::row::AuditRow;
use acquaint_storage::{
    Anchor, AuditClass, GroupId, Key, Slot, SlotMap, StateDigest, Store, StoreOptions,
};
use parking_lot::Mutex;
use tempfile::TempDir;

use super::{build, rules};
use crate::Error;
use crate::old::OldStore;
use crate::old::fixtures::in_crate;
use crate::progress::Progress;

const RELEASES: [&str; 5] = ["25b63bb", "e4eb9d30", "9af08902", "50c32ef0", LAST];
const LAST: &str = "3b70177d";
/// The sample of the first release has a source whose key was removed.
const RETIRED_KEY: &str = r#"
[[workspace]]
name = "shop"
write_key = [{ name = "retired", key = "new-key-of-retired", trust = "server" }]
"#;
const CRASH: &str = "the test has stopped the build";

/// The batches that each store may write before it crashes.
static BATCHES_LEFT: Mutex<BTreeMap<PathBuf, u32>> = Mutex::new(BTreeMap::new());

/// Ends a build before it writes a batch, as a kill does.
pub(super) fn crash_if_due(store: &Store) -> Result<(), Error> {
    if let Some(left) = BATCHES_LEFT.lock().get_mut(store.path()) {
        *left = left.checked_sub(1).ok_or_else(|| Error::Refused(CRASH.to_owned()))?;
    }
    Ok(())
}

/// The data directory of a release's killed node.
pub(super) struct Sample(TempDir);

impl Sample {
    pub(super) fn of(release: &str) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let archive = in_crate("../../../tests/releases").join(release).join("node.tar.gz");
        let tar = Command::new("tar").arg("-xzf").arg(archive).current_dir(&directory).status();
        assert!(tar.unwrap().success());
        Self(directory)
    }

    pub(super) fn data(&self) -> PathBuf {
        self.0.path().join("data")
    }

    pub(super) fn open(&self) -> (OldStore, SlotMap) {
        let old = OldStore::open(&self.data()).unwrap();
        let map = old.slot_map().unwrap().unwrap();
        (old, map)
    }

    pub(super) fn new_store(&self, name: &str) -> Store {
        let options = StoreOptions::new(self.0.path().join(name));
        Store::open(&StoreOptions { sync: false, cache_bytes: 8 << 20, ..options }).unwrap()
    }

    /// Builds a store, and returns the digests of its groups.
    pub(super) fn build(&self, store: &Store) -> Result<Vec<StateDigest>, Error> {
        let (old, map) = self.open();
        let copies = map.groups().into_iter().map(|group| (group, &old)).collect();
        let config: Config = toml::from_str(RETIRED_KEY).unwrap();
        build(&copies, map, store.clone(), &config, &Progress::default())?;
        let digest = |group| store.view().digest(group, &map).unwrap();
        Ok(map.groups().into_iter().map(digest).collect())
    }
}

fn contents(directory: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut all = BTreeMap::new();
    for path in fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path()) {
        match path.is_dir() {
            true => all.append(&mut contents(&path)),
            false => all.extend([(path.clone(), fs::read(path).unwrap())]),
        }
    }
    all
}

#[test]
fn a_build_goes_on_after_crashes_and_changes_no_old_file() {
    for release in RELEASES {
        let sample = Sample::of(release);
        let files = contents(&sample.data());
        let whole = sample.build(&sample.new_store("whole")).unwrap();

        let store = sample.new_store("resumed");
        let mut crashes = 0;
        let resumed = loop {
            BATCHES_LEFT.lock().insert(store.path().to_owned(), 29);
            match sample.build(&store) {
                Ok(digests) => break digests,
                Err(error) => assert_eq!(error.to_string(), CRASH, "{release}"),
            }
            crashes += 1;
            assert!(crashes < 500, "the build of {release} begins again after each crash");
        };
        assert!(crashes > 0, "{release}");
        assert_eq!(resumed, whole, "{release}");
        assert!(contents(&sample.data()) == files, "a file of {release} has changed");
    }
}

#[test]
fn a_build_from_other_data_begins_anew() {
    let sample = Sample::of(LAST);
    let store = sample.new_store("reused");
    Sample::of("e4eb9d30").build(&store).unwrap();
    assert_eq!(sample.build(&store).unwrap(), sample.build(&sample.new_store("new")).unwrap());
}

#[test]
fn tombstones_stay() {
    for release in ["50c32ef0", LAST] {
        let sample = Sample::of(release);
        let store = sample.new_store("new");
        sample.build(&store).unwrap();
        let (old, _) = sample.open();
        let mut tombstones = 0;
        for slot in 0..Slot::COUNT {
            let checked = old.tombstones(slot, |one| {
                let anchor = Anchor::new(one.place.workspace, one.place.anchor);
                let own = anchor.mark_in(one.message, one.row.strand, &store.view())?;
                assert_eq!(own.map(|mark| mark.time), Some(Timestamp::MIN));
                tombstones += 1;
                Ok(())
            });
            checked.unwrap();
        }
        assert!(tombstones > 0, "{release} has erased a person");
    }
}

#[test]
fn a_damaged_store_is_refused() {
    let error_of = |sample: &Sample| OldStore::open(&sample.data()).err().unwrap().to_string();

    let marked = Sample::of(LAST);
    fs::write(marked.data().join("db/DAMAGED"), "a wrong checksum\n").unwrap();
    assert!(error_of(&marked).contains("found damage: a wrong checksum"), "{}", error_of(&marked));

    let cut = Sample::of(LAST);
    for (path, bytes) in contents(&cut.data().join("db")) {
        if path.extension().is_some_and(|extension| extension == "log") {
            fs::write(path, &bytes[..bytes.len() / 2]).unwrap();
        }
    }
    assert!(error_of(&cut).contains("was synced"), "{}", error_of(&cut));
}

#[test]
fn a_switch_of_rules_counts_unless_every_request_was_rejected() {
    let directory = tempfile::tempdir().unwrap();
    let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
    let workspace = WorkspaceId(1);
    let conflict = Some("rules_conflict");
    let requests = [(2, conflict), (3, conflict), (3, Some("ok")), (4, None)];
    let mut batch = store.batch(GroupId::Registry);
    for (id, (epoch, outcome)) in (0..).zip(requests) {
        let row = AuditRow {
            index: id,
            source: "admin".to_owned(),
            action: "switch_rules".to_owned(),
            object: epoch.to_string(),
            outcome: outcome.map(str::to_owned),
            ..AuditRow::default()
        };
        let key =
            Key::AuditRecord { workspace, class: AuditClass::Changes, time: Timestamp(1), id };
        batch.put(&key, &row);
    }
    batch.commit().unwrap();
    let rejected = |epoch| rules::was_switch_rejected(&store, workspace, epoch).unwrap();
    assert_eq!([2, 3, 4, 5].map(rejected), [true, false, false, false]);
}
