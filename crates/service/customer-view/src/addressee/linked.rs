//! The result of examining the link of a key.

use acquaint_api::profiles::KeyLink;
use acquaint_profile::rollup::Consents;

use super::claimants::Claimants;

/// The link of a key in one read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Linked {
    /// The link between the key and its customer.
    pub link: KeyLink,
    /// Whether the view differs from the whole profile.
    pub is_narrowed: bool,
}

/// The state of a read about a part of a profile.
pub(crate) struct Narrowed {
    /// The number of its members. In a batch, a whole profile can have the same root.
    pub(super) members: usize,
    pub(super) is_own_only: bool,
    /// Whether the feed names its id.
    pub(super) is_in_feed: bool,
    pub(super) claims: Claimants,
    /// The consents of the whole profile.
    pub(super) consents: Consents,
    /// The opt-outs among them that are in force.
    pub(super) opt_outs: Consents,
    /// The decisions of a browser alone that are stored with the customer.
    pub(super) of_browser: Consents,
    pub(super) shows_opt_outs: bool,
    /// Whether no grant counts, because an opt-out could be missing.
    pub(super) voids_all_grants: bool,
}
