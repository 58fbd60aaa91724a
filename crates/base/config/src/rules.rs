//! The file with the first identity rules of a workspace.
//!
//! - It is read together with the configuration, so `config check` finds the same errors as a
//!   start.
//! - It is checked against the namespaces of the workspace.

use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

use acquaint_identity::{RULES_BYTES_MAX, Rules, RulesError};
use acquaint_profile::Namespaces;
use serde::de::{Deserialize, Deserializer, Error};

/// A file of rules, with the content that it had when the configuration was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RulesFile {
    path: PathBuf,
    text: String,
}

impl RulesFile {
    /// The path.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// The content.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The rules for a workspace with these namespaces.
    pub fn rules(&self, namespaces: &Namespaces) -> Result<Rules, RulesError> {
        Rules::parse(&self.text, &names(namespaces))
    }
}

/// The rules of a workspace without a file.
pub fn standard_rules(namespaces: &Namespaces) -> Rules {
    Rules::standard(&names(namespaces))
}

/// The namespaces as the rules use them: the name, and whether a person has one value. Strongest
/// first.
pub fn names(namespaces: &Namespaces) -> Vec<(&str, bool)> {
    let specs = namespaces.declared().iter();
    specs.map(|spec| (spec.name.as_str(), spec.exclusive)).collect()
}

impl<'de> Deserialize<'de> for RulesFile {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let path = PathBuf::deserialize(deserializer)?;
        let text = read(&path, RULES_BYTES_MAX).map_err(|error| {
            D::Error::custom(format!("cannot read the rules {}: {error}", path.display()))
        })?;
        Ok(Self { path, text })
    }
}

/// Reads at most one byte more than the size limit, which the parser enforces.
pub(crate) fn read(path: &Path, bytes_max: usize) -> std::io::Result<String> {
    let mut text = String::new();
    File::open(path)?.take(bytes_max as u64 + 1).read_to_string(&mut text)?;
    Ok(text)
}
