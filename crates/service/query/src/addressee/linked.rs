//! The result of examining the link of a key.

use std::collections::BTreeSet;

use acquaint_api::profiles::KeyLink;

/// The link of a key in one read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Linked {
    pub(crate) link: KeyLink,
    /// Whether the view has only the messages under the key itself.
    pub(crate) is_own_only: bool,
}

/// The grants in a key's own messages that do not count. A refusal can be stored under the login,
/// which such a view lacks.
pub(crate) enum VoidGrants {
    /// Those of the purposes that the claimed customer has refused.
    Of(BTreeSet<String>),
    All,
}
