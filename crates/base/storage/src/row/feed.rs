//! The rows of the local feed: what each log entry changed, for the data that a node derives.
//!
//! They belong to one node. Snapshots, installs and digests leave them out.

use std::{collections::BTreeMap, fmt, str::FromStr};

use acquaint_identity::ProfileChange;
use acquaint_profile::rollup::Effect;
use acquaint_profile::{Day, IdentifierId, StrandId, WorkspaceId};
use serde::{Deserialize, Serialize};

use super::{CauseList, stored};
use crate::GroupId;

/// A log entry that changed something.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeedEntryRow {
    /// The index of the entry before it in the feed of its group. 0 for the first one.
    pub previous: u64,
    /// The workspaces that it changed.
    pub workspaces: Vec<WorkspaceId>,
}

/// The changes of a log entry in one workspace.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeedChangeRow {
    /// The number among the rows of this workspace and group, without gaps.
    pub number: u64,
    /// The index of the row before it. 0 for the first one.
    pub previous: u64,
    /// The changes.
    pub change: FeedChange,
    /// The causes of its interactions, or of its changes of ids followed by its members.
    pub causes: CauseList,
}

/// The changes of a log entry in one workspace.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FeedChange {
    /// Interactions were added.
    Interactions(Vec<AddedInteractions>),
    /// Profiles were created, merged, split or removed, or have other members.
    Profiles {
        /// The changes of profile ids.
        changes: Vec<ProfileChange>,
        /// The ids of all profiles whose members changed.
        members: Vec<acquaint_identity::IdentifierId>,
    },
    /// Every profile may have changed.
    All(AllChanged),
}

/// Interactions of one strand and day, added to an anchor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct AddedInteractions {
    /// The anchor.
    pub anchor: IdentifierId,
    /// The exact set of identifiers.
    pub strand: StrandId,
    /// The day of the event time.
    pub day: Day,
    /// The sections of a profile that they state something for.
    pub facts: FactSections,
    /// Their effects on the traits and groups of the anchor.
    pub effects: ValueEffects,
}

/// The effects of statements on the values of their anchor. Only a reader of the whole profile can
/// tell from them whether it has changed. Without an effect, a section in `facts` has changed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ValueEffects {
    /// That on traits.
    pub traits: Option<Effect>,
    /// That on groups.
    pub groups: Option<Effect>,
}

impl AddedInteractions {
    /// In the place of a strand: `anchor` is the key of a thing, and stored messages about it have
    /// changed or gone. Nothing else would lead from them to its other customers.
    pub const OF_THING: StrandId = StrandId([0; 16]);
    /// The same for a placement with a later version. It changes nobody unless the order has moved,
    /// which only a reader of all groups can tell.
    pub const OF_VERSION: StrandId = StrandId([1; 16]);

    /// Whether stored interactions may have changed or gone. A refold reports all sections, and an
    /// annotation only the sentiment. The rare new message that does the same counts too.
    #[must_use]
    pub fn is_revision(&self) -> bool {
        self.facts == FactSections::ALL || self.facts == FactSections::SENTIMENT
    }
}

/// The reason why every profile of a workspace may have changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AllChanged {
    /// The rules of another epoch serve.
    Rules(u32),
    /// Orders of other sources count.
    OrderSources,
    /// One entry changed more profiles than a row can list.
    TooMany,
    /// Another privacy policy is in force. Only what purposes see has changed.
    Policy,
    /// An opt-out of `marketing` may refuse other purposes.
    ConsentPurposes,
}

/// A set of sections of a profile: those that only some interactions change. All interactions
/// change the counts and times.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct FactSections(u16);

impl FactSections {
    /// Traits.
    pub const TRAITS: Self = Self(1);
    /// Preferences.
    pub const PREFERENCES: Self = Self(1 << 1);
    /// Consents.
    pub const CONSENTS: Self = Self(1 << 2);
    /// Events.
    pub const EVENTS: Self = Self(1 << 3);
    /// Groups.
    pub const GROUPS: Self = Self(1 << 4);
    /// Orders.
    pub const ORDERS: Self = Self(1 << 5);
    /// Surveys.
    pub const SURVEYS: Self = Self(1 << 6);
    /// Sentiment.
    pub const SENTIMENT: Self = Self(1 << 7);
    /// All of them.
    pub const ALL: Self = Self((1 << 8) - 1);
    /// No section, but the mark that the interactions are routine events without words of their
    /// own.
    pub const ONLY_ACTIVITY: Self = Self(1 << 8);

    /// The sections of both sets.
    #[must_use]
    pub fn with(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    /// The sections that the other set lacks.
    #[must_use]
    pub fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    /// Whether the set has all sections of the other one.
    #[must_use]
    pub fn contains(self, other: Self) -> bool {
        self.0 & other.0 == other.0
    }
}

/// A position in the feeds of all groups: for each group a log index. Without one it is 0.
///
/// Its text has the number of each group with its index, such as `0:12,8192:7`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeedCursor(BTreeMap<GroupId, u64>);

impl FeedCursor {
    /// The log index of a group.
    #[must_use]
    pub fn at(&self, group: GroupId) -> u64 {
        self.0.get(&group).copied().unwrap_or(0)
    }

    /// Sets the log index of a group.
    pub fn set(&mut self, group: GroupId, index: u64) {
        self.0.insert(group, index);
    }

    /// The groups with their log indexes.
    pub fn groups(&self) -> impl Iterator<Item = (GroupId, u64)> {
        self.0.iter().map(|(group, index)| (*group, *index))
    }

    /// Whether it includes these log indexes, given by the numbers of their groups.
    #[must_use]
    pub fn covers(&self, groups: &BTreeMap<u16, u64>) -> bool {
        groups.iter().all(|(number, index)| {
            GroupId::from_number(*number).is_some_and(|group| self.at(group) >= *index)
        })
    }

    /// Whether no log index of another cursor is larger.
    #[must_use]
    pub fn includes(&self, other: &Self) -> bool {
        other.groups().all(|(group, index)| self.at(group) >= index)
    }

    /// Raises every log index to that of another cursor, if that one is larger.
    pub fn advance(&mut self, other: &Self) {
        for (group, index) in other.groups() {
            self.set(group, index.max(self.at(group)));
        }
    }

    /// Lowers every log index to that of another cursor, if that one is smaller.
    pub fn limit(&mut self, other: &Self) {
        for (group, index) in &mut self.0 {
            *index = other.at(*group).min(*index);
        }
    }
}

impl FromIterator<(GroupId, u64)> for FeedCursor {
    fn from_iter<T: IntoIterator<Item = (GroupId, u64)>>(groups: T) -> Self {
        Self(groups.into_iter().collect())
    }
}

impl fmt::Display for FeedCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (place, (group, index)) in self.groups().enumerate() {
            let comma = if place > 0 { "," } else { "" };
            write!(f, "{comma}{}:{index}", group.number())?;
        }
        Ok(())
    }
}

/// The error of a text that is no cursor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid feed cursor: expected group:index, separated by commas")]
pub struct CursorError;

impl FromStr for FeedCursor {
    type Err = CursorError;

    fn from_str(text: &str) -> Result<Self, CursorError> {
        let groups = text.split(',').filter(|part| !part.is_empty()).map(|part| {
            let (number, index) = part.split_once(':')?;
            Some((GroupId::from_number(number.parse().ok()?)?, index.parse().ok()?))
        });
        groups.collect::<Option<_>>().map(Self).ok_or(CursorError)
    }
}

stored!(FeedEntryRow, FeedChangeRow, FeedCursor);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cursor_goes_both_ways_as_text() {
        let groups =
            [(GroupId::Registry, 12), (GroupId::Identity(0), 33), (GroupId::Anchors(3), 7)];
        let cursor: FeedCursor = groups.into_iter().collect();
        assert_eq!(cursor.to_string(), "0:12,4096:33,8195:7");
        for cursor in [cursor, FeedCursor::default()] {
            assert_eq!(cursor.to_string().parse(), Ok(cursor));
        }
        for text in ["1", "0:x", "1:5", "0:1;4096:2"] {
            assert_eq!(text.parse::<FeedCursor>(), Err(CursorError), "{text}");
        }
    }

    #[test]
    fn a_cursor_covers_what_is_not_after_it() {
        let cursor: FeedCursor = [(GroupId::Anchors(0), 7)].into_iter().collect();
        for (group, index, covers) in
            [(0x2000, 7, true), (0x2000, 8, false), (0x1000, 0, true), (0x1000, 1, false)]
        {
            assert_eq!(cursor.covers(&[(group, index)].into()), covers, "{group} {index}");
        }
    }
}
