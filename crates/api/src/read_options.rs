//! The options of every read: its guarantees and its purpose.

use crate::Position;
use crate::cluster::Consistency;

/// The options of a read. The default is a local read of data that is at most a minute old.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReadOptions {
    /// The consistency level; by default `session` with `after`, else `local`.
    pub consistency: Option<Consistency>,
    /// A position that the response must include.
    pub after: Option<Position>,
    /// The maximum staleness of the response, in milliseconds.
    pub max_staleness_ms: Option<u64>,
    /// The purpose of the read, such as `support`. By default that of the token.
    pub purpose: Option<String>,
    /// Whether a key needs proof. `Some(false)` gives it the data of a customer whom only a page
    /// connects with it. By default it needs one, unless the workspace trusts its pages.
    pub proof: Option<bool>,
}
