//! The ids of the identity graph.
//!
//! - Ids are made outside this crate, most of them by a keyed hash over canonical forms. Here they
//!   are only compared and ordered; the secret of the hash never arrives.
//! - Every id has 16 bytes, so that a key made of ids sorts as its bytes do.
//! - An id is 32 lower-case hexadecimal digits in texts and in JSON, and its plain bytes in
//!   storage.

use std::fmt;
use std::str::FromStr;

use data_encoding::HEXLOWER;
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The error of a text that is not an id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid id: expected 32 lower-case hexadecimal digits")]
pub struct InvalidId;

macro_rules! id {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, Hash)]
        pub struct $name(pub [u8; 16]);

        // The order of the bytes, compared as one number: maps of ids are searched all the time.
        impl Ord for $name {
            fn cmp(&self, other: &Self) -> std::cmp::Ordering {
                u128::from_be_bytes(self.0).cmp(&u128::from_be_bytes(other.0))
            }
        }

        impl PartialOrd for $name {
            fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
                Some(self.cmp(other))
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(self, f)
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&HEXLOWER.encode(&self.0))
            }
        }

        impl FromStr for $name {
            type Err = InvalidId;

            fn from_str(text: &str) -> Result<Self, InvalidId> {
                let bytes = HEXLOWER.decode(text.as_bytes()).map_err(|_| InvalidId)?;
                bytes.try_into().map(Self).map_err(|_| InvalidId)
            }
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                if serializer.is_human_readable() {
                    serializer.collect_str(self)
                } else {
                    self.0.serialize(serializer)
                }
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                if deserializer.is_human_readable() {
                    String::deserialize(deserializer)?.parse().map_err(D::Error::custom)
                } else {
                    Deserialize::deserialize(deserializer).map(Self)
                }
            }
        }
    };
}

id! {
    /// A vertex of the graph: the keyed hash of a matching key. Identifiers with the same matching
    /// key (`a+x@mail` and `a@mail`) are one vertex. It can have the bytes of one of their ids.
    KeyId
}
id! {
    /// One identifier in its canonical form. It is also the profile id that the identifier leads
    /// to.
    IdentifierId
}
id! {
    /// A strand: an exact set of identifiers that were seen together.
    StrandId
}
id! {
    /// The hash of a [`Source`], so that it fits into a key. The value beside the key has the text.
    SourceId
}
id! {
    /// The hash of a trait's value (a first name, a birth date), so that keys hold no plain values.
    ValueId
}
id! {
    /// An operator fact. The caller chooses the id; the same id twice is the same fact.
    FactId
}

/// The position of a namespace in the workspace's order; 0 is the strongest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Rank(pub u8);

/// A day: the number of days since 1970-01-01 UTC.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Day(pub u32);

/// A source of evidence: the name of a write key or of an import. Evidence is kept per source, so
/// that one source can be revoked.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Source(pub String);

impl Source {
    /// The fixed-size id of this source in keys.
    #[must_use]
    pub fn id(&self) -> SourceId {
        SourceId(fingerprint(self.0.as_bytes()))
    }
}

impl ValueId {
    /// The id of a trait's value in keys.
    #[must_use]
    pub fn of(value: &str) -> Self {
        Self(fingerprint(value.as_bytes()))
    }
}

/// FNV-1a with 128 bits. It is frozen, since stored keys contain it. It separates values and
/// protects nothing.
fn fingerprint(bytes: &[u8]) -> [u8; 16] {
    const OFFSET: u128 = 0x6c62_272e_07bb_0142_62b8_2175_6295_c58d;
    const PRIME: u128 = 0x0000_0000_0100_0000_0000_0000_0000_013b;
    let hash =
        bytes.iter().fold(OFFSET, |hash, byte| (hash ^ u128::from(*byte)).wrapping_mul(PRIME));
    hash.to_be_bytes()
}

#[cfg(test)]
#[allow(clippy::unwrap_used)]
mod tests {
    use super::*;

    #[test]
    fn fingerprints_are_frozen() {
        assert_eq!(ValueId::of("").to_string(), "6c62272e07bb014262b821756295c58d");
        assert_eq!(ValueId::of("a").to_string(), "d228cb696f1a8caf78912b704e4a8964");
        assert_eq!(Source("a".into()).id().0, ValueId::of("a").0);
    }

    #[test]
    fn json_has_digits_and_storage_has_bytes() {
        let id = KeyId(std::array::from_fn(|index| index as u8 * 17));
        let json = serde_json::to_string(&id).unwrap();
        assert_eq!(json, "\"00112233445566778899aabbccddeeff\"");
        assert_eq!(serde_json::from_str::<KeyId>(&json).unwrap(), id);
        let bytes = bincode::serde::encode_to_vec(id, bincode::config::standard()).unwrap();
        assert_eq!(bytes, id.0);
    }

    #[test]
    fn other_texts_are_refused() {
        for text in
            ["", "0011", "+0112233445566778899aabbccddeeff", "00112233445566778899AABBCCDDEEFF"]
        {
            assert!(serde_json::from_value::<KeyId>(text.into()).is_err(), "{text}");
        }
    }
}
