//! The owner of a vertex, and the interactions under it that belong to the owner.
//!
//! - Vertices that name people form profiles. An *asset* (a phone, card, device or browser) belongs
//!   to the *vertex* of a person, not to the profile. When profiles merge or split, the asset
//!   follows that vertex, and no row of the asset changes.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::model::{Day, KeyId, ValueId};

/// A range of days, both ends included.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct DayRange {
    /// The first day.
    pub first: Day,
    /// The last day.
    pub last: Day,
}

impl DayRange {
    /// Whether the day is in the range.
    #[must_use]
    pub fn contains(&self, day: Day) -> bool {
        self.first <= day && day <= self.last
    }
}

/// The interactions under an identifier that belong to one holder.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Scope {
    /// All interactions.
    All,
    /// The interactions on these days.
    Days(Vec<DayRange>),
    /// The interactions on all other days.
    Except(Vec<DayRange>),
    /// None as a whole: each strand is attributed separately.
    Strands,
}

impl Scope {
    /// Whether interactions on the day belong to the holder.
    #[must_use]
    pub fn contains(&self, day: Day) -> bool {
        let within = |ranges: &[DayRange]| ranges.iter().any(|range| range.contains(day));
        match self {
            Self::All => true,
            Self::Days(ranges) => within(ranges),
            Self::Except(ranges) => !within(ranges),
            Self::Strands => false,
        }
    }
}

/// Days on which an asset had one owner.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct OwnershipPeriod {
    /// The days.
    pub days: DayRange,
    /// The owner: a vertex that forms a profile.
    pub owner: KeyId,
}

/// The owner of a vertex.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Placement {
    /// It forms a profile, alone or with other vertices.
    Profile {
        /// The vertex under which the profile is stored.
        root: KeyId,
    },
    /// It is an asset of one person.
    Owned {
        /// A vertex that forms a profile.
        owner: KeyId,
        /// Whether it was seen with the person, and not only with another asset of theirs.
        direct: bool,
    },
    /// It is an asset that had different owners on different days, and no owner on the other days.
    ByDay {
        /// The periods in order, without overlap.
        periods: Vec<OwnershipPeriod>,
        /// Whether it was handed on, so that the last owner is the present one.
        handed_on: bool,
    },
    /// It has no owner: each of its strands is attributed separately.
    Unowned {
        /// The people who share it, if they are few. Their names decide about strands.
        sharers: BTreeSet<KeyId>,
    },
}

impl Placement {
    /// The vertex of the one person that this vertex names or belongs to.
    #[must_use]
    pub fn holder(&self, vertex: KeyId) -> Option<KeyId> {
        match self {
            Self::Profile { .. } => Some(vertex),
            Self::Owned { owner, .. } => Some(*owner),
            Self::ByDay { .. } | Self::Unowned { .. } => None,
        }
    }
}

/// The class of a vertex: how its evidence and its facts let it link.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Class {
    /// It links without restriction.
    #[default]
    Plain,
    /// A mailbox with several logins, one of which is dominant: only the link to that login counts.
    Dominated {
        /// The dominant login.
        by: KeyId,
    },
    /// A mailbox whose logins were used one after the other, by one person.
    Succession {
        /// The logins.
        logins: BTreeSet<KeyId>,
    },
    /// A mailbox of several people: it links no one.
    Shared,
    /// A login of staff: it links only to what was seen with it away from shared devices.
    Staff {
        /// The vertices that it links to.
        own: BTreeSet<KeyId>,
    },
    /// A login of a customer who also acts for others: it links to everything but their contacts.
    Proxy {
        /// The contacts of the others.
        foreign: BTreeSet<KeyId>,
        /// Their names and birth dates.
        traits: BTreeSet<ValueId>,
    },
    /// An asset whose facts only exclude owners. It takes no part in the partition of people.
    Excluding,
}
