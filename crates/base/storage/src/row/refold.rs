//! The rows with which an anchors group computes rollups again from their interactions.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::Bound;

use acquaint_identity::{Evidence, FactId};
use acquaint_profile::rollup::{Precedence, StorySum};
use acquaint_profile::{
    Flags, IdentifierId, Interaction, Rollup, StrandId, Timestamp, WorkspaceId,
};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::{Hold, RevokedScope, stored};
use crate::codec::{Stored, broken, decode_body, extended};
use crate::{Error, InteractionId};

/// The revoked sources of a group, and its remaining refolds. A group without this row ranks
/// consents by [the first rule](Rollup::merge_by_first_rule).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefoldsRow {
    /// The revocations, by workspace and the text of their [`RevokedScope`].
    pub revoked: BTreeMap<WorkspaceId, BTreeMap<String, Revocation>>,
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

    /// The revocation of the statements of a source.
    pub fn revocation(&self, workspace: WorkspaceId, source: &str) -> Option<&Revocation> {
        self.revoked.get(&workspace)?.get(source)
    }

    /// The flags that the revocations of its source give to an interaction.
    pub fn flags_of(&self, workspace: WorkspaceId, interaction: &Interaction) -> Flags {
        let Some(all) = self.revoked.get(&workspace) else { return Flags::NONE };
        let source = interaction.source.as_str();
        let following = all.range::<str, _>((Bound::Included(source), Bound::Unbounded));
        let scopes = following.take_while(|(scope, _)| scope.starts_with(source));
        let flags = scopes.map(|(scope, _)| RevokedScope::parse(scope).flag_of(interaction));
        flags.fold(Flags::NONE, |all, flag| all | flag)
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
    /// Those with a grant that may hold by the first rule only.
    DoubtfulGrants,
    /// Those with an interaction of the source of this [`RevokedScope`].
    Source(String),
    /// All of them, for the index of notable interactions and the rules for traits.
    Stories,
    /// Only the anchor of the sweep, whose interactions were revised.
    RevisedAnchor,
    /// Only the evidence of this strand of that anchor, with its sums by source so far.
    RevisedStrand(StrandId, BTreeMap<String, Evidence>),
    /// Those that may have an opt-out.
    OptOuts,
    /// All of them, for the annotations of this source. No rollup shows which have one.
    Annotations(String),
    /// None, until the anchor of the sweep is released.
    Held(Hold),
}

impl Selection {
    /// The source whose statements the sweep revokes or restores.
    pub fn source(&self) -> Option<&str> {
        match self {
            Self::Source(source) | Self::Annotations(source) => Some(source),
            _ => None,
        }
    }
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

/// The body of version 3: the last interaction, the sums, their stories and their precedences.
type RankedSums = (
    Option<(Timestamp, InteractionId, StrandId)>,
    (Rollup, bool),
    (Rollup, bool),
    (StorySum, StorySum),
    Vec<Precedence>,
    Vec<Precedence>,
);

impl RefoldSumsRow {
    fn with_precedences(
        (last, total, day, stories, of_total, of_day): RankedSums,
    ) -> Result<Self, &'static str> {
        let mut sums = Self { last, total, day }.with_stories(stories);
        sums.total.0.set_precedences(of_total)?;
        sums.day.0.set_precedences(of_day)?;
        Ok(sums)
    }

    fn with_stories(mut self, stories: (StorySum, StorySum)) -> Self {
        (self.total.0.story, self.day.0.story) = stories;
        self
    }
}

/// Version 1 had no story, version 2 no precedences, and version 3 no decisions.
impl Stored for RefoldSumsRow {
    const NAME: &'static str = "RefoldSumsRow";
    const VERSION: u8 = 4;

    fn version(&self) -> u8 {
        if !self.total.0.decisions.is_empty() || !self.day.0.decisions.is_empty() {
            return Self::VERSION;
        }
        if self.total.0.has_precedences() || self.day.0.has_precedences() {
            return 3;
        }
        if self.total.0.story == StorySum::default() { 1 } else { 2 }
    }

    fn decode_old(version: u8, body: &[u8]) -> Result<Self, Error> {
        let ((last, total, day), stories) = match version {
            1 => (decode_body(Self::NAME, version, body)?, Default::default()),
            2 => decode_body(Self::NAME, version, body)?,
            3 => {
                let sums = Self::with_precedences(decode_body(Self::NAME, version, body)?);
                return sums.map_err(|message| broken::<Self>(version, message.to_owned()));
            }
            _ => return Err(broken::<Self>(version, "expected version 1 to 4".to_owned())),
        };
        Ok(Self { last, total, day }.with_stories(stories))
    }
}

impl Serialize for RefoldSumsRow {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let first = (&self.last, &self.total, &self.day);
        let ((total, _), (day, _)) = (&self.total, &self.day);
        let second = (first, &total.story, &day.story);
        match self.version() {
            1 => first.serialize(serializer),
            2 => second.serialize(serializer),
            version => {
                let decisions =
                    (version == Self::VERSION).then_some((&total.decisions, &day.decisions));
                extended((second, total.precedences(), day.precedences()), decisions, serializer)
            }
        }
    }
}

impl<'de> Deserialize<'de> for RefoldSumsRow {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (earlier, decisions) = Deserialize::deserialize(deserializer)?;
        let mut sums = Self::with_precedences(earlier).map_err(serde::de::Error::custom)?;
        (sums.total.0.decisions, sums.day.0.decisions) = decisions;
        Ok(sums)
    }
}

stored!(RefoldsRow);
