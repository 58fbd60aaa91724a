//! The runs of imports, their undo, and the state of repeated lists.

use std::collections::BTreeMap;
use std::fmt;
use std::hash::{BuildHasher, RandomState};
use std::str::FromStr;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::{IntoParams, ToSchema};

use crate::token::{self, Reader, TokenError};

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

    /// The id that interactions store as this number.
    pub fn of_number(number: i64) -> Self {
        Self(number)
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
    /// The messages of the run that stay, because another run has stated them too.
    pub shared: u64,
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

/// The selection of a part of a pass through the imported messages.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ImportsQuery {
    /// The `next` of the previous page.
    pub page: Option<String>,
}

impl ImportsQuery {
    /// The request for the page with this token, or for the first one.
    pub fn at(page: Option<String>) -> Self {
        Self { page }
    }
}

/// The runs in a part of the workspace.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[non_exhaustive]
pub struct ImportRunsBody {
    /// The runs, latest first. A run can be on several pages, whose counts add up.
    pub runs: Vec<ImportRunBody>,
    /// The `page` of the next request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

impl ImportRunsBody {
    /// Adds the next page.
    pub fn add(&mut self, page: Self) {
        let mut runs: BTreeMap<String, ImportRunBody> = BTreeMap::new();
        for run in self.runs.drain(..).chain(page.runs) {
            match runs.get_mut(&run.run) {
                Some(known) => known.add(run),
                None => drop(runs.insert(run.run.clone(), run)),
            }
        }
        (self.runs, self.next) = (runs.into_values().collect(), page.next);
        self.runs.sort_by(|one, other| other.began.cmp(&one.began));
    }
}

/// The stored messages of a run. A run without any is not listed.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[non_exhaustive]
pub struct ImportRunBody {
    /// The id, with which it is undone.
    pub run: String,
    /// The receipt of its first message, RFC 3339.
    pub began: String,
    /// The name of the token or key that has sent it.
    pub source: String,
    /// The name of the snapshot that it has brought into step.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub snapshot: Option<String>,
    /// The number of its messages.
    pub messages: u64,
    /// Those numbers for up to eight events or types of messages.
    pub events: BTreeMap<String, u64>,
}

impl ImportRunBody {
    const EVENTS_MAX: usize = 8;

    /// Adds further messages of the same run.
    pub fn add(&mut self, more: Self) {
        self.messages += more.messages;
        // The times have one form, so their texts have their order.
        if more.began < self.began {
            (self.began, self.source) = (more.began, more.source);
        }
        self.snapshot = self.snapshot.take().or(more.snapshot);
        for (event, count) in more.events {
            *self.events.entry(event).or_default() += count;
        }
        // The first names stay, so that each kept number is complete.
        while self.events.len() > Self::EVENTS_MAX {
            self.events.pop_last();
        }
    }
}

/// The member of `context` by which a message belongs to a snapshot. Its `name` is that of the
/// snapshot, and its other members are the sender's.
pub const SNAPSHOT_MEMBER: &str = "importSnapshot";

/// The member of `context` with a hash of the name of a contact's file. Only a correction keeps it.
pub const TABLE_MEMBER: &str = "importTable";

/// The member of `context` with a [`RowState`].
pub const STATE_MEMBER: &str = "importState";

/// The mark of the message that has the present state of a row's ticket, subscription or order. In
/// a run, a node adds a correction if an earlier export of the table has left another state.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowState {
    /// The aspects that the message decides.
    pub of: Vec<Aspect>,
    /// The time of the row's last change, RFC 3339.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub updated: Option<String>,
}

impl RowState {
    /// The `status` of a ticket that waits for its customer.
    pub const WAITING: &str = "waiting_on_customer";
}

/// A part of the state of a row.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Aspect {
    /// Whether a ticket is open.
    Ticket,
    /// The side for which an open ticket waits.
    Wait,
    /// Whether a subscription runs.
    Subscription,
    /// Whether an order counts.
    Status,
    /// The amount of an order.
    Total,
    /// The same as the sum of its items. It is compared only with other such sums.
    Items,
    /// The sum of its refunds.
    Refunds,
}

/// A page of the messages of a snapshot.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[non_exhaustive]
pub struct SnapshotBody {
    /// The messages, in no order. A page before the last one can be empty.
    pub messages: Vec<SnapshotMessageBody>,
    /// The `page` of the next request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// The statements of a message of a snapshot.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[non_exhaustive]
pub struct SnapshotMessageBody {
    /// The id of the message.
    pub id: String,
    /// The time, RFC 3339.
    pub time: String,
    /// The identifiers as `namespace:value`, the strongest first.
    pub keys: Vec<String>,
    /// The `traits` of the message.
    pub traits: BTreeMap<String, Value>,
    /// The decisions in its `context.consent`, by purpose.
    pub consents: BTreeMap<String, bool>,
    /// Its `context.importSnapshot`.
    pub mark: Value,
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
