//! The encoding of stored values. Only this file uses bincode.
//!
//! ```text
//! ┌─────────┬────────┬──────────────────────────────────┐
//! │ version │ key id │ body: bincode 2, standard config │
//! │ 1 byte  │ 1 byte │                                  │
//! └─────────┴────────┴──────────────────────────────────┘
//! ```
//!
//! - Each type has a version, and a value with another one is an error. A test holds the bytes of
//!   every type.
//! - Key id 0 means that the body is not encrypted. Other ids are reserved for values encrypted
//!   with a key of their anchor.
//! - A body must have exactly the length of its value.

use acquaint_priority::yield_to_lookups;
use acquaint_profile::rollup::Fields;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use crate::Error;

/// The maximum size of a decoded value, so that a damaged length cannot allocate all memory.
pub const VALUE_BYTES_MAX: usize = 256 << 20;

/// The initial buffer size. Most rows are smaller.
const USUAL_BYTES: usize = 256;

/// The key id of an unencrypted value.
const PLAIN: u8 = 0;

/// A type that is stored on disk or in a log.
pub trait Stored: Serialize + DeserializeOwned {
    /// The name in errors and in the output of `acquaint inspect`.
    const NAME: &'static str;
    /// The version of the encoding.
    const VERSION: u8;

    /// Counts a decoded value, for a type whose number is among the statistics.
    fn count_decoded() {}
}

/// Encodes a value.
pub fn encode<T: Stored>(value: &T) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(USUAL_BYTES);
    encode_in(value, &mut bytes);
    bytes
}

/// Encodes a value in the place of what a buffer has.
pub(crate) fn encode_in<'b, T: Stored>(value: &T, bytes: &'b mut Vec<u8>) -> &'b [u8] {
    yield_to_lookups();
    bytes.clear();
    bytes.extend([T::VERSION, PLAIN]);
    bincode::serde::encode_into_std_write(value, bytes, bincode::config::standard())
        .expect("a stored type has only sequences of known length, and memory takes every write");
    bytes
}

/// The size that a part of a stored value has in its body.
pub(crate) fn body_bytes(part: &impl Serialize) -> usize {
    let mut size = bincode::enc::write::SizeWriter::default();
    bincode::serde::encode_into_writer(part, &mut size, bincode::config::standard())
        .expect("a stored type has only sequences of known length");
    size.bytes_written
}

/// Decodes a value from the output of [`encode`].
pub fn decode<T: Stored>(bytes: &[u8]) -> Result<T, Error> {
    let body = Body::of::<T>(bytes)?;
    T::count_decoded();
    decode_body(T::NAME, T::VERSION, body.rest)
}

/// The rest of a body that is decoded field by field.
pub(crate) struct Body<'a> {
    name: &'static str,
    version: u8,
    rest: &'a [u8],
}

impl<'a> Body<'a> {
    /// Checks the header of a value of this type, and returns its body.
    pub(crate) fn of<T: Stored>(bytes: &'a [u8]) -> Result<Self, Error> {
        let (version, message) = match *bytes {
            [version, PLAIN, ref rest @ ..] if version == T::VERSION => {
                return Ok(Self { name: T::NAME, version, rest });
            }
            [version, PLAIN, ..] => (version, format!("expected version {}", T::VERSION)),
            [version, key_id, ..] => (version, format!("the body is encrypted with key {key_id}")),
            _ => (0, format!("a value of {} bytes is too short", bytes.len())),
        };
        Err(Error::Decode { name: T::NAME, version, message })
    }

    /// The size of the fields that are not decoded yet.
    pub(crate) fn bytes_left(&self) -> usize {
        self.rest.len()
    }
}

impl<'a> Fields<'a> for Body<'a> {
    type Error = Error;

    fn next<T: Deserialize<'a>>(&mut self) -> Result<T, Error> {
        let Self { name, version, rest } = *self;
        let config = bincode::config::standard().with_limit::<VALUE_BYTES_MAX>();
        let (field, length) = bincode::serde::borrow_decode_from_slice(rest, config)
            .map_err(|error| Error::Decode { name, version, message: error.to_string() })?;
        self.rest = &rest[length..];
        Ok(field)
    }
}

/// The variant number of an encoded enum, if the value is unencrypted.
pub(crate) fn variant(bytes: &[u8]) -> Option<u8> {
    match bytes {
        // Variant numbers above 250 take more bytes. No enum here has that many variants.
        [_, PLAIN, variant @ 0..=250, ..] => Some(*variant),
        _ => None,
    }
}

/// Decodes a body without its header. The name and the version are for errors.
pub fn decode_body<T: DeserializeOwned>(
    name: &'static str,
    version: u8,
    body: &[u8],
) -> Result<T, Error> {
    let config = bincode::config::standard().with_limit::<VALUE_BYTES_MAX>();
    match bincode::serde::decode_from_slice(body, config) {
        Ok((value, length)) if length == body.len() => Ok(value),
        Ok((_, length)) => {
            let message = format!("{} unexpected bytes after the value", body.len() - length);
            Err(Error::Decode { name, version, message })
        }
        Err(error) => Err(Error::Decode { name, version, message: error.to_string() }),
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

    use serde::Deserialize;

    use super::*;

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Cup {
        sugar: u32,
        name: String,
    }

    impl Stored for Cup {
        const NAME: &'static str = "Cup";
        const VERSION: u8 = 2;
    }

    fn check(bytes: &[u8], wanted: &str) {
        let found = match decode::<Cup>(bytes) {
            Ok(cup) => format!("{} {}", cup.sugar, cup.name),
            Err(error) => error.to_string(),
        };
        assert!(found.starts_with(wanted), "{bytes:?} gave {found}");
    }

    #[test]
    fn what_does_not_decode_names_the_type_and_the_version() {
        let cup = Cup { sugar: 3, name: "ada".to_owned() };
        assert_eq!(encode(&cup), [2, 0, 3, 3, b'a', b'd', b'a']);
        check(&encode(&cup), "3 ada");
        check(&[1, 0, 9], "cannot decode Cup version 1: expected version 2");
        check(&[], "cannot decode Cup version 0: a value of 0 bytes is too short");
        check(&[2], "cannot decode Cup version 0: a value of 1 bytes is too short");
        check(&[3, 0, 1], "cannot decode Cup version 3: expected version 2");
        check(&[2, 7, 1], "cannot decode Cup version 2: the body is encrypted with key 7");
        check(&[2, 0, 3, 3, b'a', b'd'], "cannot decode Cup version 2: ");
        check(
            &[2, 0, 3, 1, b'a', b'd'],
            "cannot decode Cup version 2: 1 unexpected bytes after the value",
        );
        check(&[2, 0, 3, 1, 0xFF], "cannot decode Cup version 2: ");
        // A length of four exabytes.
        check(&[2, 0, 3, 0xFD, 0, 0, 0, 0, 0, 0, 0, 0x40], "cannot decode Cup version 2: ");
    }
}
