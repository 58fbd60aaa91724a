//! The searchable content of a profile.

use std::collections::BTreeMap;

use acquaint_profile::{ProfileId, Timestamp, Value, WorkspaceId};
use serde::{Deserialize, Serialize};

use crate::field::root_path;
use crate::measure::Measures;
use crate::{Field, Measure, Passages, Period};

/// The limit of the values of one kind: names, identifiers, traits, texts and so on. The first ones
/// count.
pub const VALUES_MAX: usize = 100;
/// The limit of the texts of interactions and notes, in bytes for all of them. The first ones
/// count.
pub const TEXT_BYTES_MAX: usize = 16_384;
/// The limit of the notes, and of the texts.
pub(crate) const TEXTS_MAX: usize = 500;
/// The limit of the references.
const REFERENCES_MAX: usize = 2_000;
/// The limit of the products.
const PRODUCTS_MAX: usize = 500;
/// The limit of any other value. The rest of a longer one does not count.
pub const VALUE_BYTES_MAX: usize = 512;
/// The limit of the terms of one kind of values, in bytes. Each word has a term with its path.
const TERMS_BYTES_MAX: usize = 2 << 20;
/// The size of a term without its word and its path.
const TERM_BYTES: usize = 16;

/// A value with its name: an identifier with its namespace, a trait with its path, a text with the
/// event that it belongs to.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Named {
    /// The name.
    pub name: String,
    /// The value.
    pub value: String,
}

impl Named {
    /// A named value.
    pub fn new(name: impl Into<String>, value: impl Into<String>) -> Self {
        Self { name: name.into(), value: value.into() }
    }

    fn terms_bytes(&self) -> usize {
        terms_bytes(&self.name, &self.value)
    }
}

/// A number that a customer can quote, such as that of an order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Reference {
    /// The kind, without a colon: `order`, `ticket`, `parcel`, `booking`.
    pub kind: String,
    /// The number, with the event of its interaction.
    pub number: Named,
}

/// The searchable content of a profile. Lists are in order of importance, because the index has a
/// limit for each.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProfileDocument {
    /// The workspace of the profile.
    #[serde(skip, default = "no_workspace")]
    pub workspace: WorkspaceId,
    /// The edition of the workspace in the index: see [`Update::expired`](crate::Update::expired).
    #[serde(skip)]
    pub edition: u32,
    /// The id of the profile.
    #[serde(with = "id_text")]
    pub id: ProfileId,
    /// The full names.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub names: Vec<String>,
    /// The identifiers with their namespaces. Phone numbers are in E.164 form.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub identifiers: Vec<Named>,
    /// The traits with their paths: see [`ProfileDocument::add_trait`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub traits: Vec<Named>,
    /// The traits behind the names, emails and phones. They have no terms of their own.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub person_traits: Vec<Named>,
    /// The names of the traits that a public key has stated.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub public_traits: Vec<String>,
    /// The preferences with their topics.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub preferences: Vec<Named>,
    /// The periods of the preferences, by their index. The others are always in force.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub periods: BTreeMap<usize, Period>,
    /// The consents that the customer has granted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub consents: Vec<String>,
    /// The consents that the customer has granted for a period, with its end.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub expiring_consents: Vec<(String, Timestamp)>,
    /// The notes of employees, with the event of their interactions.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<Named>,
    /// The texts of interactions, such as chat messages, with their event.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub texts: Vec<Named>,
    /// The notes of notable interactions of any age. They have limits of their own.
    #[serde(default, skip_serializing_if = "Passages::is_empty")]
    pub story_notes: Passages,
    /// The same for their texts.
    #[serde(default, skip_serializing_if = "Passages::is_empty")]
    pub story_texts: Passages,
    /// The numbers of orders, matters, parcels and the like.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub references: Vec<Reference>,
    /// The products, with the event of their interactions.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub products: Vec<Named>,
    /// The names and ids of the groups.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub companies: Vec<String>,
    /// The latest scores by their names, such as `nps`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub scores: Vec<Named>,
    /// The kinds of open matters, each with its earliest due day, and its earliest due time or a
    /// text for none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub open: Vec<Named>,
    /// The names of events.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub events: Vec<String>,
    /// The channels.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub channels: Vec<String>,
    /// The time of the first interaction.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_seen: Option<Timestamp>,
    /// The time of the last interaction.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_seen: Option<Timestamp>,
    /// The number of interactions.
    #[serde(default)]
    pub interactions: u64,
    /// The number of orders.
    #[serde(default)]
    pub orders: u64,
    /// The value of the orders in millionths, in the most used currency.
    #[serde(default)]
    pub revenue: i64,
    /// This currency.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub currency: Option<String>,
}

fn no_workspace() -> WorkspaceId {
    WorkspaceId(0)
}

impl ProfileDocument {
    /// A profile without content.
    pub fn new(workspace: WorkspaceId, id: ProfileId) -> Self {
        Self {
            workspace,
            edition: 0,
            id,
            names: Vec::new(),
            identifiers: Vec::new(),
            traits: Vec::new(),
            person_traits: Vec::new(),
            public_traits: Vec::new(),
            preferences: Vec::new(),
            periods: BTreeMap::new(),
            consents: Vec::new(),
            expiring_consents: Vec::new(),
            notes: Vec::new(),
            texts: Vec::new(),
            story_notes: Passages::default(),
            story_texts: Passages::default(),
            references: Vec::new(),
            products: Vec::new(),
            companies: Vec::new(),
            scores: Vec::new(),
            open: Vec::new(),
            events: Vec::new(),
            channels: Vec::new(),
            first_seen: None,
            last_seen: None,
            interactions: 0,
            orders: 0,
            revenue: 0,
            currency: None,
        }
    }

    /// Adds a trait. A map gives one entry for each member, with a path such as `address.city`, and
    /// a list one for each item.
    pub fn add_trait(&mut self, name: &str, value: &Value) {
        add_value(&mut self.traits, &root_path(name), value);
    }

    /// The same for a trait that is found as a name or an identifier.
    pub fn add_person_trait(&mut self, name: &str, value: &Value) {
        add_value(&mut self.person_traits, &root_path(name), value);
    }

    /// Adds a preference. It has one entry for each text or number in its value.
    pub fn add_preference(&mut self, topic: &str, value: &Value, period: Period) {
        let first = self.preferences.len();
        add_value(&mut self.preferences, &root_path(topic), value);
        if period != Period::ALWAYS {
            self.periods.extend((first..self.preferences.len()).map(|index| (index, period)));
        }
    }

    /// The approximate memory of the document and its terms, until it is written.
    pub fn memory_bytes(&self) -> usize {
        let named = [&self.identifiers, &self.traits, &self.preferences, &self.notes, &self.texts];
        let named = named.into_iter().flatten().chain(&self.products).chain(&self.person_traits);
        let named =
            named.chain(self.references.iter().map(|one| &one.number)).map(Named::terms_bytes);
        let plain = [&self.names, &self.companies, &self.consents, &self.events, &self.channels];
        let plain = plain.into_iter().flatten().map(|value| terms_bytes(value, value));
        let passages = self.story_notes.stored().chain(self.story_texts.stored());
        let passages = passages.map(|(event, text)| terms_bytes(event, text));
        size_of::<Self>() + named.chain(plain).chain(passages).sum::<usize>()
    }

    /// Cuts lists and values to their limits. Events and channels are then sorted, so that a
    /// repeated event changes only the measures.
    pub fn bound(&mut self) {
        [&mut self.names, &mut self.companies, &mut self.consents].into_iter().for_each(bound_list);
        [&mut self.events, &mut self.channels].into_iter().for_each(bound_names);
        self.references.truncate(REFERENCES_MAX);
        for (values, count_max) in [
            (&mut self.identifiers, VALUES_MAX),
            (&mut self.traits, VALUES_MAX),
            (&mut self.person_traits, VALUES_MAX),
            (&mut self.preferences, VALUES_MAX),
            (&mut self.products, PRODUCTS_MAX),
        ] {
            values.truncate(count_max);
            let mut bytes = 0;
            values.retain_mut(|named| {
                cut(&mut named.value, VALUE_BYTES_MAX);
                bytes += named.terms_bytes();
                bytes <= TERMS_BYTES_MAX
            });
        }
        let mut bytes_left = TEXT_BYTES_MAX;
        for texts in [&mut self.notes, &mut self.texts] {
            texts.truncate(TEXTS_MAX);
            texts.retain_mut(|text| {
                cut(&mut text.value, bytes_left);
                bytes_left -= text.value.len();
                !text.value.is_empty()
            });
        }
    }

    /// The values of the text fields, in descending order of their weight. `id` is the text of the
    /// profile id.
    pub(crate) fn values<'a>(&'a self, id: &'a str) -> impl Iterator<Item = (Field<'a>, &'a str)> {
        fn all<'a>(
            values: &'a [Named],
            field: fn(&'a str) -> Field<'a>,
        ) -> impl Iterator<Item = (Field<'a>, &'a str)> {
            values.iter().map(move |named| (field(&named.name), named.value.as_str()))
        }
        let names = self.names.iter().map(|name| (Field::Name, name.as_str()));
        let events = self.events.iter().map(|event| (Field::Event(event), event.as_str()));
        let channels = self.channels.iter().map(|channel| (Field::Channel, channel.as_str()));
        let preferences = self.preferences.iter().enumerate().map(|(index, named)| {
            let period = self.periods.get(&index).copied().unwrap_or(Period::ALWAYS);
            (Field::Preference(&named.name, period), named.value.as_str())
        });
        let references = self.references.iter().map(|Reference { kind, number }| {
            (Field::Reference(kind, &number.name), number.value.as_str())
        });
        names
            .chain([(Field::Id, id)])
            .chain(all(&self.identifiers, Field::Identifier))
            .chain(references)
            .chain(all(&self.traits, Field::Trait))
            .chain(self.companies.iter().map(|name| (Field::Company, name.as_str())))
            .chain(preferences)
            .chain(all(&self.notes, Field::Note))
            .chain(self.story_notes.iter().map(|(event, note)| (Field::Note(event), note)))
            .chain(all(&self.texts, Field::Text))
            .chain(self.story_texts.iter().map(|(event, text)| (Field::Text(event), text)))
            .chain(all(&self.products, Field::Product))
            .chain(events)
            .chain(channels)
            .chain(all(&self.scores, Field::Score))
            .chain(all(&self.open, Field::Open))
    }

    /// The value of a measure.
    pub(crate) fn measure(&self, measure: Measure) -> Option<i64> {
        let count = |count: u64| Some(i64::try_from(count).unwrap_or(i64::MAX));
        match measure {
            Measure::FirstSeen => self.first_seen.map(|time| time.0),
            Measure::LastSeen => self.last_seen.map(|time| time.0),
            Measure::Interactions => count(self.interactions),
            Measure::Orders => count(self.orders),
            Measure::Revenue => Some(self.revenue),
        }
    }

    /// Replaces the values of all measures, and returns the previous ones.
    pub(crate) fn replace_measures(&mut self, new: Measures) -> Measures {
        let previous = Measures::new(|measure| self.measure(measure));
        let count = |measure| new.get(measure).map_or(0, i64::unsigned_abs);
        self.first_seen = new.get(Measure::FirstSeen).map(Timestamp);
        self.last_seen = new.get(Measure::LastSeen).map(Timestamp);
        self.interactions = count(Measure::Interactions);
        self.orders = count(Measure::Orders);
        self.revenue = new.get(Measure::Revenue).unwrap_or_default();
        previous
    }
}

fn bound_list(values: &mut Vec<String>) {
    values.truncate(VALUES_MAX);
    values.iter_mut().for_each(|value| cut(value, VALUE_BYTES_MAX));
}

/// Cuts the names of events or channels to their limits, and sorts them.
pub(crate) fn bound_names(names: &mut Vec<String>) {
    bound_list(names);
    names.sort_unstable();
}

fn add_value(values: &mut Vec<Named>, path: &str, value: &Value) {
    if values.len() >= VALUES_MAX {
        return;
    }
    match value {
        Value::Null => {}
        Value::Bool(yes) => values.push(Named::new(path, if *yes { "true" } else { "false" })),
        Value::Int(number) => values.push(Named::new(path, number.to_string())),
        Value::Decimal(text) | Value::String(text) => values.push(Named::new(path, text.as_str())),
        Value::List(items) => items.iter().for_each(|item| add_value(values, path, &item)),
        Value::Map(members) => {
            for (name, member) in members.iter() {
                add_value(values, &format!("{path}.{name}"), &member);
            }
        }
    }
}

/// The approximate size of a value and its terms. Each byte that is no letter can begin a word.
fn terms_bytes(path: &str, value: &str) -> usize {
    let terms = 3 + value.bytes().filter(|byte| !byte.is_ascii_alphanumeric()).count();
    3 * value.len() + terms * (path.len() + TERM_BYTES)
}

fn cut(text: &mut String, bytes_max: usize) {
    text.truncate(text.floor_char_boundary(bytes_max));
    text.shrink_to_fit();
}

/// The stored form of a profile id: its text.
pub(crate) mod id_text {
    use acquaint_profile::ProfileId;
    use serde::{Deserialize, Deserializer, Serializer, de::Error};

    pub(crate) fn serialize<S: Serializer>(id: &ProfileId, to: S) -> Result<S::Ok, S::Error> {
        to.collect_str(id)
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<ProfileId, D::Error> {
        String::deserialize(from)?.parse().map_err(D::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use acquaint_profile::IdentifierId;

    use super::*;

    fn document() -> ProfileDocument {
        ProfileDocument::new(WorkspaceId(1), ProfileId(IdentifierId([7; 16])))
    }

    #[test]
    fn nested_traits_have_paths() {
        let mut document = document();
        let json =
            serde_json::json!({"city": "Berlin", "floor": 3, "lines": ["a", "b"], "x": null});
        document.add_trait("address", &Value::from_json(json).unwrap());
        let expected = [
            Named::new("address.city", "Berlin"),
            Named::new("address.floor", "3"),
            Named::new("address.lines", "a"),
            Named::new("address.lines", "b"),
        ];
        assert_eq!(document.traits, expected);
    }

    #[test]
    fn values_are_bounded() {
        let mut document = document();
        document.names = vec!["ä".repeat(VALUE_BYTES_MAX); VALUES_MAX + 1];
        document.notes = vec![Named::new("n", "a".repeat(TEXT_BYTES_MAX - 10))];
        document.texts = vec![Named::new("t", "b".repeat(30)); 3];
        document.bound();
        assert_eq!(document.names.len(), VALUES_MAX);
        assert_eq!(document.names[0].len(), VALUE_BYTES_MAX);
        assert_eq!(document.texts, [Named::new("t", "b".repeat(10))]);
    }

    #[test]
    fn stored_documents_are_read() {
        let mut document = document();
        document.names.push("Ada".to_owned());
        document.last_seen = Some(Timestamp(5));
        let text = serde_json::to_string(&document).unwrap();
        let read: ProfileDocument = serde_json::from_str(&text).unwrap();
        assert_eq!(ProfileDocument { workspace: WorkspaceId(1), ..read }, document);
    }
}
