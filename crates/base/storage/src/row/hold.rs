//! The hold of an anchor: its refold waits while many of its interactions are revised.
//!
//! Each revision would otherwise begin the refold again, and a long history would take quadratic
//! time.

use std::collections::BTreeSet;

use acquaint_profile::{StrandId, Timestamp};
use serde::{Deserialize, Serialize};

/// The refolds of an anchor that wait for its release.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hold {
    /// The time of the latest renewal. `None` for a vacated anchor, whose hold does not expire.
    pub renewed: Option<Timestamp>,
    /// The strands whose evidence is computed again after the release.
    pub strands: BTreeSet<StrandId>,
}

impl Hold {
    /// The strands of one hold. Further ones are refolded at once.
    pub const STRANDS_MAX: usize = 1_024;
    /// The age at which a hold expires, because whoever began it can stop at any step.
    const EXPIRY_MS: u64 = 60_000;
    /// The age at which it is renewed.
    const RENEWAL_MS: u64 = 10_000;

    /// Whether the anchor has no evidence until an erasure has removed its interactions.
    pub fn is_vacated(&self) -> bool {
        self.renewed.is_none()
    }

    /// Whether nobody continues the revisions.
    pub fn is_expired(&self, now: Timestamp) -> bool {
        self.renewed.is_some_and(|time| now.0.abs_diff(time.0) >= Self::EXPIRY_MS)
    }

    /// Whether further revisions need a renewal.
    pub fn is_due(&self, now: Timestamp) -> bool {
        self.renewed.is_some_and(|time| now.0.abs_diff(time.0) >= Self::RENEWAL_MS)
    }
}
