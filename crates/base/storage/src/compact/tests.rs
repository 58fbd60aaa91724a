//! The compact form: its codes, its dictionary, and that it loses nothing.

#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use xxhash_rust::xxh3::xxh3_64;

use super::dictionary::DICTIONARY;
use super::{COMPACT, Compactor, Expander, expand};

fn noise(seed: u64, bytes: usize) -> Vec<u8> {
    let words = (0..).map(|number: u64| xxh3_64(&[seed, number].map(u64::to_le_bytes).concat()));
    words.flat_map(u64::to_le_bytes).take(bytes).collect()
}

/// A value whose compact form has codes of every kind.
pub(crate) fn sample_of_every_code() -> Vec<u8> {
    let [short, long, gap] = [(1, 16), (2, 40), (3, 1_100)].map(|(seed, bytes)| noise(seed, bytes));
    [&DICTIONARY[..], &short, &[0; 6], &short, b"text", &long, &[1], &long, &gap, &short].concat()
}

#[test]
fn each_code_has_its_frozen_meaning() {
    let expanded = |codes: &[u8]| expand(b"key!", codes, &mut Vec::new()).ok().map(<[u8]>::to_vec);
    for (codes, value) in [
        (&b"a\x00\x7F"[..], &b"a\x00\x7F"[..]),
        (b"\x81\xFF\x80\x98\x00\xFE", b"\xFF\x80\xFE"),
        (b"\x99.\x9F", b"\0\0\0\0.\0\0\0\0\0\0\0\0\0\0"),
        (b"\xA5\x00", b"\x01\x07user_id"),
        (b"\xB4\x03", b"key!"),
        (b"\xBC\x01", b"y!y!y!"),
        (b"\xFC\x01\x03\xFF\x00\x00\x00", b"key!kkkkk"),
    ] {
        assert_eq!(expanded(codes).as_deref(), Some(value), "{codes:?}");
    }
    for broken in [&b"\x81\xFF"[..], b"\x98", b"\xB3\xFF", b"\xB4\x04", b"\xB5\x00", b"\xFF\x00"] {
        assert_eq!(expanded(broken), None, "{broken:?}");
    }
    assert_eq!(crc32fast::hash(&DICTIONARY), 1_786_898_534);
}

#[test]
fn an_id_stands_once_and_noise_does_not_grow() {
    let (key, id, mut compactor) = (noise(1, 16), noise(2, 16), Compactor::default());
    let value = [&id[..], &[1], &key, &[2], &id, &[3], &key].concat();
    assert!(compactor.record(&key, &value).len() <= 1 + 17 + 3 + 3 * 2);
    let random = [&[1], &noise(3, 5_000)[..]].concat();
    assert_eq!(compactor.record(&key, &random), random);
}

#[test]
fn a_repetition_that_is_found_late_is_copied() {
    // The search takes long steps in so much noise, and then follows the repetition backwards.
    let (mut compactor, mut expander) = (Compactor::default(), Expander::default());
    for bytes in (1_000..30_000).step_by(97) {
        let value = noise(1, bytes).repeat(2);
        assert!(expander.value(b"key", compactor.record(b"key", &value)).unwrap() == value);
    }
}

/// Parts that repeat each other, the key and the dictionary, at every distance.
fn any_value() -> impl Strategy<Value = Vec<u8>> {
    let bytes = || prop_oneof![30 => 0..30_usize, 6 => 200..1_100_usize, 1 => 65_000..66_000_usize];
    let part = prop_oneof![
        (0..4_u64, bytes()).prop_map(|(seed, bytes)| noise(seed, bytes)),
        (prop::sample::select(&[0, 1, COMPACT][..]), bytes()).prop_map(|(one, n)| vec![one; n]),
        (0..512_usize, 0..40_usize).prop_map(|(at, n)| DICTIONARY[at..512.min(at + n)].to_vec()),
    ];
    prop::collection::vec(part, 0..30).prop_map(|parts| parts.concat())
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 300,
        rng_seed: RngSeed::Fixed(98),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_record_holds_its_value(values in prop::collection::vec((0..50_usize, any_value()), 2)) {
        let (mut compactor, mut expander) = (Compactor::default(), Expander::default());
        for (key_bytes, value) in values {
            let key = noise(0, key_bytes);
            prop_assert!(expander.value(&key, compactor.record(&key, &value)).unwrap() == value);
        }
    }
}
