//! The link from one node to another.

use std::time::Duration;

/// The faults of a link, in one direction.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Link {
    /// All messages are lost.
    pub is_cut: bool,
    /// The share of lost messages, in thousandths.
    pub lost_permille: u32,
    /// The maximum additional delay.
    pub slow: Duration,
}
