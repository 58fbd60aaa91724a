//! A node without its network interfaces: configuration, startup, background work and use cases.
//!
//! ```text
//! ingest ─► anchors groups ─► outbox ─► evidence delivery ─► identity group
//!                │ rollups                                       │ members
//!                └───────────────────► read ◄────────────────────┘
//! ```
//!
//! | module | content |
//! |---|---|
//! | `startup` | the identity of the node, and its configuration in the registry |
//! | `replica` | the replicated state: store, groups, workspaces, serving rules, proposals |
//! | `machine` | the state machines of the groups |
//! | `worker` | background work: delivery of evidence, identity steps, the local feed, membership, … |
//! | `search` | the search for customers, and its index |
//! | `ingest`, `read`, `admin` | the use cases |
//! | `conversations` | the customers whose cached responses are refreshed after a message |
//! | `audit` | who used them, and why |
//! | `privacy` | what a caller may see: purposes, consents and masks |
//!
//! - [`Node::open`] starts a node. [`Node::failed`] returns when it can no longer serve.
//! - Everything nondeterministic (clock, configuration, random numbers) is determined before a
//!   command is proposed. The state machines in `machine` read only their rows.
//! - Use cases take a [`Caller`], and never access another workspace. They fail with an [`Error`]
//!   that has a stable code.
//! - Every queue, body, page and wait has a limit. A request beyond a limit fails with an error
//!   that names it.

mod admin;
mod audit;
mod authentication;
mod caller;
mod clock;
pub mod config;
mod conversations;
mod error;
mod fair_queue;
mod health;
mod ingest;
mod machine;
mod metrics;
mod node;
mod open_files;
mod priority;
mod privacy;
mod read;
mod replica;
mod search;
mod service;
mod startup;
mod test_delays;
mod version;
mod worker;

pub use acquaint_consensus::NodeId;
pub use acquaint_profile::{Timestamp, WorkspaceId};
pub use admin::admission::AdmittedNode;
pub use audit::{Action, Operation};
pub use caller::Caller;
pub use config::Config;
pub use error::Error;
pub use ingest::{Ack, IngestOptions};
pub use metrics::Metrics;
pub use node::Node;
pub use open_files::OpenFiles;
pub use read::{AuditFilters, Freshness, LookupOptions, ReadGuarantee, TimelineOptions};
pub use replica::Replica;
pub use replica::matching::newest_matching;
pub use service::NodeService;
pub use startup::bootstrap::UnjoinedNode;

#[cfg(test)]
mod tests;
