//! The replicated state of a node: its store, its groups with their state machines, and the workers
//! between them.
//!
//! ```text
//! store ─► registry    workspaces, keys, members ─► copies in memory
//!       ─► anchors-k   interactions ─► outbox ─► evidence delivery, on the leader ─┐
//!       ─► identity-j  graph, identity steps on the leader ◄───────────────────────┘
//! ```
//!
//! - It depends only on its runtime, so a simulation drives the same state machines and workers.
//! - Each group also writes a local feed of what changed. Everything that a node derives from its
//!   state follows it.
//! - Every replica runs the workers, and those of a group work only on its leader. A new leader
//!   continues from the stored rows.

mod any_value;
mod clock;
mod erasures;
mod fair_queue;
mod local;
mod machine;
pub mod matching;
mod metrics;
pub mod proposals;
mod refolds;
mod remote;
mod replica;
mod resolve;
pub mod rollups;
mod serving_rules;
pub mod test_delays;
pub mod version;
mod worker;
mod workspaces;

pub use any_value::AnyValue;
pub use clock::Clock;
pub use clock::watcher::ClockWatcher;
pub use erasures::{ErasurePlace, Erasures, WorkspaceErasures};
pub use fair_queue::FairQueue;
pub use local::derived::{DerivedRows, Stamp};
pub use local::disk::{low, stalled_disk};
pub use local::freshness::{Freshness, ReadGuarantee};
pub use local::{LocalReplica, STOPPING};
pub use machine::anchors::AnchorsMachine;
pub use machine::audit::extent as audit_extent;
pub use machine::configured_keys::changed_secrets;
pub use machine::detached::detached_machine;
pub use machine::layout::{layout, layout_plan, site};
pub use machine::lifecycle::scrubs;
pub use machine::members;
pub use machine::peer_proof::proof_of;
pub use machine::registry::{RegistryMachine, SLOT_MAP};
pub use machine::segments::last_transitions;
pub use machine::webhooks::delivery_of;
pub use matching::{VertexIds, newest_matching};
pub use metrics::{Metrics, registered, signed};
pub use replica::Replica;
pub use resolve::evidence_delivery::{EvidenceDelivery, Parts};
pub use resolve::identity_steps;
pub use resolve::visibility::LastEvidence;
pub use serving_rules::{Epochs, FIRST_EPOCH, ServingRules, ServingState, rules_row};
pub use worker::feed_trimmer::FeedTrimmer;
pub use worker::refolder::Refolder;
pub use worker::running::RunningWorker;
pub use worker::{Progress, Worker};
pub use workspaces::{WORKSPACES_MAX, Workspaces};
