//! The use of a node by workspaces and their sources: quotas, and the counts of messages.
//!
//! - A request beyond a quota is refused before it is read or proposed.
//! - Rates and counts are in memory. Only the counts are written to the registry, every few
//!   seconds.

mod error;
mod limiter;
mod metrics;
mod quotas;
pub mod source_counts;
mod source_writer;
mod usage;

pub use limiter::Limiter;
pub use quotas::stored_bytes;
pub use source_counts::SOURCES_MAX;
pub use source_writer::SourceWriter;
pub use usage::Usage;
