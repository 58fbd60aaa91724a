//! The texts and values of a customer, as a token for this customer shows them.
//!
//! - Internal members are removed at any depth.
//! - As in subject access, the email addresses of other people are removed.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;

use acquaint_profile::Value;
use acquaint_profile::reading::{is_internal_mark, is_internal_name, plain_name};

use super::third_parties::{Mention, ThirdParties};

/// The filter for the token of one customer.
pub(super) struct OwnView {
    identifiers: BTreeSet<String>,
    third_parties: ThirdParties,
}

impl OwnView {
    /// The filter for the customer with these identifiers.
    pub(super) fn new(identifiers: &[&str]) -> Self {
        Self {
            identifiers: identifiers.iter().map(|one| (*one).to_owned()).collect(),
            third_parties: ThirdParties::new(identifiers.iter().copied(), []),
        }
    }

    /// Whether an identifier is one of the customer.
    pub(super) fn has(&self, identifier: &str) -> bool {
        self.identifiers.contains(identifier)
    }

    /// A text without the addresses of others.
    pub(super) fn text<'t>(&self, text: &'t str) -> Cow<'t, str> {
        let is_other = |mention, _: &str| Ok::<_, Infallible>(mention == Mention::Address);
        let Ok(changed) = self.third_parties.remove(text, is_other);
        changed.map_or(Cow::Borrowed(text), Cow::Owned)
    }

    /// A value without them, and without its internal members.
    pub(super) fn value(&self, value: &Value) -> Value {
        match value {
            _ if is_marked_internal(value) => Value::Null,
            Value::String(text) => Value::String(self.text(text).into_owned()),
            Value::List(items) => {
                let shown = items.iter().filter(|item| !is_marked_internal(item));
                Value::List(shown.map(|item| self.value(&item)).collect())
            }
            Value::Map(members) => {
                let shown = members.iter().filter(|(name, _)| !is_internal_name(name));
                let shown = shown.map(|(name, one)| (self.text(name).into(), self.value(&one)));
                Value::Map(shown.collect::<BTreeMap<String, _>>().into())
            }
            Value::Null | Value::Bool(_) | Value::Int(_) | Value::Decimal(_) => value.clone(),
        }
    }
}

/// Whether a value is an object such as a comment with `"public": false`.
fn is_marked_internal(value: &Value) -> bool {
    let Value::Map(members) = value else { return false };
    members.iter().any(|(name, one)| is_internal_mark(&plain_name(name), &one))
}
