//! Identifiers: the names by which messages refer to a person.

mod canonical;
mod digits;
mod email;
mod identifiers;
mod matching_key;
mod namespace;
mod namespaces;
mod phone;
mod placeholder;
mod profile_id;
mod quoting;

use std::{fmt, str::FromStr};

use serde::{Deserialize, Serialize};

pub use digits::ascii_digits;
pub use identifiers::Identifiers;
pub use matching_key::MatchingKey;
pub use namespace::{Form, Namespace, NamespaceSpec, Strength};
pub use namespaces::{CustomNamespace, Namespaces};
pub use profile_id::ProfileId;

use crate::{Error, IdentifierId, Region, WorkspaceSecret, digest};

/// A namespace and a value in canonical form.
///
/// The canonical form is frozen, so that equal identifiers always have the same row key. Rules that
/// may change (how emails and phone numbers are compared) are in the [`MatchingKey`].
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Identifier {
    /// The namespace, such as `email`.
    pub namespace: Namespace,
    /// The canonical value.
    pub value: String,
}

impl Identifier {
    /// The maximum length of a canonical value.
    pub const BYTES_MAX: usize = 512;

    /// Converts a raw value to canonical form.
    pub fn parse(spec: &NamespaceSpec, raw: &str) -> Result<Self, Error> {
        let value = canonical::value(spec, raw)?;
        Ok(Identifier { namespace: spec.name.clone(), value })
    }

    /// The unparsed values of a field, which may contain several email addresses or phone numbers.
    pub fn values(spec: &NamespaceSpec, field: &str) -> Vec<String> {
        let values = match spec.form {
            Form::Email => email::split(field),
            Form::Phone => phone::split(field),
            _ => vec![field],
        };
        values.into_iter().map(str::to_owned).collect()
    }

    /// Whether a value is a login that is also the email address of its owner.
    pub fn is_login_address(spec: &NamespaceSpec, value: &str) -> bool {
        spec.form == Form::Login && email::of_login(value).is_some()
    }

    /// The id of the identifier in a workspace.
    pub fn id(&self, secret: &WorkspaceSecret) -> IdentifierId {
        IdentifierId(digest::keyed(
            secret,
            b"acquaint identifier 1",
            self.namespace.as_str(),
            &self.value,
        ))
    }

    /// The matching key, which all spellings of the identifier share.
    pub fn matching_key(&self, spec: &NamespaceSpec, region: &Region) -> MatchingKey {
        MatchingKey::of(self, spec, region)
    }
}

impl fmt::Display for Identifier {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.namespace, self.value)
    }
}

/// Splits `namespace:value` at the first colon and does not change the value. For text from
/// outside, use [`Identifier::parse`], which applies the workspace's settings for the namespace.
impl FromStr for Identifier {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let (namespace, value) = text.split_once(':').ok_or(Error::Invalid {
            what: "identifier".into(),
            expected: "of the form namespace:value",
        })?;
        Ok(Identifier { namespace: namespace.parse()?, value: value.to_owned() })
    }
}
