//! The versions of the algorithm that applies the rules.
//!
//! - A released version is frozen. It reads and writes the same rows in every program, because
//!   replicas of different programs apply one log, and reads count towards a command's budget.

/// A version of the algorithm. Rules that were stored without one have the first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Algorithm {
    /// Version 1.
    #[default]
    First = 1,
    /// Version 2. It recognises mistyped first names and logins that act for others, records
    /// refused owners, excludes owners by facts, and keeps browsers up to their cap.
    Second = 2,
    /// Version 3. A must-link of people keeps all that was joined to them, and a login that could
    /// be either of two people at a mailbox joins neither.
    Third = 3,
}

impl Algorithm {
    /// The version of new workspaces.
    pub const NEWEST: Self = Self::Third;

    /// The version with this number, if this program has it.
    #[must_use]
    pub fn of(number: u32) -> Option<Self> {
        [Self::First, Self::Second, Self::Third].into_iter().find(|known| known.number() == number)
    }

    /// The number in rules files and stored epochs.
    #[must_use]
    pub const fn number(self) -> u32 {
        self as u32
    }

    pub(crate) fn is_first(self) -> bool {
        self == Self::First
    }
}
