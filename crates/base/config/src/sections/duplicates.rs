//! The settings of the matcher in a workspace.

use std::collections::BTreeMap;

use acquaint_matcher::Role;
use serde::de::Error;
use serde::{Deserialize, Deserializer};

/// The lowest threshold of automatic merges.
const MERGE_ABOVE_MIN: f64 = 0.9;

/// The search for duplicates in a workspace.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct DuplicatesConfig {
    /// The probability from which pairs are merged automatically. By default none are.
    #[serde(deserialize_with = "threshold")]
    pub merge_above: Option<f64>,
    /// The roles of traits and namespaces, by their path. They replace the recognised ones.
    pub traits: BTreeMap<String, Role>,
}

fn threshold<'de, D: Deserializer<'de>>(from: D) -> Result<Option<f64>, D::Error> {
    match f64::deserialize(from)? {
        above @ MERGE_ABOVE_MIN..=1.0 => Ok(Some(above)),
        _ => Err(D::Error::custom(format!("expected a probability from {MERGE_ABOVE_MIN} to 1"))),
    }
}
