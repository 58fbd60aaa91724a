//! Fuzz targets: the records of formats 2 and 3. The corpus is their frozen bytes.

use acquaint_fuzz::Target;

use super::{compact, pack};
use crate::old::fixtures::records;
use crate::old::keys::SEEN;
use crate::old::value::VALUE_BYTES_MAX;

/// The records of some column families, each after the length of its key and the key.
fn corpus(is_wanted: impl Fn(&str) -> bool) -> Vec<Vec<u8>> {
    let all = records("records-2.txt").into_iter().chain(records("records-3.txt"));
    let wanted = all.filter(|(family, ..)| is_wanted(family));
    wanted.map(|(_, key, record)| [vec![key.len() as u8], key, record].concat()).collect()
}

fn split(input: &[u8]) -> Option<(&[u8], &[u8])> {
    let (length, rest) = input.split_first()?;
    rest.split_at_checked(usize::from(*length))
}

#[test]
fn old_loose_records() {
    Target::new("old loose records", corpus(|family| family != "packs"), 5_000)
        .bytes_max(4 * VALUE_BYTES_MAX as u64)
        .test(|input| {
            split(input).is_some_and(|(key, record)| compact::value(key, record).is_ok())
        });
}

#[test]
fn old_packs() {
    Target::new("old packs", corpus(|family| family == "packs"), 5_000)
        .bytes_max(4 * VALUE_BYTES_MAX as u64)
        .test(|input| split(input).is_some_and(|(key, pack)| pack::rows(key, pack, SEEN).is_ok()));
}

/// Both files have the same rows, in their own forms.
#[test]
fn the_compact_form_expands_to_the_records_of_format_2() {
    let compacted = records("records-3.txt");
    let mut compared = 0;
    for (family, key, plain) in records("records-2.txt") {
        let same = compacted.iter().find(|(other, of, _)| (other, of) == (&family, &key));
        let (.., record) = same.expect("format 3 has the record");
        if family == "packs" {
            let marks = |record: &[u8]| pack::rows(&key, record, SEEN).expect("a pack is whole");
            assert_eq!(marks(record), marks(&plain));
            compared += marks(record).len();
        } else {
            assert_eq!(compact::value(&key, record).expect("a record expands"), plain);
        }
    }
    assert!(compared > 0, "a pack has dedup marks");
}
