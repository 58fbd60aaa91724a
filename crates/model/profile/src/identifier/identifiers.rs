//! The identifiers of one message.

use std::ops::Deref;

use serde::{Deserialize, Serialize};

use crate::{
    Error, Identifier, IdentifierId, Namespaces, StrandId, Trust, WorkspaceSecret, strand_id,
};

/// A set of 1 to 16 identifiers, ordered by namespace (strongest first) and then by value.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Identifiers(Vec<Identifier>);

impl Identifiers {
    /// The maximum number of identifiers in a message.
    pub const MAX: usize = 16;

    /// Sorts the identifiers by the workspace's namespace order and removes duplicates.
    pub fn new(namespaces: &Namespaces, given: Vec<Identifier>) -> Result<Self, Error> {
        let mut ranked = Vec::with_capacity(given.len());
        for identifier in given {
            let (rank, _) = namespaces.require(identifier.namespace.as_str())?;
            ranked.push((rank, identifier));
        }
        ranked.sort();
        ranked.dedup();
        if ranked.is_empty() {
            return Err(Error::NoIdentifier);
        }
        if ranked.len() > Self::MAX {
            return Err(Error::TooManyIdentifiers { count: ranked.len(), max: Self::MAX });
        }
        Ok(Identifiers(ranked.into_iter().map(|(_, identifier)| identifier).collect()))
    }

    /// The identifier under which the message is stored: the smallest value of the strongest
    /// namespace.
    pub fn anchor(&self) -> &Identifier {
        &self.0[0]
    }

    /// The ids of the identifiers, in the same order.
    pub fn ids(&self, secret: &WorkspaceSecret) -> Vec<IdentifierId> {
        self.0.iter().map(|identifier| identifier.id(secret)).collect()
    }

    /// The id of the strand that the identifiers form in a trust class.
    pub fn strand(&self, secret: &WorkspaceSecret, trust: Trust) -> StrandId {
        strand_id(&self.ids(secret), trust, false)
    }
}

impl Deref for Identifiers {
    type Target = [Identifier];

    fn deref(&self) -> &[Identifier] {
        &self.0
    }
}
