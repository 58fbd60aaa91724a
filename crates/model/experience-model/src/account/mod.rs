//! Accounts: the part that one customer has in them, and their values in conditions.
//!
//! Only the messages of servers count. A proven login does not, because it says nothing about the
//! account that its message names.

mod claims;
mod conditions;
mod owners;
mod ties;
mod totals;

use std::collections::BTreeMap;

use acquaint_profile::rollup::Entry;
use acquaint_profile::{Timestamp, Value};

pub use claims::{CLAIMS, complete_claims};
pub use owners::Owners;
pub use ties::{AccountTrait, Tie, Ties, TiesBuilder};
pub use totals::{OrderTotals, Share, Totals};

/// The values of an account, as one of its members has them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Membership {
    /// The time of joining.
    pub since: Timestamp,
    /// The newest value of each trait.
    pub traits: BTreeMap<String, Entry<Value>>,
}

/// The accounts of a customer by id. One that the customer has left has no membership.
pub type Memberships = BTreeMap<String, Option<Membership>>;
