//! The matching function of an epoch: from canonical values to matching keys.
//!
//! - The rules of each epoch name the version of the algorithm. It covers everything that the
//!   partition depends on and that is compiled into the program: the forms of matching keys, phone
//!   metadata, lists of names, the resolver. A change of any of them is a new version.
//! - A program has one version. The conversion of a store builds its partitions again by that one.
//! - A program that does not know the version of an epoch refuses it, and changes no data.

use acquaint_access::Workspace;
use acquaint_identity::{
    ALGORITHM, KeyId, Matching, MatchingFunction, MatchingKey, MatchingRow, Rank,
};
use acquaint_profile::{Identifier, Namespaces, Region, WorkspaceSecret};
use acquaint_storage::Error;
use acquaint_storage::codec::{self, Stored};
use serde::{Deserialize, Serialize};

/// The settings of a workspace that its matching keys depend on. They never change.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct MatchingSettings {
    secret: WorkspaceSecret,
    region: Region,
    namespaces: Namespaces,
    vertex_ids: VertexIds,
}

/// The hash that gives a matching key the id of its vertex.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub enum VertexIds {
    /// That of identifiers, so that only other spellings need a record that leads to their vertex.
    AsIdentifiers,
    /// One of their own. Converted workspaces keep it, as their safeguards consist of such ids.
    Separate,
}

impl Stored for MatchingSettings {
    const NAME: &'static str = "MatchingSettings";
    const VERSION: u8 = 1;
}

/// The description of the matching function of a workspace with these settings.
pub fn newest_matching(
    secret: &WorkspaceSecret,
    region: Region,
    namespaces: &Namespaces,
    vertex_ids: VertexIds,
) -> MatchingRow {
    let (secret, namespaces) = (secret.clone(), namespaces.clone());
    let settings = MatchingSettings { secret, region, namespaces, vertex_ids };
    MatchingRow { version: ALGORITHM, settings: codec::encode(&settings) }
}

/// The same for a stored workspace.
pub fn of(workspace: &Workspace, vertex_ids: VertexIds) -> MatchingRow {
    newest_matching(&workspace.secret, workspace.region, &workspace.namespaces, vertex_ids)
}

/// The function that a row describes.
pub fn function(row: &MatchingRow) -> Result<MatchingFunction, Error> {
    match row.version {
        0 => Ok(MatchingFunction::default()),
        ALGORITHM => {
            let stored: MatchingSettings = codec::decode(&row.settings)?;
            let namespaces = stored.namespaces.with_vendor_ids();
            Ok(MatchingFunction::new(MatchingSettings { namespaces, ..stored }))
        }
        version => Err(Error::UnknownAlgorithm { version, known: ALGORITHM }),
    }
}

impl Matching for MatchingSettings {
    fn key_of(&self, rank: Rank, canonical: &str) -> MatchingKey {
        let Some(spec) = self.namespaces.iter().nth(rank.0.into()) else {
            // Ranks come from these namespaces, which never change.
            return MatchingFunction::default().key_of(rank, canonical);
        };
        let identifier = Identifier { namespace: spec.name.clone(), value: canonical.to_owned() };
        let key = identifier.matching_key(spec, &self.region);
        let (id, value) = match self.vertex_ids {
            VertexIds::AsIdentifiers => {
                let common = Identifier { namespace: key.namespace, value: key.value };
                (common.id(&self.secret).0, common.value)
            }
            VertexIds::Separate => (key.id(&self.secret).0, key.value),
        };
        MatchingKey { vertex: KeyId(id), value }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rules_of_another_algorithm_are_refused() {
        for version in [ALGORITHM - 1, ALGORITHM + 1] {
            let refused = function(&MatchingRow { version, settings: Vec::new() });
            assert!(matches!(refused, Err(Error::UnknownAlgorithm { .. })), "{version}");
        }
    }
}
