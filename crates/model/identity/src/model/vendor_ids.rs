//! The rules of vendor ids: the ids that other systems give their customers.
//!
//! - Their rank follows the last namespace of the rules. No rules file and no stored epoch has
//!   them, so every workspace has the same. A change of them needs a new [`ALGORITHM`].
//! - A vendor id follows the customer it was seen with, as an asset does. As a person of its own it
//!   would make a phone number shared as soon as a second system knew the customer.
//! - Unlike an asset, it joins the people who were seen with it, unless they contradict each other.
//! - It describes nobody: the ids of many systems make no address a placeholder or a hub.
//!
//! [`ALGORITHM`]: crate::ALGORITHM

use std::collections::BTreeSet;
use std::sync::LazyLock;

use crate::model::{NamespaceRule, Rank, Rules, Sharing};

/// The layer under which two people's common vendor ids are counted, before phones and cards.
pub(crate) const VENDOR_PAIR_LAYER: u8 = 0;

/// The tier of a link with a vendor id: after the standard tier of two phones or cards.
pub(super) const TIER: u8 = 7;

/// The logins, addresses, numbers or cards of one vendor id. More are those of a till's customer.
const CONTACTS_MAX: u32 = 5;

/// The cap of other pairs with a vendor id. Some systems number a guest anew at every visit.
const OTHERS_MAX: u32 = 200;

pub(super) static RULE: LazyLock<NamespaceRule> = LazyLock::new(|| NamespaceRule {
    name: "vendor_id".to_owned(),
    exclusive: false,
    layer: 1,
    sharing: Sharing::ByName,
    describes: false,
    per_profile_max: u32::MAX,
    neighbours_max: Vec::new(),
    tiers: Vec::new(),
    blocked: BTreeSet::new(),
    blocked_patterns: Vec::new(),
    shared_patterns: Vec::new(),
});

impl Rules {
    /// Whether the rank is that of vendor ids.
    #[must_use]
    pub fn is_vendor_id(&self, rank: Rank) -> bool {
        usize::from(rank.0) >= self.namespaces.len()
    }

    /// The cap of neighbours of the rank `to`, if they or the vertex itself are vendor ids.
    pub(super) fn vendor_cap(&self, to: Rank) -> u32 {
        if self.namespace(to).describes { CONTACTS_MAX } else { OTHERS_MAX }
    }

    /// The layer under which an asset counts for the pairs of people who were seen with it.
    pub(crate) fn pair_layer(&self, asset: Rank) -> u8 {
        if self.is_vendor_id(asset) { VENDOR_PAIR_LAYER } else { self.namespace(asset).layer }
    }
}
