//! Finds the identifiers in a tracking message.
//!
//! - *Stated* identifiers have no other purpose: `userId`, `anonymousId`, `previousId`,
//!   `context.externalIds`. An invalid value (control characters, endless text) rejects the
//!   message.
//! - *Attributes* also identify: the email and the phone in the traits, the ids of the device, and
//!   `context.externalId`. An invalid value remains an attribute, and identifies no customer.
//! - Segment's types of external ids, such as `ios.id`, are translated and count as attributes.
//! - A push token identifies if the workspace has the namespace `push_token`, and
//!   `properties.email` if it has the setting `email_in_properties`.
//! - The traits of a `group` call describe the group, so they identify no customer.
//! - A field with two email addresses or phone numbers provides both.
//! - A login that is an email address also identifies by this address, if the message has no other.
//! - A device with disabled tracking (`adTrackingEnabled: false`) provides no advertising id.

use acquaint_api::tracking::{Message, MessageKind};
use acquaint_customer_view::namespace_of;
use acquaint_profile::rollup::LastAlias;
use acquaint_profile::{Identifier, Namespaces};
use serde_json::{Map, Value};

use super::rudderstack;

/// The length of a UUID as text.
const UUID_CHARS: usize = 36;

/// A value that is no identifier in any namespace.
pub(super) const PLACEHOLDER: &str = "null";

/// The limit of addresses or numbers in one field. A longer list is not that of one person.
const FIELD_VALUES_MAX: usize = 4;

/// The effect of an invalid value on its message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// It rejects the message.
    Stated,
    /// It remains an attribute.
    Attribute,
}

/// A value that may be an identifier, unchanged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Candidate {
    pub(crate) namespace: String,
    pub(crate) value: String,
    pub(crate) role: Role,
}

/// All candidates of a message, in no particular order.
pub(crate) fn candidates(
    message: &Message,
    namespaces: &Namespaces,
    email_in_properties: bool,
) -> Vec<Candidate> {
    let mut found = Vec::new();
    let mut stated = |namespace: &str, value: &Option<String>| {
        if let Some(value) = value {
            found.push(candidate(namespace, value, Role::Stated));
        }
    };
    stated("user_id", &message.user_id);
    stated("anonymous_id", &message.anonymous_id);
    if message.kind == MessageKind::Alias {
        for namespace in previous_namespaces(message) {
            stated(namespace, &message.previous_id);
        }
    }
    external_ids(message, namespaces, &mut found);
    for (namespace, id) in rudderstack::external_ids(message, namespaces) {
        found.extend(scalar(Some(id)).map(|id| candidate(&namespace, &id, Role::Attribute)));
    }
    if message.kind != MessageKind::Group {
        reachable_at(&message.traits, &mut found);
    }
    if let Some(Value::Object(traits)) = message.context.get("traits") {
        reachable_at(traits, &mut found);
    }
    if let Some(Value::Object(device)) = message.context.get("device") {
        device_ids(device, namespaces, &mut found);
    }
    if email_in_properties && message.kind == MessageKind::Track {
        let email = scalar(message.properties.get("email"));
        found.extend(email.map(|email| candidate("email", &email, Role::Attribute)));
    }
    let mut found: Vec<Candidate> =
        found.into_iter().flat_map(|candidate| split(candidate, namespaces)).collect();
    login_addresses(namespaces, &mut found);
    found
}

/// The candidates for each value of a field.
fn split(candidate: Candidate, namespaces: &Namespaces) -> Vec<Candidate> {
    let spec = namespaces.get(&candidate.namespace).map(|(_, spec)| spec);
    let values = spec.map(|spec| Identifier::values(spec, &candidate.value)).unwrap_or_default();
    if !(1..=FIELD_VALUES_MAX).contains(&values.len()) {
        return vec![candidate];
    }
    values.into_iter().map(|value| Candidate { value, ..candidate.clone() }).collect()
}

fn login_addresses(namespaces: &Namespaces, found: &mut Vec<Candidate>) {
    let is_login = |candidate: &&Candidate| {
        let spec = namespaces.get(&candidate.namespace).map(|(_, spec)| spec);
        spec.is_some_and(|spec| Identifier::is_login_address(spec, &candidate.value))
    };
    let logins = found.iter().filter(is_login);
    let addresses: Vec<Candidate> =
        logins.map(|login| candidate("email", &login.value, Role::Attribute)).collect();
    // Few logins are addresses. Only beside them do the other addresses have to be read here.
    let Some((_, email)) = namespaces.get("email").filter(|_| !addresses.is_empty()) else {
        return;
    };
    let is_address = |candidate: &Candidate| {
        candidate.namespace == "email" && Identifier::parse(email, &candidate.value).is_ok()
    };
    if !found.iter().any(is_address) {
        found.extend(addresses);
    }
}

pub(super) fn candidate(namespace: &str, value: &str, role: Role) -> Candidate {
    Candidate { namespace: namespace.to_owned(), value: value.to_owned(), role }
}

/// Puts the former login of an alias into its context, since stored identifiers have no order.
pub(super) fn keep_former_login(message: &mut Message, namespaces: &Namespaces) {
    if message.kind == MessageKind::Alias
        && message.previous_id != message.user_id
        && previous_namespaces(message).contains(&"user_id")
        && let Some(previous) = &message.previous_id
        && let Some((_, spec)) = namespaces.get("user_id")
        && let Ok(login) = Identifier::parse(spec, previous)
    {
        message.context.insert(LastAlias::PREVIOUS_MEMBER.to_owned(), login.value.into());
    }
}

/// The namespaces of `previousId`, in which SDKs send only the value.
///
/// They create anonymous ids as UUIDs. A value of another form can be a former login or the id of a
/// session, and so can a UUID where logins are UUIDs too. It is stored as both, so that the result
/// does not depend on which messages came before.
pub(crate) fn previous_namespaces(message: &Message) -> &'static [&'static str] {
    let Some(previous) = &message.previous_id else {
        return &[];
    };
    let user_is_uuid = message.user_id.as_deref().is_some_and(is_uuid);
    if message.anonymous_id.as_ref() == Some(previous) || (is_uuid(previous) && !user_is_uuid) {
        &["anonymous_id"]
    } else if previous.contains('@') {
        // An address names no session, and masks would not hide it as a browser.
        &["user_id"]
    } else {
        &["user_id", "anonymous_id"]
    }
}

/// Removes the browser that an alias only guesses. A page knows its browser and names it as
/// `anonymousId`, so its alias of two logins adds nothing to a profile.
pub(super) fn drop_guessed_browser(message: &Message, found: &mut Vec<Candidate>) {
    if message.kind == MessageKind::Alias && previous_namespaces(message).len() > 1 {
        let previous = message.previous_id.as_ref();
        found.retain(|one| one.namespace != "anonymous_id" || Some(&one.value) != previous);
    }
}

fn is_uuid(text: &str) -> bool {
    text.len() == UUID_CHARS
        && text.bytes().enumerate().all(|(at, byte)| match at {
            8 | 13 | 18 | 23 => byte == b'-',
            _ => byte.is_ascii_hexdigit(),
        })
}

/// Reads `context.externalIds: [{id, type, collection, encoding}]`. An entry remains only in the
/// context if its type is no namespace of the workspace, or its collection is not `users`.
fn external_ids(message: &Message, namespaces: &Namespaces, found: &mut Vec<Candidate>) {
    let Some(Value::Array(ids)) = message.context.get("externalIds") else {
        return;
    };
    for entry in ids {
        let Value::Object(entry) = entry else {
            continue;
        };
        let of_users =
            matches!(entry.get("collection").and_then(Value::as_str), None | Some("users"));
        let plain = matches!(entry.get("encoding").and_then(Value::as_str), None | Some("none"));
        let Some(kind) = entry.get("type").and_then(Value::as_str) else {
            continue;
        };
        let (namespace, role) = match namespaces.get(kind) {
            Some(_) => (kind, Role::Stated),
            None => (namespace_of(kind), Role::Attribute),
        };
        if let Some(value) = scalar(entry.get("id"))
            && of_users
            && plain
            && namespaces.get(namespace).is_some()
        {
            found.push(candidate(namespace, &value, role));
        }
    }
}

fn reachable_at(traits: &Map<String, Value>, found: &mut Vec<Candidate>) {
    for namespace in ["email", "phone"] {
        if let Some(value) = scalar(traits.get(namespace)) {
            found.push(candidate(namespace, &value, Role::Attribute));
        }
    }
}

fn device_ids(device: &Map<String, Value>, namespaces: &Namespaces, found: &mut Vec<Candidate>) {
    if let Some(value) = scalar(device.get("id")) {
        found.push(candidate("device_id", &value, Role::Attribute));
    }
    if namespaces.get("push_token").is_some()
        && let Some(value) = scalar(device.get("token"))
    {
        found.push(candidate("push_token", &value, Role::Attribute));
    }
    let may_track = device.get("adTrackingEnabled") != Some(&Value::Bool(false));
    if let Some(value) = scalar(device.get("advertisingId"))
        && may_track
    {
        found.push(candidate("advertising_id", &value, Role::Attribute));
    }
}

/// A string, or a number as its text. An empty string counts as absent. Any other type counts as a
/// placeholder, so that the message gets a note.
fn scalar(value: Option<&Value>) -> Option<String> {
    match value? {
        Value::Null => None,
        Value::String(text) => Some(text.clone()).filter(|text| !text.is_empty()),
        Value::Number(number) => Some(number.to_string()),
        Value::Bool(_) | Value::Array(_) | Value::Object(_) => Some(PLACEHOLDER.to_owned()),
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use serde_json::json;

    use super::*;

    fn check(message: Value, expected: &[(&str, &str)]) {
        let parsed = Message::from_json(message.clone(), None).unwrap();
        let mut found: Vec<_> = candidates(&parsed, &Namespaces::builtin(), false)
            .into_iter()
            .map(|candidate| (candidate.namespace, candidate.value))
            .collect();
        found.sort();
        let mut expected: Vec<_> = expected
            .iter()
            .map(|(namespace, value)| ((*namespace).to_owned(), (*value).to_owned()))
            .collect();
        expected.sort();
        assert_eq!(found, expected, "{message}");
    }

    #[test]
    fn every_place_is_read() {
        check(
            json!({"type": "identify", "userId": "u", "anonymousId": "a",
                "traits": {"email": "e@x.y", "phone": 15550100},
                "context": {"traits": {"email": "f@x.y"}, "device": {"id": "d", "advertisingId": "ad"},
                    "externalIds": [{"id": "c1", "type": "loyalty_id", "collection": "users", "encoding": "none"}]}}),
            &[
                ("user_id", "u"),
                ("anonymous_id", "a"),
                ("email", "e@x.y"),
                ("email", "f@x.y"),
                ("phone", "15550100"),
                ("device_id", "d"),
                ("advertising_id", "ad"),
                ("loyalty_id", "c1"),
            ],
        );
    }

    #[test]
    fn a_field_with_two_values_provides_both() {
        check(
            json!({"type": "identify", "userId": "u",
                "traits": {"email": "a@x.example, b@x.example", "phone": "205 522 8041 / 205 522 8042"}}),
            &[
                ("user_id", "u"),
                ("email", "a@x.example"),
                ("email", "b@x.example"),
                ("phone", "205 522 8041 "),
                ("phone", " 205 522 8042"),
            ],
        );
        let list = "a@x.example,b@x.example,c@x.example,d@x.example,e@x.example";
        check(
            json!({"type": "identify", "userId": "u", "traits": {"email": list}}),
            &[("user_id", "u"), ("email", list)],
        );
    }

    #[test]
    fn another_type_is_a_placeholder() {
        for value in [json!(true), json!(false), json!([]), json!(["a@x.example"]), json!({"a": 1})]
        {
            check(
                json!({"type": "identify", "userId": "u", "traits": {"email": value, "phone": null},
                    "context": {"device": {"id": value},
                        "externalIds": [{"type": "loyalty_id", "id": value}]}}),
                &[
                    ("user_id", "u"),
                    ("email", "null"),
                    ("device_id", "null"),
                    ("loyalty_id", "null"),
                ],
            );
        }
    }

    #[test]
    fn a_login_can_be_an_address() {
        check(
            json!({"type": "track", "event": "Seen", "userId": "Ann@x.example"}),
            &[("user_id", "Ann@x.example"), ("email", "Ann@x.example")],
        );
        check(
            json!({"type": "identify", "userId": "ann@x.example", "traits": {"email": "null"}}),
            &[("user_id", "ann@x.example"), ("email", "null"), ("email", "ann@x.example")],
        );
        check(
            json!({"type": "identify", "userId": "ann@x.example", "traits": {"email": "b@x.example"}}),
            &[("user_id", "ann@x.example"), ("email", "b@x.example")],
        );
    }

    #[test]
    fn what_identifies_nobody() {
        check(
            json!({"type": "group", "userId": "u", "groupId": "g", "traits": {"email": "office@x.y"},
                "context": {"device": {"id": "d", "advertisingId": "ad", "adTrackingEnabled": false},
                    "externalIds": [{"id": "1", "type": "unheard_of"}, {"id": "2", "type": "email", "collection": "accounts"},
                        {"id": "3", "type": "email", "encoding": "base64"}, "x"]}}),
            &[("user_id", "u"), ("device_id", "d")],
        );
    }

    #[test]
    fn a_previous_id_is_a_browser_or_a_login_or_both() {
        check(
            json!({"type": "alias", "userId": "u", "previousId": "0f6e8580-6aa5-4145-a80a-1a5a5333ecab"}),
            &[("user_id", "u"), ("anonymous_id", "0f6e8580-6aa5-4145-a80a-1a5a5333ecab")],
        );
        check(
            json!({"type": "alias", "userId": "u2", "previousId": "u1"}),
            &[("user_id", "u2"), ("user_id", "u1"), ("anonymous_id", "u1")],
        );
        check(
            json!({"type": "alias", "userId": "u2", "previousId": "a@x.example"}),
            &[("user_id", "u2"), ("user_id", "a@x.example"), ("email", "a@x.example")],
        );
    }
}
