//! The keys of links, mails and claims.

use crate::model::{KeyId, Rank, RowKey, RowPrefix};

/// A vertex with its rank.
pub(crate) type End = (KeyId, Rank);

/// The tables of vertices that were seen together, the strongest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Bonds {
    /// According to evidence with authority over both.
    Links,
    /// According to links in mails: a person, and the device in which the mail was opened. It may
    /// have been forwarded.
    Mails,
    /// According to evidence without authority over both.
    Claims,
}

impl Bonds {
    /// The key of a bond, and the key of the entry that points back. The bond is stored under the
    /// vertex of the weaker namespace, or of two equal ones under the smaller vertex.
    pub(crate) fn keys(self, a: End, b: End) -> (RowKey, RowKey) {
        let a_holds = (a.1, b.0) > (b.1, a.0);
        let (holder, other) = if a_holds { (a, b) } else { (b, a) };
        let key = |(vertex, _): End, (neighbour, rank): End| match self {
            Self::Links => RowKey::Link { vertex, rank, neighbour },
            Self::Mails => RowKey::Mail { vertex, rank, neighbour },
            Self::Claims => RowKey::Claim { vertex, rank, neighbour },
        };
        (key(holder, other), key(other, holder))
    }

    /// The neighbours of a vertex in one namespace.
    pub(crate) fn towards(self, vertex: KeyId, rank: Rank) -> RowPrefix {
        match self {
            Self::Links => RowPrefix::LinksTowards(vertex, rank),
            Self::Mails => RowPrefix::MailsTowards(vertex, rank),
            Self::Claims => RowPrefix::ClaimsTowards(vertex, rank),
        }
    }

    /// The neighbour in the key of an entry of this table.
    pub(crate) fn neighbour(key: &RowKey) -> Option<KeyId> {
        match key {
            RowKey::Link { neighbour, .. }
            | RowKey::Mail { neighbour, .. }
            | RowKey::Claim { neighbour, .. } => Some(*neighbour),
            _ => None,
        }
    }
}
