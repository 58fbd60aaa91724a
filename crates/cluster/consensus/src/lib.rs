//! Raft consensus for all groups of a node. This is the only crate that uses openraft.
//!
//! A *group* replicates a deterministic [`Machine`] over rows of the store. A proposed command is
//! appended to the log of the group, synced to disk, committed by a majority, and applied to a
//! batch of rows. The proposer receives the outcome of the machine:
//!
//! ```text
//! propose ─► openraft ─► log store ─► log writer ─► write-ahead log ◄─ one unsynced write ─┐
//!               ▲           │tail        one fsync for all groups                          │
//!               └─committed─┴─────────► state machine ─► Machine::apply ─► batch ──────────┘
//! ```
//!
//! Guarantees:
//!
//! - One writer writes the votes, appends, truncations and purges of all groups, in call order.
//!   Many of them share one fsync. An entry is written before its effects.
//! - The effects of a command, the applied position and the membership are one write. It shares the
//!   write-ahead log with the Raft logs, so a purged entry is at least as durable in the state.
//! - The first storage error stops the node ([`Consensus::failed`]). Nothing is retried.
//! - A single node has applied every committed entry when it has started. In a larger cluster,
//!   [`Group::recovered`] waits for that.
//! - With [`Threading::Inline`], all waiting goes through the given [`Runtime`], and no other
//!   thread is used. So a node can run in openraft's deterministic simulation.
//! - Any node accepts proposals and forwards them to the leader in one hop. A read barrier on any
//!   node covers everything acknowledged before it ([`Group::propose`], [`Consensus::barrier`]).
//! - Nodes communicate over the given [`Transport`](acquaint_transport::Transport). A node without
//!   a transport is a cluster of its own.
//! - Under a layout ([`Goal`]), a node has a handle to every group, and the state of some.
//!
//! Operations return boxed futures from functions that are not inlined. The compiler would copy the
//! body of an `async fn` into each crate that awaits it.
//!
//! Modules: `group` has the operations of a group, `log` the Raft logs on disk, `state` the
//! replicated state and its snapshots, `rpc` the messages between nodes, and `links` which nodes
//! reach each other.

mod consensus;
mod counters;
mod error;
mod failure;
mod group;
mod links;
mod log;
mod machine;
mod options;
mod placement;
mod rpc;
pub mod runtime;
mod state;
mod type_config;

pub use acquaint_transport::NodeId;

pub use crate::consensus::Consensus;
pub use crate::counters::{Count, Counters};
pub use crate::error::Error;
pub use crate::group::comparison::Comparison;
pub use crate::group::log_hold::LogHold;
pub use crate::group::membership::{Change, Members};
pub use crate::group::read_barrier::ReadPoint;
pub use crate::group::reconfigure::transfer_target;
pub use crate::group::status::{Description, Follower, Role, Status};
pub use crate::group::{Applied, Group};
pub use crate::links::Connectivity;
pub use crate::machine::{At, Machine};
pub use crate::options::{Options, Threading};
pub use crate::placement::{Goal, Service, Topic};
pub use crate::runtime::{Runtime, TokioRuntime};
