//! A node without its network interfaces: the assembly of its parts, its start and its
//! administration.
//!
//! | member of [`Node`] | content |
//! |---|---|
//! | `local` | the replicated state, and the configuration in force |
//! | `audit`, `usage` | the audit log; quotas, and the counts of sources |
//! | `ingest` | the write path |
//! | `query` | the reads |
//! | `search`, `duplicates`, `segments`, `webhooks`, `annotations` | readers of the local feed |
//! | `backup` | the continuous backup |
//! | `lifecycle` | erasure and retention |
//!
//! - No part knows the node. Each holds the parts that it uses.
//! - [`Node::open`] starts a node. [`Node::failed`] returns when it can no longer serve.
//! - Everything nondeterministic (clock, configuration, random numbers) is determined before a
//!   command is proposed. The state machines read only their rows.
//! - Use cases are methods of an [`Authorized`] caller, and never access another workspace. They
//!   fail with an [`Error`] that has a stable code.
//! - Every queue, body, page and wait has a limit. A request beyond a limit fails with an error
//!   that names it.

mod admin;
mod authentication;
mod connectors;
mod customer_tokens;
mod health;
mod node;
mod open_files;
mod reach;
mod scrape;
mod startup;
mod use_cases;
mod worker;

pub use acquaint_access::{Caller, Error as AccessError};
pub use acquaint_annotation as annotation;
pub use acquaint_audit::verify;
pub use acquaint_config as config;
pub use acquaint_config::Config;
pub use acquaint_connector as connector;
pub use acquaint_consensus::NodeId;
pub use acquaint_customer_view::TimelineOptions;
pub use acquaint_error::Error;
pub use acquaint_ingest::{Ack, Attempt, IngestOptions};
pub use acquaint_oauth::Error as OAuthError;
pub use acquaint_profile::{Timestamp, WorkspaceId};
pub use acquaint_query::{
    AuditFilters, LookupOptions, RecallOptions, StoryPart, parsed, profile_api,
};
pub use acquaint_replica::{Freshness, Metrics, ReadGuarantee, Replica, newest_matching};
pub use admin::admission::{AdmittedNode, checked as checked_admission};
pub use connectors::Connector;
pub use node::Node;
pub use open_files::OpenFiles;
pub use startup::bootstrap::UnjoinedNode;
pub use startup::error::StartupError;
pub use startup::follow_file::configured_keys;
pub use use_cases::{
    Authorized, Chunks, ClusterAccess, ConnectorAccess, Delivered, DeliveryError, NOT_READY,
    NodeService, Reached, Read, scopes,
};
