//! The changes of what is derived from messages: segments, computed traits and accounts.

use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{ChangeBody, ChangeCause, ChangeCursor, ChangeKind, ChangesBody};
use crate::token::{self, Reader, Seal, TokenError};
use crate::{Position, ReadOptions, TokenOrigin};

const KIND: u8 = b'D';

/// The derived parts of a profile whose changes a reader wants.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct DerivedSections {
    /// The segments.
    pub segments: bool,
    /// The computed traits.
    pub computed: bool,
    /// The accounts, with their traits, totals and other members.
    pub accounts: bool,
}

impl DerivedSections {
    /// All of them.
    pub const ALL: Self = Self { segments: true, computed: true, accounts: true };

    /// Whether it has none.
    pub fn is_empty(self) -> bool {
        self == Self::default()
    }

    /// Their names, as in `sections`.
    pub fn names(self) -> impl Iterator<Item = &'static str> {
        let all =
            [("segments", self.segments), ("computed", self.computed), ("accounts", self.accounts)];
        all.into_iter().filter_map(|(name, has)| has.then_some(name))
    }
}

impl FromStr for DerivedSections {
    type Err = String;

    /// Parses names with commas between them, or `true` for all.
    fn from_str(text: &str) -> Result<Self, String> {
        let mut sections = Self::default();
        for name in text.split(',').map(str::trim) {
            match name {
                "true" => sections = Self::ALL,
                "false" => {}
                "segments" => sections.segments = true,
                "computed" => sections.computed = true,
                "accounts" => sections.accounts = true,
                _ => {
                    let expected = "true, or some of segments, computed and accounts";
                    return Err(format!("unknown section `{name}`: expected {expected}"));
                }
            }
        }
        Ok(sections)
    }
}

/// The page of changes to return.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct DerivedChangesQuery {
    /// The derived sections. Without any, the page has only the changes of stored data.
    pub sections: DerivedSections,
    /// The end of the previous page. Without it, the page is empty, and its cursor is the end of
    /// the feed.
    pub cursor: Option<DerivedCursor>,
    /// The number of changes after which a page ends.
    pub limit: Option<usize>,
    /// The time to wait for a change, if there is none yet, in seconds.
    pub wait_seconds: u64,
    /// The options of every read.
    pub at: ReadOptions,
}

/// A page of changes that can also name derived sections.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[non_exhaustive]
pub struct DerivedChangesBody {
    /// The changes.
    pub changes: Vec<DerivedChange>,
    /// The cursor of the next page.
    #[schema(value_type = String)]
    pub cursor: DerivedCursor,
    /// The position of the page. Reads with it as `after` include the changes, on every node.
    #[schema(value_type = String)]
    pub position: Position,
    /// Whether the reader is not up to date yet. Such a page can be empty.
    pub more: bool,
}

impl From<ChangesBody> for DerivedChangesBody {
    fn from(ChangesBody { changes, cursor, position, more }: ChangesBody) -> Self {
        let changes = changes.into_iter().map(DerivedChange::from).collect();
        Self { changes, cursor: cursor.into(), position, more }
    }
}

/// A change that can also name derived sections.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct DerivedChange {
    /// The kind of the change.
    pub kind: ChangeKind,
    /// The previous profile ids.
    pub old: Vec<String>,
    /// The new profile ids. An id in both lists has not changed.
    pub new: Vec<String>,
    /// The sections that can differ in an updated profile, also `segments`, `computed` and
    /// `accounts`. If there are none, any can differ.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sections: Vec<String>,
    /// The cause, if there is one and the token has the scope `export`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<ChangeCause>,
    /// The id of the fact that an operator stated or undid.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fact: Option<String>,
    /// The ids of some messages that changed the identity, if they are still stored.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sample_message_ids: Vec<String>,
}

impl From<ChangeBody> for DerivedChange {
    fn from(change: ChangeBody) -> Self {
        let ChangeBody { kind, old, new, sections, cause, fact, sample_message_ids } = change;
        let sections = sections.iter().map(|section| section.as_str().to_owned()).collect();
        Self { kind, old, new, sections, cause, fact, sample_message_ids }
    }
}

/// The cursor of a reader who may also follow derived sections. Clients see an opaque text.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct DerivedCursor {
    /// The changes of stored data that were read.
    pub feed: ChangeCursor,
    /// A hash of the definitions at that time, and the log indexes by group number up to which the
    /// changes of accounts were read. None for a reader without derived sections.
    pub derived: Option<(u64, BTreeMap<u16, u64>)>,
}

impl From<ChangeCursor> for DerivedCursor {
    fn from(feed: ChangeCursor) -> Self {
        Self { feed, derived: None }
    }
}

impl fmt::Display for DerivedCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some((definitions, accounts)) = &self.derived else { return self.feed.fmt(f) };
        let mut seal = Seal::new(KIND, 20 + 8 * self.feed.groups.len());
        self.feed.origin.write(&mut seal);
        seal.put(&definitions.to_be_bytes());
        seal.put_number(self.feed.groups.len() as u64);
        // Both indexes of a group are close, so their differing bits take a byte or two.
        for (group, index) in &self.feed.groups {
            seal.put_number(index ^ accounts.get(group).copied().unwrap_or(0));
        }
        seal.put_groups(&self.feed.groups);
        f.write_str(&seal.text())
    }
}

impl FromStr for DerivedCursor {
    type Err = TokenError;

    fn from_str(text: &str) -> Result<Self, TokenError> {
        let payload = match token::open(KIND, text) {
            Err(TokenError::OtherKind) => return text.parse::<ChangeCursor>().map(Self::from),
            payload => payload?,
        };
        let mut reader = Reader(&payload);
        let origin = TokenOrigin::read(&mut reader)?;
        let definitions = u64::from_be_bytes(reader.take()?);
        let differences = (0..reader.take_number::<u16>()?).map(|_| reader.take_number::<u64>());
        let differences = differences.collect::<Result<Vec<_>, _>>()?;
        let groups = reader.take_groups()?;
        if groups.len() != differences.len() {
            return Err(TokenError::Damaged);
        }
        let accounts =
            groups.iter().zip(differences).map(|((group, at), bits)| (*group, at ^ bits));
        let derived = Some((definitions, accounts.collect()));
        Ok(Self { feed: ChangeCursor { origin, groups }, derived })
    }
}

token::as_text!(DerivedCursor);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_forms_of_a_cursor_are_parsed() {
        let origin = TokenOrigin::new(&[0xC1; 16], 300);
        let feed = ChangeCursor { origin, groups: BTreeMap::from([(0, 41), (0x2000, u64::MAX)]) };
        let plain = DerivedCursor::from(feed.clone());
        assert_eq!(plain.to_string(), feed.to_string());
        let accounts = BTreeMap::from([(0, 300), (0x2000, 0)]);
        let derived = DerivedCursor { feed, derived: Some((u64::MAX - 1, accounts)) };
        for cursor in [plain, derived] {
            assert_eq!(cursor.to_string().parse(), Ok(cursor));
        }
        assert_eq!(
            Position::default().to_string().parse::<DerivedCursor>(),
            Err(TokenError::OtherKind)
        );
    }
}
