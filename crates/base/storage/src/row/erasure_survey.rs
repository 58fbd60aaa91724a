//! The part of an erasure's plan that command version 6 has added, and the encoding of its row.
//!
//! Commands and the ledger of a backup have lists of rows, in which a row has no version of its
//! own. So the survey follows a tag in the place of the flag `is_planned`, and a row without one
//! has the bytes of version 1.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::{IdentifierId, StrandId};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::{ErasurePlan, ErasureRow};
use crate::codec::{Stored, decode_first};
use crate::{Error, InteractionId};

/// The hashes that an erasure keeps of a person, and the data that it leaves.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ErasureSurvey {
    /// The latest removed messages, by anchor. A restore can lose their dedup marks.
    pub messages: BTreeMap<IdentifierId, BTreeSet<MessagePrefix>>,
    /// Whether earlier messages are missing among them.
    pub lacks_messages: bool,
    /// The pseudonyms of the purposes that the person has refused, or whose grant has ended.
    pub refusals: BTreeSet<String>,
    /// The identifiers in the person's messages that stay.
    pub kept: BTreeMap<IdentifierId, KeptIdentifier>,
    /// The anchors and strands of other messages that have the person in their texts.
    pub texts: BTreeSet<(IdentifierId, StrandId)>,
    /// Those of these messages that the person has sent as a guest.
    pub guest_messages: BTreeSet<InteractionId>,
    /// Whether a limit has ended the search of texts.
    pub is_search_cut: bool,
    /// The number of messages that only lose the identifiers of the person.
    pub mentions: u64,
}

impl ErasureSurvey {
    /// The first command version with surveys.
    pub const COMMANDS: u16 = 6;
}

/// An identifier that stays after an erasure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptIdentifier {
    /// The rank of its namespace.
    pub rank: u8,
    /// Whether an operator fact that stays names it.
    pub has_fact: bool,
}

/// The start of the id of an interaction. It is compared only with those of the same anchor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct MessagePrefix(pub [u8; 8]);

impl From<InteractionId> for MessagePrefix {
    fn from(id: InteractionId) -> Self {
        Self(std::array::from_fn(|index| id.0[index]))
    }
}

/// The first two variants have the bytes of `false` and `true`.
#[derive(Serialize, Deserialize)]
enum Planning<S> {
    Open,
    Final,
    Surveyed(bool, S),
}

/// Version 1 had no survey.
impl Stored for ErasureRow {
    const NAME: &'static str = "ErasureRow";
    const VERSION: u8 = 2;

    fn version(&self) -> u8 {
        if self.plan.survey.is_some() { Self::VERSION } else { 1 }
    }

    fn decode_old(version: u8, body: &[u8]) -> Result<Self, Error> {
        decode_first::<Self, Self>(version, body)
    }
}

impl Serialize for ErasureRow {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self {
            workspace,
            id,
            revision,
            keys,
            suppresses,
            time,
            lifted,
            plan,
            is_planned,
            progress,
        } = self;
        let planning = match &plan.survey {
            Some(survey) => Planning::Surveyed(*is_planned, survey),
            None if *is_planned => Planning::Final,
            None => Planning::Open,
        };
        (workspace, id, revision, keys, suppresses, time, lifted, plan, planning, progress)
            .serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for ErasureRow {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (workspace, id, revision, keys, suppresses, time, lifted, plan, planning, progress) =
            Deserialize::deserialize(deserializer)?;
        let (is_planned, survey) = match planning {
            Planning::Open => (false, None),
            Planning::Final => (true, None),
            Planning::Surveyed(is_planned, survey) => (is_planned, Some(survey)),
        };
        let plan = ErasurePlan { survey, ..plan };
        Ok(Self {
            workspace,
            id,
            revision,
            keys,
            suppresses,
            time,
            lifted,
            plan,
            is_planned,
            progress,
        })
    }
}
