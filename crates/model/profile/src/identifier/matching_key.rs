//! Matching keys: the form in which different spellings of an identifier are equal.
//!
//! A matching key is a rule of identity resolution. Unlike the canonical form, it may change with
//! an epoch of the identity rules, because only the identity graph is stored under it, and that
//! graph can be derived again.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::canonical::is_uuid;
use super::quoting::{unquoted, whole_number};
use super::{email, phone};
use crate::{
    Form, Identifier, KeyId, Namespace, NamespaceSpec, Region, WorkspaceSecret, ascii_digits,
    digest,
};

/// The common form of all spellings of an identifier.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct MatchingKey {
    /// The namespace. Keys of different namespaces never match.
    pub namespace: Namespace,
    /// The common value, such as an E.164 phone number or a mailbox address.
    pub value: String,
}

impl MatchingKey {
    pub(crate) fn of(identifier: &Identifier, spec: &NamespaceSpec, region: &Region) -> Self {
        let value = match spec.form {
            Form::Email => email::mailbox(&identifier.value),
            Form::Phone => phone::e164(&identifier.value, region),
            Form::CaseFolded => handle(&card(id(&identifier.value))),
            Form::Login => login(&identifier.value),
            Form::Verbatim | Form::Uuid => id(&identifier.value),
        };
        MatchingKey { namespace: identifier.namespace.clone(), value }
    }

    /// The id of the key in its own domain. It names its vertex in a converted workspace.
    pub fn id(&self, secret: &WorkspaceSecret) -> KeyId {
        KeyId(digest::keyed(secret, b"acquaint key 1", self.namespace.as_str(), &self.value))
    }
}

impl fmt::Display for MatchingKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.namespace, self.value)
    }
}

/// A handle without a leading `@`, in lower case.
fn handle(value: &str) -> String {
    let bare = value.trim_start_matches('@');
    if bare.is_empty() { value.to_owned() } else { bare.to_lowercase() }
}

/// A card number as people type it, in ASCII and without gaps: `L ٤٧١١` is `L4711`. A value without
/// a digit, or with letters of another script, is a handle and stays.
fn card(value: String) -> String {
    let mut plain = ascii_digits(&value).into_owned();
    plain.retain(|one| !one.is_whitespace());
    let is_card = plain.is_ascii() && plain.bytes().any(|byte| byte.is_ascii_digit());
    if is_card { plain } else { value }
}

/// The ASCII digits of a number in any script. It can be printed in thousands, as `12 345`, or in
/// groups of four, as `6011-0009-9013`. None for other values: `1 2345` can be an id of two parts.
fn number(value: &str) -> Option<String> {
    // Most ids end here, without a copy.
    if value.contains(|one: char| one.is_ascii_alphabetic()) {
        return None;
    }
    let plain = ascii_digits(value);
    let groups: Vec<&str> = plain.split(|one: char| one == '-' || one.is_whitespace()).collect();
    let (first, later) = groups.split_first()?;
    let have_length = |groups: &[&str], length| groups.iter().all(|group| group.len() == length);
    let is_regular = match plain.contains('-') {
        true => later.len() > 1 && have_length(&groups, 4),
        false => {
            later.is_empty() || have_length(&groups, 4) || first.len() <= 3 && have_length(later, 3)
        }
    };
    let digits = groups.concat();
    let is_number = !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    (is_regular && is_number).then_some(digits)
}

/// An id without quotes and the `.0` of a floating point number. A UUID is compared in lower case,
/// and a number by its digits.
fn id(value: &str) -> String {
    let bare = unquoted(value);
    if let Some(number) = number(bare) {
        return number;
    }
    let bare = whole_number(bare).unwrap_or(bare);
    let uuid = bare.strip_prefix('{').and_then(|rest| rest.strip_suffix('}')).unwrap_or(bare);
    if is_uuid(uuid) { uuid.to_ascii_lowercase() } else { bare.to_owned() }
}

/// A login. One that is an email address is compared like an address, but with its tag: mailboxes
/// with tags can have an account for each tag.
fn login(value: &str) -> String {
    let id = id(value);
    email::of_login(&id).map_or(id, |address| email::address(&address))
}
