//! Counts with the first and the last time.

use serde::{Deserialize, Serialize};

use crate::{Monoid, Timestamp};

/// A count with the first and the last time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tally {
    /// The count.
    pub count: u64,
    /// The first time. `None` if the count is 0.
    pub first: Option<Timestamp>,
    /// The last time. Of a customer or a channel, only the visits of the customer set it.
    pub last: Option<Timestamp>,
}

impl Tally {
    /// A count of one.
    pub(crate) fn once(time: Timestamp) -> Self {
        Tally { count: 1, first: Some(time), last: Some(time) }
    }
}

impl Monoid for Tally {
    fn empty() -> Self {
        Tally { count: 0, first: None, last: None }
    }

    fn merge(&mut self, other: &Self) {
        self.count += other.count;
        self.first = earliest(self.first, other.first);
        self.last = self.last.max(other.last);
    }
}

/// The earlier of two optional times.
pub(crate) fn earliest(a: Option<Timestamp>, b: Option<Timestamp>) -> Option<Timestamp> {
    match (a, b) {
        (Some(a), Some(b)) => Some(a.min(b)),
        (a, b) => a.or(b),
    }
}
