//! The times and numbers of a profile, by which queries filter and sort.

use std::fmt;

use serde::{Deserialize, Serialize};

/// A time or a number of a profile.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Measure {
    /// The time of the first interaction.
    FirstSeen,
    /// The time of the last interaction.
    LastSeen,
    /// The number of interactions.
    Interactions,
    /// The number of orders.
    Orders,
    /// The value of all orders, in the most used currency.
    Revenue,
}

impl Measure {
    /// All measures.
    pub const ALL: [Self; 5] =
        [Self::FirstSeen, Self::LastSeen, Self::Interactions, Self::Orders, Self::Revenue];

    /// The name in queries, and of the column in the index.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::FirstSeen => "first_seen",
            Self::LastSeen => "last_seen",
            Self::Interactions => "interactions",
            Self::Orders => "orders",
            Self::Revenue => "revenue",
        }
    }

    /// The measure with this name in a query. Letter case and underscores do not matter.
    pub(crate) fn parse(name: &str) -> Option<Self> {
        let name = crate::field::plain(name);
        Self::ALL.into_iter().find(|measure| crate::field::plain(measure.as_str()) == name)
    }

    /// Whether its values are times.
    pub(crate) fn is_time(self) -> bool {
        matches!(self, Self::FirstSeen | Self::LastSeen)
    }
}

impl fmt::Display for Measure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// The values of all measures of a profile.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Measures([i64; Measure::ALL.len()]);

impl Measures {
    /// No value of any measure.
    pub(crate) const NONE: Self = Self([Self::MISSING; Measure::ALL.len()]);
    /// The mark of a missing value, which takes half the memory of an option.
    const MISSING: i64 = i64::MIN;

    /// The measures with these values.
    pub(crate) fn new(value: impl Fn(Measure) -> Option<i64>) -> Self {
        Self(Measure::ALL.map(|measure| value(measure).unwrap_or(Self::MISSING)))
    }

    /// The value of a measure.
    pub(crate) fn get(&self, measure: Measure) -> Option<i64> {
        Some(self.0[measure as usize]).filter(|value| *value != Self::MISSING)
    }
}
