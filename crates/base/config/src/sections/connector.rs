//! A connector in the configuration. The node compiles its protocol and its mapping.

use std::path::PathBuf;

use serde::de::Error;
use serde::{Deserialize, Deserializer};

use crate::rules::read;
use crate::secret::Secret;

/// The bytes of a mapping file that are read. The compiler has a lower limit, and reports it.
const READ_BYTES_MAX: usize = 1 << 20;

/// A receiver of the webhooks of another system.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ConnectorConfig {
    /// The end of the URL, and the source of the messages.
    pub name: String,
    /// The system, which gives the protocol and the mapping.
    pub preset: Option<String>,
    /// The signing secret, the public key or the token.
    pub secret: Secret,
    /// Earlier secrets, which are valid until they are removed.
    #[serde(default)]
    pub previous_secrets: Vec<Secret>,
    /// The URL that the system calls.
    pub url: Option<String>,
    /// The token of the handshake.
    pub verify_token: Option<Secret>,
    /// The mapping, in place of that of the preset.
    pub mapping: Option<MappingFile>,
    /// Keys of the protocol, in place of those of the preset.
    #[serde(default)]
    pub protocol: toml::Table,
    /// The settings that the mapping gets.
    #[serde(default)]
    pub options: toml::Table,
    /// The purpose for which the connector reads the context of a caller.
    pub purpose: Option<String>,
    /// The average number of messages per second. 0 is the limit of all keys.
    #[serde(default)]
    pub messages_per_second: u32,
}

/// A mapping file, with the content that it had when the configuration was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MappingFile {
    /// The path.
    pub path: PathBuf,
    /// The content.
    pub text: String,
}

impl<'de> Deserialize<'de> for MappingFile {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let path = PathBuf::deserialize(deserializer)?;
        let text = read(&path, READ_BYTES_MAX).map_err(|error| {
            D::Error::custom(format!("cannot read the mapping {}: {error}", path.display()))
        })?;
        Ok(Self { path, text })
    }
}
