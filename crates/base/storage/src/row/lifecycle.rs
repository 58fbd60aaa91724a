//! The rows of erasure, scrub and retention. They contain hashes, and no identifier.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_identity::{Fact, FactId, Scope};
use acquaint_profile::{IdentifierId, StrandId, Timestamp, WorkspaceId};
use serde::{Deserialize, Serialize};

use super::{Claimants, ErasureSurvey, FeedCursor, stored};
use crate::{Key, NameHash};

/// An erasure. The row stays for ever, because it has the tombstones and the receipt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ErasureRow {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The id that the caller chose.
    pub id: String,
    /// The number of changes so far. A change must have the next one.
    pub revision: u32,
    /// The identifiers in the request.
    pub keys: BTreeSet<IdentifierId>,
    /// Whether the mode is `suppress`.
    pub suppresses: bool,
    /// The time of the request. Interactions up to it are removed.
    pub time: Timestamp,
    /// The end of the suppression.
    pub lifted: Option<Timestamp>,
    /// The data to remove.
    pub plan: ErasurePlan,
    /// Whether the plan is final. Nothing is removed before.
    pub is_planned: bool,
    /// The finished steps.
    pub progress: ErasureProgress,
}

impl ErasureRow {
    /// The key of the row.
    pub fn key(&self) -> Key {
        Key::Erasure { workspace: self.workspace, id: NameHash::of(&self.id) }
    }

    /// Its tombstones, by the ids of identifiers and of their matching keys.
    pub fn tombstones(&self) -> impl Iterator<Item = (IdentifierId, Tombstone)> {
        self.plan.own.iter().flat_map(|(id, own)| {
            let suppressions =
                (self.suppresses && self.lifted.is_none() && own.is_suppressible).into();
            let tombstone = Tombstone { time: self.time, suppressions, is_device: own.is_device };
            own.matching_key.into_iter().chain([*id]).map(move |id| (id, tombstone))
        })
    }
}

/// The data of a person.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ErasurePlan {
    /// The profile ids.
    pub profiles: BTreeSet<IdentifierId>,
    /// The identifiers of the person alone.
    pub own: BTreeMap<IdentifierId, OwnIdentifier>,
    /// The interactions. Empty once the erasure is complete.
    pub parts: BTreeSet<ErasedPart>,
    /// The number of identifiers that others use too.
    pub shared: u64,
    /// The number of interactions.
    pub interactions: u64,
    /// The hashes that are kept of the person, and the data that stays.
    pub survey: ErasureSurvey,
    /// The safeguards that the removal has stated. A restored point from before the person's
    /// messages does not lead to them.
    pub safeguards: BTreeMap<FactId, Fact>,
}

impl ErasurePlan {
    /// Adds what a later version of the same plan has learned during the removal and the search.
    pub fn add_later(&mut self, later: Self) {
        self.safeguards.extend(later.safeguards);
        for (anchor, messages) in later.survey.messages {
            self.survey.messages.entry(anchor).or_default().extend(messages);
        }
    }

    /// Drops what only a repetition of the removal needs.
    pub fn retire(&mut self) {
        self.parts.clear();
        self.safeguards.clear();
    }
}

/// An identifier of the erased person alone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnIdentifier {
    /// The id that its matching key has as an identifier, if that is another spelling.
    pub matching_key: Option<IdentifierId>,
    /// Whether a suppression applies to it.
    pub is_suppressible: bool,
    /// Whether it is a device or a browser.
    pub is_device: bool,
    /// Whether interactions of others can be stored under it.
    pub anchors_others: bool,
}

/// Some interactions under an anchor.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ErasedPart {
    /// The rank of the anchor's namespace.
    pub rank: u8,
    /// The anchor.
    pub anchor: IdentifierId,
    /// The only strand, if the part is limited to one.
    pub strand: Option<StrandId>,
    /// The days.
    pub scope: Scope,
}

/// The finished steps of an erasure.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ErasureProgress {
    /// The time since which answers are free of the person.
    pub answers: Option<Timestamp>,
    /// The log indexes from which on no row has the person. A later scrub removes the bytes.
    pub cleared: Option<FeedCursor>,
    /// The nodes that had the data, each with the end of its scrub.
    pub nodes: BTreeMap<u64, Option<Timestamp>>,
    /// The time since which the files of all members are free of the person.
    pub files: Option<Timestamp>,
    /// Whether the ledger of the backup has the plan.
    pub is_in_ledger: bool,
    /// The time since which the backup is free of the person.
    pub backups: Option<Timestamp>,
    /// The profiles that may be the person, and are left out.
    pub claimants: Claimants,
    /// The search of other messages.
    pub search: TextSearch,
}

/// The search of all messages of a workspace for the addresses of an erased person.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum TextSearch {
    /// It waits for the removal.
    #[default]
    Waiting,
    /// It continues at this slot.
    Open(u16),
    /// The same after a restore. The node does not serve before its end.
    Repeated(u16),
    /// It ended at this time.
    Done(Timestamp),
    /// Its repetition after a restore ended at this time.
    DoneAgain(Timestamp),
}

impl TextSearch {
    /// The first slot that is not searched, if any is left.
    pub fn slot(self) -> Option<u16> {
        match self {
            Self::Open(slot) | Self::Repeated(slot) => Some(slot),
            Self::Waiting | Self::Done(_) | Self::DoneAgain(_) => None,
        }
    }

    /// Whether a restore has begun it again, and with it the removal.
    pub fn is_repetition(self) -> bool {
        matches!(self, Self::Repeated(_) | Self::DoneAgain(_))
    }

    /// Records its end.
    pub fn finish(&mut self, time: Timestamp) {
        *self = if self.is_repetition() { Self::DoneAgain(time) } else { Self::Done(time) };
    }

    /// Records that the slots before this one are searched.
    pub fn advance_to(&mut self, reached: u16) {
        if let Self::Open(slot) | Self::Repeated(slot) = self {
            *slot = reached.max(*slot);
        }
    }
}

impl ErasureProgress {
    /// Whether no step is left.
    pub fn is_complete(&self) -> bool {
        self.files.is_some()
            && self.backups.is_some()
            && self.searched().is_some()
            && !self.claimants.are_open()
    }

    /// The time since which other messages are free of the person.
    pub fn searched(&self) -> Option<Timestamp> {
        match self.search {
            TextSearch::Waiting | TextSearch::Open(_) | TextSearch::Repeated(_) => None,
            TextSearch::Done(time) | TextSearch::DoneAgain(time) => Some(time),
        }
    }

    /// The progress after a restore, which repeats every step.
    #[must_use]
    pub fn restarted(&self) -> Self {
        let claimants = self.claimants.clone();
        Self {
            is_in_ledger: self.is_in_ledger,
            claimants,
            search: TextSearch::Repeated(0),
            ..Self::default()
        }
    }
}

/// The effect of all erasures of an identifier on its messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tombstone {
    /// The time of the latest erasure.
    pub time: Timestamp,
    /// The number of suppressions in force.
    pub suppressions: u32,
    /// Whether the identifier is a device or a browser.
    pub is_device: bool,
}

impl Tombstone {
    /// Whether it rejects a message with this event time. Another customer can still log in on a
    /// suppressed device.
    pub fn rejects(&self, time: Timestamp, has_weak_anchor: bool) -> bool {
        time <= self.time || self.suppressions > 0 && (has_weak_anchor || !self.is_device)
    }
}

/// The latest tombstones, in an anchors group. Each has the index of the registry at which it held.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FenceRow(pub BTreeMap<(WorkspaceId, IdentifierId), (u64, Tombstone)>);

/// The scrubs of the cluster. The number of a round is the log index of the command that began it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScrubRow {
    /// The latest round, with its start.
    pub round: Option<(u64, Timestamp)>,
    /// The latest round that each node has completed, with its end.
    pub nodes: BTreeMap<u64, (u64, Timestamp)>,
}

impl ScrubRow {
    /// The name of the setting.
    pub const SETTING: &str = "scrub";
}

/// The retention of a workspace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetentionRow {
    /// The number of changes so far. A change must have the next one.
    pub revision: u64,
    /// The period of all interactions except those about orders.
    pub interactions_days: Option<u32>,
    /// The period of interactions about orders.
    pub orders_days: Option<u32>,
    /// The period of idle anonymous profiles.
    pub anonymous_days: Option<u32>,
    /// The start of the latest sweep, at which the periods end.
    pub as_of: Timestamp,
    /// The first slot that this sweep has not finished.
    pub slot: u16,
    /// Its removed interactions, reduced interactions, idle anchors and ended links.
    pub counts: [u64; 4],
    /// Whether a restore has stopped the sweeps.
    pub is_paused: bool,
}

impl RetentionRow {
    /// The name of the setting of a workspace.
    pub fn setting(workspace: WorkspaceId) -> String {
        format!("retention-{workspace}")
    }

    /// The time before which data with this period is expired.
    pub fn horizon(&self, days: Option<u32>) -> Timestamp {
        days.map_or(Timestamp::MIN, |days| Timestamp(self.as_of.0 - i64::from(days) * 86_400_000))
    }
}

stored!(ErasureRow, FenceRow);

/// The announcement that the undo of an import deletes interactions. It ends by itself, because the
/// caller of an undo can stop at any step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UndoRow {
    /// The time of the announcement.
    pub time: Timestamp,
}

impl UndoRow {
    /// The time for which an announcement holds.
    const HOLDS_MS: u64 = 30_000;
    /// The age at which an undo repeats it.
    const RENEWAL_MS: u64 = 5_000;

    /// The name of the setting of a workspace.
    pub fn setting(workspace: WorkspaceId) -> String {
        format!("undo-{workspace}")
    }

    /// Whether the undo may be at work.
    pub fn holds(self, now: Timestamp) -> bool {
        now.0.abs_diff(self.time.0) < Self::HOLDS_MS
    }

    /// Whether further deletions need a new announcement.
    pub fn is_due(self, now: Timestamp) -> bool {
        now.0.abs_diff(self.time.0) >= Self::RENEWAL_MS
    }
}
