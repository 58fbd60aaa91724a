//! The rows with which an anchors group computes rollups again from their interactions.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use acquaint_identity::FactId;
use acquaint_profile::{IdentifierId, Rollup, StrandId, Timestamp, WorkspaceId};
use serde::{Deserialize, Serialize};

use super::stored;
use crate::InteractionId;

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
}

/// The sums of an anchor between two pages of its refold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefoldSumsRow {
    /// The last interaction in the sums: the time and the id in its key, and its strand.
    pub last: Option<(Timestamp, InteractionId, StrandId)>,
    /// The sum of all interactions up to this one, and whether one of them has a text.
    pub total: (Rollup, bool),
    /// The same for those of its day.
    pub day: (Rollup, bool),
}

stored!(RefoldsRow, RefoldSumsRow);
