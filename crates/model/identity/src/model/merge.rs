//! Merges: the accepted links of a profile, each with its doubts and its earliest evidence.
//!
//! None of this is stored. It is derived from the links whenever somebody asks.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::model::{Day, Evidence, KeyId, LinkRule};

/// A sign that a merge may join two people. The gravest comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Doubt {
    /// The joined vertex has a name that the customer does not have.
    DifferentName,
    /// One side is a guest: an address without a login, or a further login of a single day.
    Guest,
    /// The link runs over a phone, card, device, browser or mailbox that people can share.
    SharedThing,
}

/// An accepted link, as the way in which a vertex came into its profile.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Merge {
    /// The end that is nearer to the strongest vertex of the profile. Of an asset it is the owner.
    pub known: KeyId,
    /// The vertex that the link has brought into the profile.
    pub joined: KeyId,
    /// The rule that accepted the link.
    pub rule: LinkRule,
    /// The doubts, the gravest first.
    pub doubts: BTreeSet<Doubt>,
    /// The name of the customer and that of the joined vertex, if they differ.
    pub names: Option<[String; 2]>,
}

/// The earliest evidence that contains two vertices.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Beginning {
    /// The first day of this evidence.
    pub day: Day,
    /// The evidence with that day; a bounded number of rows.
    pub evidence: Vec<Arc<Evidence>>,
    /// Whether a limit has left out evidence that can be earlier.
    pub is_cut: bool,
}

/// The evidence from which on two vertices are linked.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Origin {
    /// The ways between the two that were complete on the earliest day. A direct link has one
    /// beginning. A way over an asset has two, and is complete with the later of them.
    pub ways: Vec<Vec<Beginning>>,
    /// Whether only the claims of public keys connect the two.
    pub is_claimed: bool,
}
