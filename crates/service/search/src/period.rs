//! The time in which a preference is in force. An expiry is no write, so the index must know it.

use acquaint_profile::Timestamp;
use serde::{Deserialize, Serialize};

/// A period of time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Period {
    /// The start.
    pub from: Timestamp,
    /// The end, exclusive.
    pub until: Timestamp,
}

impl Period {
    /// All time.
    pub const ALWAYS: Self = Self { from: Timestamp(0), until: Timestamp(i64::MAX) };

    pub(crate) fn contains(self, at: Timestamp) -> bool {
        (self.from..self.until).contains(&at)
    }

    /// The text in a term of the index.
    pub(crate) fn encode(self) -> String {
        format!("{}:{}:", self.from.0, self.until.0)
    }

    /// The period at the start of a text, and the rest.
    pub(crate) fn decode(text: &str) -> Option<(Self, &str)> {
        let mut parts = text.splitn(3, ':');
        let mut time = || parts.next()?.parse().ok().map(Timestamp);
        Some((Self { from: time()?, until: time()? }, parts.next()?))
    }
}
