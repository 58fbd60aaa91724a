//! The write path, from messages to verdicts.
//!
//! ```text
//! messages ─► normalize ─► entries by group ─► combined with others, proposed ─► outcomes
//!                └► rejected, no-op                     identity watermark ─┘─► verdicts, position
//! ```
//!
//! - The response has one verdict for each message, in their order. If the fate of any message is
//!   unknown in time, the whole request fails with `Unavailable`, and can be repeated safely.
//! - A response means that every entry is durable on a majority. By default it also means that the
//!   identity group has applied the evidence of the request. A duplicate waits as the original
//!   does.
//! - Writes are rejected before the proposal if the disk is nearly full, if the key exceeds one of
//!   its rates, or if the workspace exceeds a quota or its share of the node.
//! - Messages come from an iterator, which can parse them. Limits that need only their number are
//!   checked before the first one is taken.
//! - A large request is normalized in steps, and other tasks run between them.

mod accepted;
mod admission;
mod aliases;
mod annotations;
mod batcher;
mod corrections;
mod error;
pub mod expiry;
mod firsts;
mod ingest;
mod metrics;
mod normalize;
mod options;
mod returns;
mod statements;
mod stored_twins;
mod things;

pub use accepted::accepted_message;
pub use annotations::Occasion;
pub use batcher::gather::ingest;
pub use ingest::{Ingest, Messages, PreferenceLookup, stored_source};
pub use normalize::contribution::of as contribution_of;
pub use options::{Ack, Attempt, IngestOptions};
pub use statements::{CopyCursor, StoredOptOut, lasting_copies};
