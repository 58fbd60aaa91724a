//! The replicated part of segments: their definitions, and the transitions that were recorded.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::{IdentifierId, Timestamp, WorkspaceId};
use serde::{Deserialize, Serialize};

use super::stored;
use crate::codec::Stored;

/// The deleted segments that a workspace remembers.
const RETIRED_MAX: usize = 200;

/// The segments, the settings and the forecast of a workspace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExperienceRow {
    /// The number of changes so far.
    pub revision: u32,
    /// The last revision after which all customers must be evaluated again.
    pub evaluated: u32,
    /// The last revision that has changed the settings or the forecast.
    pub configured: u32,
    /// The segments by name, and the [deleted](Self::retire) ones whose exits can be unread.
    pub segments: BTreeMap<String, SegmentRow>,
    /// The settings as JSON. Its member `computed_traits` has the definitions of those.
    pub settings: Option<String>,
    /// The fitted forecast as JSON.
    pub forecast: Option<String>,
}

impl ExperienceRow {
    /// The name of the setting of a workspace.
    #[must_use]
    pub fn setting(workspace: WorkspaceId) -> String {
        format!("experience-{workspace}")
    }

    /// Deletes a segment. It stays as a disabled one without a condition, so that its members get
    /// their exits. Its key is no valid name and sorts before all names, so these exits precede
    /// the entries of a new segment with its name.
    pub fn retire(&mut self, name: &str) {
        let Some(row) = self.segments.remove(name) else { return };
        let SegmentRow { id, revision, changed_ms, .. } = row;
        let retired = SegmentRow { id, revision, changed_ms, ..SegmentRow::default() };
        self.segments.insert(format!("#{:010} {name}", self.revision), retired);
        // The earliest deletion has the first key.
        if self.segments.keys().filter(|key| Self::is_retired(key)).count() > RETIRED_MAX {
            self.segments.pop_first();
        }
    }

    /// Whether a key of `segments` is that of a deleted one.
    #[must_use]
    pub fn is_retired(key: &str) -> bool {
        key.starts_with('#')
    }

    /// The name in a key of `segments`.
    #[must_use]
    pub fn name_in(key: &str) -> &str {
        key.split_once(' ').map_or(key, |(_, name)| name)
    }
}

/// The definition of a segment.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SegmentRow {
    /// The revision that created it.
    pub id: u32,
    /// The last revision that has changed its meaning, also by a segment that it uses.
    pub revision: u32,
    /// The time of that revision, in milliseconds since 1970.
    pub changed_ms: i64,
    /// The number of conditions that it has had.
    pub version: u32,
    /// The description.
    pub says: String,
    /// The condition as JSON.
    pub when: String,
    /// Whether it is evaluated.
    pub is_enabled: bool,
    /// The consent without which nothing fires.
    pub purpose: Option<String>,
    /// The shortest time between two entries that fire, as text and in milliseconds.
    pub cooldown: Option<(String, i64)>,
    /// Whether only the first entry fires.
    pub once: bool,
    /// Whether a definition and an import fire too.
    pub backfill: bool,
}

/// The result of all recorded transitions of a profile id.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StandingsRow {
    /// The standings by the id of the segment.
    pub segments: BTreeMap<u32, Standing>,
    /// The earlier profile ids of the customer under which an entry waits for its exit.
    pub merged: BTreeSet<IdentifierId>,
}

/// The result of the recorded transitions of a profile id in one segment.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Standing {
    /// The time of the entry, if it is a member.
    pub since: Option<Timestamp>,
    /// The time of the last entry that fired.
    pub fired: Option<Timestamp>,
    /// Its place in the audience, as receivers know it.
    pub audience: Audience,
}

/// The place of a profile id in the audience of a segment: its members who have the consent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Audience {
    /// It is no member, or lacks the consent.
    #[default]
    Outside,
    /// Its entry has fired, so its exit fires whatever the cause is.
    Entered,
    /// Its entry was no news. A receiver can have it from the list of members.
    Quiet,
    /// The entry has fired under another id, which gets the exit.
    Covered,
    /// A cooldown has held the entry back, so the exit does not fire either.
    Muted,
}

/// Transitions that were recorded together.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TransitionsRow {
    /// The time.
    pub time: Timestamp,
    /// The revision of the definitions.
    pub revision: u32,
    /// The text of a position that includes their causes.
    pub position: String,
    /// The transitions by customer.
    pub customers: Vec<CustomerTransitions>,
}

/// The transitions of one profile id.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomerTransitions {
    /// The profile id.
    pub profile: IdentifierId,
    /// The profile ids from which it was merged or split.
    pub previous: Vec<IdentifierId>,
    /// The transitions.
    pub transitions: Vec<Transition>,
}

/// A change of the members of a segment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Transition {
    /// The id of the segment.
    pub segment: u32,
    /// Whether the profile id is a member afterwards.
    pub is_member: bool,
    /// The cause.
    pub cause: MembershipCause,
    /// Whether it is a trigger.
    pub fired: bool,
    /// The reason why it is none.
    pub silence: Option<Silence>,
    /// Whether only the audience has changed. `is_member` is then about the audience.
    pub is_of_audience: bool,
    /// Whether the customer is gone, so that only the profile id may be sent.
    pub is_anonymous: bool,
}

impl Transition {
    /// A change of the members that has not fired.
    #[must_use]
    pub fn new(segment: u32, is_member: bool, cause: MembershipCause) -> Self {
        let (fired, is_of_audience, is_anonymous) = (false, false, false);
        Self { segment, is_member, cause, fired, silence: None, is_of_audience, is_anonymous }
    }
}

/// The reason why a transition has not fired.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Silence {
    /// The customer lacks the consent.
    Consent,
    /// The last entry is too recent.
    Cooldown,
    /// An earlier entry has fired.
    Once,
    /// The cause fires only with `backfill`.
    Backfill,
    /// Erasure, retention, a rebuild or a restore has caused it.
    Maintenance,
    /// The segment is disabled.
    Disabled,
    /// No entry has fired under this id.
    NoEntry,
}

/// The cause of a transition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MembershipCause {
    /// A new message.
    Message,
    /// Time alone.
    Time,
    /// A merge or a split.
    Identity,
    /// Only the profile id has begun or ended.
    Succession,
    /// A new or changed definition.
    Definition,
    /// Messages about the past.
    Import,
    /// Anything else, such as a rebuild.
    Rebuild,
}

/// The names of the segments whose triggers a webhook receives. Its progress is the number of a
/// [`TransitionsRow`], in the place of the registry's index.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SubscriptionRow(pub BTreeSet<String>);

stored!(SubscriptionRow);

impl Stored for StandingsRow {
    const NAME: &'static str = "StandingsRow";
    const VERSION: u8 = 2;
}

impl Stored for TransitionsRow {
    const NAME: &'static str = "TransitionsRow";
    const VERSION: u8 = 2;
}
