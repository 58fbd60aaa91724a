//! The replicated part of segments: their definitions, and the transitions that were recorded.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::{IdentifierId, Timestamp, WorkspaceId};
use serde::{Deserialize, Serialize};

use super::stored;

/// The segments, the settings and the forecast of a workspace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExperienceRow {
    /// The number of changes so far.
    pub revision: u32,
    /// The last revision after which all customers must be evaluated again.
    pub evaluated: u32,
    /// The last revision that has changed the settings or the forecast.
    pub configured: u32,
    /// The segments by name.
    pub segments: BTreeMap<String, SegmentRow>,
    /// The settings as JSON.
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
    /// Whether every cause fires.
    pub backfill: bool,
}

/// The result of all recorded transitions of a profile id, by the id of the segment.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StandingsRow(pub BTreeMap<u32, Standing>);

/// The result of the recorded transitions of a profile id in one segment.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Standing {
    /// The time of the entry, if it is a member.
    pub since: Option<Timestamp>,
    /// The time of the last entry that fired.
    pub fired: Option<Timestamp>,
    /// Whether a cooldown has held the entry back, so that the exit does not fire either.
    pub is_muted: bool,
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

stored!(StandingsRow, TransitionsRow, SubscriptionRow);
