//! Explanations: why two identifiers are one customer, or why they are not.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::model::{Day, DayRange, FactId, IdentifierId, KeyId, Rank, Source, StrandId};

/// The predicate that refused a link.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Reason {
    /// An operator fact keeps the two apart.
    NeverLink(FactId),
    /// A later fact overrules the fact that would link them.
    Overruled(FactId),
    /// Both sides hold a value of an exclusive namespace, of which a person has one.
    Exclusive(Rank),
    /// The two sides have different first names.
    FirstNames(String, String),
    /// The two sides have different birth dates.
    BirthDates(String, String),
    /// Both sides are known customers, and only a shared asset (a phone, a device, a browser) links
    /// them, without an equal name or birth date.
    Uncorroborated,
    /// Together they would exceed the limit of values of a namespace.
    NamespaceLimit(Rank, u32),
    /// Together they would exceed the size limit of a profile.
    Size(u32),
    /// The mailbox belongs to several people.
    SharedMailbox,
    /// The mailbox belongs to another, dominant login.
    Dominated(KeyId),
    /// The login belongs to staff, and the value to a customer whom they served.
    Staff,
    /// Servers described the vertices, and only a public key links them.
    PublicSource,
    /// The holder of the login gave the value for another person.
    ForAnother,
    /// The two sides have different last names, and nothing says that one person has married.
    LastNames(String, String),
    /// The login gave the address on one day only, and replaced it on that day.
    Replaced,
}

/// The rule that accepted a link. The order of the variants is the order of strength.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum LinkRule {
    /// An operator fact.
    MustLink(FactId),
    /// An alias from a server key.
    Alias,
    /// The two were seen together in one interaction.
    SeenTogether {
        /// The tier of the pair of namespaces. Smaller tiers are stronger.
        tier: u8,
    },
    /// The two were seen with the same asset, and a name, a birth date or a mistyped mailbox
    /// corroborates the link.
    SameAsset {
        /// The layer of the asset: 0 a vendor id, 1 a phone or card, 2 a device, 3 a browser.
        /// Smaller layers are stronger.
        layer: u8,
    },
    /// One is an asset of the other.
    Owned,
}

/// The evidence of a link: its days, sources and strands.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sighting {
    /// The number of distinct days on which the two were seen together. If an asset connects them,
    /// the smaller of its two numbers of days.
    pub days: u32,
    /// The first day.
    pub first: Option<Day>,
    /// The last day.
    pub last: Option<Day>,
    /// The vertex that both were seen with, if they were not seen together themselves.
    pub through: Option<KeyId>,
    /// Write keys and imports that delivered the evidence; a bounded number of them.
    pub sources: BTreeSet<Source>,
    /// Strands with the evidence, each with its anchor; a bounded number of them. Their messages
    /// are found there.
    pub strands: BTreeSet<(IdentifierId, StrandId)>,
}

/// An accepted link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// One end. In a path it is the end nearer to the start.
    pub from: KeyId,
    /// The other end.
    pub to: KeyId,
    /// The rule that accepted the link.
    pub rule: LinkRule,
    /// The evidence.
    pub seen: Sighting,
}

/// The two values that contradict each other, in the order of the two ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Contradiction {
    /// Two vertices, for example two logins.
    Vertices(KeyId, KeyId),
    /// Two names or two birth dates.
    Values(String, String),
}

/// A refused link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refused {
    /// One end.
    pub from: KeyId,
    /// The other end.
    pub to: KeyId,
    /// The predicate that refused the link.
    pub reason: Reason,
    /// The contradiction, if the predicate compares two values.
    pub contradiction: Option<Contradiction>,
    /// The evidence.
    pub seen: Sighting,
}

/// The obstacle to a link that was never tried.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stopped {
    /// A value that a rule or a fact blocks.
    Blocked(KeyId),
    /// A vertex that several people share.
    Shared(KeyId),
    /// An asset that belongs to the other end on some days only.
    ByDay {
        /// The asset.
        vertex: KeyId,
        /// The days.
        days: Vec<DayRange>,
    },
    /// A hub.
    Hub {
        /// The hub.
        vertex: KeyId,
        /// The namespace in which it has too many neighbours.
        rank: Rank,
        /// The number of neighbours.
        neighbours: u32,
        /// The number of neighbours that may link.
        cap: u32,
    },
}

impl Stopped {
    /// The vertex that is the obstacle.
    #[must_use]
    pub fn vertex(&self) -> KeyId {
        match self {
            Self::Blocked(vertex) | Self::Shared(vertex) => *vertex,
            Self::ByDay { vertex, .. } | Self::Hub { vertex, .. } => *vertex,
        }
    }
}

/// The answer to the question whether and why two vertices are one customer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Explanation {
    /// No evidence names this vertex.
    Unknown(KeyId),
    /// Both are the same vertex.
    SameVertex(KeyId),
    /// One customer.
    Linked {
        /// The accepted links from one vertex to the other.
        path: Vec<Step>,
        /// The index of the weakest link.
        weakest: usize,
    },
    /// Two customers: the refused links on the shortest way between their profiles.
    Refused(Vec<Refused>),
    /// Two customers: the vertex that connects them links no one.
    Stopped(Stopped, Sighting),
    /// Two customers without any connection.
    NoPath,
    /// Unknown for now: the region around them is too large for one computation.
    Pending,
}
