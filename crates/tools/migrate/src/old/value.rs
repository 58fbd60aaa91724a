//! The encoding of old values: a version, the key id 0, and a body in bincode.

use serde::de::DeserializeOwned;

use crate::Error;

/// The maximum size of a decoded value, so that a damaged length cannot allocate all memory.
pub(super) const VALUE_BYTES_MAX: usize = 256 << 20;

/// The error of a key or a value that has none of the released forms.
pub(crate) fn broken(name: &'static str, reason: impl Into<String>) -> Error {
    Error::Decode { name, reason: reason.into() }
}

/// The error of a version that no release has written.
pub(crate) fn unknown_version(name: &'static str, version: u8) -> Error {
    broken(name, format!("no release has written version {version}"))
}

/// The version and the body of a value.
pub(crate) fn split<'a>(name: &'static str, bytes: &'a [u8]) -> Result<(u8, &'a [u8]), Error> {
    match bytes {
        [version, 0, body @ ..] => Ok((*version, body)),
        _ => Err(broken(name, "expected a version and the key id 0")),
    }
}

/// Decodes a body, which must end with its value.
pub(crate) fn body<T: DeserializeOwned>(name: &'static str, body: &[u8]) -> Result<T, Error> {
    let config = bincode::config::standard().with_limit::<VALUE_BYTES_MAX>();
    match bincode::serde::decode_from_slice(body, config) {
        Ok((value, length)) if length == body.len() => Ok(value),
        Ok((_, length)) => {
            Err(broken(name, format!("{} unexpected bytes follow it", body.len() - length)))
        }
        Err(error) => Err(broken(name, error.to_string())),
    }
}

/// Decodes a value of a type that had only version 1.
pub(crate) fn decode<T: DeserializeOwned>(name: &'static str, bytes: &[u8]) -> Result<T, Error> {
    match split(name, bytes)? {
        (1, rest) => body(name, rest),
        (version, _) => Err(unknown_version(name, version)),
    }
}

/// The number of the variant of an encoded enum. No enum has so many that it takes two bytes.
pub(super) fn variant(name: &'static str, bytes: &[u8]) -> Result<u8, Error> {
    split(name, bytes)?.1.first().copied().ok_or_else(|| broken(name, "its body is empty"))
}

/// Decodes the fields of an enum of version 1, whose variant is known.
pub(super) fn fields<T: DeserializeOwned>(name: &'static str, bytes: &[u8]) -> Result<T, Error> {
    decode(name, bytes).map(|(_variant, fields): (u32, T)| fields)
}

/// Decodes a command. In version 2 its causes follow it, which a conversion does not need.
pub(super) fn command<T: DeserializeOwned>(name: &'static str, bytes: &[u8]) -> Result<T, Error> {
    match split(name, bytes)? {
        (1, rest) => body(name, rest),
        (2, rest) => body(name, rest).map(|(command, _causes): (T, Vec<u8>)| command),
        (version, _) => Err(unknown_version(name, version)),
    }
}
