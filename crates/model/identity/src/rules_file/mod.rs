//! Rules files: `config/identity.toml`, and files that change parts of it.
//!
//! ```text
//! a file ──laid over──► config/identity.toml ─► validated, by kind ─► compiled: Rules
//! ```
//!
//! - The standard file is the only place with the numbers of the rules. A file overrides what it
//!   contains.
//! - Unknown keys and values out of range are errors: a misspelt cap must not silently become the
//!   standard one.
//! - Every list, number and pattern has a limit. Rules are replicated, and every command reads
//!   them.

mod bounds;
mod by_kind;
mod compile;
mod diff;
mod error;
#[cfg(test)]
mod fuzz;
mod names;
mod sections;

use std::sync::LazyLock;

use toml::{Table, Value};

use crate::model::Rules;
use crate::names::NameRules;
use error::InvalidKey;
use sections::RulesFile;

pub use diff::RuleChange;
pub use error::RulesError;

/// The limit of a rules file. The standard one has a sixteenth of it.
pub const RULES_BYTES_MAX: usize = 256 * 1024;

/// The text of the standard rules: `config/identity.toml`.
pub const STANDARD_RULES: &str = include_str!("../../../../../config/identity.toml");

static STANDARD: LazyLock<Table> =
    LazyLock::new(|| toml::from_str(STANDARD_RULES).expect("the standard rules are TOML"));

static STANDARD_NAMES: LazyLock<NameRules> =
    LazyLock::new(|| Rules::standard(&[("user_id", true)]).names);

impl NameRules {
    /// The rules of names in the standard rules.
    #[must_use]
    pub fn standard() -> &'static Self {
        &STANDARD_NAMES
    }
}

impl Rules {
    /// The standard rules for namespaces given as (name, exclusive), the strongest first.
    #[must_use]
    pub fn standard(namespaces: &[(&str, bool)]) -> Self {
        Self::parse("", namespaces).expect("the standard rules are valid")
    }

    /// Compiles a rules file for a workspace with these namespaces, given as (name, exclusive), the
    /// strongest first. Keys that the file omits have their standard values.
    ///
    /// # Errors
    /// If the file is not valid TOML, or contains an unknown key or an invalid value. The error has
    /// the key, and the line if the file contains it.
    pub fn parse(text: &str, namespaces: &[(&str, bool)]) -> Result<Self, RulesError> {
        if text.len() > RULES_BYTES_MAX {
            let message = format!("the rules file exceeds the limit of {RULES_BYTES_MAX} bytes");
            return Err(RulesError::whole(message));
        }
        let given: Table =
            toml::from_str(text).map_err(|error| RulesError::syntax(text, &error))?;
        let known = known_namespaces(&given, namespaces);
        let mut whole = STANDARD.clone();
        lay_over(&mut whole, given);
        let file: Result<RulesFile, _> = serde_path_to_error::deserialize(whole);
        let compiled = match file {
            Ok(file) => known.and_then(|()| compile::compile(&file, namespaces)),
            Err(error) => Err(InvalidKey::of(&error)),
        };
        compiled.map_err(|error| error.in_text(text))
    }
}

/// Replaces keys of the lower table by those of the upper one, section by section. A list is
/// replaced as a whole.
fn lay_over(lower: &mut Table, upper: Table) {
    for (key, value) in upper {
        match (lower.get_mut(&key), value) {
            (Some(Value::Table(below)), Value::Table(above)) => lay_over(below, above),
            (_, value) => drop(lower.insert(key, value)),
        }
    }
}

/// Refuses a namespace that neither the workspace nor the standard file has, since it is probably
/// misspelt.
fn known_namespaces(given: &Table, namespaces: &[(&str, bool)]) -> Result<(), InvalidKey> {
    let named = |table: &Table| table.get("namespaces").and_then(Value::as_table).cloned();
    let standard = named(&STANDARD).unwrap_or_default();
    for name in named(given).unwrap_or_default().keys() {
        let is_known = namespaces.iter().any(|(known, _)| known == name);
        if !is_known && !standard.contains_key(name) {
            let all: Vec<&str> = namespaces.iter().map(|(name, _)| *name).collect();
            let message = format!("unknown namespace: expected {}", all.join(", "));
            return Err(InvalidKey::at(format!("namespaces.{name}"), message));
        }
    }
    Ok(())
}

#[cfg(test)]
#[allow(clippy::unwrap_used)]
mod tests;
