//! The bytes of every key, stored type and command, frozen in `tests/frozen`.
//!
//! A test here fails when a change alters what is stored. `docs/internals/formats.md` says when
//! that is allowed, and `ACQUAINT_TEST_FREEZE=1` then writes the files again.

use std::fmt::Debug;
use std::path::PathBuf;
use std::{env, fs};

use acquaint_profile::IdentifierId;
use acquaint_storage::codec::{self, Stored};
use acquaint_storage::{InteractionId, Key, KeyDigest, MessageHash, NameHash, Slot};
use data_encoding::HEXLOWER;
use serde_json::json;

use crate::samples::{self, STRAND};

/// The lines of a frozen file, each with a name and bytes in hexadecimal.
#[derive(Default)]
pub(crate) struct Frozen(Vec<String>);

impl Frozen {
    /// Adds the bytes of values, which must decode to them again.
    pub(crate) fn add<T: Stored + PartialEq + Debug>(
        &mut self,
        samples: impl IntoIterator<Item = (&'static str, T)>,
    ) {
        for (name, value) in samples {
            let bytes = codec::encode(&value);
            assert_eq!(codec::decode::<T>(&bytes).unwrap(), value, "{name}");
            self.add_bytes(&format!("{}.{name}", T::NAME), &bytes);
        }
    }

    fn add_bytes(&mut self, name: &str, bytes: &[u8]) {
        self.0.push(format!("{name} {}", HEXLOWER.encode(bytes)));
    }

    fn check(mut self, file: &str) {
        self.0.sort();
        // Read at run time, because several work trees can share a target directory.
        let crate_dir = env::var_os("CARGO_MANIFEST_DIR").unwrap();
        let path = PathBuf::from(crate_dir).join("tests/frozen").join(file);
        if env::var_os("ACQUAINT_TEST_FREEZE").is_some() {
            fs::write(&path, self.0.join("\n") + "\n").unwrap();
        }
        let frozen = fs::read_to_string(&path).unwrap();
        for (now, frozen) in self.0.iter().zip(frozen.lines()) {
            assert_eq!(now, frozen, "{file}");
        }
        assert_eq!(self.0.len(), frozen.lines().count(), "{file}");
    }
}

#[test]
fn keys_are_frozen() {
    let mut frozen = Frozen::default();
    for (name, key) in samples::keys::all() {
        assert_eq!(Key::decode(&key.encode()).unwrap(), key, "{name}");
        frozen.add_bytes(name, &key.encode());
    }
    frozen.check("keys.txt");
}

#[test]
fn values_are_frozen() {
    let mut frozen = Frozen::default();
    samples::anchors::add_to(&mut frozen);
    samples::graph::add_to(&mut frozen);
    samples::local::add_to(&mut frozen);
    samples::registry::add_to(&mut frozen);
    samples::settings::add_to(&mut frozen);
    frozen.check("values.txt");
}

#[test]
fn slots_and_hashes_are_frozen() {
    let slot = |byte| Slot::of(&IdentifierId([byte; 16])).number();
    assert_eq!([slot(0), slot(1), slot(0xFF)], [3338, 2676, 1826]);
    let message = MessageHash::of("m-1");
    let mut frozen = Frozen::default();
    frozen.add_bytes("message", &message.0);
    frozen.add_bytes("interaction", &InteractionId::of(message, &STRAND).0);
    frozen.add_bytes("name", &NameHash::of("default").0);
    frozen.add_bytes("digest", &KeyDigest::of("wk_1").0);
    frozen.check("hashes.txt");
}

#[test]
fn the_stored_annotation_is_frozen_and_needs_its_flag() {
    let mut original = samples::tracked();
    original.set_annotation(Some(samples::anchors::annotation()));
    let frozen = json!({"by": "model:small", "at": 7, "past": true, "void": true, "score": -0.5,
        "feels": "angry", "topic": "delivery", "goes": true});
    assert_eq!(original.context["\0ann"].to_json(), frozen);
    assert_eq!(original.stored_annotation(), Some(samples::anchors::annotation()));
    // Without the flag, it is a member like any other.
    original.flags.0 -= 16_384;
    assert_eq!(original.stored_annotation(), None);
}
