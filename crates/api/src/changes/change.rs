//! A change of customers.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::ChangeCursor;
use crate::Position;

/// A page of changes.
///
/// Changes of one customer are in the order in which they happened. Several updates of a profile
/// can be one change.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ChangesBody {
    /// The changes.
    pub changes: Vec<ChangeBody>,
    /// The cursor of the next page.
    #[schema(value_type = String)]
    pub cursor: ChangeCursor,
    /// The position of the page. Reads with it as `after` include the changes, on every node.
    #[schema(value_type = String)]
    pub position: Position,
    /// Whether the reader is not up to date yet. Such a page can be empty.
    pub more: bool,
}

/// A change of one customer, or of several who have exchanged identifiers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ChangeBody {
    /// The kind of the change.
    pub kind: ChangeKind,
    /// The previous profile ids.
    pub old: Vec<String>,
    /// The new profile ids. An id in both lists has not changed.
    pub new: Vec<String>,
    /// The sections that differ in an updated profile; with `derived` also `segments`, `computed`
    /// and `accounts`. If there are none, any can differ.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sections: Vec<String>,
    /// The cause. It is missing for a consequence of another change, and for a new privacy policy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<ChangeCause>,
    /// The id of the fact that an operator stated or undid.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fact: Option<String>,
    /// The ids of some messages that changed the identity, if they are still stored.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sample_message_ids: Vec<String>,
}

impl ChangeBody {
    /// A change between two sorted lists of profile ids.
    pub fn new(old: Vec<String>, new: Vec<String>, cause: Option<ChangeCause>) -> Self {
        Self {
            kind: ChangeKind::of(&old, &new),
            old,
            new,
            sections: Vec::new(),
            cause,
            fact: None,
            sample_message_ids: Vec::new(),
        }
    }

    /// A change of every profile.
    pub fn everything(cause: ChangeCause) -> Self {
        Self { kind: ChangeKind::Everything, ..Self::new(Vec::new(), Vec::new(), Some(cause)) }
    }
}

/// The kind of a change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ChangeKind {
    /// A new profile.
    Created,
    /// The profile has other content under the same id.
    Updated,
    /// The profile has a new id.
    Renamed,
    /// Several profiles have become fewer.
    Merged,
    /// One or several profiles have become more.
    Split,
    /// The same number of profiles have exchanged identifiers.
    Regrouped,
    /// The profile no longer exists.
    Gone,
    /// Every profile may have changed. Read all of them again.
    Everything,
}

impl ChangeKind {
    /// Returns the kind of a change between two sorted lists of ids.
    pub fn of(old: &[String], new: &[String]) -> Self {
        match (old.len(), new.len()) {
            (0, _) => Self::Created,
            (_, 0) => Self::Gone,
            (before, after) if before > after => Self::Merged,
            (before, after) if before < after => Self::Split,
            _ if old == new && old.len() == 1 => Self::Updated,
            (1, _) => Self::Renamed,
            _ => Self::Regrouped,
        }
    }

    /// The text of the kind.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Created => "created",
            Self::Updated => "updated",
            Self::Renamed => "renamed",
            Self::Merged => "merged",
            Self::Split => "split",
            Self::Regrouped => "regrouped",
            Self::Gone => "gone",
            Self::Everything => "everything",
        }
    }
}

/// The cause of a change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ChangeCause {
    /// New messages.
    Message,
    /// Evidence from messages was revoked.
    Retraction,
    /// An operator stated a fact.
    Fact,
    /// An operator undid a fact.
    Undo,
    /// Background work after an earlier change.
    Step,
    /// A switch to other identity rules.
    Rules,
    /// The orders of other sources count.
    OrderSources,
    /// One command changed more profiles than a change can list.
    TooMany,
    /// The changes were deleted before a webhook received them.
    Missed,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_kind_follows_from_the_ids() {
        let check = |old: &[&str], new: &[&str], kind: ChangeKind| {
            let texts = |ids: &[&str]| ids.iter().map(ToString::to_string).collect::<Vec<_>>();
            assert_eq!(ChangeKind::of(&texts(old), &texts(new)), kind, "{old:?} {new:?}");
        };
        check(&[], &["a"], ChangeKind::Created);
        check(&["a"], &["a"], ChangeKind::Updated);
        check(&["a"], &["b"], ChangeKind::Renamed);
        check(&["a", "b"], &["a"], ChangeKind::Merged);
        check(&["a"], &["a", "b"], ChangeKind::Split);
        check(&["a", "b"], &["a", "b"], ChangeKind::Regrouped);
        check(&["a"], &[], ChangeKind::Gone);
    }
}
