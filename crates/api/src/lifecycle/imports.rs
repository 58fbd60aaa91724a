//! The runs of imports, and their undo.

use std::fmt;
use std::hash::{BuildHasher, RandomState};
use std::str::FromStr;

use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::token::{self, Reader, TokenError};
use crate::tracking::Report;

/// The hexadecimal digits in the id of a run.
const RUN_DIGITS: usize = 12;
const PAGE_KIND: u8 = b'i';

/// The id of one run of an import: 12 hexadecimal digits, which the sender chooses.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(into = "String")]
pub struct ImportRun(i64);

/// A text that is no [`ImportRun`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("invalid run of an import: expected {RUN_DIGITS} hexadecimal digits")]
pub struct ImportRunError;

impl ImportRun {
    /// A new id.
    pub fn random() -> Self {
        // The operating system seeds the keys of this hash.
        let bits = RandomState::new().hash_one(());
        Self((bits % (1 << (4 * RUN_DIGITS))).cast_signed())
    }

    /// The id as interactions store it.
    pub fn number(self) -> i64 {
        self.0
    }
}

impl fmt::Display for ImportRun {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:0RUN_DIGITS$x}", self.0)
    }
}

impl From<ImportRun> for String {
    fn from(run: ImportRun) -> Self {
        run.to_string()
    }
}

impl FromStr for ImportRun {
    type Err = ImportRunError;

    fn from_str(text: &str) -> Result<Self, ImportRunError> {
        if text.len() != RUN_DIGITS || !text.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            return Err(ImportRunError);
        }
        i64::from_str_radix(text, 16).map(Self).map_err(|_| ImportRunError)
    }
}

/// The response to a batch of a run.
#[derive(Debug, Clone, Deserialize)]
pub struct ImportReport {
    /// The verdicts.
    #[serde(flatten)]
    pub report: Report,
    /// Whether the accepted messages have the mark of the run. Those of a public key have none, and
    /// neither have those that arrive before every node is upgraded.
    #[serde(default)]
    pub marked: bool,
}

/// One step of an undo.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ImportUndoRequest {
    /// Whether the step only counts.
    #[serde(default)]
    pub dry_run: bool,
    /// The `next` of the previous step.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub page: Option<String>,
}

/// The effect of one step of an undo.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ImportUndoBody {
    /// The messages that this step has deleted, or would delete.
    pub messages: u64,
    /// Those of them with a refusal, which stays.
    pub refusing: u64,
    /// The `page` of the next step. The undo is complete without one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// The selection of a page of kept refusals.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct KeptRefusalsQuery {
    /// The `next` of the previous page.
    pub page: Option<String>,
}

/// A page of the refusals that remain of an undone run.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct KeptRefusalsBody {
    /// The refusals. A page before the last one can be empty.
    pub refusals: Vec<KeptRefusalBody>,
    /// The `page` of the next request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// A refusal of one purpose under one identifier.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct KeptRefusalBody {
    /// The identifier as `namespace:value`. It needs `profiles:read`, and a token without purposes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// The refused purpose.
    pub purpose: String,
    /// The time of the refusal.
    pub time: String,
}

/// The last interaction that a search for a run has read. Clients see an opaque text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ImportPage {
    /// The [digest](crate::PageToken::digest) of the run and of the kind of request.
    pub query: u32,
    /// The anchor.
    pub anchor: [u8; 16],
    /// The time, in milliseconds since 1970.
    pub time: i64,
    /// The row id.
    pub row: [u8; 16],
}

impl fmt::Display for ImportPage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let parts: [&[u8]; 4] =
            [&self.query.to_be_bytes(), &self.anchor, &self.time.to_be_bytes(), &self.row];
        f.write_str(&token::seal(PAGE_KIND, &parts.concat()))
    }
}

impl FromStr for ImportPage {
    type Err = TokenError;

    fn from_str(text: &str) -> Result<Self, TokenError> {
        let payload = token::open(PAGE_KIND, text)?;
        let mut reader = Reader(&payload);
        let query = u32::from_be_bytes(reader.take()?);
        let anchor = reader.take()?;
        let time = i64::from_be_bytes(reader.take()?);
        let row = reader.take()?;
        reader.finish()?;
        Ok(Self { query, anchor, time, row })
    }
}
