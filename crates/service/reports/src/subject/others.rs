//! Removes the identifiers of other people from JSON.
//!
//! | removed | where |
//! |---|---|
//! | an identifier of another customer that a message or a fact links | in any text |
//! | an email address, unless it is an identifier or an email trait of the person | in any text |
//! | a phone number of another customer | in any text |
//! | a login of another customer | as a whole value |

use std::collections::BTreeSet;

use acquaint_access::{Mention, ThirdParties};
use acquaint_api::ProfileKey;
use acquaint_customer_view::{ReadContext, unwritten};
use acquaint_error::Error;
use acquaint_identity::{EvidenceIdentifier, KeyId, Lookup};
use acquaint_mentions::unique_name;
use acquaint_profile::{Kind, Value};

use super::person::{Person, check_count, for_each_interaction, named, vertex};

/// The fewest digits of a JSON number that can be an identifier. Shorter ones are counts.
const DIGITS_MIN: usize = 7;

/// An identifier as its namespace and its value.
type Named = (String, String);

/// The other people in the data of a person.
pub(super) struct Others<'a> {
    context: &'a ReadContext<'a>,
    person: &'a Person,
    identifiers: BTreeSet<Named>,
    texts: ThirdParties,
    /// Whether an address or number of the person is shared or blocked, and has data of its own.
    pub(super) has_unattributed: bool,
}

impl<'a> Others<'a> {
    /// Reads all interactions of the person, because the profile repeats their values.
    pub(super) fn of(context: &'a ReadContext<'a>, person: &'a Person) -> Result<Self, Error> {
        let mut seen = BTreeSet::new();
        for_each_interaction(context, &person.parts, |one| {
            let identifiers = one.identifiers.iter();
            seen.extend(identifiers.map(|one| (one.namespace.to_string(), one.value.clone())));
            for (name, value) in one.traits.iter().filter(|_| one.kind != Kind::Group) {
                if let Value::String(address) = value
                    && address.contains('@')
                    && name.to_lowercase().contains("mail")
                {
                    seen.insert(("email".to_owned(), address.clone()));
                }
            }
            check_count("identifiers", seen.len())
        })?;
        let (mut own, mut identifiers) = (BTreeSet::new(), BTreeSet::new());
        let mut has_unattributed = false;
        for one in seen {
            let vertex = vertex_of(context, &one.0, &one.1);
            has_unattributed |= vertex.map_or(Ok(false), |one| keeps_data(context, one))?;
            match vertex {
                Some(vertex) if person.is_other(context, vertex)? => identifiers.insert(one),
                _ => own.insert(one.1),
            };
        }
        own.extend(
            person.view.iter().flat_map(acquaint_customer_view::identifiers).map(str::to_owned),
        );
        for one in person.facts.iter().flat_map(named) {
            if !person.vertices.contains(&vertex(context, one)) && !own.contains(&one.canonical) {
                identifiers.insert(name(context, one));
            }
        }
        let others = identifiers.iter().map(|(_, value)| value.as_str());
        let texts = ThirdParties::new(own.iter().map(String::as_str), others);
        Ok(Self { context, person, identifiers, texts, has_unattributed })
    }

    /// Whether an identifier in a fact is that of another person.
    pub(super) fn have(&self, identifier: &EvidenceIdentifier) -> bool {
        self.identifiers.contains(&name(self.context, identifier))
    }

    /// Valid JSON without the identifiers. It is not parsed as a tree, which would round numbers.
    pub(super) fn removed_from(&self, mut json: &str) -> Result<String, Error> {
        let mut result = String::with_capacity(json.len());
        // The names so far of each open object.
        let mut objects = Vec::<BTreeSet<String>>::new();
        while let Some(start) = json.find(|c: char| c == '"' || c == '-' || c.is_ascii_digit()) {
            for sign in json[..start].chars() {
                match sign {
                    '{' => objects.push(BTreeSet::new()),
                    '}' => drop(objects.pop()),
                    _ => {}
                }
            }
            result.push_str(&json[..start]);
            json = &json[start..];
            let (text, end) = if json.starts_with('"') {
                let mut strings = serde_json::Deserializer::from_str(json).into_iter::<String>();
                (strings.next().transpose().map_err(unwritten)?, strings.byte_offset())
            } else {
                let end = json.find([',', ']', '}']).unwrap_or(json.len());
                let is_long = end >= DIGITS_MIN && json[..end].bytes().all(|c| c.is_ascii_digit());
                (is_long.then(|| json[..end].to_owned()), end)
            };
            let mut changed = text.as_ref().map(|text| self.changed(text)).transpose()?.flatten();
            if let (Some(names), Some(sent)) = (objects.last_mut(), text)
                && json[end..].starts_with(':')
            {
                let name = changed.unwrap_or_else(|| sent.clone());
                let name = unique_name(name, |name| names.contains(name));
                changed = (name != sent).then(|| name.clone());
                names.insert(name);
            }
            match changed {
                Some(text) => result.push_str(&serde_json::to_string(&text).map_err(unwritten)?),
                None => result.push_str(&json[..end]),
            }
            json = &json[end..];
        }
        Ok(result + json)
    }

    fn changed(&self, text: &str) -> Result<Option<String>, Error> {
        // A text is not searched for very short identifiers.
        if let Some((namespace, value)) = text.split_once(':')
            && self.identifiers.contains(&(namespace.to_owned(), value.to_owned()))
        {
            return Ok(Some(format!("{namespace}:{}", ThirdParties::REMOVED)));
        }
        let Self { context, person, .. } = self;
        self.texts.remove(text, |mention, value| {
            let vertex = match mention {
                Mention::Address => {
                    let vertex = vertex_of(context, "email", value);
                    return Ok(vertex.is_none_or(|vertex| !person.vertices.contains(&vertex)));
                }
                Mention::Number => vertex_of(context, "phone", value),
                // A customer can have a login such as `email`, which is a name in this JSON.
                Mention::Word if value.chars().all(|c| c.is_alphabetic() || c == '_') => None,
                Mention::Word => vertex_of(context, "user_id", value),
            };
            vertex.map_or(Ok(false), |vertex| person.is_other(context, vertex))
        })
    }
}

fn name(context: &ReadContext<'_>, identifier: &EvidenceIdentifier) -> Named {
    (context.namespace(identifier.rank.0).to_owned(), identifier.canonical.clone())
}

/// The vertex of a value, if it is a valid identifier.
fn vertex_of(context: &ReadContext<'_>, namespace: &str, value: &str) -> Option<KeyId> {
    let (namespace, value) = (namespace.to_owned(), value.to_owned());
    context.vertex(&ProfileKey::Identifier { namespace, value }).ok()
}

/// Whether an identifier that names no customer has a fact, or interactions that belong to nobody.
fn keeps_data(context: &ReadContext<'_>, vertex: KeyId) -> Result<bool, Error> {
    Ok(match context.resolve(|resolver| resolver.lookup(vertex))? {
        // The id of a session is blocked too, but its aliases belong to the logins that they name.
        Lookup::Blocked { profile } => !context.is_session(&profile)?,
        Lookup::Shared { profile, .. } => {
            let is_address = profile.members.iter().any(|one| !context.is_device(one.rank));
            is_address && !context.extent(&profile)?.is_empty()
        }
        Lookup::Profile(_) | Lookup::Unknown => false,
    })
}
