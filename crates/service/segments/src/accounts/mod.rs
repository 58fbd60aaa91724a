//! Derives the accounts from the evaluated customers.
//!
//! ```text
//! customer ─► affiliation ─► its difference to the stored one ─► members, totals, traits
//!     ▲                                                                             │
//!     └─── all members, in pages ◄─ update ◄─ a value that a condition reads ◄──────┘
//! ```
//!
//! - The work for a changed member does not depend on the size of its account.
//! - The rows are a part of the write of their step.

mod changes;
mod traits;
mod updates;
mod waits;

use acquaint_profile::Timestamp;
use serde::{Deserialize, Serialize};

pub(crate) use changes::AccountChanges;
pub(crate) use traits::Recency;

/// The state of the accounts of a workspace.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct AccountProgress {
    pub(crate) accounts: u64,
    /// The number of customers with an affiliation.
    pub(crate) customers: u64,
    /// The number of changed accounts whose members wait for their evaluation.
    pub(crate) updates: u64,
    /// The time since which there is such an account.
    pub(crate) updating_since: Option<Timestamp>,
    /// The account that has the next turn.
    next_update: Vec<u8>,
}
