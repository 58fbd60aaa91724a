//! Writes an old backup as a store of format 1, so that it is read like an old data directory.
//!
//! The rows of a base are flat in every release. The entries up to the point become the logs.

use std::collections::BTreeMap;
use std::path::Path;

use acquaint_backup::{DB, RestorePlan};
use acquaint_storage::GroupId;
use rocksdb::{ColumnFamily, Options, WriteBatch, WriteOptions};
use serde::Serialize;

use crate::progress::Progress;
use crate::{Error, old};

const STEP: &str = "the objects of the backup";
const FAMILIES: [&str; 3] = ["data", "log", "meta"];
const FORMAT_KEY: [u8; 3] = [0xFF, 0xFF, b's'];
const NODE_KEY: [u8; 3] = [0xFF, 0xFF, b'n'];
/// The last byte of the key of a group's applied position.
const APPLIED: u8 = b'a';

/// A store of format 1 that is being written.
struct FlatStore(rocksdb::DB);

/// Writes the rows and the entries of a plan into a new folder.
pub(super) fn unpack(plan: &RestorePlan, folder: &Path, progress: &Progress) -> Result<(), Error> {
    let store = FlatStore::create(folder)?;
    let (row_pages, entry_pages) = plan.pages();
    let mut done = 0;
    let mut count = || {
        done += 1;
        progress.report(STEP, done, row_pages + entry_pages);
    };
    store.write_meta(plan)?;
    for page in plan.rows() {
        store.write("data", page?)?;
        count();
    }
    let mut reached = plan.base_groups().1.clone();
    plan.for_entries(count, |group, entries| {
        let mut keyed = Vec::new();
        for entry in entries {
            let index = old::entry(entry)?.0.index;
            let next = reached.at(group) + 1;
            if index > next {
                return Err(acquaint_storage::Error::LogHole { group, index: next }.into());
            }
            // The rows of the base include the earlier ones.
            if index == next {
                reached.set(group, index);
                keyed.push((key(group, &index.to_be_bytes()), entry));
            }
        }
        store.write("log", keyed)?;
        Ok::<_, Error>(reached.at(group))
    })?;
    FAMILIES.iter().try_for_each(|name| store.0.flush_cf(store.family(name)).map_err(failed))
}

impl FlatStore {
    fn create(folder: &Path) -> Result<Self, Error> {
        let mut options = Options::default();
        options.create_if_missing(true);
        options.create_missing_column_families(true);
        let mut family = Options::default();
        family.set_compression_type(rocksdb::DBCompressionType::Lz4);
        let families = FAMILIES.map(|name| (name, family.clone()));
        std::fs::create_dir(folder).map_err(Error::io("create", folder))?;
        let opened = rocksdb::DB::open_cf_with_opts(&options, folder.join(DB), families);
        opened.map(Self).map_err(failed)
    }

    fn write_meta(&self, plan: &RestorePlan) -> Result<(), Error> {
        let (slot_map, applied) = plan.base_groups();
        // The cluster, the node, the groups, the peers, whether it is the first, the generation.
        let node = ([0_u8; 16], 1_u64, slot_map, BTreeMap::<u64, String>::new(), true, 0_u32);
        let mut rows = vec![
            (FORMAT_KEY.to_vec(), value(1, &("acquaint", 1_u32))),
            (NODE_KEY.to_vec(), value(2, &node)),
        ];
        for group in slot_map.groups() {
            // The term, the leader and the index. Nothing compares the first two.
            rows.push((key(group, &[APPLIED]), value(1, &(0_u64, 0_u64, applied.at(group)))));
        }
        self.write("meta", rows)
    }

    fn write(
        &self,
        family: &str,
        rows: Vec<(impl AsRef<[u8]>, impl AsRef<[u8]>)>,
    ) -> Result<(), Error> {
        let mut batch = WriteBatch::default();
        for (key, value) in rows {
            batch.put_cf(self.family(family), key, value);
        }
        // An interrupted restore begins again.
        let mut options = WriteOptions::default();
        options.disable_wal(true);
        self.0.write_opt(batch, &options).map_err(failed)
    }

    fn family(&self, name: &str) -> &ColumnFamily {
        self.0.cf_handle(name).expect("the store was opened with all its families")
    }
}

fn key(group: GroupId, rest: &[u8]) -> Vec<u8> {
    [&group.number().to_be_bytes()[..], rest].concat()
}

/// An unencrypted value of a version.
fn value(version: u8, body: &impl Serialize) -> Vec<u8> {
    let body = bincode::serde::encode_to_vec(body, bincode::config::standard());
    [vec![version, 0], body.expect("a tuple of numbers and texts has an encoding")].concat()
}

fn failed(error: rocksdb::Error) -> Error {
    let message = error.into_string();
    acquaint_storage::Error::Engine { action: "unpack the backup", message }.into()
}
