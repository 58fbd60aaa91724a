//! A list that is imported again and again, and keeps its customers in step.
//!
//! ```text
//! stored messages ─► state ─┐           ┌─► changed values
//!                           ├─► plan ───┤
//! file ────────────► rows ──┘           └─► removals, after the values are stored
//! ```
//!
//! - The state is the messages of the earlier runs, which have a `RowStamp`. So erasure, undo,
//!   retention, exports and backups treat it as they treat them.
//! - A message has no time and the id of a line. A node therefore dates its traits at the receipt,
//!   lets its grants lift no refusal, and rejects it for an erased person.
//! - A run sends the ids of the stored messages that still hold again. As duplicates they get its
//!   mark, so the undo of an earlier run leaves them.
//! - A run that stops halfway leaves a true state, and the next one sends the rest.

mod people;
mod plan;
mod removals;
mod rows;
mod state;
#[cfg(test)]
mod tests;

use std::str::FromStr;

use acquaint_api::imports::{ImportRun, SNAPSHOT_MEMBER};
use acquaint_profile::MessageId;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::mapping::Members;
use crate::messages::derive_id;

pub use self::plan::{Changes, Plan};
pub use self::removals::{Removals, Removed};
pub use self::state::State;

/// The rows of a list, and of its state.
const ROWS_MAX: usize = 1_000_000;
/// The digits at the start of a message id that stand for the snapshot.
const OWN_DIGITS: usize = 8;

/// The name of a snapshot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SnapshotName(String);

impl SnapshotName {
    const BYTES_MAX: usize = 64;

    /// The name as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// The start of the ids of its messages, by which the history of a trait shows them.
    fn id_prefix(&self) -> String {
        derive_id(&self.0)[..MessageId::LINE.len() + OWN_DIGITS].to_owned()
    }

    /// Makes a message one of a run. Its id is new in each run, and the same in each retry.
    fn stamp(&self, message: &mut Members, run: ImportRun, mark: &RowStamp) {
        let own = hash(&json!([run, mark]).to_string());
        message.insert("messageId".to_owned(), (self.id_prefix() + &own[OWN_DIGITS..]).into());
        self.mark(message, mark);
    }

    fn mark(&self, message: &mut Members, mark: &RowStamp) {
        let context = message.entry("context").or_insert_with(|| json!({}));
        if !context.is_object() {
            *context = json!({});
        }
        context[SNAPSHOT_MEMBER] = json!(mark);
        context[SNAPSHOT_MEMBER]["name"] = self.as_str().into();
    }
}

impl FromStr for SnapshotName {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
        match (1..=Self::BYTES_MAX).contains(&text.len()) && text.bytes().all(is_allowed) {
            true => Ok(Self(text.to_owned())),
            false => Err(format!(
                "invalid name of a snapshot: expected 1 to {} letters, digits, - and _",
                Self::BYTES_MAX
            )),
        }
    }
}

/// The treatment of the rows that the last run had, and the file lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Missing {
    /// Their traits are cleared, however many they are.
    Clear,
    /// They stay as they are.
    Keep,
}

impl Missing {
    /// The value of `--missing`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Clear => "clear",
            Self::Keep => "keep",
        }
    }
}

impl FromStr for Missing {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let found = [Self::Clear, Self::Keep].into_iter().find(|one| one.name() == text);
        found.ok_or_else(|| format!("unknown action `{text}`: expected clear or keep"))
    }
}

/// The members that a message has in its context, beside the name. Their form is frozen.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
struct RowStamp {
    /// The hash of the key of its row.
    row: String,
    /// The hash of all that the row says beside traits and consents. A removal has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    digest: Option<String>,
    /// The traits and consents that the row no longer has, as `traits.…` and `consent.…`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    left: Vec<String>,
    /// Whether the list no longer has the row.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    gone: bool,
    /// The hash of the name, in a row that has no identifiers but addresses.
    #[serde(skip_serializing_if = "Option::is_none")]
    person: Option<u32>,
    /// Whether the list has or had another name at these addresses.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    shared: bool,
    /// Whether it is a further message of a row: a membership, or a consent with its own time.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    further: bool,
}

const TRAIT: &str = "traits.";
const CONSENT: &str = "consent.";

/// 32 hexadecimal digits.
fn hash(text: &str) -> String {
    derive_id(text).split_off(MessageId::LINE.len())
}
