//! The target of a CSV column: a member of a message, or an identifier.
//!
//! - A message has one value at a path. Email addresses, phones and external ids can have several:
//!   the first email or phone of a row is a trait, and further ones are external ids.

use std::str::FromStr;

use acquaint_api::tracking::quote_long_numbers;
use acquaint_profile::Namespaces;
use acquaint_profile::Value as Data;
use serde_json::{Map, Value, json};

use super::consents::{self, Answer};
use super::draft::{Draft, object};
use super::formats::Formats;
use super::orders::Outcome;
use super::vendor_ids::vendor_id;
use super::words::WORDS;
use crate::values::{cells, numbers, secrets};

const MEMBERS: [&str; 10] = [
    "type",
    "event",
    "name",
    "messageId",
    "timestamp",
    "userId",
    "anonymousId",
    "previousId",
    "groupId",
    "channel",
];
pub(crate) const EXPECTED: &str = "type, event, name, messageId, timestamp, userId, anonymousId, previousId, \
    groupId, channel, traits.<name>, properties.<name>, context.<name>, consent.<purpose>, \
    optout.<purpose>, item.<name>, account.<name> or id.<namespace>, with :number, :bool, :date, \
    :time, :list or :json for values other than text, or - to leave the column out";

/// The members of orders and items from which totals are computed.
const AMOUNTS: [&str; 6] = ["revenue", "total", "value", "amount", "price", "quantity"];

/// The target of a column or a constant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Target {
    destination: Destination,
    kind: Kind,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Destination {
    /// A member, or the path of a nested one.
    Path(Vec<String>),
    /// An external id of this namespace.
    Identifier(String),
    /// The id of the row in another system: an external id, and a trait of that name.
    Record(String),
    /// The id of the customer in the system with this name.
    Vendor(String),
    /// A grant or a refusal of this purpose.
    Consent(String),
    /// A grant of this purpose, or nothing.
    OptIn(String),
    /// A refusal of this purpose, or nothing.
    OptOut(String),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    Text,
    /// Text without the secrets in it.
    Redacted,
    Number,
    /// A number of hundredths.
    Cents,
    Bool,
    Date,
    Time,
    Json,
    List,
    /// Yes refuses a consent, and no grants it.
    Inverted,
    /// Every value but no is an opt-out, a refund or a cancellation.
    Any,
    /// An opt-out of several purposes, with commas between them.
    Each,
}

impl FromStr for Target {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (path, kind) = match text.rsplit_once(':') {
            None => (text, Kind::Text),
            Some((path, "text")) => (path, Kind::Text),
            Some((path, "number")) => (path, Kind::Number),
            Some((path, "cents")) => (path, Kind::Cents),
            Some((path, "redacted")) => (path, Kind::Redacted),
            Some((path, "bool")) => (path, Kind::Bool),
            Some((path, "date")) => (path, Kind::Date),
            Some((path, "time")) => (path, Kind::Time),
            Some((path, "json")) => (path, Kind::Json),
            Some((path, "list")) => (path, Kind::List),
            Some((path, "inverted")) if path.starts_with("consent.") => (path, Kind::Inverted),
            Some((path, "any")) if path.starts_with("optout.") => (path, Kind::Any),
            Some((path @ ("order.refunded" | "order.cancelled"), "any")) => (path, Kind::Any),
            Some((path, "each")) if path.starts_with("optout.") => (path, Kind::Each),
            Some((_, other)) => {
                return Err(format!(
                    "unknown type `{other}`: expected text, number, bool, date, time, list, json, \
                     cents or redacted"
                ));
            }
        };
        let parts: Vec<&str> = path.split('.').collect();
        if parts.len() > Data::DEPTH_MAX {
            return Err(format!("the depth of `{path}` exceeds limit {}", Data::DEPTH_MAX));
        }
        let unknown = || format!("unknown target `{path}`: expected {EXPECTED}");
        let at =
            |parts: &[&str]| Destination::Path(parts.iter().map(|&part| part.into()).collect());
        let (destination, usual) = match parts[..] {
            _ if parts.contains(&"") => return Err(unknown()),
            ["channel"] => (at(&["context", "channel"]), Kind::Text),
            ["timestamp"]
            | ["order", "cancelled" | "shipped" | "delivered"]
            | ["ticket", "replied" | "solved" | "updated"]
            | ["subscription", "cancelled" | "ended" | "updated"] => (at(&parts), Kind::Time),
            ["chat", "senders"]
            | ["subscription", "row"]
            | ["mailing", "bounced" | "opened" | "clicked" | "sms"] => (at(&parts), Kind::Bool),
            [member] if MEMBERS.contains(&member) => (at(&parts), Kind::Text),
            ["item", "price" | "quantity" | "total"]
            | ["order", "refunded" | "discount"]
            | ["ticket", "score" | "minutes" | "hours" | "days"]
            | ["ticket", "reply_seconds" | "reply_minutes" | "reply_hours" | "reply_days"] => {
                (at(&parts), Kind::Number)
            }
            ["traits" | "properties" | "context" | "item" | "account", _, ..]
            | ["order", "status" | "outcome"]
            | ["phone", "country" | "country_column"]
            | ["chat", "question" | "answer"]
            | ["subscription", "status" | "reason"]
            | ["ticket", "status" | "reply_duration"] => (at(&parts), Kind::Text),
            ["id", namespace] => (Destination::Identifier(namespace.into()), Kind::Text),
            ["vendor", system] => (Destination::Vendor(system.into()), Kind::Text),
            ["record", namespace] => (Destination::Record(namespace.into()), Kind::Text),
            ["id", _, ..] => {
                return Err(format!("invalid target `{path}`: a namespace has no dots"));
            }
            ["consent", _, ..] => (Destination::Consent(parts[1..].join(".")), Kind::Bool),
            ["optin", _, ..] => (Destination::OptIn(parts[1..].join(".")), Kind::Bool),
            ["optout", _, ..] => (Destination::OptOut(parts[1..].join(".")), Kind::Bool),
            [root @ ("consent_time" | "optin_time"), _, ..] => {
                (at(&[root, &parts[1..].join(".")]), Kind::Time)
            }
            _ => return Err(unknown()),
        };
        let kind = if kind == Kind::Text { usual } else { kind };
        Ok(Self { destination, kind })
    }
}

impl Target {
    /// The consent purposes on which it decides.
    pub(super) fn purposes(&self) -> Vec<&str> {
        match &self.destination {
            Destination::OptOut(list) if self.kind == Kind::Each => {
                list.split(',').map(str::trim).collect()
            }
            Destination::Consent(one) | Destination::OptIn(one) | Destination::OptOut(one) => {
                vec![one.as_str()]
            }
            _ => Vec::new(),
        }
    }

    /// Whether a message cannot have the values of both targets.
    pub(crate) fn excludes(&self, other: &Self) -> bool {
        match (&self.destination, &other.destination) {
            (Destination::Path(one), Destination::Path(two)) => {
                let contains = one.starts_with(two) || two.starts_with(one);
                let has_several = contact_namespace(one).is_some() || self.is_outcome();
                contains && !(one == two && has_several)
            }
            (Destination::Record(_), Destination::Record(_)) => self.equals(other),
            _ => self.is_user_id() && other.is_user_id(),
        }
    }

    pub(super) fn is_user_id(&self) -> bool {
        match &self.destination {
            Destination::Path(path) => path == &["userId"],
            Destination::Identifier(namespace) => namespace == "user_id",
            _ => false,
        }
    }

    /// Whether both have the same place in a message.
    pub(crate) fn equals(&self, other: &Self) -> bool {
        self.destination == other.destination
    }

    pub(crate) fn is_number(&self) -> bool {
        matches!(self.kind, Kind::Number | Kind::Cents)
    }

    pub(crate) fn is_outcome(&self) -> bool {
        self.is_at(&["order", "outcome"])
    }

    pub(crate) fn is_date(&self) -> bool {
        matches!(self.kind, Kind::Date | Kind::Time)
    }

    pub(crate) fn is_time(&self) -> bool {
        self.kind == Kind::Time || self.is_delivery()
    }

    /// Whether its cells can have the time of an opt-out.
    pub(crate) fn may_date_opt_out(&self) -> bool {
        let is_opt_out = matches!(self.destination, Destination::OptOut(_));
        self.is_date()
            && (is_opt_out || self.is_at(&["timestamp"]) || self.is_at(&["consent_time"]))
    }

    pub(crate) fn is_delivery(&self) -> bool {
        self.is_at(&["order", "delivered"])
    }

    /// Whether it has tags, of which one can be an opt-out.
    pub(crate) fn is_opt_out_tags(&self) -> bool {
        matches!(self.destination, Destination::OptOut(_)) && self.kind == Kind::List
    }

    /// The target of the same type in a trait or a property.
    pub(crate) fn as_member(&self, root: &str, name: String) -> Self {
        Self { destination: Destination::Path(vec![root.into(), name]), ..self.clone() }
    }

    pub(crate) fn is_typed(&self) -> bool {
        !matches!(self.kind, Kind::Text | Kind::Redacted | Kind::List | Kind::Json)
    }

    /// Whether the path begins with these members.
    pub(crate) fn is_at(&self, start: &[&str]) -> bool {
        matches!(&self.destination, Destination::Path(path) if path.iter().take(start.len()).eq(start))
    }

    pub(crate) fn is_identifier(&self) -> bool {
        let is_of_context =
            ["email", "phone"].iter().any(|name| self.is_at(&["context", "traits", name]));
        self.namespace().is_some()
            || self.is_user_id()
            || self.is_at(&["anonymousId"])
            || is_of_context
    }

    pub(super) fn namespace(&self) -> Option<&str> {
        match &self.destination {
            Destination::Identifier(namespace) | Destination::Record(namespace) => Some(namespace),
            Destination::Vendor(_) => Some(Namespaces::VENDOR_ID),
            Destination::Path(path) => contact_namespace(path),
            Destination::Consent(_) | Destination::OptIn(_) | Destination::OptOut(_) => None,
        }
    }

    fn is_amount(&self) -> bool {
        AMOUNTS.iter().any(|name| self.is_at(&["properties", name]) || self.is_at(&["item", name]))
    }

    /// Whether a message is of use also if the value does not have its type.
    pub(crate) fn is_free(&self) -> bool {
        ["traits", "properties", "item", "account"].iter().any(|root| self.is_at(&[root]))
            && !self.is_amount()
            || self.is_delivery()
    }

    /// The currency that the cell of an amount names.
    pub(crate) fn currency(&self, text: &str) -> Option<&'static str> {
        (self.is_number() && self.is_amount()).then(|| numbers::currency(text)).flatten()
    }

    /// Adds the value of a cell to a message.
    pub(crate) fn put(
        &self,
        draft: &mut Draft,
        text: &str,
        formats: &Formats,
    ) -> Result<(), String> {
        if self.is_typed() && cells::is_missing(text) && !self.is_needed(draft) {
            draft.remarks.push(format!("`{text}` is no value, and is left out"));
            return Ok(());
        }
        if let (Kind::List, Some(namespace)) = (self.kind, self.namespace()) {
            let one = Self { kind: Kind::Text, ..self.clone() };
            return cells::identifiers(namespace, text)
                .iter()
                .try_for_each(|part| one.put(draft, part, formats));
        }
        if self.may_date_opt_out()
            && let Some(latest) = formats.dates.latest(text)
        {
            draft.latest.insert(formats.dates.time(text)?, latest.into());
        }
        let message = &mut draft.message;
        match &self.destination {
            Destination::Identifier(namespace) => put_identifier(message, namespace, text),
            Destination::Vendor(system) => match vendor_id(system, text) {
                Some(id) => put_identifier(message, Namespaces::VENDOR_ID, &id),
                None => {
                    draft.remarks.push(format!("`{text}` is no id, and is left out"));
                    Ok(())
                }
            },
            Destination::Record(namespace) => {
                object(message, "traits")?.insert(namespace.clone(), text.into());
                put_identifier(message, namespace, text)
            }
            Destination::Consent(purpose) => match Answer::of(text)? {
                Answer::Plain(yes) => {
                    consents::put(message, purpose, yes != (self.kind == Kind::Inverted))
                }
                Answer::Decided(granted) => consents::put(message, purpose, granted),
                Answer::Undecided => Ok(()),
            },
            Destination::OptIn(purpose) => match Answer::of(text)? {
                Answer::Plain(true) => consents::put(message, purpose, true),
                Answer::Decided(granted) => consents::put(message, purpose, granted),
                Answer::Plain(false) | Answer::Undecided => Ok(()),
            },
            Destination::OptOut(purpose) if self.kind == Kind::List => {
                match cells::list(text).iter().any(|tag| consents::is_opt_out_word(tag)) {
                    true => consents::opt_out(message, purpose, Value::Null),
                    false => Ok(()),
                }
            }
            Destination::OptOut(purpose) => match Answer::of(text) {
                Ok(Answer::Plain(false) | Answer::Decided(true) | Answer::Undecided) => Ok(()),
                Err(_) if self.is_date() => {
                    consents::opt_out(message, purpose, formats.dates.time(text)?.into())
                }
                Err(error) if self.kind != Kind::Any => Err(error),
                Err(_) if text == "[]" => Ok(()),
                _ if self.kind == Kind::Each => purpose
                    .split(',')
                    .try_for_each(|one| consents::opt_out(message, one.trim(), Value::Null)),
                _ => consents::opt_out(message, purpose, Value::Null),
            },
            Destination::Path(_) if self.kind == Kind::Any => match is_nothing(text) {
                true => Ok(()),
                false if self.is_at(&["order", "refunded"]) => Outcome::Refunded.put(message),
                false => Outcome::Cancelled.put(message),
            },
            Destination::Path(_) if self.is_outcome() => text.parse::<Outcome>()?.put(message),
            Destination::Path(path) => {
                let kind = if self.is_time() { Kind::Time } else { self.kind };
                let value = match kind {
                    Kind::Date => self.date(text, formats).map(Value::from),
                    _ => kind.value(text, formats),
                };
                let value = match value {
                    Err(error) if formats.keeps_odd_cells == Some(true) && self.is_free() => {
                        draft.remarks.push(format!("kept as text: {error}"));
                        text.into()
                    }
                    value => value?,
                };
                put_member(message, path, value, text)
            }
        }
    }

    /// The day in a cell.
    pub(crate) fn date(&self, text: &str, formats: &Formats) -> Result<String, String> {
        match self.is_at(&["traits", "birthday"]) {
            true => formats.dates.birthday(text),
            false => formats.dates.date(text),
        }
    }

    /// Whether an event would count for today without the value.
    fn is_needed(&self, draft: &Draft) -> bool {
        draft.is_event && self.is_at(&["timestamp"])
    }
}

fn put_member(
    message: &mut Map<String, Value>,
    path: &[String],
    value: Value,
    text: &str,
) -> Result<(), String> {
    let Some((member, parents)) = path.split_last() else {
        return Ok(());
    };
    let mut inner = &mut *message;
    for parent in parents {
        inner = object(inner, parent)?;
    }
    match (inner.get(member), contact_namespace(path)) {
        (Some(first), Some(_)) if *first == value => Ok(()),
        (Some(_), Some(namespace)) => put_identifier(message, namespace, text),
        (Some(_), None) => Err(format!("`{member}` has two values")),
        (None, _) => {
            inner.insert(member.clone(), value);
            Ok(())
        }
    }
}

/// The namespace of a trait of which a customer can have several.
fn contact_namespace(path: &[String]) -> Option<&str> {
    match path {
        [root, member] if root == "traits" && ["email", "phone"].contains(&member.as_str()) => {
            Some(member)
        }
        _ => None,
    }
}

fn put_identifier(
    message: &mut Map<String, Value>,
    namespace: &str,
    text: &str,
) -> Result<(), String> {
    let context = object(message, "context")?;
    let ids = context.entry("externalIds").or_insert_with(|| Value::Array(Vec::new()));
    let ids = ids.as_array_mut().ok_or("context.externalIds is not a list")?;
    let id = json!({ "id": text, "type": namespace, "collection": "users", "encoding": "none" });
    if !ids.contains(&id) {
        ids.push(id);
    }
    Ok(())
}

impl Kind {
    fn value(self, text: &str, formats: &Formats) -> Result<Value, String> {
        match self {
            Self::Text | Self::Inverted | Self::Any | Self::Each => Ok(text.into()),
            Self::Redacted => Ok(secrets::redacted(text).into()),
            Self::Cents => match numbers::number(text, formats.decimal)?.as_f64() {
                Some(cents) if cents.fract() == 0.0 => Ok(json!(cents / 100.0)),
                _ => Err(format!("invalid cents `{text}`: expected a whole number")),
            },
            Self::List => Ok(cells::list(text).into()),
            Self::Json => serde_json::from_slice(&quote_long_numbers(text.as_bytes()))
                .map_err(|error| format!("invalid JSON `{text}`: {error}")),
            Self::Number => numbers::number(text, formats.decimal),
            Self::Date => formats.dates.date(text).map(Value::from),
            Self::Time => formats.dates.time(text).map(Value::from),
            Self::Bool => boolean(text).map(Value::from).ok_or_else(|| {
                format!(
                    "invalid bool `{text}`: expected true, false, 1, 0, or yes and no in English, \
                     German, French or Spanish"
                )
            }),
        }
    }
}

/// The meaning of a word that has one in all of these languages.
pub(crate) fn boolean(text: &str) -> Option<bool> {
    match text.to_lowercase().as_str() {
        "true" | "yes" | "y" | "1" | "1.0" | "t" | "ja" | "j" | "wahr" | "oui" | "vrai" | "sí"
        | "si" => Some(true),
        "false" | "no" | "n" | "0" | "0.0" | "f" | "nein" | "falsch" | "non" | "faux" => {
            Some(false)
        }
        _ => None,
    }
}

/// Whether a cell says that its order has no refund, cancellation or discount.
pub(crate) fn is_nothing(text: &str) -> bool {
    let mut digits = text.matches(char::is_numeric).peekable();
    let is_zero = digits.peek().is_some() && digits.all(|digit| digit == "0");
    let first_word = text.split([' ', '_', '-']).next().unwrap_or_default();
    // `Not returned` denies a loss, and `Not delivered` is the reason for one.
    let is_denial = ["no", "not"].iter().any(|word| word.eq_ignore_ascii_case(first_word))
        && WORDS.patterns.loss.is_in(text);
    is_zero || is_denial || boolean(text) == Some(false)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn yes_and_no_are_read_in_several_languages() {
        for (text, expected) in [
            ("ja", Some(true)),
            ("Nein", Some(false)),
            ("YES", Some(true)),
            ("no", Some(false)),
            ("Oui", Some(true)),
            ("non", Some(false)),
            ("Sí", Some(true)),
            ("WAHR", Some(true)),
            ("FALSE", Some(false)),
            ("1", Some(true)),
            ("0", Some(false)),
            ("2", None),
            ("vielleicht", None),
            ("on", None),
        ] {
            assert_eq!(boolean(text), expected, "{text}");
            let mut draft = Draft::default();
            let target: Target = "consent.news.letter".parse().unwrap();
            let done = target.put(&mut draft, text, &Formats::default());
            assert_eq!(done.is_ok(), expected.is_some(), "{text}");
            let stated = &Value::Object(draft.message)["context"]["consent"]["categoryPreferences"];
            assert_eq!(stated["news.letter"].as_bool(), expected, "{text}");
        }
    }
}
