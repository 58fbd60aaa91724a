//! The survey and the claimants of an erasure, and the encoding of its row.
//!
//! Commands and the ledger of a backup have lists of rows, in which a row has no version of its
//! own. So these parts follow a tag in the place of the flag `is_planned`, and a row without them
//! has the bytes of version 1.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::{IdentifierId, StrandId};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::{ErasurePlan, ErasureProgress, ErasureRow, TextSearch};
use crate::codec::{Stored, broken, decode_body};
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
    /// Retired: the anchors and strands of other messages that have the person in their texts.
    pub texts: BTreeSet<(IdentifierId, StrandId)>,
    /// Retired: those of these messages that the person has sent as a guest.
    pub guest_messages: BTreeSet<InteractionId>,
    /// Retired: whether a limit has ended the search of texts.
    pub is_search_cut: bool,
    /// The number of messages that only lose the identifiers of the person.
    pub mentions: u64,
}

impl ErasureSurvey {
    /// The first command version with surveys.
    pub const COMMANDS: u16 = 6;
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
enum Planning<S, C, F> {
    Open,
    Final,
    Surveyed(bool, S),
    Claimed(bool, Option<S>, C),
    Searched(bool, Option<S>, C, TextSearch, F),
}

impl ErasureRow {
    fn needs_version_4(&self) -> bool {
        self.progress.search != TextSearch::Unrecorded || !self.plan.safeguards.is_empty()
    }
}

/// Version 1 had no survey, version 2 no claimants, and version 3 neither the progress of the search
/// nor safeguards.
impl Stored for ErasureRow {
    const NAME: &'static str = "ErasureRow";
    const VERSION: u8 = 4;

    fn version(&self) -> u8 {
        match self.plan.survey {
            _ if self.needs_version_4() => Self::VERSION,
            _ if self.has_claimants() => 3,
            Some(_) => 2,
            None => 1,
        }
    }

    fn decode_old(version: u8, body: &[u8]) -> Result<Self, Error> {
        match version {
            1..=3 => decode_body(Self::NAME, version, body),
            _ => Err(broken::<Self>(version, "expected version 1 to 4".to_owned())),
        }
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
            survey if self.needs_version_4() => {
                let ErasureProgress { claimants, search, .. } = progress;
                Planning::Searched(
                    *is_planned,
                    survey.as_ref(),
                    claimants,
                    *search,
                    &plan.safeguards,
                )
            }
            survey if self.has_claimants() => {
                Planning::Claimed(*is_planned, survey.as_ref(), &progress.claimants)
            }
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
        let (is_planned, survey, claimants, latest) = match planning {
            Planning::Open => (false, None, None, None),
            Planning::Final => (true, None, None, None),
            Planning::Surveyed(is_planned, survey) => (is_planned, Some(survey), None, None),
            Planning::Claimed(is_planned, survey, claimants) => {
                (is_planned, survey, Some(claimants), None)
            }
            Planning::Searched(is_planned, survey, claimants, search, safeguards) => {
                (is_planned, survey, Some(claimants), Some((search, safeguards)))
            }
        };
        // A search that a limit has cut short is still to do.
        let is_cut = survey.as_ref().is_some_and(|survey: &ErasureSurvey| survey.is_search_cut);
        let (search, safeguards) = latest.unwrap_or_default();
        let is_open = is_cut && search == TextSearch::Unrecorded;
        let search = if is_open { TextSearch::Open(0) } else { search };
        let claimants = claimants.unwrap_or_default();
        let progress = ErasureProgress { claimants, search, ..progress };
        let plan = ErasurePlan { survey, safeguards, ..plan };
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
