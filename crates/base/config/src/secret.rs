//! A secret in the configuration, from the file itself, a variable, or a separate file.
//!
//! - `key = "…"`, `key = { env = "NAME" }` or `key = { file = "path" }`.
//! - It is never printed: `Debug` hides it, and it is not `Serialize`.

use std::fmt;

use acquaint_storage::KeyDigest;
use serde::de::{Deserialize, Deserializer, Error};

/// A value that must not be printed.
#[derive(Clone, PartialEq, Eq)]
pub struct Secret(String);

impl Secret {
    /// The minimum length. Shorter secrets can be guessed.
    pub const CHARACTERS_MIN: usize = 8;

    /// The secret.
    pub fn expose(&self) -> &str {
        &self.0
    }

    /// Whether `given` is this secret. The comparison uses digests, so its duration reveals
    /// nothing.
    pub fn is(&self, given: &str) -> bool {
        KeyDigest::of(&self.0) == KeyDigest::of(given)
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Secret(…)")
    }
}

#[derive(serde::Deserialize)]
#[serde(untagged, expecting = "a secret is \"text\", { env = \"NAME\" } or { file = \"path\" }")]
enum Origin {
    Text(String),
    Variable(Variable),
    File(File),
}

#[derive(serde::Deserialize)]
#[serde(deny_unknown_fields)]
struct Variable {
    env: String,
}

#[derive(serde::Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    file: String,
}

impl Origin {
    fn read(self) -> Result<String, String> {
        match self {
            Self::Text(text) => Ok(text),
            Self::Variable(Variable { env }) => std::env::var(&env)
                .map_err(|_| format!("variable {env} is not set, or is not UTF-8")),
            Self::File(File { file }) => std::fs::read_to_string(&file)
                .map_err(|error| format!("cannot read the secret file {file}: {error}")),
        }
    }
}

impl<'de> Deserialize<'de> for Secret {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = Origin::deserialize(deserializer)?.read().map_err(D::Error::custom)?;
        let text = text.trim();
        if text.chars().count() < Self::CHARACTERS_MIN {
            return Err(D::Error::custom(format!(
                "the secret is too short: expected at least {} characters",
                Self::CHARACTERS_MIN
            )));
        }
        Ok(Self(text.to_owned()))
    }
}
