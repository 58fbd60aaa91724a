//! The questions to a node that holds a group, and its replies. New variants go at the end.

use acquaint_error::Error;
use acquaint_feed::{FeedCopy, Gap};
use acquaint_storage::codec::{self, Stored};
use acquaint_storage::row::FeedPosition;
use acquaint_storage::{RowAnswer, RowQuestion};
use bytes::Bytes;
use serde::{Deserialize, Serialize};

#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Question {
    /// Reads through a view, which the first read takes. The sender numbers its views.
    Rows { view: u64, is_first: bool, rows: RowQuestion },
    /// Names the views below a number that are still in use. The others end.
    Keep { views: Vec<u64>, below: u64 },
    /// Asks for the feed after an index. With `waits`, the host first waits for a later entry.
    Feed { after: u64, waits: bool },
    /// Asks for the last row of the outbox, of all or up to an index.
    LastEvidence { until: Option<u64> },
    /// Asks for the size of the group.
    Bytes,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Reply {
    Rows(RowAnswer),
    Kept,
    Feed { copy: FeedCopy, waiting_rows: u64 },
    LastEvidence(Option<FeedPosition>, Vec<Gap>),
    Bytes(u64),
}

impl Stored for Question {
    const NAME: &'static str = "Question";
    const VERSION: u8 = 1;
}

impl Stored for Reply {
    const NAME: &'static str = "Reply";
    const VERSION: u8 = 1;
}

impl Question {
    pub(super) fn encode(&self) -> Bytes {
        codec::encode(self).into()
    }
}

pub(super) fn unexpected() -> Error {
    Error::Inconsistent("the reply of another node does not fit the question".to_owned())
}
