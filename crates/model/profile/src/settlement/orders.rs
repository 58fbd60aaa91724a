//! Joins the messages of one customer to orders.
//!
//! ```text
//! messages ─► by id ─► by series of the id ─► without failed refunds ─► settlements
//! ```

use super::{DAY_MS, OrderRules, Settlement, failed_refunds};
use crate::Timestamp;
use crate::reading::{OrderEntry, OrderStep};
use crate::rollup::Sender;
use crate::system::{Likeness, Mention, series};

/// A message about an order, or about the failure of a refund.
#[derive(Debug, Clone, Copy)]
pub struct OrderMessage<'a> {
    /// Its place in a list of the caller.
    pub place: usize,
    /// Whether it is a refund that has failed afterwards, and so counts nowhere.
    pub has_failed: bool,
    pub(super) sender: &'a Sender,
    pub(super) entry: &'a OrderEntry,
    status: Option<&'a OrderEntry>,
    series: usize,
}

impl<'a> OrderMessage<'a> {
    /// A message with its entry, and with that of its status.
    pub fn new(
        place: usize,
        sender: &'a Sender,
        entry: &'a OrderEntry,
        status: Option<&'a OrderEntry>,
    ) -> Self {
        Self { place, has_failed: false, sender, entry, status, series: 0 }
    }

    /// Settles messages in any sequence. `take` gets the messages of each order, with the
    /// settlements of the order and its renewals. A message without an id is an order of its own.
    pub fn settle(
        mut all: Vec<Self>,
        rules: &OrderRules<'_>,
        mut take: impl FnMut(&[Self], Vec<Settlement>),
    ) {
        all.sort_by_key(|one| (one.entry.order.ok_or(one.place), one.entry, one.sender));
        for with_id in all.chunk_by_mut(Self::has_id_of).filter(|with_id| with_id.len() > 1) {
            let numbers = series(&*with_id, rules.separate);
            with_id.iter_mut().zip(numbers).for_each(|(one, number)| one.series = number);
            with_id.sort_by_key(|one| one.series);
        }
        failed_refunds::mark(&mut all);
        all.retain(|one| one.entry.step != OrderStep::RefundFailed);

        let mut entries = Vec::new();
        for order in all.chunk_by(Self::has_order_of) {
            entries.clear();
            for one in order.iter().filter(|one| !one.has_failed) {
                entries.push((one.sender, one.entry));
                entries.extend(one.status.map(|status| (one.sender, status)));
            }
            take(order, Settlement::all(&entries, rules));
        }
    }

    fn has_id_of(&self, other: &Self) -> bool {
        self.entry.order.is_some() && self.entry.order == other.entry.order
    }

    pub(super) fn has_order_of(&self, other: &Self) -> bool {
        self.has_id_of(other) && self.series == other.series
    }
}

impl Mention for OrderMessage<'_> {
    fn sender(&self) -> &Sender {
        self.sender
    }

    fn time(&self) -> Timestamp {
        self.entry.time
    }

    /// An invoice or a renewal can come from a billing system, under the id of a shop.
    fn begins(&self) -> bool {
        self.entry.step == OrderStep::Placed
    }

    fn likeness(&self, other: &Self) -> Likeness {
        let (own, other) = (self.entry, other.entry);
        let amounts = own.amount.zip(other.amount).map(|(own, other)| (own.0, other.0));
        let has_one_currency = own.currency.zip(other.currency).is_none_or(|(a, b)| a == b);
        let is_equal = has_one_currency && amounts.is_none_or(|(a, b)| a == b);
        // One system includes tax, shipping or a discount, and another does not.
        let is_close =
            has_one_currency && amounts.is_none_or(|(a, b)| 3 * a.min(b) >= 2 * a.max(b));
        let is_within_day = (own.time.0 - other.time.0).abs() <= DAY_MS;
        if is_equal && is_within_day {
            Likeness::Same
        } else if is_equal || is_close && is_within_day || own.time == other.time || own.is_unique {
            Likeness::Similar
        } else {
            Likeness::Different
        }
    }
}
