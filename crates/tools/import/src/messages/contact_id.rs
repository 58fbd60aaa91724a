//! Anonymous ids for messages that have no user or anonymous id.
//!
//! - The tracking API requires one of them. A list of customers by email, phone or card has
//!   neither, so its rows get an anonymous id: a hash of their identifiers.
//! - The id adds no evidence: the same identifiers, in any spelling with the same canonical form,
//!   give the same id.
//! - People who share an address must not share the id, which would join them. A hash of the name
//!   is appended at the address of an organisation, and from the second name in a list of contacts.
//! - A placeholder (`none`, `-`) is no identifier. A message with nothing else stays without an id
//!   and is rejected.
//! - The form is frozen: a change would give other ids to rows that are imported again.

use std::collections::BTreeSet;
use std::io;
use std::sync::LazyLock;

use acquaint_identity::Rules;
use acquaint_profile::{Form, Identifier, Namespace, NamespaceSpec, Namespaces, Strength};
use serde_json::{Map, Value};
use sha2::{Digest, Sha256};

use crate::disk_map::DiskMap;
use crate::values::cells::{self, NAMESPACES};

/// Hexadecimal digits of a derived id.
const DIGITS: usize = 24;
/// The traits that are identifiers too, and of which a customer can have several.
pub(crate) const ADDRESSES: [&str; 2] = ["email", "phone"];
/// The traits whose words make the name in a derived id.
const NAMES: [&str; 8] = [
    "firstName",
    "first_name",
    "given_name",
    "lastName",
    "last_name",
    "name",
    "fullName",
    "full_name",
];

/// The standard rules, with email addresses as their only namespace.
static MAILBOXES: LazyLock<Rules> = LazyLock::new(|| Rules::standard(&[("email", false)]));

/// The derived ids of a file, each with the first name that came with it.
#[derive(Default)]
pub(crate) struct ContactIds(DiskMap);

impl ContactIds {
    /// Adds an anonymous id to a message that has identifiers, but no user or anonymous id.
    pub(crate) fn ensure(&mut self, message: &mut Map<String, Value>) -> io::Result<()> {
        let given = ["userId", "anonymousId"].iter().any(|member| match message.get(*member) {
            None | Some(Value::Null) => false,
            Some(Value::String(text)) => !text.is_empty(),
            // The node validates other types.
            Some(_) => true,
        });
        // An incomplete alias is rejected by the node.
        if given || message.get("type").and_then(Value::as_str) == Some("alias") {
            return Ok(());
        }
        let mut identifiers = identifiers(message);
        if identifiers.is_empty() {
            identifiers = listed(message);
        }
        if identifiers.is_empty() {
            return Ok(());
        }
        let mut id = derive(&identifiers);
        let is_address = |one: &Identifier| ADDRESSES.contains(&one.namespace.as_str());
        if identifiers.iter().all(is_address) {
            let patterns = || MAILBOXES.namespaces.iter().flat_map(|rule| &rule.shared_patterns);
            let is_shared =
                identifiers.iter().any(|one| patterns().any(|pattern| pattern.matches(&one.value)));
            // The id of an event must not depend on the order of the rows: it would count again.
            let is_contact = message.get("type").is_some_and(|kind| kind == "identify");
            if (is_shared || is_contact)
                && let Some(name) = name_hash(message)
            {
                let own = u64::from(name) + 1;
                let keep_first = |first| if first == 0 { own } else { first };
                if is_shared || keep_first(self.0.update(&id, keep_first)?) != own {
                    id = format!("{id}-{name:08x}");
                }
            }
        }
        message.insert("anonymousId".to_owned(), id.into());
        Ok(())
    }
}

/// The traits of the customer.
fn traits(message: &Map<String, Value>) -> impl Iterator<Item = &Value> {
    let of_group = message.get("type").is_some_and(|kind| kind == "group");
    let more = message.get("context").and_then(|context| context.get("traits"));
    message.get("traits").filter(|_| !of_group).into_iter().chain(more)
}

/// A hash of the words of the name, in any order and letter case.
pub(crate) fn name_hash(message: &Map<String, Value>) -> Option<u32> {
    let texts =
        traits(message).flat_map(|traits| NAMES.iter().filter_map(|name| traits[*name].as_str()));
    let words = texts.flat_map(|text| text.split([' ', ','])).filter(|word| !word.is_empty());
    let words: BTreeSet<String> = words.map(str::to_lowercase).collect();
    let name = words.into_iter().reduce(|all, word| all + " " + &word)?;
    Sha256::digest(name).first_chunk().copied().map(u32::from_be_bytes)
}

/// The identifiers in fields with several.
fn listed(message: &Map<String, Value>) -> BTreeSet<Identifier> {
    let mut found = BTreeSet::new();
    for namespace in ADDRESSES {
        let fields = traits(message).filter_map(|traits| traits[namespace].as_str());
        let values = fields.flat_map(|field| cells::identifiers(namespace, field));
        found
            .extend(values.filter_map(|one| identifier(&NAMESPACES, namespace, Some(&one.into()))));
    }
    found
}

fn derive(identifiers: &BTreeSet<Identifier>) -> String {
    let mut hash = Sha256::new();
    for identifier in identifiers {
        // The newline is unambiguous: canonical values have no control characters.
        hash.update(format!("{identifier}\n"));
    }
    let mut digits = data_encoding::HEXLOWER.encode(&hash.finalize());
    digits.truncate(DIGITS);
    format!("contact-{digits}")
}

/// The email, phone and external ids of a message, read from the members that the node reads.
pub(crate) fn identifiers(message: &Map<String, Value>) -> BTreeSet<Identifier> {
    let context = message.get("context").and_then(Value::as_object);
    let external_ids = context.and_then(|context| context.get("externalIds"));
    let mut found = BTreeSet::new();
    for traits in traits(message) {
        for namespace in ADDRESSES {
            found.extend(identifier(&NAMESPACES, namespace, traits.get(namespace)));
        }
    }
    let entries = external_ids.and_then(Value::as_array);
    for entry in entries.into_iter().flatten() {
        let is = |member: &str, expected: &str| {
            let given = entry.get(member).and_then(Value::as_str);
            given.is_none_or(|given| given == expected)
        };
        let namespace = entry.get("type").and_then(Value::as_str);
        if let Some(namespace) = namespace
            && is("collection", "users")
            && is("encoding", "none")
        {
            found.extend(identifier(&NAMESPACES, namespace, entry.get("id")));
        }
    }
    found
}

pub(crate) fn identifier(
    namespaces: &Namespaces,
    name: &str,
    value: Option<&Value>,
) -> Option<Identifier> {
    let text = match value? {
        Value::String(text) => text.clone(),
        Value::Number(number) => number.to_string(),
        _ => return None,
    };
    match namespaces.get(name) {
        Some((_, spec)) => Identifier::parse(spec, &text).ok(),
        // A custom namespace of the workspace; only the node has its form.
        None => {
            let name: Namespace = name.parse().ok()?;
            let spec = NamespaceSpec {
                name,
                strength: Strength::Weak,
                form: Form::Verbatim,
                exclusive: false,
            };
            Identifier::parse(&spec, &text).ok()
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use serde_json::json;

    use super::*;

    fn ensured(message: Value) -> Value {
        let mut message = message.as_object().unwrap().clone();
        ContactIds::default().ensure(&mut message).unwrap();
        message.remove("anonymousId").unwrap_or_default()
    }

    #[test]
    fn spellings_of_one_identifier_share_an_id_and_others_have_their_own() {
        let id = ensured(json!({"type": "identify", "traits": {"email": "Ada@Example.com "}}));
        assert!(id.as_str().unwrap().starts_with("contact-"));
        assert_eq!(id, ensured(json!({"context": {"traits": {"email": "ada@example.com"}}})));
        assert_ne!(id, ensured(json!({"traits": {"email": "bob@example.com"}})));
        let both = json!({"traits": {"email": "ada@example.com", "phone": 12025550123_u64}});
        assert_ne!(id, ensured(both));
    }

    #[test]
    fn the_derived_form_is_frozen() {
        let id = ensured(json!({"traits": {"email": "ada@example.com"}}));
        assert_eq!(id, "contact-f52e1761513760088e5b63c1");
    }

    #[test]
    fn cards_and_own_namespaces_count() {
        let external = |entry: Value| json!({"context": {"externalIds": [entry]}});
        let card =
            ensured(external(json!({"id": "K1", "type": "loyalty_id", "collection": "users"})));
        assert_eq!(card, ensured(external(json!({"id": "k1", "type": "loyalty_id"}))));
        assert!(ensured(external(json!({"id": "7", "type": "crm_id"}))).is_string());
        assert!(
            ensured(external(json!({"id": "7", "type": "crm_id", "collection": "accounts"})))
                .is_null()
        );
    }

    #[test]
    fn messages_without_identifiers_get_no_id() {
        for message in [
            json!({"type": "track", "event": "Lost"}),
            json!({"traits": {"email": "none", "phone": "-"}}),
            json!({"type": "group", "groupId": "g", "traits": {"email": "office@example.com"}}),
            json!({"type": "alias", "previousId": "p", "context": {"traits": {"email": "a@example.com"}}}),
            json!({"userId": "u", "traits": {"email": "a@example.com"}}),
        ] {
            assert!(ensured(message.clone()).is_null(), "{message}");
        }
        let given = json!({"anonymousId": "a", "traits": {"email": "a@example.com"}});
        assert_eq!(ensured(given), "a");
    }
}
