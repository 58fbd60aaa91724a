//! The changes of profile ids, in the form of release 25b63bb. [`crate::changes`] has all changes.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::changes::{ChangeCause, ChangeKind};
use crate::token::{self, FIRST_VERSION, Reader, Seal, TokenError};

const KIND: u8 = b'c';

/// A page of changes of profile ids, oldest first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ProfileChangesBody {
    /// The changes.
    pub changes: Vec<ProfileChangeBody>,
    /// The cursor for the next page.
    #[schema(value_type = String)]
    pub cursor: ProfileChangeCursor,
    /// Whether there are further changes. An empty page need not be the last one.
    pub more: bool,
}

/// A change of the identifiers of profiles.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ProfileChangeBody {
    /// The kind of change.
    pub kind: ChangeKind,
    /// The profile ids before it.
    pub old: Vec<String>,
    /// The profile ids after it.
    pub new: Vec<String>,
    /// The cause.
    pub cause: ChangeCause,
    /// The id of the operator fact that was stated or undone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fact: Option<String>,
    /// Some of the messages that caused it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sample_message_ids: Vec<String>,
}

/// The end of a page. Its text keeps the first version of tokens, which old clients parse.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ProfileChangeCursor {
    /// The last log entry that was read completely, with a mark of its cluster.
    pub index: u64,
    /// The number of changes that were read after it.
    pub seq: u32,
}

impl fmt::Display for ProfileChangeCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut seal = Seal::of_version(FIRST_VERSION, KIND, 12);
        seal.put(&self.index.to_be_bytes());
        seal.put(&self.seq.to_be_bytes());
        f.write_str(&seal.text())
    }
}

impl FromStr for ProfileChangeCursor {
    type Err = TokenError;

    fn from_str(text: &str) -> Result<Self, TokenError> {
        let payload = token::open_version(FIRST_VERSION, KIND, text)?;
        let mut reader = Reader(&payload);
        let (index, seq) = (u64::from_be_bytes(reader.take()?), u32::from_be_bytes(reader.take()?));
        reader.finish().map(|()| Self { index, seq })
    }
}

token::as_text!(ProfileChangeCursor);
