//! The claimants that an answer names.

use std::collections::BTreeSet;

use acquaint_identity::IdentifierId;

/// The profiles that only a page connects with a customer. They may be the same person.
#[derive(Clone, Debug, Default)]
pub struct Claimants {
    /// Their ids.
    pub ids: BTreeSet<IdentifierId>,
    /// Whether a limit has left some out.
    pub has_more: bool,
}
