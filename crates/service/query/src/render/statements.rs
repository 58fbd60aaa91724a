//! The statements about a customer as JSON: traits, preferences and consents.

use acquaint_access::Disclosed;
use acquaint_profile::rollup::{Consent, Entry, InForce, Origin, PreferenceKey};
use acquaint_profile::{Timestamp, Value};
use serde::ser::{Serialize, SerializeMap, Serializer};

use super::profile::{Text, number};

/// A trait.
pub(super) struct Trait<'a> {
    pub(super) disclosed: &'a Disclosed<'a>,
    pub(super) name: &'a str,
    pub(super) entry: &'a Entry<Value>,
    pub(super) verbose: bool,
}

impl Serialize for Trait<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let value = self.disclosed.value(self.name, &self.entry.value);
        if !self.verbose {
            return value.serialize(serializer);
        }
        let mut map = serializer.serialize_map(Some(3))?;
        map.serialize_entry("value", &value)?;
        map.serialize_entry("source", &self.entry.source)?;
        map.serialize_entry("time", &Text(self.entry.time))?;
        map.end()
    }
}

/// A preference in force.
pub(super) struct Preference<'a> {
    pub(super) disclosed: &'a Disclosed<'a>,
    pub(super) held: &'a InForce<'a, PreferenceKey, acquaint_profile::rollup::Preference>,
}

impl Serialize for Preference<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { disclosed, held: InForce { subject, entry, claimed } } = self;
        let held = &entry.value;
        let mut map = serializer.serialize_map(None)?;
        map.serialize_entry("topic", &disclosed.text(subject.name()))?;
        map.serialize_entry("value", &disclosed.value(subject.name(), &held.value))?;
        map.serialize_entry("stated", &(subject.origin == Origin::Stated))?;
        if subject.is_one_of_several() {
            map.serialize_entry("several", &true)?;
        }
        if let Some(scope) = &subject.scope {
            map.serialize_entry("scope", &disclosed.text(scope))?;
        }
        map.serialize_entry("confidence", &number(held.confidence))?;
        if let Some(expires) = held.expires {
            map.serialize_entry("expiresAt", &Text(expires))?;
        }
        map.serialize_entry("source", &entry.source)?;
        map.serialize_entry("time", &Text(entry.time))?;
        if let Some(entry) = claimed {
            let value = disclosed.value(subject.name(), &entry.value.value);
            map.serialize_entry("claimed", &Claimed { name: "value", value, entry })?;
        }
        map.end()
    }
}

/// The consent in force for a purpose.
pub(super) struct ConsentOn<'a> {
    pub(super) held: InForce<'a, str, Consent>,
    /// The time of the read.
    pub(super) at: Timestamp,
}

impl Serialize for ConsentOn<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let InForce { subject, entry, claimed } = &self.held;
        let granted = |entry: &Entry<Consent>| entry.value.is_granted(self.at);
        let mut map = serializer.serialize_map(None)?;
        map.serialize_entry("purpose", subject)?;
        map.serialize_entry("granted", &granted(entry))?;
        if let Some(expires) = entry.value.expires() {
            map.serialize_entry("expiresAt", &Text(expires))?;
        }
        map.serialize_entry("source", &entry.source)?;
        map.serialize_entry("time", &Text(entry.time))?;
        if let Some(entry) = claimed.filter(|claim| granted(claim) != granted(entry)) {
            let value = granted(entry);
            map.serialize_entry("claimed", &Claimed { name: "granted", value, entry })?;
        }
        map.end()
    }
}

/// The statement of a public key, which has no effect.
struct Claimed<'a, T, V> {
    name: &'static str,
    value: T,
    entry: &'a Entry<V>,
}

impl<T: Serialize, V> Serialize for Claimed<'_, T, V> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(Some(3))?;
        map.serialize_entry(self.name, &self.value)?;
        map.serialize_entry("source", &self.entry.source)?;
        map.serialize_entry("time", &Text(self.entry.time))?;
        map.end()
    }
}
