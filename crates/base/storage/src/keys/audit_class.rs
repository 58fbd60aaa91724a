//! The classes of audit records.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The audit records of a workspace that share a limit of their size. A flood of one class
/// therefore deletes no record of another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum AuditClass {
    /// Changes.
    Changes,
    /// All reads that have no other class, such as lookups in the console.
    Lookups,
    /// Reads of many customers, such as the members of a segment.
    Lists,
    /// Reads by customers of their own data.
    Customers,
    /// Exports, and other reads that are always recorded.
    Exports,
}

impl AuditClass {
    /// All classes, in the order of their bytes.
    pub const ALL: [Self; 5] =
        [Self::Changes, Self::Lookups, Self::Lists, Self::Customers, Self::Exports];

    /// The byte in keys.
    pub(super) fn byte(self) -> u8 {
        self as u8
    }

    pub(super) fn from_byte(byte: u8) -> Result<Self, &'static str> {
        Self::ALL.get(usize::from(byte)).copied().ok_or("unknown class of audit records")
    }
}

impl fmt::Display for AuditClass {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Changes => "changes",
            Self::Lookups => "lookups",
            Self::Lists => "lists",
            Self::Customers => "customers",
            Self::Exports => "exports",
        })
    }
}
