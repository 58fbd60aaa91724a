//! The matching function of an epoch: from canonical values to matching keys.
//!
//! - The rules of each epoch name the version of the algorithm. It covers everything that the
//!   partition depends on and that is compiled into the program: the forms of matching keys, phone
//!   metadata, lists of names, the resolver. A change of any of them is a new version.
//! - A new version takes effect by a build of new rules, beside the serving ones. Evidence holds
//!   canonical values only, so the build needs no message again.
//! - A program that does not know the version of an epoch refuses it, and changes no data.

use std::sync::OnceLock;

use acquaint_access::Workspace;
use acquaint_identity::{
    Algorithm, KeyId, Matching, MatchingFunction, MatchingKey, MatchingRow, Rank,
};
use acquaint_profile::{Identifier, Namespaces, Region, WorkspaceSecret};
use acquaint_storage::Error;
use acquaint_storage::codec::{self, Stored};
use serde::{Deserialize, Serialize};

/// The newest version of the algorithm. Old ones stay until no epoch can have them.
pub(crate) const ALGORITHM: u32 = Algorithm::NEWEST.number();

/// The function of the next version. Only tests of upgrades set it.
pub static LATER: OnceLock<fn(MatchingSettings) -> MatchingFunction> = OnceLock::new();

/// The settings of a workspace that its matching keys depend on. They never change.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct MatchingSettings {
    secret: WorkspaceSecret,
    region: Region,
    namespaces: Namespaces,
}

impl Stored for MatchingSettings {
    const NAME: &'static str = "MatchingSettings";
    const VERSION: u8 = 1;
}

/// The description of the newest matching function of a workspace with these settings.
pub fn newest_matching(
    secret: &WorkspaceSecret,
    region: Region,
    namespaces: &Namespaces,
) -> MatchingRow {
    let (secret, namespaces) = (secret.clone(), namespaces.clone());
    let settings = MatchingSettings { secret, region, namespaces };
    MatchingRow { version: ALGORITHM, settings: codec::encode(&settings) }
}

/// The description of a version with the settings of a workspace.
pub fn of(workspace: &Workspace, algorithm: Algorithm) -> MatchingRow {
    let newest = newest_matching(&workspace.secret, workspace.region, &workspace.namespaces);
    MatchingRow { version: algorithm.number(), ..newest }
}

/// The version of the resolver for a row that [`function`] accepts.
pub(crate) fn algorithm(row: &MatchingRow) -> Algorithm {
    Algorithm::of(row.version.min(ALGORITHM)).unwrap_or_default()
}

/// The function that a row describes.
pub fn function(row: &MatchingRow) -> Result<MatchingFunction, Error> {
    let settings = || -> Result<MatchingSettings, Error> {
        let stored: MatchingSettings = codec::decode(&row.settings)?;
        Ok(MatchingSettings { namespaces: stored.namespaces.with_vendor_ids(), ..stored })
    };
    match row.version {
        0 => Ok(MatchingFunction::default()),
        1..=ALGORITHM => Ok(MatchingFunction::new(settings()?)),
        version => match LATER.get().filter(|_| version == ALGORITHM + 1) {
            Some(later) => Ok(later(settings()?)),
            None => Err(Error::UnknownAlgorithm { version, known: ALGORITHM }),
        },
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
        MatchingKey { vertex: KeyId(key.id(&self.secret).0), value: key.value }
    }
}
