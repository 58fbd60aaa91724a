//! The accounts on which a cached answer depends.

use acquaint_identity::IdentifierId;
use acquaint_profile::Timestamp;
use acquaint_replica::Stamp;

/// The inputs of an answer that are not the rows of its customer.
#[derive(Default)]
pub struct Dependencies {
    /// The versions of its accounts.
    pub stamps: Vec<Stamp>,
    /// The other members in it.
    pub members: Vec<IdentifierId>,
    /// The time at which one of them changes without a write.
    pub valid_until: Option<Timestamp>,
}
