//! The causes of a change, on their way from a command through the outbox to the feed.

use serde::{Deserialize, Serialize};

/// A set of causes. One row can stand for several messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Causes(u8);

impl Causes {
    /// The empty set.
    pub const NONE: Self = Self(0);
    /// A message that is no history, or its annotation.
    pub const LIVE: Self = Self(1);
    /// A line of an import, or another message that was history at its receipt.
    pub const IMPORT: Self = Self(1 << 1);
    /// A fact of an operator, or its undo.
    pub const OPERATOR: Self = Self(1 << 2);
    /// An erasure, retention, the undo of an import, other rules, or a sweep.
    pub const MAINTENANCE: Self = Self(1 << 3);
    /// Each single cause.
    pub const EACH: [Self; 4] = [Self::LIVE, Self::IMPORT, Self::OPERATOR, Self::MAINTENANCE];

    /// The causes of both sets.
    #[must_use]
    pub const fn with(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    /// Adds those of another set.
    pub fn add(&mut self, other: Self) {
        self.0 |= other.0;
    }

    /// Whether it has any of the other set.
    pub fn has(self, other: Self) -> bool {
        self.0 & other.0 != 0
    }
}

/// The causes of the items of a command or of a feed row. Equal ones are stored once.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CauseList(Vec<Causes>);

impl CauseList {
    /// The causes of the item at this place.
    pub fn at(&self, place: usize) -> Causes {
        self.0.get(place).or(self.0.first()).copied().unwrap_or_default()
    }

    /// The causes of all items together.
    pub fn union(&self) -> Causes {
        self.0.iter().fold(Causes::NONE, |all, one| all.with(*one))
    }
}

impl From<Causes> for CauseList {
    fn from(of_all: Causes) -> Self {
        Self::from_iter([of_all])
    }
}

impl FromIterator<Causes> for CauseList {
    fn from_iter<T: IntoIterator<Item = Causes>>(items: T) -> Self {
        let mut all = Vec::from_iter(items);
        if all.windows(2).all(|pair| pair[0] == pair[1]) {
            all.truncate(1);
            all.retain(|causes| *causes != Causes::NONE);
        }
        Self(all)
    }
}
