//! The part of the definitions on which entries depend.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};

use acquaint_profile::reading::Aliases;
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::Xxh3;

use crate::Definitions;
use crate::condition::Path;

/// The settings with which entries were made, and the properties that all of them have.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Basis {
    settings_hash: u64,
    properties: BTreeMap<String, BTreeSet<Path>>,
}

impl Basis {
    /// The basis of the entries that are made with these definitions.
    pub fn of(definitions: &Definitions, aliases: &Aliases) -> Self {
        let mut properties = definitions.watched.clone();
        properties.retain(|_, paths| !paths.is_empty());
        Self { settings_hash: settings_hash(definitions, aliases), properties }
    }

    /// Whether its entries have all that these definitions read.
    pub fn covers(&self, definitions: &Definitions, aliases: &Aliases) -> bool {
        let has_properties = definitions.watched.iter().all(|(event, paths)| {
            paths.is_empty() || self.properties.get(event).is_some_and(|own| own.is_superset(paths))
        });
        // A preview also proposes the names of properties that nothing reads yet.
        has_properties
            && definitions.previewed.is_empty()
            && self.settings_hash == settings_hash(definitions, aliases)
    }
}

fn settings_hash(definitions: &Definitions, aliases: &Aliases) -> u64 {
    let (settings, mut hasher) = (&definitions.settings, Xxh3::new());
    (&settings.touchpoints, &settings.scales, &definitions.staged, aliases).hash(&mut hasher);
    hasher.finish()
}
