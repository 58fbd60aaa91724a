//! The rows with which an anchors group computes rollups again from their interactions.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use acquaint_identity::{Evidence, FactId};
use acquaint_profile::{
    Flags, IdentifierId, Interaction, Rollup, StrandId, Timestamp, WorkspaceId,
};
use serde::{Deserialize, Serialize};

use super::{Hold, RevokedScope, stored};
use crate::InteractionId;
use crate::codec::Stored;

/// The revoked sources of a group, and its remaining refolds. A group without this row has neither.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefoldsRow {
    /// The revocations, by workspace and scope.
    pub revoked: BTreeMap<WorkspaceId, BTreeMap<RevokedScope, Revocation>>,
    /// The searches for anchors to refold. Only the first one has begun.
    pub sweeps: VecDeque<Sweep>,
}

impl RefoldsRow {
    /// The number of revised anchors and strands whose rows are not computed again yet.
    pub fn revised(&self) -> usize {
        self.sweeps.iter().filter(|sweep| sweep.is_revised()).count()
    }

    /// Whether a command can continue any of the work.
    pub fn has_work(&self) -> bool {
        self.sweeps.iter().any(|sweep| !sweep.is_held())
    }

    /// The held anchors.
    pub fn holds(&self) -> impl Iterator<Item = (WorkspaceId, IdentifierId, &Hold)> {
        self.sweeps.iter().filter_map(|sweep| match &sweep.selection {
            Selection::Held(hold) => Some((sweep.workspace, sweep.anchor?, hold)),
            _ => None,
        })
    }

    /// The hold of an anchor.
    pub fn hold(&self, workspace: WorkspaceId, anchor: IdentifierId) -> Option<&Hold> {
        self.holds().find(|held| (held.0, held.1) == (workspace, anchor)).map(|(.., hold)| hold)
    }

    /// The revocation with this scope.
    pub fn revocation(&self, workspace: WorkspaceId, scope: &RevokedScope) -> Option<&Revocation> {
        self.revoked.get(&workspace)?.get(scope)
    }

    /// The flags that the revocations of its source give to an interaction.
    pub fn flags_of(&self, workspace: WorkspaceId, interaction: &Interaction) -> Flags {
        let Some(all) = self.revoked.get(&workspace) else { return Flags::NONE };
        all.keys().fold(Flags::NONE, |flags, scope| flags | scope.flag_of(interaction))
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

impl Sweep {
    /// Whether it computes the rows of one revised anchor or strand.
    pub fn is_revised(&self) -> bool {
        matches!(self.selection, Selection::RevisedAnchor | Selection::RevisedStrand(..))
    }

    /// Whether it waits for a release.
    pub fn is_held(&self) -> bool {
        matches!(self.selection, Selection::Held(_))
    }
}

/// The anchors that a sweep refolds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Selection {
    /// Those with an interaction of the source of this scope.
    Source(RevokedScope),
    /// All of them, for the index of notable interactions and the rules for traits.
    Stories,
    /// Only the anchor of the sweep, whose interactions were revised.
    RevisedAnchor,
    /// Only the evidence of this strand of that anchor, with its sums by source so far.
    RevisedStrand(StrandId, BTreeMap<String, Evidence>),
    /// Those that may have an opt-out.
    OptOuts,
    /// All of them, for the annotations of this scope's source. No rollup shows which have one.
    Annotations(RevokedScope),
    /// None, until the anchor of the sweep is released.
    Held(Hold),
}

impl Selection {
    /// The scope that the sweep revokes or restores.
    pub fn scope(&self) -> Option<&RevokedScope> {
        match self {
            Self::Source(scope) | Self::Annotations(scope) => Some(scope),
            _ => None,
        }
    }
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

impl Stored for RefoldsRow {
    const NAME: &'static str = "RefoldsRow";
    const VERSION: u8 = 2;
}

stored!(RefoldSumsRow);
