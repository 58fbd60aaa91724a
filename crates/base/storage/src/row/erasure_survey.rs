//! The survey and the claimants of an erasure.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::IdentifierId;
use serde::{Deserialize, Serialize};

use crate::InteractionId;

/// The hashes that an erasure keeps of a person, and the data that it leaves.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ErasureSurvey {
    /// The latest removed messages, by anchor. A restore can lose their dedup marks.
    pub messages: BTreeMap<IdentifierId, BTreeSet<MessagePrefix>>,
    /// Whether earlier messages are missing among them.
    pub lacks_messages: bool,
    /// The pseudonyms of the purposes that the person has refused, or whose grant has ended.
    pub opt_outs: BTreeSet<String>,
    /// Whether that list is incomplete. Every purpose then counts as refused.
    pub lacks_opt_outs: bool,
    /// The identifiers in the person's messages that stay.
    pub kept: BTreeMap<IdentifierId, KeptIdentifier>,
    /// The number of messages that only lose the identifiers of the person.
    pub mentions: u64,
}

/// The profiles that claim an address of an erased person, which no server has given to a login.
/// Each can be the person, or a stranger who has typed the address.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Claimants {
    /// The ids of those that are neither erased nor dismissed.
    pub open: BTreeSet<IdentifierId>,
    /// Whether a limit has left out further ones, which are not dismissed either.
    pub has_more: bool,
    /// Whether an operator has declared some to be other people.
    pub is_dismissed: bool,
}

impl Claimants {
    /// Whether the erasure may have left out a part of the person.
    pub fn are_open(&self) -> bool {
        !self.open.is_empty() || self.has_more
    }
}

/// An identifier that stays after an erasure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptIdentifier {
    /// The rank of its namespace.
    pub rank: u8,
    /// Whether an operator fact that stays names it.
    pub has_fact: bool,
}

/// A half of the hash in the id of an interaction. It is compared only with those of one anchor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct MessagePrefix(pub [u8; 8]);

impl MessagePrefix {
    /// The first half of an id without a sequence, which converted erasures have recorded.
    pub fn first_half(id: InteractionId) -> Self {
        Self(std::array::from_fn(|index| id.0[index]))
    }
}

/// The second half, which is the same when a message is sent again and gets another sequence.
impl From<InteractionId> for MessagePrefix {
    fn from(id: InteractionId) -> Self {
        Self(std::array::from_fn(|index| id.0[8 + index]))
    }
}
