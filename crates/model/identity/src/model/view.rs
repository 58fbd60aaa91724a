//! The answers of lookups.

use serde::{Deserialize, Serialize};

use crate::model::{CandidateRow, IdentifierId, KeyId, Rank, Scope, SortedMap, Standing, StrandId};

/// The answer to a lookup by vertex.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Lookup {
    /// No evidence names the vertex.
    Unknown,
    /// The vertex belongs to a profile.
    Profile(ProfileView),
    /// Several customers share the vertex, so that it names none of them.
    Shared {
        /// The profile of the vertex itself: interactions that belong to no customer.
        profile: ProfileView,
        /// The namespaces of people (accounts, addresses, numbers, cards) with too many neighbours.
        sides: Vec<HubSide>,
        /// The profiles of the people who share it or were seen with it. The profile id of the
        /// vertex leads to them now. At most [`SHARERS_SHOWN_MAX`].
        sharers: Vec<IdentifierId>,
        /// Whether there are more sharers.
        more: bool,
    },
    /// A rule or a fact blocks the value.
    Blocked {
        /// The profile of the value alone.
        profile: ProfileView,
    },
}

/// A namespace towards which a vertex is a hub.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HubSide {
    /// The namespace of the neighbours.
    pub rank: Rank,
    /// The number of distinct neighbours in it.
    pub neighbours: u32,
    /// The number of neighbours that may link.
    pub cap: u32,
}

/// The limit of sharers in one answer.
pub const SHARERS_SHOWN_MAX: usize = 16;

/// The limit of identifiers in one view. It bounds the lookup of a mailbox with countless tags.
pub const IDENTIFIERS_SHOWN_MAX: usize = 4_096;

/// The limit of member rows in an extent row. The row is written again with every change of a
/// member, so it must stay small. A profile with more members is read from its range.
pub const EXTENT_ROWS_MAX: usize = 64;

/// One profile.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProfileView {
    /// The vertex under which the profile is stored.
    pub root: KeyId,
    /// The profile id: the smallest identifier of the strongest namespace.
    pub canonical: IdentifierId,
    /// The vertices, the strongest first.
    pub members: Vec<Member>,
    /// Strands of this profile that are stored under unowned identifiers.
    pub strands: Vec<StrandPart>,
    /// The standings of the members, if the profile has an extent.
    pub standings: SortedMap<KeyId, Standing>,
    /// Whether work on a member is pending.
    pub pending: bool,
    /// Whether identifiers are left out, because there are more than [`IDENTIFIERS_SHOWN_MAX`].
    pub truncated: bool,
    /// Whether the person was seen with more devices or browsers than a cap lets the profile have.
    pub capped: bool,
}

/// A vertex of a profile.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    /// The vertex.
    pub vertex: KeyId,
    /// The rank of its namespace.
    pub rank: Rank,
    /// The value of the matching key.
    pub key: String,
    /// The interactions under its identifiers that belong to the profile.
    pub scope: Scope,
    /// The identifiers in order of id.
    pub identifiers: Vec<MemberIdentifier>,
}

/// A strand of a profile that is stored under an identifier outside the profile.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StrandPart {
    /// The identifier under which the interactions are stored.
    pub anchor: IdentifierId,
    /// The rank of its namespace.
    pub rank: Rank,
    /// The strand.
    pub strand: StrandId,
    /// The interactions of the strand that belong to the profile.
    pub scope: Scope,
}

/// An identifier of a member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberIdentifier {
    /// The id.
    pub id: IdentifierId,
    /// The canonical value.
    pub canonical: String,
    /// Whether interactions can be stored under it.
    pub is_anchor: bool,
}

/// A refused link, from the side of one vertex.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Candidate {
    /// The vertex.
    pub vertex: KeyId,
    /// The vertex at the other end.
    pub other: KeyId,
    /// The refusal.
    pub refused: CandidateRow,
}
