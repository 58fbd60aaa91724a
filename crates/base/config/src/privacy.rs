//! The file with the privacy policy of a workspace.
//!
//! - It is read together with the configuration, so `config check` finds the same errors as a
//!   start.
//! - A start or a reload brings an edited file into the registry.

use std::path::{Path, PathBuf};

use acquaint_access::{POLICY_BYTES_MAX, PrivacyPolicy};
use acquaint_profile::Namespaces;
use serde::de::{Deserialize, Deserializer, Error};

use crate::rules::read;

/// A policy file, with the content that it had when the configuration was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PrivacyFile {
    path: PathBuf,
    text: String,
}

impl PrivacyFile {
    /// The path.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// The content.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The policy for a workspace with these namespaces.
    pub fn policy(&self, namespaces: &Namespaces) -> Result<PrivacyPolicy, String> {
        PrivacyPolicy::parse(&self.text, 0, &namespaces.clone().with_vendor_ids())
    }
}

impl<'de> Deserialize<'de> for PrivacyFile {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let path = PathBuf::deserialize(deserializer)?;
        let text = read(&path, POLICY_BYTES_MAX).map_err(|error| {
            D::Error::custom(format!("cannot read the privacy policy {}: {error}", path.display()))
        })?;
        Ok(Self { path, text })
    }
}
