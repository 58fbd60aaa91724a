//! The rows with which an anchors group computes rollups again from their interactions.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use acquaint_identity::{Evidence, FactId};
use acquaint_profile::rollup::StorySum;
use acquaint_profile::{IdentifierId, Rollup, StrandId, Timestamp, WorkspaceId};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::stored;
use crate::codec::{Stored, decode_first, extended};
use crate::{Error, InteractionId};

/// The revoked sources of a group, and its remaining refolds. A group without this row ranks
/// consents by [the first rule](Rollup::merge_by_first_rule).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefoldsRow {
    /// The sources with revoked statements, by workspace and name.
    pub revoked: BTreeMap<WorkspaceId, BTreeMap<String, Revocation>>,
    /// The searches for anchors to refold. Only the first one has begun.
    pub sweeps: VecDeque<Sweep>,
}

impl RefoldsRow {
    /// The number of revised anchors and strands whose rows are not computed again yet.
    pub fn revised(&self) -> usize {
        let is_revised = |sweep: &&Sweep| {
            matches!(sweep.selection, Selection::RevisedAnchor | Selection::RevisedStrand(..))
        };
        self.sweeps.iter().filter(is_revised).count()
    }

    /// The revocation of the statements of a source.
    pub fn revocation(&self, workspace: WorkspaceId, source: &str) -> Option<&Revocation> {
        self.revoked.get(&workspace)?.get(source)
    }
}

/// The revocation of the statements of a source.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revocation {
    /// The operator facts that demand it.
    pub facts: BTreeSet<FactId>,
    /// The number of interactions that its sweep has taken back.
    pub interactions: u64,
    /// The number of refusals that its sweep has kept.
    pub refusals: u64,
}

/// A search through the anchors of a workspace.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sweep {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The anchors to refold.
    pub selection: Selection,
    /// The number of the first slot that is not searched to its end.
    pub slot: u16,
    /// The encoded key of the last row that was examined in this slot.
    pub after: Option<Vec<u8>>,
    /// The anchor that is being refolded.
    pub anchor: Option<IdentifierId>,
}

/// The anchors that a sweep refolds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Selection {
    /// Those with a grant that may hold by the first rule only.
    DoubtfulGrants,
    /// Those with an interaction of this source.
    Source(String),
    /// All of them, for the index of notable interactions.
    Stories,
    /// Only the anchor of the sweep, whose interactions were revised.
    RevisedAnchor,
    /// Only the evidence of this strand of that anchor, with its sums by source so far.
    RevisedStrand(StrandId, BTreeMap<String, Evidence>),
    /// Those that may have an opt-out.
    OptOuts,
}

/// The sums of an anchor between two pages of its refold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RefoldSumsRow {
    /// The last interaction in the sums: the time and the id in its key, and its strand.
    pub last: Option<(Timestamp, InteractionId, StrandId)>,
    /// The sum of all interactions up to this one, and whether one of them has a text.
    pub total: (Rollup, bool),
    /// The same for those of its day.
    pub day: (Rollup, bool),
}

/// Version 1 had no story.
impl Stored for RefoldSumsRow {
    const NAME: &'static str = "RefoldSumsRow";
    const VERSION: u8 = 2;

    fn version(&self) -> u8 {
        if self.total.0.story == StorySum::default() { 1 } else { Self::VERSION }
    }

    fn decode_old(version: u8, body: &[u8]) -> Result<Self, Error> {
        let (last, total, day) = decode_first::<Self, _>(version, body)?;
        Ok(Self { last, total, day })
    }
}

impl Serialize for RefoldSumsRow {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let stories = (&self.total.0.story, &self.day.0.story);
        let stories = (self.version() == Self::VERSION).then_some(stories);
        extended((&self.last, &self.total, &self.day), stories, serializer)
    }
}

impl<'de> Deserialize<'de> for RefoldSumsRow {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (last, total, day, stories) = Deserialize::deserialize(deserializer)?;
        let mut sums = Self { last, total, day };
        (sums.total.0.story, sums.day.0.story) = stories;
        Ok(sums)
    }
}

stored!(RefoldsRow);
