//! The orders of sorted lists as they were at their first pages.
//!
//! A customer's sort key changes with a visit or an order. A page that began after the last key of
//! the previous one would then skip or repeat that customer. So a node keeps the keys of the first
//! page, and later pages sort by these.
//!
//! - Only the order is kept. Who is in the list, and what a page shows, is always read anew.
//! - The name of an order is a hash of its content, so all nodes give the same token.

use std::collections::VecDeque;
use std::sync::{Arc, LazyLock, Mutex, PoisonError};

use crate::limits::{KEPT_ORDER_CUSTOMERS_MAX, KEPT_ORDERS_CUSTOMERS_MAX, KEPT_ORDERS_MAX};

/// A part of a profile id, and the sort key of this customer.
pub type KeptKey = (u64, u64);

type Sorting = Box<dyn FnOnce() -> Vec<KeptKey> + Send>;

/// The sort keys of one list.
pub struct KeptOrder {
    workspace: u32,
    name: u64,
    customers: usize,
    /// By id. They are sorted at the second page, which most lists never get.
    keys: LazyLock<Vec<KeptKey>, Sorting>,
}

impl KeptOrder {
    /// The sort key that a customer had. None for one who has joined the list since.
    pub fn key(&self, id: u64) -> Option<u64> {
        let place = self.keys.binary_search_by_key(&id, |(own, _)| *own).ok()?;
        Some(self.keys[place].1)
    }
}

/// The latest orders of a node, the one that was last used first.
#[derive(Default)]
pub struct KeptOrders(Mutex<VecDeque<Arc<KeptOrder>>>);

impl KeptOrders {
    /// The name of no order.
    pub const NONE: u64 = 0;

    /// Keeps the keys of a list, and returns their name for its tokens.
    pub fn keep(&self, workspace: u32, mut keys: Vec<KeptKey>) -> u64 {
        let customers = keys.len();
        if !(1..=KEPT_ORDER_CUSTOMERS_MAX).contains(&customers) {
            return Self::NONE;
        }
        let hashes = keys.iter().map(|(id, key)| mixed(mixed(*id) ^ key));
        let name = hashes.fold(0, u64::wrapping_add) | 1;
        keys.shrink_to_fit();
        let sort: Sorting = Box::new(move || {
            keys.sort_unstable();
            keys
        });
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.retain(|one| (one.workspace, one.name) != (workspace, name));
        all.push_front(Arc::new(KeptOrder {
            workspace,
            name,
            customers,
            keys: LazyLock::new(sort),
        }));
        all.truncate(KEPT_ORDERS_MAX);
        let mut total = 0;
        all.retain(|one| {
            total += one.customers;
            total <= KEPT_ORDERS_CUSTOMERS_MAX
        });
        name
    }

    /// The order with a name, if this node still has it.
    pub fn get(&self, workspace: u32, name: u64) -> Option<Arc<KeptOrder>> {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let place = all.iter().position(|one| (one.workspace, one.name) == (workspace, name))?;
        let order = all.remove(place)?;
        all.push_front(Arc::clone(&order));
        Some(order)
    }
}

/// The finalizer of SplitMix64.
fn mixed(value: u64) -> u64 {
    let value = (value ^ (value >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let value = (value ^ (value >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    value ^ (value >> 31)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_order_stays_while_it_is_used() {
        let orders = KeptOrders::default();
        let used = orders.keep(1, vec![(9, 90), (3, 30)]);
        let idle = orders.keep(1, vec![(9, 30), (3, 90)]);
        for id in 0..KEPT_ORDERS_MAX as u64 {
            orders.keep(1, vec![(id, 1)]);
            let keys = orders.get(1, used).map(|order| [3, 4, 9].map(|id| order.key(id)));
            assert_eq!(keys, Some([Some(30), None, Some(90)]));
        }
        assert!(orders.get(1, idle).is_none() && orders.get(2, used).is_none());
        assert_eq!(orders.keep(1, vec![(3, 30), (9, 90)]), used);
    }
}
