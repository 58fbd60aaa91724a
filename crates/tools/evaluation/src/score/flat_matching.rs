//! Flat matching: identity resolution as Segment documents it for Unify, as a baseline.
//!
//! A message merges all profiles that have one of its identifiers. If the result would exceed a
//! limit, the message loses its identifier of the lowest priority, and is tried again. No merge is
//! ever taken back, and names count for nothing.
//!
//! - Limits and priorities are those that Segment recommends. Its default of five browsers for
//!   ever would lose more of each customer.
//! - Messages arrive in the order of their times, so the result does not depend on an import.
//! - Identifiers are our matching keys without our placeholders. These include the values that
//!   Segment suggests to block, apart from mixed zeros and dashes.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::Timestamp;

use super::components::Components;
use super::message::{Key, Message, Thing};

const DAY_MS: i64 = 86_400_000;
/// The limit of merges of one profile.
const MERGES_MAX: usize = 100;
/// The limit of identifiers of one profile.
const MAPPINGS_MAX: usize = 1_000;

/// The number of values that a profile may gain in a namespace, and the period in milliseconds.
fn limit(thing: Thing) -> (usize, i64) {
    match thing {
        Thing::Login => (1, i64::MAX),
        Thing::Contact | Thing::Device => (5, 365 * DAY_MS),
        Thing::Browser => (5, 7 * DAY_MS),
    }
}

/// Whether a value has nothing but zeros and dashes. A phone number has a sign before them.
pub(super) fn is_blocked(value: &str) -> bool {
    value.trim_start_matches('+').bytes().all(|byte| matches!(byte, b'0' | b'-'))
}

#[derive(Default)]
struct Profile {
    /// The identifiers, each with the time at which a profile first got it.
    mappings: Vec<(Key, Timestamp)>,
    merges: usize,
}

/// The profiles so far. Each is kept under the component of its keys.
struct Graph {
    components: Components,
    profiles: BTreeMap<u32, Profile>,
}

/// The profile of each message, once all have arrived. `keys` is the number of keys.
pub(super) fn profiles(messages: &[Message], keys: u32) -> Vec<Option<u32>> {
    let mut graph = Graph { components: Components::new(keys), profiles: BTreeMap::new() };
    let mut arrivals: Vec<&Message> = messages.iter().collect();
    // The sort is stable, so the message id breaks a tie.
    arrivals.sort_by_key(|message| message.time);
    for message in arrivals {
        graph.receive(message);
    }
    // A message never loses its first key, so it is in the profile of this key.
    let profile =
        |message: &Message| Some(graph.components.component(message.keys.first()?.number));
    messages.iter().map(profile).collect()
}

impl Graph {
    fn receive(&mut self, message: &Message) {
        for kept in (1..=message.keys.len()).rev() {
            if self.merge(&message.keys[..kept], message.time) {
                return;
            }
        }
        assert!(message.keys.is_empty(), "a single identifier exceeds no limit");
    }

    /// Puts the keys into one profile, unless this would exceed a limit.
    fn merge(&mut self, keys: &[Key], now: Timestamp) -> bool {
        let mut matched = BTreeSet::new();
        let mut merged = Profile::default();
        for key in keys {
            let component = self.components.component(key.number);
            if self.profiles.contains_key(&component) {
                matched.insert(component);
            } else {
                merged.mappings.push((*key, now));
            }
        }
        if matched.len() == 1 && merged.mappings.is_empty() {
            return true;
        }
        merged.merges = matched.len().saturating_sub(1);
        for profile in matched.iter().map(|component| &self.profiles[component]) {
            merged.mappings.extend(&profile.mappings);
            merged.merges += profile.merges;
        }
        if merged.exceeds_limit(now) {
            return false;
        }
        for component in &matched {
            self.profiles.remove(component);
        }
        for key in keys {
            self.components.join(keys[0].number, key.number);
        }
        self.profiles.insert(self.components.component(keys[0].number), merged);
        true
    }
}

impl Profile {
    fn exceeds_limit(&self, now: Timestamp) -> bool {
        let mut recent: BTreeMap<u32, usize> = BTreeMap::new();
        let has_too_many = self.mappings.iter().any(|(key, since)| {
            let (values_max, period_ms) = limit(key.thing);
            let values = recent.entry(key.namespace).or_default();
            *values += usize::from(now.0 - since.0 < period_ms);
            *values > values_max
        });
        has_too_many || self.merges > MERGES_MAX || self.mappings.len() > MAPPINGS_MAX
    }
}
