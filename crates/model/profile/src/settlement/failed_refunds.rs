//! Refunds that have failed afterwards, and so have not reached the customer.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::{OrderMessage, author};
use crate::Money;
use crate::reading::{OrderEntry, OrderStep};

/// Marks the refunds that have failed, among messages that are sorted by their orders.
pub(super) fn mark(all: &mut [OrderMessage<'_>]) {
    for order in all.chunk_by_mut(OrderMessage::has_order_of).filter(|order| order.len() > 1) {
        mark_withdrawn(order);
    }
    let is_failure = |one: &OrderMessage<'_>| one.entry.step == OrderStep::RefundFailed;
    let mut failures = Vec::from_iter(all.iter().copied().filter(is_failure));
    failures.sort_by_key(|one| (one.entry, one.sender));
    let mut known = BTreeSet::new();
    for failure in failures {
        let entry = failure.entry;
        // A refund fails once, however often that is reported.
        if entry.refund.is_some() && !known.insert((entry.order, entry.refund)) {
            continue;
        }
        let mut earlier = Vec::from_iter(all.iter_mut().filter(|one| {
            one.entry.step == OrderStep::Refunded
                && one.entry.moment() <= entry.moment()
                && !one.has_failed
        }));
        earlier.sort_by_key(|one| Reverse((one.entry, one.sender)));
        mark_one(&mut earlier, &failure);
    }
}

/// Marks the refunds of an order that their author has restated with the amount 0. A single
/// statement of 0 can be a refund with an unknown amount.
fn mark_withdrawn(order: &mut [OrderMessage<'_>]) {
    let mut statements: BTreeMap<_, Vec<&OrderEntry>> = BTreeMap::new();
    for one in order.iter().filter(|one| one.entry.step == OrderStep::Refunded) {
        if let Some(id) = one.entry.refund {
            statements.entry((author(one.sender), id)).or_default().push(one.entry);
        }
    }
    for ((author, id), entries) in statements {
        // Among equal versions, the lowest amount holds.
        let Some(latest) = entries.iter().max_by_key(|one| (one.version(), Reverse(one.amount)))
        else {
            continue;
        };
        let is_zero = latest.amount == Some(Money(0)) && latest.lines.is_empty();
        if !is_zero || entries.iter().all(|one| one.amount == latest.amount) {
            continue;
        }
        for one in order.iter_mut().filter(|one| one.entry.step == OrderStep::Refunded) {
            let is_same = one.entry.refund == Some(id) && one.entry.moment() <= latest.moment();
            one.has_failed |= is_same && author.is_none_or(|own| own == one.sender || !own.public);
        }
    }
}

/// Marks the refund of one failure among the earlier ones, which are sorted latest first.
fn mark_one<'a>(earlier: &mut [&mut OrderMessage<'a>], failure: &OrderMessage<'a>) {
    // A public key must not draw the failure away from the refund of a server.
    let of = |public: bool| {
        let own = earlier.iter().filter(|one| one.sender.public == public);
        failed_among(&Vec::from_iter(own.map(|one| **one)), failure)
    };
    let Some(failed) = of(false).or_else(|| of(true)) else { return };
    // An import and a connector can both have reported it. Without an id, each has done so once.
    let mut senders = BTreeSet::new();
    for one in earlier {
        let is_same = match failed.entry.refund {
            Some(_) => one.entry.refund == failed.entry.refund,
            None => one.entry.refund.is_none() && one.entry.amount == failed.entry.amount,
        };
        let is_of_order = one.place == failed.place || one.has_order_of(&failed);
        one.has_failed =
            is_same && is_of_order && (failed.entry.refund.is_some() || senders.insert(one.sender));
    }
}

/// The refund with the id of a failure. Senders do not always have it, so the amount decides next.
fn failed_among<'a>(
    refunds: &[OrderMessage<'a>],
    failure: &OrderMessage<'a>,
) -> Option<OrderMessage<'a>> {
    let stated = failure.entry;
    let by_id = refunds.iter().find(|one| {
        let is_of_order = stated.order.is_none() || one.has_order_of(failure);
        is_of_order && stated.refund.is_some() && one.entry.refund == stated.refund
    });
    let of_order = || refunds.iter().filter(|one| one.has_order_of(failure));
    by_id
        .or_else(|| {
            of_order().find(|one| stated.amount.is_some() && one.entry.amount == stated.amount)
        })
        // One of the two has no amount to compare.
        .or_else(|| of_order().find(|one| one.entry.amount.is_none() || stated.amount.is_none()))
        .copied()
}
