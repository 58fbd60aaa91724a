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

pub(crate) use changes::{AccountChanges, Seen};
pub(crate) use traits::Recency;
