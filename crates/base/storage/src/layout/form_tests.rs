//! The forms of records: marks against a map of rows, and the frozen records.

#![allow(clippy::unwrap_used)]

use std::path::Path;

use acquaint_profile::{IdentifierId, Sequence, StrandId, Timestamp, WorkspaceId};
use data_encoding::HEXLOWER;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use rocksdb::IteratorMode;

use super::tests::{Changes, Model, TABLES, check, key, options, stage};
use crate::row::{SeenRow, StrandInteractionRow};
use crate::store::engine::{PACKS, STATE, family};
use crate::*;

const TIMES: [i64; 5] = [1_767_225_600_000, 1_767_225_600_001, -(1 << 40), 5, 1 << 50];

/// The seen row of a message, and its row in the index of its strand.
fn rows_of(number: u8, strand: u8, time: i64, reused: bool) -> [(Key, Option<Vec<u8>>); 2] {
    let (workspace, anchor, time) = (WorkspaceId(1), IdentifierId([9; 16]), Timestamp(time));
    let (slot, strand) = (Slot::of(&anchor), StrandId([strand; 16]));
    let message = MessageHash::of(&number.to_string());
    // One message in five has no sequence.
    let sequence = match number % 5 {
        4 => Sequence::NONE,
        _ => Sequence::new(Some(0), 1_767_225_600_000_000 + u64::from(number)),
    };
    let row = InteractionId::of(message, &strand).with_sequence(sequence);
    [
        (
            Key::Seen { slot, workspace, anchor, message, strand: None },
            Some(codec::encode(&SeenRow { strand, reused, time, row })),
        ),
        (
            Key::StrandInteraction { slot, workspace, anchor, strand, time, row },
            Some(codec::encode(&StrandInteractionRow)),
        ),
    ]
}

/// Mostly both rows of a message, and sometimes one of them, or their deletion.
fn any_message() -> impl Strategy<Value = Changes> {
    let time = prop_oneof![4 => Just(TIMES[0]), 1 => prop::sample::select(&TIMES[..])];
    let message = (0..12_u8, 0..2_u8, time, prop::bool::weighted(0.1));
    (message, 0..12_u8).prop_map(|((number, strand, time, reused), kind)| {
        let [seen, of_strand] = rows_of(number, strand, time, reused);
        match kind {
            0 => vec![seen],
            1 => vec![of_strand],
            2 => vec![(seen.0, None), (of_strand.0, None)],
            3 => vec![(seen.0, None)],
            4 => vec![(of_strand.0, None)],
            _ => vec![seen, of_strand],
        }
    })
}

fn records(store: &Store, name: &'static str) -> Vec<(Vec<u8>, Vec<u8>)> {
    let family = family(store.db(), name).unwrap();
    let records = store.db().full_iterator_cf(family, IteratorMode::Start).map(Result::unwrap);
    records.map(|(key, value)| (key.into(), value.into())).collect()
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 40,
        rng_seed: RngSeed::Fixed(98),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn marks_are_their_rows(
        batches in prop::collection::vec(prop::collection::vec(any_message(), 1..4), 12),
    ) {
        let (directory, mut model) = (tempfile::tempdir().unwrap(), Model::new());
        let store = Store::open(&options(directory.path())).unwrap();
        let keys = Vec::from_iter(batches.iter().flatten().flatten().map(|(key, _)| key.clone()));
        let ranges = keys.iter().step_by(7).map(|key| (key.encode()[..23].to_vec(), key));
        let ranges = ranges.map(|(table, key)| (KeyRange::with_prefix(table).after(key), false, 2));
        let ranges = Vec::from_iter(ranges);
        for changes in batches {
            stage(&store, &mut model, changes.concat()).commit().unwrap();
            check(&store.view(), &model, &ranges);
            let wanted = keys.iter().map(|key| model.get(&key.encode()).cloned());
            prop_assert!(wanted.eq(store.view().multi_get_encoded(&keys).unwrap()));
        }
    }
}

#[test]
fn a_message_adds_one_short_mark_to_its_head_until_they_spill() {
    let directory = tempfile::tempdir().unwrap();
    let store = Store::open(&options(directory.path())).unwrap();
    let head_bytes = (0..10).map(|number| {
        let changes = rows_of(number, 1, TIMES[0] + i64::from(number) * 3_600_001, false);
        stage(&store, &mut Model::new(), changes.into()).commit().unwrap();
        records(&store, PACKS)[0].1.len()
    });
    let head_bytes = Vec::from_iter(head_bytes);
    assert!(head_bytes[7] - head_bytes[0] <= 7 * 32 && head_bytes[8..] == [5, 5], "{head_bytes:?}");
    assert_eq!(store.count_records().unwrap(), 1 + 2 * 10);
}

/// Rows of every table, messages with marks, and every word of the dictionary.
fn frozen_rows() -> Changes {
    let value = |table, number| vec![table; if (table, number) == (7, 1) { 1_100 } else { 130 }];
    let rows = (0..TABLES).flat_map(|t| [0, 1].map(|n| (key(t, 1, 7, n), Some(value(t, n)))));
    let mut rows = Vec::from_iter(rows);
    rows.extend((0..5).flat_map(|n| rows_of(n, n % 2, TIMES[usize::from(n)], n == 1)));
    rows.push((key(0, 1, 7, 2), Some(compact::sample_of_every_code())));
    rows
}

#[test]
fn the_frozen_records_hold_their_rows() {
    let (directory, mut model) = (tempfile::tempdir().unwrap(), Model::new());
    let store = Store::open(&options(directory.path())).unwrap();
    let batch = stage(&store, &mut model, frozen_rows());
    let crate_dir = std::env::var_os("CARGO_MANIFEST_DIR").unwrap();
    let path = Path::new(&crate_dir).join("tests/frozen/records.txt");
    if std::env::var_os("ACQUAINT_TEST_FREEZE").is_some() {
        batch.commit().unwrap();
        let mut text = String::new();
        for name in STATE {
            for (key, value) in records(&store, name) {
                let [key, value] = [key, value].map(|bytes| HEXLOWER.encode(&bytes));
                text += &format!("{name}:{key} {value}\n");
            }
        }
        std::fs::write(&path, text).unwrap();
    }
    for line in std::fs::read_to_string(path).unwrap().lines() {
        let parts: Vec<&str> = line.split([':', ' ']).collect();
        let [key, record] = [1, 2].map(|at| HEXLOWER.decode(parts[at].as_bytes()).unwrap());
        store.db().put_cf(store.db().cf_handle(parts[0]).unwrap(), key, record).unwrap();
    }
    check(&store.view(), &model, &[]);
}
