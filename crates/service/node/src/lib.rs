//! A node without its network interfaces: the assembly of its parts, its start and its
//! administration.
//!
//! | member of [`Node`] | content |
//! |---|---|
//! | `local` | the replicated state, the configuration in force and the audit log |
//! | `ingest` | the write path |
//! | `query` | the reads |
//! | `derived` | the search index and the webhooks |
//! | `backup` | the continuous backup |
//! | `lifecycle` | erasure and retention |
//!
//! - No part knows the node. Each holds the parts that it uses.
//! - [`Node::open`] starts a node. [`Node::failed`] returns when it can no longer serve.
//! - Everything nondeterministic (clock, configuration, random numbers) is determined before a
//!   command is proposed. The state machines read only their rows.
//! - Use cases take a [`Caller`], and never access another workspace. They fail with an [`Error`]
//!   that has a stable code.
//! - Every queue, body, page and wait has a limit. A request beyond a limit fails with an error
//!   that names it.

mod admin;
mod authentication;
mod batch_lookup;
mod derived_calls;
mod health;
mod node;
mod open_files;
mod scrape;
mod service;
mod startup;
mod worker;

pub use acquaint_access::{Action, Caller, Error as AccessError, Operation};
pub use acquaint_config as config;
pub use acquaint_config::Config;
pub use acquaint_consensus::NodeId;
pub use acquaint_error::Error;
pub use acquaint_ingest::{Ack, IngestOptions};
pub use acquaint_oauth::Error as OAuthError;
pub use acquaint_profile::{Timestamp, WorkspaceId};
pub use acquaint_query::{AuditFilters, LookupOptions, StoryPart, TimelineOptions, profile_api};
pub use acquaint_replica::{Freshness, Metrics, ReadGuarantee, Replica, newest_matching};
pub use admin::admission::AdmittedNode;
pub use node::Node;
pub use open_files::OpenFiles;
pub use service::NodeService;
pub use startup::bootstrap::UnjoinedNode;
pub use startup::error::StartupError;

#[cfg(test)]
mod tests;
