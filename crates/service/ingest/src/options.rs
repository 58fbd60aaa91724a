//! The options of a request with messages.

use acquaint_api::imports::ImportRun;

/// The condition for a response.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Ack {
    /// The messages are durable, and visible to every lookup.
    #[default]
    Identified,
    /// The messages are durable. The position says that identity may still process them. The
    /// request is delayed while the workspace is far ahead of identity: see
    /// `ingest.evidence_rows_max`.
    Durable,
}

/// What a request says about the call that it is an attempt of.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Attempt {
    /// A text that the sender repeats when it retries the request. Without it, statements and
    /// messages without an id count again in a retry.
    pub idempotency_key: Option<String>,
    /// The milliseconds since the first attempt. They date a write without a time of its own.
    pub retry_ms: u32,
}

impl Attempt {
    /// A request that is not repeated.
    pub const FIRST: Self = Self { idempotency_key: None, retry_ms: 0 };
}

/// Options of an ingest request.
#[derive(Clone, Debug, Default)]
pub struct IngestOptions {
    /// The condition for the response.
    pub ack: Ack,
    /// The name of the import that this request belongs to. By default the source is the key.
    pub source: Option<String>,
    /// The run whose mark the messages get, unless their key is public.
    pub import_run: Option<ImportRun>,
    /// The call of the sender that this request belongs to.
    pub attempt: Attempt,
    /// The size of the JSON that the iterator of the messages keeps in memory. It counts against
    /// the share of the workspace.
    pub text_bytes: usize,
}
