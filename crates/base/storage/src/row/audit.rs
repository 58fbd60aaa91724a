//! The rows of the audit log: who read or changed what, and why.
//!
//! They contain no data of customers. An identifier is a keyed hash, as in the keys of all rows.

use std::collections::BTreeSet;

use acquaint_profile::{IdentifierId, Timestamp};
use serde::{Deserialize, Serialize};

use super::stored;

/// Stands for all customers of a workspace, as in the record of an export. No identifier has this
/// id.
pub const ALL_CUSTOMERS: IdentifierId = IdentifierId([0; 16]);

/// A record. Its key has the time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditRow {
    /// The log index of the command that has written the record.
    pub index: u64,
    /// The id of the access key.
    pub source: String,
    /// The name of the use case.
    pub action: String,
    /// The id of the fact, access key, node or other object. Empty if there is none.
    pub object: String,
    /// The customers: the identifiers in the request, and the profile ids in the response.
    pub customers: BTreeSet<IdentifierId>,
    /// The reason that the caller gave. Empty if there is none.
    pub reason: String,
    /// `ok` or an error code. None until the outcome of a change is known.
    pub outcome: Option<String>,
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
}

stored!(AuditRow, AuditedCustomerRow, AuditExtentRow);
