//! The classes of audit records.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The audit records of a workspace that share a limit of their size. So the record of a change is
/// never deleted to make room for those of lookups.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum AuditClass {
    /// Changes, exports, and reads of the audit log itself. All of them are recorded.
    Rare,
    /// All other reads. A part of them is recorded.
    Frequent,
}

impl AuditClass {
    /// Both classes.
    pub const ALL: [Self; 2] = [Self::Rare, Self::Frequent];

    /// The byte in keys.
    pub(super) fn byte(self) -> u8 {
        match self {
            Self::Rare => 0,
            Self::Frequent => 1,
        }
    }

    pub(super) fn from_byte(byte: u8) -> Result<Self, &'static str> {
        match byte {
            0 => Ok(Self::Rare),
            1 => Ok(Self::Frequent),
            _ => Err("unknown class of audit records"),
        }
    }
}

impl fmt::Display for AuditClass {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Rare => "rare",
            Self::Frequent => "frequent",
        })
    }
}
