//! The stored form of the traits of a rollup: the statements, and then their precedences.
//!
//! Only traits have precedences, and most have the default. So a precedence is no field of every
//! stored statement, and the list is empty unless a trait has a rule or a cached value.

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::{Precedence, Traits};

/// Decoded traits with their precedences.
#[derive(Deserialize)]
pub(super) struct RankedTraits(#[serde(deserialize_with = "deserialize")] pub(super) Traits);

pub(super) fn serialize<S: Serializer>(traits: &Traits, serializer: S) -> Result<S::Ok, S::Error> {
    let all = || traits.entries.values().map(|entry| entry.precedence);
    let is_ranked = all().any(|precedence| precedence != Precedence::default());
    let precedences = if is_ranked { all().collect() } else { Vec::new() };
    (traits, precedences).serialize(serializer)
}

pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Traits, D::Error> {
    let (mut traits, precedences): (Traits, Vec<Precedence>) =
        Deserialize::deserialize(deserializer)?;
    if !precedences.is_empty() && precedences.len() != traits.entries.len() {
        return Err(D::Error::custom("expected one precedence for each trait"));
    }
    for (entry, precedence) in traits.entries.values_mut().zip(precedences) {
        entry.precedence = precedence;
    }
    Ok(traits)
}
