//! The claimants that an answer names.

use std::collections::BTreeSet;

use acquaint_identity::IdentifierId;

/// The profiles that may be the same person as the profile of an address.
#[derive(Debug, Default)]
pub struct Claimants {
    /// Their ids.
    pub ids: BTreeSet<IdentifierId>,
    /// Whether a limit has left some out.
    pub has_more: bool,
}
