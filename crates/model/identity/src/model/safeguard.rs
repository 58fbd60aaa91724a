//! Safeguards: facts of hashes that take the place of evidence which erasure or retention removes.
//!
//! - A safeguard names vertices that remain, and days. It has no value and no name.
//! - It is no reference: it keeps no vertex alive, and waits for one that does not exist.
//! - It only keeps what the graph had decided. Facts of operators overrule it.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::model::{Day, Fact, FactId, KeyId, OwnershipPeriod, Statement, ValueId};

/// The limit of safeguards per vertex. It bounds the row that a task reads.
pub const SAFEGUARDS_PER_VERTEX_MAX: usize = 256;

/// The first byte of the id of a safeguard. The ids of other facts begin with a time, and sort
/// before it.
const MARK: u8 = 0xff;

/// A decision that removed evidence had caused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Safeguard {
    /// The two are in different profiles, unless a must-link or a server's alias joins them.
    Apart(KeyId, KeyId),
    /// The login gave the contact for another person.
    Foreign {
        /// The login.
        login: KeyId,
        /// The mailbox, phone or card.
        contact: KeyId,
    },
    /// Several people share the mailbox, phone or card.
    Shared(KeyId),
    /// The asset was seen with more people than one household has.
    Hub(KeyId),
    /// The past days of an asset keep their owners.
    Owners(KeptOwners),
    /// A strand goes to the owner of one of its vertices, whatever its names. Without an owner it
    /// stays with that vertex.
    Strand {
        /// The vertex under which the strand is stored.
        anchor: KeyId,
        /// All vertices of the strand.
        vertices: BTreeSet<KeyId>,
        /// The vertex that decides.
        follows: KeyId,
    },
    /// The two vertices of people are in one profile, unless a fact separates them.
    Together(KeyId, KeyId),
}

/// The owners of an asset up to a day. Later days follow from later evidence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptOwners {
    /// The asset.
    pub asset: KeyId,
    /// The last day on which the asset had been seen.
    pub until: Day,
    /// The owned days in order, without overlap. The period of a present owner has no end.
    pub periods: Vec<OwnershipPeriod>,
    /// Whether the asset is shared while it has no owner. Otherwise it is an anonymous customer.
    pub is_shared: bool,
}

impl Safeguard {
    /// The vertices whose tasks read it.
    #[must_use]
    pub fn subjects(&self) -> Vec<KeyId> {
        match self {
            Self::Apart(a, b) | Self::Together(a, b) => vec![*a, *b],
            Self::Foreign { login: vertex, .. }
            | Self::Shared(vertex)
            | Self::Hub(vertex)
            | Self::Owners(KeptOwners { asset: vertex, .. })
            | Self::Strand { anchor: vertex, .. } => vec![*vertex],
        }
    }

    /// The fact that states it. Ids sort by this time.
    #[must_use]
    pub fn into_fact(self, at_ms: i64) -> Fact {
        let mut id = ValueId::of(&format!("{self:?}")).0;
        id[0] = MARK;
        id[1..7].copy_from_slice(&at_ms.to_be_bytes()[2..]);
        Fact {
            id: FactId(id),
            statement: Statement::Safeguard(self),
            author: "acquaint".to_owned(),
            reason: "takes the place of evidence that was erased or has expired".to_owned(),
            at_ms,
        }
    }
}

impl FactId {
    /// Whether it is in the range of safeguards, which follows that of all other facts.
    #[must_use]
    pub fn is_of_safeguard(self) -> bool {
        self.0[0] == MARK
    }
}

/// The safeguards in force about one vertex: a copy of their statements.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SafeguardsRow {
    /// The statements by fact.
    pub facts: BTreeMap<FactId, Safeguard>,
}

impl SafeguardsRow {
    pub(crate) fn contains(&self, safeguard: &Safeguard) -> bool {
        self.facts.values().any(|known| known == safeguard)
    }

    pub(crate) fn is_shared(&self) -> bool {
        self.facts.values().any(|one| matches!(one, Safeguard::Shared(_)))
    }

    pub(crate) fn is_hub(&self) -> bool {
        self.facts.values().any(|one| matches!(one, Safeguard::Hub(_)))
    }

    /// The latest kept owners. They were read from a graph that had the earlier ones.
    pub(crate) fn owners(&self) -> Option<&KeptOwners> {
        let all = self.facts.values().filter_map(|one| match one {
            Safeguard::Owners(kept) => Some(kept),
            _ => None,
        });
        all.max_by_key(|kept| kept.until)
    }

    /// The contacts that a login gave for others.
    pub(crate) fn foreign(&self) -> BTreeSet<KeyId> {
        let contacts = self.facts.values().filter_map(|one| match one {
            Safeguard::Foreign { contact, .. } => Some(*contact),
            _ => None,
        });
        contacts.collect()
    }

    /// The vertex that decides about the strand with these vertices, by the latest safeguard.
    pub(crate) fn followed_by(&self, strand: &BTreeSet<KeyId>) -> Option<KeyId> {
        self.facts.values().rev().find_map(|one| match one {
            Safeguard::Strand { vertices, follows, .. } if vertices == strand => {
                strand.get(follows).copied()
            }
            _ => None,
        })
    }
}
