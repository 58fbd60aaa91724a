//! The traits, preferences and consents that stages read, as single messages have stated them.
//!
//! A profile has only the values in force. The replay of the stages needs the replaced ones too, so
//! a history keeps them. With the default stages it keeps none.

use std::collections::BTreeSet;

use acquaint_profile::rollup::Consent;
use acquaint_profile::{Monoid, Profile, Rollup, Timestamp, Value, fold};
use serde::{Deserialize, Serialize};

use super::Customer;
use crate::Definitions;

/// The statements of one message that the stages read.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Statements(Box<Rollup>);

impl Statements {
    /// Those of a message, if it has any. Its rollup is made only if a stage can read it.
    pub fn of(definitions: &Definitions, rollup: impl FnOnce() -> Rollup) -> Option<Self> {
        let subjects = &definitions.staged;
        if subjects.is_empty() {
            return None;
        }
        let mut own = subjects.select(&rollup(), |_| true);
        // The grant of a public key binds only its browser, which only the profile knows.
        own.consents.entries.retain(|key, entry| !key.public || entry.value == Consent::Refused);
        let has_any = times(&own).next().is_some();
        has_any.then(|| Self(Box::new(own)))
    }
}

/// The times of the statements in a rollup.
fn times(rollup: &Rollup) -> impl Iterator<Item = Timestamp> {
    let traits = rollup.traits.entries.values().map(|entry| entry.time);
    let preferences = rollup.preferences.entries.values().map(|entry| entry.time);
    traits.chain(preferences).chain(rollup.consents.entries.values().map(|entry| entry.time))
}

/// The parts of a profile that stages read, from each time on at which a value has changed. The
/// first one is empty. There are none if stages read no such part.
pub(crate) fn earlier_profiles(customer: &Customer<'_>, max: usize) -> Vec<(Timestamp, Profile)> {
    let subjects = &customer.definitions.staged;
    if subjects.is_empty() {
        return Vec::new();
    }
    // The profile also has the statements that a truncated history lacks.
    let present = subjects.select(&customer.profile.rollup, |_| true);
    let held = BTreeSet::from_iter(times(&present)).into_iter();
    let held = Vec::from_iter(held.map(|time| subjects.select(&present, |own| own == time)));
    let all = customer.history.statements.iter().map(|one| &*one.0).chain(&held);
    let mut all = Vec::from_iter(all.filter_map(|one| Some((times(one).next()?, one))));
    all.sort_by_key(|(time, _)| *time);

    let profile_of = |sum: &Rollup| Profile {
        purposes: customer.profile.purposes.clone(),
        ..fold([sum.clone()])
    };
    let mut sum = Rollup::empty();
    let mut profiles = vec![(Timestamp::MIN, profile_of(&sum))];
    for of_time in all.chunk_by(|a, b| a.0 == b.0) {
        let time = of_time[0].0;
        of_time.iter().for_each(|(_, one)| sum.merge(one));
        let next = profile_of(&sum);
        // An SDK repeats its traits in each message, and each profile costs a step of the replay.
        if profiles.last().is_none_or(|(_, last)| values(last, time) != values(&next, time)) {
            profiles.push((time, next));
        }
        if profiles.len() > max {
            break;
        }
    }
    profiles
}

/// The values of a profile by their subjects, each with its end.
fn values(profile: &Profile, at: Timestamp) -> Vec<(&str, Value, Option<Timestamp>)> {
    let traits = profile.traits().map(|(name, entry)| (name, entry.value.clone(), None));
    let preferences = profile.preferences(at).into_iter().map(|held| {
        (held.subject.topic.as_str(), held.entry.value.value.clone(), held.entry.value.expires)
    });
    let consents = profile.consents().map(|held| {
        (held.subject, Value::Bool(held.entry.value.is_granted(at)), held.entry.value.expires())
    });
    traits.chain(preferences).chain(consents).collect()
}
