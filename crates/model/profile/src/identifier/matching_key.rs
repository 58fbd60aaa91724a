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

    /// The id of the key in a workspace, which is a vertex of the identity graph.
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

/// The ASCII digits of a number in any script, which can be printed in groups: `12 345`,
/// `6011-0009-9013`. None for other values. `12-345` and `1 23` can be ids of two parts.
fn number(value: &str) -> Option<String> {
    const GROUP_DIGITS_MIN: usize = 3;
    const CARD_GROUP_DIGITS: usize = 4;
    const CARD_GROUPS_MIN: usize = 3;
    // Most ids end here, without a copy.
    if value.contains(|one: char| one.is_ascii_alphabetic()) {
        return None;
    }
    let plain = ascii_digits(value);
    let dashed = || plain.split('-');
    let is_card = dashed().count() >= CARD_GROUPS_MIN
        && dashed().all(|group| group.len() == CARD_GROUP_DIGITS);
    let is_spaced = plain.split_whitespace().skip(1).all(|group| group.len() >= GROUP_DIGITS_MIN);
    let is_gap = |one: char| is_card && one == '-' || is_spaced && one.is_whitespace();
    let digits: String = plain.chars().filter(|one| !is_gap(*one)).collect();
    (!digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit())).then_some(digits)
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
