//! The settings of the search index.

use serde::{Deserialize, Serialize};

use crate::bounds::between;

/// The resources of the search index, which each node builds for itself.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct SearchConfig {
    /// Whether this node has a search index.
    pub enabled: bool,
    /// The memory for documents that are not written to the disk yet.
    #[serde(deserialize_with = "between::<_, u64, 33_554_432, 17_179_869_184>")]
    pub memory_bytes_max: u64,
    /// The threads that write documents.
    #[serde(deserialize_with = "between::<_, usize, 1, 8>")]
    pub threads: usize,
    /// The profiles of a workspace that the matcher keeps in memory.
    #[serde(deserialize_with = "between::<_, usize, 0, 100_000_000>")]
    pub match_profiles_max: usize,
}

impl Default for SearchConfig {
    fn default() -> Self {
        Self {
            enabled: true,
            memory_bytes_max: 64 << 20,
            threads: 1,
            match_profiles_max: 2_000_000,
        }
    }
}
