//! The customers of a file, and their stored profiles.
//!
//! Rows with a common identifier are one customer, unless they have different logins. This is an
//! estimate: the identity rules of a node can refuse further links.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::hash::{DefaultHasher, Hash, Hasher};

use acquaint_api::limits::LOOKUP_KEYS_MAX;
use acquaint_api::profiles::{LookupAnswer, LookupRequest, ProfileBody, TraitBody};
use acquaint_api::{ErrorCode, Service, ServiceError};
use acquaint_profile::rollup::TRAITS_MAX;
use acquaint_profile::{Identifier, Identifiers};
use serde::Serialize;
use serde_json::Value;

use crate::messages::{identifier, identifiers};
use crate::values::cells::{self, NAMESPACES};

/// The customers that are counted.
const CUSTOMERS_MAX: usize = 100_000;
/// The identifiers of one customer that are looked up.
const KEYS_MAX: usize = Identifiers::MAX;
const LOGIN: &str = "user_id";

/// The number of customers in a file.
#[derive(Debug, Default, Serialize)]
pub struct Customers {
    /// All of them.
    pub total: u64,
    /// Whether the file has more customers than are counted.
    pub truncated: bool,
    /// The comparison with the workspace, if there was one.
    #[serde(flatten)]
    pub stored: Option<Comparison>,
}

/// The customers of a file by what the workspace has of them.
#[derive(Debug, Default, Serialize)]
pub struct Comparison {
    /// Those without a profile.
    pub new: u64,
    /// Those whose profile gets an event, or another identifier, trait or consent.
    pub changed: u64,
    /// Those whose profile has all that the file says.
    pub unchanged: u64,
    /// Those whose identifiers join several profiles.
    pub joined: u64,
    /// The lines whose customer has a profile.
    #[serde(rename = "linesFound")]
    pub lines_found: u64,
    /// Those whose login and email address belong to one profile.
    #[serde(skip)]
    pub(super) confirmed: u64,
    /// Those whose login has another address, or whose address has another login.
    #[serde(skip)]
    pub(super) contradicted: u64,
}

/// The customers so far. One who was joined to another has no keys.
#[derive(Default)]
pub(super) struct People {
    all: Vec<Person>,
    /// The first customer with each identifier.
    by_key: HashMap<Identifier, usize>,
    is_truncated: bool,
}

#[derive(Default)]
struct Person {
    keys: Vec<Identifier>,
    /// The hashes of traits and consents with their values.
    facts: BTreeSet<u64>,
    has_events: bool,
    lines: u64,
}

/// The identifiers of a message, the login first. One without a user or anonymous id has none.
pub(super) fn keys(message: &Value) -> Vec<Identifier> {
    let own = [(LOGIN, "userId"), ("anonymous_id", "anonymousId")].into_iter();
    let own = own.filter_map(|(name, member)| identifier(&NAMESPACES, name, message.get(member)));
    let mut keys: Vec<Identifier> = own.collect();
    if !keys.is_empty() {
        keys.extend(message.as_object().into_iter().flat_map(identifiers));
    }
    keys
}

fn login(keys: &[Identifier]) -> Option<&Identifier> {
    keys.iter().find(|key| key.namespace.as_str() == LOGIN)
}

fn fact(name: &str, value: &Value) -> u64 {
    let mut hasher = DefaultHasher::new();
    // A node returns 2.0 as 2.
    let text = value.as_f64().map_or_else(|| value.to_string(), |number| number.to_string());
    (name, text).hash(&mut hasher);
    hasher.finish()
}

fn consent(purpose: &str, granted: bool) -> u64 {
    fact(&format!("consent.{}", acquaint_profile::purpose_key(purpose)), &granted.into())
}

impl People {
    pub(super) fn add(
        &mut self,
        keys: Vec<Identifier>,
        message: &Value,
        decisions: &[(&str, bool)],
        is_line: bool,
    ) {
        let traits = message["traits"].as_object().into_iter().flatten();
        let traits = traits.filter(|(_, value)| !cells::is_blank(value));
        let consents = decisions.iter().map(|(purpose, granted)| consent(purpose, *granted));
        let facts = traits.map(|(name, value)| fact(name, value)).chain(consents).collect();
        let has_events = message["type"] != "identify" && message["event"] != "Consent Updated";
        let known: Vec<usize> =
            keys.iter().filter_map(|key| self.by_key.get(key).copied()).collect();
        let mut person = Person { keys, facts, has_events, lines: is_line.into() };
        let mut place = None;
        for index in known {
            let logins = login(&person.keys).zip(login(&self.all[index].keys));
            if logins.is_none_or(|(own, other)| own == other) {
                person = self.take(index).joined(person);
                place.get_or_insert(index);
            }
        }
        let place = place.unwrap_or(self.all.len());
        if place == CUSTOMERS_MAX {
            self.is_truncated = true;
            return;
        }
        person.keys.sort_by_key(|key| key.namespace.as_str() != LOGIN);
        person.keys.truncate(KEYS_MAX);
        for key in &person.keys {
            self.by_key.entry(key.clone()).or_insert(place);
        }
        self.all.resize_with(self.all.len().max(place + 1), Person::default);
        self.all[place] = person;
    }

    fn take(&mut self, index: usize) -> Person {
        let person = std::mem::take(&mut self.all[index]);
        for key in &person.keys {
            if self.by_key.get(key) == Some(&index) {
                self.by_key.remove(key);
            }
        }
        person
    }

    fn present(&self) -> impl Iterator<Item = &Person> {
        self.all.iter().filter(|person| !person.keys.is_empty())
    }

    pub(super) fn count(&self) -> Customers {
        Customers {
            total: self.present().count() as u64,
            truncated: self.is_truncated,
            stored: None,
        }
    }

    pub(super) async fn compare(&self, service: &dyn Service) -> Result<Comparison, ServiceError> {
        let (mut comparison, present) = (Comparison::default(), Vec::from_iter(self.present()));
        let widest = present.iter().map(|person| person.keys.len()).max().unwrap_or(1);
        for page in present.chunks(LOOKUP_KEYS_MAX / widest) {
            let request = LookupRequest {
                keys: page.iter().flat_map(|one| &one.keys).map(ToString::to_string).collect(),
                fields: Some(["identifiers", "traits", "consents"].map(str::to_owned).into()),
                ..LookupRequest::default()
            };
            let mut answers = service.profiles(&request).await?.answers.into_iter();
            for person in page {
                let own: Vec<LookupAnswer> = answers.by_ref().take(person.keys.len()).collect();
                comparison.count(person, &own);
                comparison.check_login(&own);
            }
        }
        Ok(comparison)
    }
}

impl Person {
    fn joined(mut self, mut other: Self) -> Self {
        other.keys.retain(|key| !self.keys.contains(key));
        self.keys.append(&mut other.keys);
        self.facts
            .extend(other.facts.into_iter().take(TRAITS_MAX.saturating_sub(self.facts.len())));
        self.has_events |= other.has_events;
        self.lines += other.lines;
        self
    }

    /// Whether a profile has all traits and consents of the rows.
    fn is_in(&self, profile: &ProfileBody) -> bool {
        let traits = profile.traits.iter().flatten().map(|(name, value)| match value {
            TraitBody::Plain(value) => fact(name, value),
            TraitBody::Sourced(sourced) => fact(name, &sourced.value),
        });
        let consents = profile.consents.iter().flatten();
        let consents = consents.map(|one| consent(&one.purpose, one.granted));
        !self.has_events && self.facts.is_subset(&traits.chain(consents).collect())
    }
}

impl Comparison {
    fn count(&mut self, person: &Person, answers: &[LookupAnswer]) {
        let mut has_login = login(&person.keys).is_some();
        let mut profiles = BTreeMap::new();
        for answer in answers {
            let Some(profile) = &answer.profile else { continue };
            // Two logins stay two customers.
            if is_of(answer, LOGIN) || !(has_login && has(profile, LOGIN)) {
                has_login |= has(profile, LOGIN);
                profiles.insert(&profile.id, profile);
            }
        }
        let has_new_key = answers.iter().any(|one| is_unknown(one) && !is_of(one, "anonymous_id"));
        self.lines_found += if profiles.is_empty() { 0 } else { person.lines };
        match Vec::from_iter(profiles.into_values())[..] {
            [] => self.new += 1,
            [profile] if !has_new_key && person.is_in(profile) => self.unchanged += 1,
            [_] => self.changed += 1,
            _ => self.joined += 1,
        }
    }

    /// Compares ids of profiles, because a mask can hide the values of identifiers.
    fn check_login(&mut self, answers: &[LookupAnswer]) {
        let [Some(login), Some(email)] = [LOGIN, "email"].map(|namespace| {
            let mut own = answers.iter().filter(|answer| is_of(answer, namespace));
            own.find(|answer| answer.profile.is_some() || is_unknown(answer))
        }) else {
            return;
        };
        match (&login.profile, &email.profile) {
            (Some(one), Some(other)) if one.id == other.id => self.confirmed += 1,
            (Some(of_login), _) if has(of_login, "email") => self.contradicted += 1,
            (_, Some(of_email)) if has(of_email, LOGIN) => self.contradicted += 1,
            _ => {}
        }
    }
}

pub(super) fn has(profile: &ProfileBody, namespace: &str) -> bool {
    profile.identifiers.iter().flatten().any(|one| one.namespace == namespace)
}

fn is_of(answer: &LookupAnswer, namespace: &str) -> bool {
    answer.key.split(':').next() == Some(namespace)
}

fn is_unknown(answer: &LookupAnswer) -> bool {
    answer.error.as_ref().is_some_and(|error| error.code == ErrorCode::ProfileNotFound)
}
