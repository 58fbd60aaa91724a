//! The texts and values of a customer, as a token for this customer shows them.
//!
//! - Internal members are removed at any depth.
//! - As in subject access, the email addresses and phone numbers of other people are removed.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;

use acquaint_profile::reading::{is_internal_mark, is_internal_name, plain_name};
use acquaint_profile::{Value, ascii_digits};

use super::redactor::{REMOVED, TEXT_DIGITS_MIN, is_contact, is_number_part};
use super::third_parties::{Mention, ThirdParties};

/// The last digits of a phone number, which all its spellings have.
const ENDING_DIGITS: usize = 8;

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

    /// A text without the addresses and numbers of others.
    pub(super) fn text<'t>(&self, text: &'t str) -> Cow<'t, str> {
        let is_other = |mention, found: &str| {
            Ok::<_, Infallible>(match mention {
                Mention::Address => true,
                Mention::Number => is_written_as_phone(found) && !self.has_number(found),
                Mention::Word => false,
            })
        };
        let Ok(changed) = self.third_parties.remove(text, is_other);
        changed.map_or(Cow::Borrowed(text), Cow::Owned)
    }

    /// Whether a phone number is one of the customer, in any spelling.
    fn has_number(&self, number: &str) -> bool {
        let digits = digits(number);
        let ending = &digits[digits.len().saturating_sub(ENDING_DIGITS)..];
        self.identifiers.iter().any(|own| own.ends_with(ending))
    }

    /// The value of the member `name` without them, and without its internal members.
    pub(super) fn value(&self, name: &str, value: &Value) -> Value {
        // The name tells a phone number from the number of an order.
        let is_other_number = |text: &str| {
            is_contact(name)
                && ascii_digits(text).chars().all(is_number_part)
                && digits(text).len() >= TEXT_DIGITS_MIN
                && !self.has_number(text)
        };
        match value {
            _ if is_marked_internal(value) => Value::Null,
            Value::String(text) if is_other_number(text) => Value::String(REMOVED.to_owned()),
            Value::Int(number) if is_other_number(&number.to_string()) => {
                Value::String(REMOVED.to_owned())
            }
            Value::String(text) if is_reference(name) && !text.contains('@') => value.clone(),
            Value::String(text) => Value::String(self.text(text).into_owned()),
            Value::List(items) => {
                let shown = items.iter().filter(|item| !is_marked_internal(item));
                Value::List(shown.map(|item| self.value(name, &item)).collect())
            }
            Value::Map(members) => {
                let shown = members.iter().filter(|(name, _)| !is_internal_name(name));
                let shown =
                    shown.map(|(name, one)| (self.text(name).into(), self.value(name, &one)));
                Value::Map(shown.collect::<BTreeMap<String, _>>().into())
            }
            Value::Null | Value::Bool(_) | Value::Int(_) | Value::Decimal(_) => value.clone(),
        }
    }
}

fn digits(text: &str) -> String {
    ascii_digits(text).chars().filter(char::is_ascii_digit).collect()
}

/// Whether a number in a text has the form of a phone number. Those of orders and parcels must
/// stay.
fn is_written_as_phone(number: &str) -> bool {
    let number = &*ascii_digits(number);
    let is_national = number.starts_with('0') && number.contains([' ', '-', ')', '/']);
    // That of `(202) 555-0147` begins after the parenthesis.
    let is_formatted = is_national || number.contains(')');
    number.starts_with('+') || is_formatted && (9..=13).contains(&digits(number).len())
}

/// Whether a member with this name has the number of an order, a parcel, a product or the like.
fn is_reference(name: &str) -> bool {
    let last = plain_name(name).rsplit('_').next().map(str::to_owned).unwrap_or_default();
    matches!(last.as_str(), "id" | "ids" | "number" | "numbers" | "sku") && !is_contact(name)
}

/// Whether a value is an object such as a comment with `"public": false`.
fn is_marked_internal(value: &Value) -> bool {
    let Value::Map(members) = value else { return false };
    members.iter().any(|(name, one)| is_internal_mark(&plain_name(name), &one))
}
