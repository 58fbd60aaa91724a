//! Namespaces: the kinds of identifiers, and how strongly each kind identifies a person.

use std::{fmt, str::FromStr};

use serde::{Deserialize, Serialize};

use crate::Error;

/// The name of a namespace: `[a-z][a-z0-9_]{0,31}`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Namespace(String);

impl Namespace {
    /// The maximum length of a name.
    pub const BYTES_MAX: usize = 32;

    /// The name as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl FromStr for Namespace {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let letters = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'_';
        let starts = text.bytes().next().is_some_and(|b| b.is_ascii_lowercase());
        if !starts || text.len() > Self::BYTES_MAX || !text.bytes().all(letters) {
            return Err(Error::Invalid {
                what: "namespace".into(),
                expected: "a lower-case letter and up to 31 letters, digits or underscores",
            });
        }
        Ok(Namespace(text.to_owned()))
    }
}

impl fmt::Display for Namespace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// The strength of an identifier: whether it belongs to one person permanently.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Strength {
    /// Belongs to one person permanently: an account, an email address.
    Strong,
    /// May be shared or change hands: a phone, a card, a browser. Rollups are also kept for each
    /// UTC day, so that the history can be divided between owners at a day.
    Weak,
}

/// The rule that converts a value to canonical form. Frozen, because ids depend on it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Form {
    /// Unicode NFC, trimmed; otherwise unchanged.
    Verbatim,
    /// ASCII lower case, with one `@` between two non-empty parts.
    Email,
    /// Digits with an optional leading `+` and `x` before an extension, without punctuation and
    /// without a scheme such as `tel:`.
    Phone,
    /// ASCII lower case, for handles and card numbers that people type.
    CaseFolded,
    /// Lower case if the value is a UUID, otherwise unchanged; for device and browser ids.
    Uuid,
    /// As `Verbatim`. A login that is an email address matches in any letter case, and is also an
    /// email address of its owner.
    Login,
}

/// The settings of a namespace, fixed when the workspace is created.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NamespaceSpec {
    /// The name.
    pub name: Namespace,
    /// The strength of its identifiers.
    pub strength: Strength,
    /// The rule for the canonical form of its values.
    pub form: Form,
    /// Whether a profile holds at most one value of this namespace, unless an alias or an operator
    /// fact allows more.
    pub exclusive: bool,
}
