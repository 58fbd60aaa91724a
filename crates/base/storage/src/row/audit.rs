//! The rows of the audit log: who read or changed what, and why.
//!
//! They contain no data of customers. An identifier is a keyed hash, as in the keys of all rows.

use std::collections::BTreeSet;

use acquaint_profile::{Day, IdentifierId, StrandId, Timestamp};
use serde::{Deserialize, Serialize};

use super::stored;

/// Stands for all customers of a workspace, as in the record of an export. No identifier has this
/// id.
pub const ALL_CUSTOMERS: IdentifierId = IdentifierId([0; 16]);

/// A record. Its key has the time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AuditRow {
    /// The log index of the command that has written the record.
    pub index: u64,
    /// The id of the access key.
    pub source: String,
    /// The name of the surface. Empty if it is unknown.
    pub surface: String,
    /// The name of the use case.
    pub action: String,
    /// The id of the fact, access key, segment or other object. Empty if there is none.
    pub object: String,
    /// The identifiers and profile ids in the request or the response, except those of `shown`.
    pub customers: BTreeSet<IdentifierId>,
    /// The profiles whose data the response had.
    pub shown: Vec<ShownProfile>,
    /// Whether the response had data that `shown` lacks.
    pub is_incomplete: bool,
    /// The reason that the caller gave. Empty if there is none.
    pub reason: String,
    /// `ok` or an error code. None until the outcome of a change is known.
    pub outcome: Option<String>,
    /// The requests that the record stands for, if it sums up several.
    pub repeats: Option<Repeats>,
}

impl AuditRow {
    /// The size of an index entry.
    pub const INDEX_ENTRY_BYTES: usize = 42;

    /// The profile ids and identifiers in the request and the response.
    #[must_use]
    pub fn named(&self) -> BTreeSet<IdentifierId> {
        let shown = self.shown.iter().flat_map(|one| one.keys.iter().chain([&one.profile]));
        self.customers.iter().chain(shown).copied().collect()
    }

    /// The ids that have an index entry to the record.
    #[must_use]
    pub fn indexed(&self) -> BTreeSet<IdentifierId> {
        let mut ids = self.named();
        ids.extend(self.shown.iter().flat_map(|one| &one.parts).map(|part| part.anchor));
        // Any customer can be among those that the record lacks.
        ids.extend(self.is_incomplete.then_some(ALL_CUSTOMERS));
        ids
    }
}

/// A profile as it was when a response showed it.
///
/// The identity graph has no history. A merge or a split moves no interaction, though, so the parts
/// tell at any later time whose data the profile had.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ShownProfile {
    /// Its profile id at that time.
    pub profile: IdentifierId,
    /// Its other identifiers that the request named.
    pub keys: BTreeSet<IdentifierId>,
    /// The places of its interactions.
    pub parts: BTreeSet<ShownPart>,
}

impl ShownProfile {
    /// Its approximate size with its index entries.
    #[must_use]
    pub fn bytes(&self) -> usize {
        let ranges: usize = self.parts.iter().flat_map(|part| &part.days).map(Vec::len).sum();
        let ids = 1 + self.keys.len() + self.parts.len();
        ids * (size_of::<IdentifierId>() + AuditRow::INDEX_ENTRY_BYTES)
            + ranges * size_of::<(Day, Day)>()
    }
}

/// Some or all of the interactions under an anchor.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ShownPart {
    /// The anchor.
    pub anchor: IdentifierId,
    /// The only strand, if the part is limited to one.
    pub strand: Option<StrandId>,
    /// The first and the last day of each of its periods, in order. None for all days.
    pub days: Option<Vec<(Day, Day)>>,
}

/// Equal requests that one record sums up. The time of the record is that of the last one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Repeats {
    /// Their number.
    pub count: u64,
    /// The time of the first.
    pub since: Timestamp,
}

/// An index entry from a customer to a record. The key contains all data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditedCustomerRow;

/// The extent of the records of a class in a workspace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditExtentRow {
    /// The size of the records, with their index entries.
    pub bytes: u64,
    /// A time before which there are no records.
    pub oldest: Timestamp,
    /// The time before which records are deleted, or were not written by an earlier release.
    pub complete_since: Option<Timestamp>,
}

impl AuditExtentRow {
    /// The extent of a class that never had a record.
    pub const EMPTY: Self = Self { bytes: 0, oldest: Timestamp::MAX, complete_since: None };
}

stored!(AuditRow, AuditedCustomerRow, AuditExtentRow);
