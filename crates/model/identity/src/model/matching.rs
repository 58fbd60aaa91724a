//! Matching keys: the function of an epoch that says which identifiers are equal.
//!
//! - Evidence and facts hold canonical values. Vertices follow from them under the rules of an
//!   epoch. Another version of the function therefore needs only the same inputs again.
//! - The program around this crate provides the function, since it depends on forms of addresses
//!   and phone numbers. It must be pure: equal values always have the same matching key.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::model::{EvidenceIdentifier, KeyId, Rank, ValueId};

/// The number of the identity algorithm. Rules files and stored epochs name it, so that a program
/// with another algorithm refuses them.
pub const ALGORITHM: u32 = 3;

/// The matching key of an identifier.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MatchingKey {
    /// The vertex of the key.
    pub vertex: KeyId,
    /// The value of the key. Blocked values are compared with it.
    pub value: String,
}

/// A function from identifiers to matching keys.
pub trait Matching: Send + Sync {
    /// The matching key of a canonical value in the namespace of this rank.
    fn key_of(&self, rank: Rank, canonical: &str) -> MatchingKey;
}

/// The function of an epoch. It is no part of the stored rules, only derived from their row.
#[derive(Clone)]
pub struct MatchingFunction(Arc<dyn Matching>);

impl MatchingFunction {
    /// Shares a function.
    pub fn new(function: impl Matching + 'static) -> Self {
        Self(Arc::new(function))
    }

    /// The matching key of a canonical value in the namespace of this rank.
    #[must_use]
    pub fn key_of(&self, rank: Rank, canonical: &str) -> MatchingKey {
        self.0.key_of(rank, canonical)
    }
}

impl Default for MatchingFunction {
    /// The function without any rule: only equal canonical values match.
    fn default() -> Self {
        Self::new(Canonical)
    }
}

impl fmt::Debug for MatchingFunction {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("MatchingFunction(…)")
    }
}

impl PartialEq for MatchingFunction {
    /// Rules are compared as they are stored.
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

struct Canonical;

impl Matching for Canonical {
    fn key_of(&self, rank: Rank, canonical: &str) -> MatchingKey {
        let vertex = KeyId(ValueId::of(&format!("{}:{canonical}", rank.0)).0);
        MatchingKey { vertex, value: canonical.to_owned() }
    }
}

/// A function that is given as a table. Other values have the key of [`MatchingFunction::default`].
#[derive(Clone, Debug, Default)]
pub struct MatchingTable(BTreeMap<(Rank, String), MatchingKey>);

impl MatchingTable {
    /// Adds the matching key of an identifier.
    pub fn insert(&mut self, identifier: &EvidenceIdentifier, key: MatchingKey) {
        self.0.insert((identifier.rank, identifier.canonical.clone()), key);
    }
}

impl Matching for MatchingTable {
    fn key_of(&self, rank: Rank, canonical: &str) -> MatchingKey {
        let known = self.0.get(&(rank, canonical.to_owned()));
        known.cloned().unwrap_or_else(|| Canonical.key_of(rank, canonical))
    }
}

/// The description of a matching function, as stored with the rules of an epoch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MatchingRow {
    /// The version of the algorithm and its tables: forms, phone metadata, lists of names.
    /// Version 0 is [`MatchingFunction::default`].
    pub version: u32,
    /// The settings of the workspace, encoded by the program that provides the function.
    pub settings: Vec<u8>,
}
