//! Ranges of values. They are checked while a key is parsed, so that the error names its line.

use std::fmt::Display;
use std::net::SocketAddr;
use std::path::PathBuf;

use serde::de::{Deserialize, Deserializer, Error};

/// A whole number from `MIN` to `MAX`, inclusive.
pub(crate) fn between<'de, D, T, const MIN: u64, const MAX: u64>(
    deserializer: D,
) -> Result<T, D::Error>
where
    D: Deserializer<'de>,
    T: TryFrom<u64>,
    T::Error: Display,
{
    let number = i64::deserialize(deserializer)?;
    let refused = || D::Error::custom(format!("{number} is out of range: expected {MIN} to {MAX}"));
    let unsigned = u64::try_from(number).map_err(|_| refused())?;
    if !(MIN..=MAX).contains(&unsigned) {
        return Err(refused());
    }
    T::try_from(unsigned).map_err(|_| refused())
}

/// A share from 0 to 1.
pub(crate) fn share<'de, D: Deserializer<'de>>(deserializer: D) -> Result<f64, D::Error> {
    let share = f64::deserialize(deserializer)?;
    match (0.0..=1.0).contains(&share) {
        true => Ok(share),
        false => Err(D::Error::custom(format!("{share} is out of range: expected 0 to 1"))),
    }
}

/// A path that is not empty.
pub(crate) fn not_empty_path<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<PathBuf, D::Error> {
    let path = PathBuf::deserialize(deserializer)?;
    if path.as_os_str().is_empty() {
        return Err(D::Error::custom("the path is empty"));
    }
    Ok(path)
}

/// An address with a port, or nothing.
pub(crate) fn optional_address<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<String, D::Error> {
    let text = String::deserialize(deserializer)?;
    if text.is_empty() || text.parse::<SocketAddr>().is_ok() {
        return Ok(text);
    }
    Err(D::Error::custom(format!(
        "invalid address `{text}`: expected an address and a port, such as 0.0.0.0:8090"
    )))
}

/// Origins of web pages, as browsers send them: `scheme://host`, with a port if it is unusual.
pub(crate) fn origins<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<String>, D::Error> {
    let origins: Vec<String> = Vec::deserialize(deserializer)?;
    for origin in &origins {
        let authority = origin.split_once("://").map(|(_, authority)| authority);
        let is_origin = authority.is_some_and(|authority| {
            !authority.is_empty() && !authority.contains(['/', '?', '#', '@', ' '])
        });
        if origin != "*" && (!is_origin || origin.bytes().any(|byte| byte.is_ascii_uppercase())) {
            return Err(D::Error::custom(format!(
                "invalid origin `{origin}`: expected `https://desk.example.com`, without a path, or `*`"
            )));
        }
    }
    Ok(origins)
}

/// A name: a lower-case letter, then lower-case letters, digits or `_`, 32 characters at most.
pub(crate) fn name<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    let text = String::deserialize(deserializer)?;
    let mut characters = text.chars();
    let starts = characters.next().is_some_and(|first| first.is_ascii_lowercase());
    let continues =
        characters.all(|next| next.is_ascii_lowercase() || next.is_ascii_digit() || next == '_');
    if starts && continues && text.len() <= 32 {
        return Ok(text);
    }
    Err(D::Error::custom(format!(
        "invalid name `{text}`: expected a lower-case letter, then lower-case letters, digits or `_`, 32 at most"
    )))
}

/// The region of phone numbers, as two capital letters (`US`, `DE`).
pub(crate) fn region<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    let text = String::deserialize(deserializer)?;
    if text.len() == 2 && text.bytes().all(|byte| byte.is_ascii_uppercase()) {
        return Ok(text);
    }
    Err(D::Error::custom(format!(
        "invalid region `{text}`: expected two capital letters such as \"US\" or \"DE\""
    )))
}
