//! The time at which a matter is due.

use std::fmt;

use acquaint_profile::reading::{Reading, Role};
use acquaint_profile::rollup::FactNotTaken;
use acquaint_profile::{Day, Timestamp, Zone};
use serde::{Deserialize, Serialize};

/// Properties with a due time, best first.
pub(crate) const DUE: &[&str] = &["due_at", "due", "due_date", "due_by", "deadline"];

/// A due time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Due {
    /// The end of a day of the workspace.
    Day(Day),
    /// A moment.
    Time(Timestamp),
}

impl Due {
    /// The due time in a step of a matter. A time without an offset is refused, never guessed.
    pub fn of(reading: &Reading<'_>) -> Result<Option<Self>, FactNotTaken> {
        let property = reading.property(DUE).filter(|_| matches!(reading.role, Role::Matter(..)));
        let Some(property) = property else {
            return Ok(None);
        };
        let text = property.value.as_str().unwrap_or_default().trim();
        let day = || Timestamp::parse_rfc3339(&format!("{text}T00:00:00Z"));
        let due = Timestamp::parse_rfc3339(text).map(Self::Time);
        due.or_else(|_| day().map(|start| Self::Day(start.day()))).map(Some).map_err(|_| {
            FactNotTaken {
                member: property.name.to_string().into(),
                expected: "a day such as 2026-01-31, or a time such as 2026-01-31T12:00:00+01:00",
            }
        })
    }

    /// The first moment at which the matter is overdue.
    pub fn end(self, zone: &Zone) -> Timestamp {
        match self {
            Self::Day(day) => zone.start(Day(day.0 + 1)),
            Self::Time(time) => time,
        }
    }
}

impl fmt::Display for Due {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Day(day) => day.fmt(f),
            Self::Time(time) => time.fmt(f),
        }
    }
}
