//! Parts of a timeline.

use acquaint_profile::Timestamp;

use crate::{Key, KeyRange, Position};

/// The positions in a period, and between two positions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Span {
    pub(super) from: Option<Timestamp>,
    pub(super) to: Option<Timestamp>,
    after: Option<Position>,
    before: Option<Position>,
}

impl Span {
    /// The whole timeline.
    pub const ALL: Self = Self::between(None, None);

    /// The positions from one time (inclusive) to another (exclusive).
    pub const fn between(from: Option<Timestamp>, to: Option<Timestamp>) -> Self {
        Self { from, to, after: None, before: None }
    }

    /// Restricts it to the positions after this one.
    #[must_use]
    pub fn after(self, position: Position) -> Self {
        Self { after: self.after.max(Some(position)), ..self }
    }

    /// Restricts it to the positions before this one.
    #[must_use]
    pub fn before(self, position: Position) -> Self {
        Self { before: Some(self.before.map_or(position, |known| known.min(position))), ..self }
    }

    pub(super) fn contains(&self, position @ (time, _): Position) -> bool {
        Some(time) >= self.from
            && self.to.is_none_or(|to| time < to)
            && Some(position) > self.after
            && self.before.is_none_or(|before| position < before)
    }

    /// Restricts the range of its period to its positions, which have these keys.
    pub(super) fn narrow(&self, mut period: KeyRange, key: impl Fn(Position) -> Key) -> KeyRange {
        if let Some(after) = self.after {
            period = period.after(&key(after));
        }
        if let Some(before) = self.before {
            period = period.before(&key(before));
        }
        period
    }
}
