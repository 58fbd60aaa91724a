//! The facts about a member that decide which part of its profile a key reaches.

use serde::{Deserialize, Serialize};

use crate::model::Trust;

const CLAIMS: u8 = 1;
const MAILS: u8 = 1 << 1;
const FACTS: u8 = 1 << 2;
const LOGIN: u8 = 1 << 3;

/// A summary of the row of a vertex. An extent has that of each member, so that a lookup need not
/// read their records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Standing {
    /// The highest trust class of the evidence that contains the vertex.
    pub trust: Trust,
    flags: u8,
}

impl Standing {
    pub(crate) fn new(trust: Trust, [claims, mails, facts, login]: [bool; 4]) -> Self {
        let flags = [(CLAIMS, claims), (MAILS, mails), (FACTS, facts), (LOGIN, login)];
        let set = flags.into_iter().filter_map(|(flag, is_set)| is_set.then_some(flag));
        Self { trust, flags: set.sum() }
    }

    /// Whether a claim connects it with another vertex.
    #[must_use]
    pub fn has_claims(self) -> bool {
        self.flags & CLAIMS != 0
    }

    /// Whether a link in a mail connects it with another vertex.
    #[must_use]
    pub fn has_mails(self) -> bool {
        self.flags & MAILS != 0
    }

    /// Whether a fact in force links it or keeps it apart.
    #[must_use]
    pub fn has_facts(self) -> bool {
        self.flags & FACTS != 0
    }

    /// Whether it has a link to a login.
    #[must_use]
    pub fn has_login(self) -> bool {
        self.flags & LOGIN != 0
    }
}
