//! The audit log: who read or changed what, and why.
//!
//! ```text
//! read    ─► a cause? ─► answer ─► record ─► buffer ─┬─► one command for many ─► registry
//!                 └ no: one comparison               └─ fail_closed: the answer waits for it
//! change  ─► record without an outcome ─► durable ─► change ─► the same record with its outcome
//! ```
//!
//! - Every change is recorded before it begins. If the node stops in between, the outcome in its
//!   record stays unknown.
//! - Exports, lists, reads with a reason and those of people and agents are recorded. The other
//!   reads are sampled by workspace. A workspace that fails closed records all of them, and gives
//!   no answer whose record is not durable.
//! - A record that is dropped is counted in another, so the log knows its gaps.
//! - A read needs an [`Action`](acquaint_access::Action) to get a view of a workspace, so no
//!   new use case is missing here.
//! - A record has no data of customers, only hashes.

mod audit;
mod buffer;
mod error;
mod metrics;
mod recording;
mod signer;
mod sums;
mod writer;

pub use audit::Audit;
pub use signer::{Signer, Unverified, verify};
pub use writer::{AuditPruner, AuditWriter};
