//! The consent of a customer to a purpose.
//!
//! - The later decision holds. At equal times an opt-out does, whatever the sequences are.
//! - A grant with a doubtful time holds only if there is no other decision.

use std::cmp::{Ordering, Reverse};

use serde::{Deserialize, Serialize};

use super::{Entry, Ranked};
use crate::Timestamp;

/// The consent for a purpose. Of two consents, the greater one allows less.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Consent {
    /// The customer agreed.
    Granted,
    /// The customer refused.
    Refused,
    /// The customer agreed for a period that ends at this time.
    GrantedUntil(Timestamp),
    /// The customer agreed, possibly long before the time of the message. It has the end of the
    /// period, if there is one.
    Doubtful(Option<Timestamp>),
}

impl Consent {
    /// Whether the purpose is allowed at a time.
    pub fn is_granted(self, at: Timestamp) -> bool {
        self != Self::Refused && self.expires().is_none_or(|expires| at < expires)
    }

    /// Whether it is a grant without an end.
    pub fn is_unlimited(self) -> bool {
        self != Self::Refused && self.expires().is_none()
    }

    /// The time at which a grant ends.
    pub fn expires(self) -> Option<Timestamp> {
        match self {
            Self::GrantedUntil(expires) => Some(expires),
            Self::Doubtful(expires) => expires,
            Self::Granted | Self::Refused => None,
        }
    }

    fn is_certain(self) -> bool {
        !matches!(self, Self::Doubtful(_))
    }
}

impl Ranked for Consent {
    fn rank(entry: &Entry<Self>, other: &Entry<Self>) -> Ordering {
        let rank = |entry: &Entry<Self>| {
            let is_opt_out = entry.value == Self::Refused;
            (entry.value.is_certain(), entry.time, is_opt_out, entry.sequence, entry.value)
        };
        rank(entry).cmp(&rank(other)).then_with(|| entry.message_id.cmp(&other.message_id))
    }
}

impl Ord for Consent {
    fn cmp(&self, other: &Self) -> Ordering {
        let strictness =
            |one: &Self| (*one == Self::Refused, one.expires().map(Reverse), one.is_certain());
        strictness(self).cmp(&strictness(other))
    }
}

impl PartialOrd for Consent {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}
