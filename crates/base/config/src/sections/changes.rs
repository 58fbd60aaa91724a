//! The settings of the feed of changes and of webhooks.

use serde::{Deserialize, Serialize};

use crate::bounds::between;

/// The length of the feed of changes, which each node keeps for itself, and the addresses of
/// webhooks.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ChangesConfig {
    /// The time after which a change is deleted.
    #[serde(deserialize_with = "between::<_, u32, 1, 8_760>")]
    pub keep_hours: u32,
    /// Log entries with changes of one workspace in one group. Older ones are deleted.
    #[serde(deserialize_with = "between::<_, u64, 1_000, 1_000_000_000>")]
    pub entries_max: u64,
    /// Whether webhooks may send to private addresses, also without TLS.
    pub private_webhooks: bool,
}

impl Default for ChangesConfig {
    fn default() -> Self {
        Self { keep_hours: 72, entries_max: 10_000_000, private_webhooks: false }
    }
}
