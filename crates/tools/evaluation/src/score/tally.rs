//! Counts the interactions of an export by profile and person, in one pass.
//!
//! - The export has the profile and the identifiers of each interaction: the first give the
//!   partition, the second the links of the oracle, of the bound and of flat matching.
//! - A message without a profile counts as a profile of its own.
//! - A message id with other identifiers is another message for a node. The truth has it once, so
//!   the first one in the export counts.
//! - Memory is bounded by the truth and the number of profiles.

use std::collections::BTreeMap;

use acquaint_api::profiles::InteractionBody;
use acquaint_profile::{Identifier, MatchingKey, Namespaces, Region};
use serde::Deserialize;

use super::bound::bound_components;
use super::flat_matching;
use super::harm::HarmReport;
use super::message::{Key, Message, Thing};
use super::numbering::Numbering;
use super::oracle::{Oracle, Place};
use super::owners::Owners;
use super::partition_scores::JointCounts;
use super::signs::Signs;
use super::truth::Truth;
use crate::error::EvaluationError;

/// The counts of an export, line by line.
pub struct Tally<'a> {
    pub(super) truth: &'a Truth,
    pub(super) owners: &'a Owners,
    namespaces: Namespaces,
    region: Region,
    /// The number among the owners of each person of the truth.
    persons: Vec<Option<u32>>,
    oracle: Oracle,
    profiles: Numbering,
    keys: Numbering,
    key_namespaces: Numbering,
    found: BTreeMap<String, Found>,
    lines: u64,
    /// Messages of the export that are missing in the truth.
    pub(super) unknown: u64,
    /// Lines with the message id of an earlier line.
    pub(super) repeated: u64,
    /// Profiles with pending identity resolution.
    pub(super) pending: u64,
}

/// A message of the truth that the export has.
struct Found {
    /// `None` without a profile.
    profile: Option<u32>,
    /// `None` without a known identifier.
    place: Option<Place>,
    message: Message,
}

/// The partitions of the scored messages.
pub(super) struct Partitions {
    pub(super) live: JointCounts,
    pub(super) oracle: JointCounts,
    pub(super) bound: JointCounts,
    /// Scored messages without a profile.
    pub(super) unattributed: u64,
    /// The harm of the export, over the messages of all classes.
    pub(super) harm: HarmReport,
    /// The same for flat matching.
    pub(super) flat_harm: HarmReport,
    pub(super) profiles: Numbering,
    pub(super) classes: BTreeMap<String, ClassCount>,
}

/// The messages of a class.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ClassCount {
    /// In the truth.
    pub messages: u64,
    /// Of those, missing in the export: rejected or never sent.
    pub not_found: u64,
    /// Whether it is scored.
    pub scored: bool,
}

/// The members of a line that are needed.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
enum Line {
    Profile {
        #[serde(default)]
        pending: bool,
    },
    Interaction(Box<Exported>),
    /// An operator fact, which is no message.
    Fact {},
}

/// An interaction and its profile.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Exported {
    profile_id: Option<String>,
    #[serde(flatten)]
    body: InteractionBody,
}

impl<'a> Tally<'a> {
    /// An empty tally. Phone numbers without a country are read in the region.
    ///
    /// # Errors
    /// The owners are named in another way than the persons of the truth.
    pub fn new(
        truth: &'a Truth,
        owners: &'a Owners,
        region: Region,
    ) -> Result<Self, EvaluationError> {
        let names = (0..truth.persons.len()).map(|person| truth.persons.name(person));
        let persons: Vec<Option<u32>> = names.map(|name| owners.person(name?)).collect();
        if owners.owned() > 0 && persons.iter().all(Option::is_none) {
            return Err(EvaluationError::ForeignOwners);
        }
        Ok(Self {
            truth,
            owners,
            namespaces: Namespaces::builtin(),
            region,
            persons,
            oracle: Oracle::new(owners),
            profiles: Numbering::default(),
            keys: Numbering::default(),
            key_namespaces: Numbering::default(),
            found: BTreeMap::new(),
            lines: 0,
            unknown: 0,
            repeated: 0,
            pending: 0,
        })
    }

    /// Counts a line of the export.
    ///
    /// # Errors
    /// The line is not in the form of this version.
    pub fn line(&mut self, line: &[u8]) -> Result<(), EvaluationError> {
        self.lines += 1;
        if line.is_empty() {
            return Ok(());
        }
        let line: Line = serde_json::from_slice(line)
            .map_err(|source| EvaluationError::Export { line: self.lines, source })?;
        match line {
            Line::Profile { pending } => self.pending += u64::from(pending),
            Line::Interaction(exported) => {
                let counted = self.interaction(*exported);
                counted.map_err(|source| EvaluationError::Value { line: self.lines, source })?;
            }
            Line::Fact {} => {}
        }
        Ok(())
    }

    fn interaction(&mut self, line: Exported) -> Result<(), acquaint_profile::Error> {
        let identifiers = line.body.identifiers.iter().map(|text| self.matching_key(text));
        let identifiers: Vec<MatchingKey> = identifiers.collect::<Result<_, _>>()?;
        let numbers: Vec<u32> =
            identifiers.iter().filter_map(|key| self.owners.number(key)).collect();
        let id = line.body.message_id.clone();
        let truth = self.truth.messages.get(&id).copied();
        let owner = truth.and_then(|truth| self.persons[truth.person? as usize]);
        let place = self.oracle.observe(self.owners, owner, &numbers);
        let Some(truth) = truth else {
            self.unknown += 1;
            return Ok(());
        };
        if self.found.contains_key(&id) {
            self.repeated += 1;
            return Ok(());
        }
        let profile = line.profile_id.map(|profile| self.profiles.number(&profile));
        let keys = self.numbered(&identifiers);
        let message = Message::read(line.body, truth.person, keys, &self.namespaces)?;
        self.found.insert(id, Found { profile, place, message });
        Ok(())
    }

    /// The matching key of `namespace:value`. A value of a custom namespace is its own key.
    fn matching_key(&self, text: &str) -> Result<MatchingKey, acquaint_profile::Error> {
        let identifier: Identifier = text.parse()?;
        Ok(match self.namespaces.get(identifier.namespace.as_str()) {
            Some((_, spec)) => identifier.matching_key(spec, &self.region),
            None => MatchingKey { namespace: identifier.namespace, value: identifier.value },
        })
    }

    /// The distinct keys of a message in their order, without blocked values.
    fn numbered(&mut self, identifiers: &[MatchingKey]) -> Vec<Key> {
        let mut keys: Vec<Key> = Vec::with_capacity(identifiers.len());
        for identifier in identifiers.iter().filter(|one| !flat_matching::is_blocked(&one.value)) {
            let namespace = identifier.namespace.as_str();
            let number = self.keys.number(&format!("{namespace}:{}", identifier.value));
            if keys.iter().all(|key| key.number != number) {
                let thing = Thing::of(namespace);
                keys.push(Key { number, namespace: self.key_namespaces.number(namespace), thing });
            }
        }
        keys
    }

    /// The partitions, once all lines are counted.
    pub(super) fn partitions(self) -> Partitions {
        let mut live = JointCounts::default();
        let (mut oracle, mut bound) = (JointCounts::default(), JointCounts::default());
        let mut classes: BTreeMap<String, ClassCount> = BTreeMap::new();
        let mut unattributed = 0;
        let mut bound_components = bound_components(&self.oracle, self.owners);
        let mut oracle_components = self.oracle.components;
        // Messages on their own get numbers that no profile and no component has.
        let (mut profile_alone, mut component_alone) =
            (self.profiles.len(), oracle_components.len());
        for (id, message) in &self.truth.messages {
            let class = self.truth.classes.name(message.class).unwrap_or_default();
            let count = classes.entry(class.to_owned()).or_default();
            count.messages += 1;
            count.scored = message.is_scored;
            let Some(found) = self.found.get(id) else {
                count.not_found += 1;
                continue;
            };
            let (true, Some(person)) = (message.is_scored, message.person) else {
                continue;
            };
            unattributed += u64::from(found.profile.is_none());
            let profile = found.profile.unwrap_or_else(|| next(&mut profile_alone));
            live.add(profile, person);
            let alone = next(&mut component_alone);
            let (in_oracle, in_bound) = match found.place {
                Some(Place::Own(vertex)) => {
                    (oracle_components.component(vertex), bound_components.component(vertex))
                }
                Some(Place::Foreign(vertex)) => (alone, bound_components.component(vertex)),
                None => (alone, alone),
            };
            oracle.add(in_oracle, person);
            bound.add(in_bound, person);
        }
        let [harm, flat_harm] = harms(self.found, self.keys.len());
        let profiles = self.profiles;
        Partitions { live, oracle, bound, unattributed, harm, flat_harm, profiles, classes }
    }
}

/// The harm of the export, and that of flat matching on the same messages.
fn harms(found: BTreeMap<String, Found>, keys: u32) -> [HarmReport; 2] {
    let found = found.into_values().map(|found| (found.message, found.profile));
    let (messages, live): (Vec<Message>, Vec<Option<u32>>) = found.unzip();
    let flat = flat_matching::profiles(&messages, keys);
    let signs = Signs::of(&messages);
    [live, flat].map(|profiles| HarmReport::of(&messages, &profiles, &signs))
}

fn next(number: &mut u32) -> u32 {
    *number += 1;
    *number - 1
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use serde_json::json;

    use super::super::owners::tests::owners;
    use super::super::tests::line;
    use super::super::truth::tests::truth;
    use super::*;

    fn interaction(id: &str, profile: Option<&str>, identifiers: &[&str]) -> String {
        line(id, profile, identifiers, &json!({}))
    }

    #[test]
    fn messages_are_counted_by_their_profile_in_the_export() {
        let truth = truth(
            "messageId,person_id,cls\nm1,p1,ok\nm2,p1,ok\nm3,p1,ok\nm4,p1,ok\nm5,p2,bot\nm6,p2,bot\n",
        );
        let owners =
            owners("ns,value,owners\nuser_id,a,p1\nemail,a@gmail.com,p1\nanonymous_id,x,p1;p2\n");
        let mut tally = Tally::new(&truth, &owners, Region::default()).unwrap();
        for line in [
            json!({ "profile": { "id": "pf_1", "pending": true, "identifiers": [] } }).to_string(),
            interaction("m1", Some("pf_1"), &["user_id:a", "email:A.A@gmail.com"]),
            interaction("m2", Some("pf_1"), &["anonymous_id:x"]),
            interaction("m3", None, &["email:a@gmail.com", "anonymous_id:x"]),
            interaction("m3", Some("pf_1"), &["user_id:a"]),
            interaction("m5", Some("pf_1"), &["user_id:a", "email:a@gmail.com"]),
            interaction("other", Some("pf_1"), &["user_id:a"]),
        ] {
            tally.line(line.as_bytes()).unwrap();
        }
        assert_eq!((tally.unknown, tally.repeated, tally.pending), (1, 1, 1));
        let partitions = tally.partitions();
        assert_eq!(partitions.unattributed, 1);
        let classes: Vec<(&str, u64, u64)> = partitions
            .classes
            .iter()
            .map(|(class, count)| (class.as_str(), count.messages, count.not_found))
            .collect();
        assert_eq!(classes, [("bot", 2, 1), ("ok", 4, 1)]);
        let (live, oracle) = (partitions.live.scores(), partitions.oracle.scores());
        // m1 and m2 are together. The oracle has all three: m5 links the login with the address, m3
        // the address with the shared browser of m2.
        assert_eq!((live.messages, live.profiles, live.pairs_right), (3, 2, 1));
        assert_eq!((oracle.profiles, oracle.pairs_right), (1, 3));
        assert_eq!(partitions.bound.scores(), oracle);
    }

    #[test]
    fn owners_must_be_persons_of_the_truth() {
        let truth = truth("messageId,person_id\nm1,p1\n");
        let owners = owners("ns,value,owners\nuser_id,a,person-1\n");
        let tally = Tally::new(&truth, &owners, Region::default());
        assert!(matches!(tally, Err(EvaluationError::ForeignOwners)));
    }

    #[test]
    fn an_unreadable_line_is_reported_with_its_number() {
        let (truth, owners) = (Truth::default(), Owners::default());
        let mut tally = Tally::new(&truth, &owners, Region::default()).unwrap();
        tally.line(b"").unwrap();
        let error = tally.line(b"{}").unwrap_err();
        assert!(error.to_string().starts_with("cannot read line 2 of the export: "), "{error}");
    }
}
