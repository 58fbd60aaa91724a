//! Reads of interactions. Their rows are compared with a set, and their footprints with the rows
//! that a new view reads.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::collections::BTreeSet;

use acquaint_profile::{IdentifierId, StrandId, Timestamp, WorkspaceId};
use acquaint_storage::row::StrandInteractionRow;
use acquaint_storage::{GroupId, InteractionId, Key, KeyRange, Order, Slot, Store, StoreOptions};
use proptest::prelude::*;

const WORKSPACE: WorkspaceId = WorkspaceId(1);
const STRAND: StrandId = StrandId([7; 16]);
/// The whole range of the second ends at a prefix that is shorter than its own.
const ANCHORS: [IdentifierId; 2] = [IdentifierId([1; 16]), IdentifierId([0xFF; 16])];

fn key(anchor: IdentifierId, time: i64, is_of_strand: bool) -> Key {
    let (slot, workspace, time) = (Slot::of(&anchor), WORKSPACE, Timestamp(time));
    // The last key of its time, next to the upper bound of a range.
    let row = InteractionId([u8::MAX; 16]);
    match is_of_strand {
        true => Key::StrandInteraction { slot, workspace, anchor, strand: STRAND, time, row },
        false => Key::Interaction { slot, workspace, anchor, time, row },
    }
}

fn ranges(anchor: &IdentifierId) -> [KeyRange; 4] {
    [
        KeyRange::interactions(WORKSPACE, anchor),
        KeyRange::interactions_between(WORKSPACE, anchor, None, None),
        KeyRange::interactions_between(WORKSPACE, anchor, Some(Timestamp(1)), Some(Timestamp(3))),
        KeyRange::strand_interactions_between(WORKSPACE, anchor, &STRAND, None, None),
    ]
}

/// A bloom filter that is queried with the wrong prefix hides rows, and reports no error. The
/// anchors fill several files, and several partitions of the filter of each.
#[test]
fn bloom_filters_hide_no_interaction_in_either_order() {
    const TIMES: [i64; 5] = [i64::MIN, 0, 1, 2, i64::MAX];
    let directory = tempfile::tempdir().unwrap();
    let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
    let spread = |number: u128| IdentifierId(number.wrapping_mul(u128::MAX / 6_007).to_be_bytes());
    let anchors: Vec<_> = (0..6_000).map(spread).chain(ANCHORS).collect();
    let mut stored = BTreeSet::new();
    // The bits of an anchor's number select the steps that write it. Later steps also delete.
    for (step, time) in TIMES.into_iter().cycle().take(7).enumerate() {
        let mut batch = store.batch(GroupId::Anchors(0));
        let written = anchors.iter().enumerate().filter(|(number, _)| number >> step & 1 == 1);
        for (_, anchor) in written {
            for key in [false, true].map(|is_of_strand| key(*anchor, time, is_of_strand)) {
                match stored.take(&key) {
                    Some(_) => batch.delete(&key),
                    None => {
                        batch.put(&key, &StrandInteractionRow);
                        stored.insert(key);
                    }
                }
            }
        }
        batch.commit().unwrap();
        // The last step stays in the write buffer.
        if step < 6 {
            store.flush().unwrap();
        }
    }
    let view = store.view();
    for anchor in anchors {
        let contents =
            [(&TIMES[..], false), (&TIMES[..], false), (&TIMES[2..4], false), (&TIMES[..], true)];
        for (range, (times, is_of_strand)) in ranges(&anchor).iter().zip(contents) {
            let keys = times.iter().map(|time| key(anchor, *time, is_of_strand));
            let mut keys: Vec<_> =
                keys.filter(|key| stored.contains(key)).map(|key| key.encode()).collect();
            assert_eq!(view.scan_keys(range, Order::Ascending, 10).unwrap(), keys);
            keys.reverse();
            assert_eq!(view.scan_keys(range, Order::Descending, 10).unwrap(), keys);
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 8, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_footprint_of_interactions_ends_with_a_change_under_their_anchor(
        writes in prop::collection::vec((0..2_usize, 0..4_i64, any::<[bool; 2]>()), 40),
    ) {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
        let read = |range: &KeyRange| {
            let view = store.recording_view();
            (view.scan_keys(range, Order::Descending, 10).unwrap(), view.footprint())
        };
        let of_slot = KeyRange::workspace_interactions(Slot::of(&ANCHORS[0]), WORKSPACE);
        prop_assert!(read(&of_slot.after(&key(ANCHORS[0], 0, false))).1.is_none());
        for (written, time, [is_of_strand, is_deleted]) in writes {
            let before = ANCHORS.map(|anchor| ranges(&anchor).map(|range| (read(&range), range)));
            let key = key(ANCHORS[written], time, is_of_strand);
            let mut batch = store.batch(GroupId::Anchors(0));
            if is_deleted { batch.delete(&key) } else { batch.put(&key, &StrandInteractionRow) }
            batch.commit().unwrap();
            for (number, reads) in before.into_iter().enumerate() {
                for ((keys, footprint), range) in reads {
                    let holds = store.holds(&footprint.unwrap());
                    prop_assert!(!holds || read(&range).0 == keys, "{key} was missed");
                    prop_assert!(holds || number == written, "{key} is of another anchor");
                }
            }
        }
    }
}
