//! The schedule of the scrub.

use serde::{Deserialize, Serialize};

use crate::bounds::between;

/// The removal of erased and expired data from the files of nodes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ScrubConfig {
    /// The time between two rounds. The longest leaves a day until the deadline of an erasure.
    #[serde(deserialize_with = "between::<_, u64, 1, 1_123_200>")]
    pub interval_s: u64,
}

impl Default for ScrubConfig {
    fn default() -> Self {
        Self { interval_s: 7 * 86_400 }
    }
}
