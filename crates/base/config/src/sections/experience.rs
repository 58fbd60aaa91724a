//! The settings of the evaluation of segments and measures.

use serde::{Deserialize, Serialize};

use crate::bounds::between;

/// The evaluation of segments and measures, which each node does for itself.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ExperienceConfig {
    /// Whether this node evaluates customers.
    pub enabled: bool,
    /// The memory for the cache and the write buffers of the results.
    #[serde(deserialize_with = "between::<_, u64, 4_194_304, 17_179_869_184>")]
    pub memory_bytes_max: u64,
    /// The age at its receipt above which a message fires no trigger.
    pub history_seconds: u32,
    /// The segments that have gauges of their own.
    pub gauged_segments: Vec<String>,
}

impl ExperienceConfig {
    /// [`history_seconds`](Self::history_seconds) in milliseconds.
    pub fn history_ms(&self) -> i64 {
        i64::from(self.history_seconds) * 1_000
    }
}

impl Default for ExperienceConfig {
    fn default() -> Self {
        Self {
            enabled: true,
            memory_bytes_max: 80 << 20,
            history_seconds: 3_600,
            gauged_segments: Vec::new(),
        }
    }
}
