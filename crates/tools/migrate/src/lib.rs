//! Converts the data of earlier releases. No other crate knows their formats.
//!
//! ```text
//! old directories, or an old backup ─► primary data and log entries ─► living state machines
//!                                   ─► one store with all groups ─► the store of each member
//! ```
//!
//! - Only primary data is read: the registry, identity rules, facts, interactions and tombstones.
//!   The living code computes everything else, so its form can change without a change here.
//! - The old files are opened read-only, and stay until the new store is whole.

mod amend;
mod backup;
mod build;
mod directories;
mod error;
mod export;
mod old;
mod progress;
mod settle;
mod whole;

pub use backup::{old_erasures, restore};
pub use directories::{Converted, check_converted, convert, convert_at_start};
pub use error::Error;
pub use export::OldExport;
pub use settle::Report;
