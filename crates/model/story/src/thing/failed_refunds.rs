//! Refunds that have failed afterwards, and so have not reached the customer.

use std::collections::BTreeSet;

use acquaint_profile::reading::{OrderStep, Role};

use super::marks::{Payment, REFUND_FAILED};
use crate::Report;

/// The failures that servers have reported, oldest first. Each refund has one.
pub(crate) struct FailedRefunds<'a>(Vec<(&'a Report, &'a Payment)>);

impl<'a> FailedRefunds<'a> {
    /// Finds them among sorted reports.
    pub(crate) fn among(events: &'a [Report]) -> Self {
        let all = events.iter().filter(|one| one.name == REFUND_FAILED && !one.sender.public);
        let (all, mut known) =
            (all.filter_map(|one| Some((one, one.payment.as_deref()?))), BTreeSet::new());
        let is_new = |(_, ids): &(_, &'a Payment)| {
            ids.refund.is_none() || known.insert((&ids.order, &ids.refund))
        };
        Self(all.filter(is_new).collect())
    }

    /// Divides the sorted reports of one order into those that hold, and the failed refunds.
    pub(crate) fn without<'r>(
        &self,
        mut reports: Vec<&'r Report>,
    ) -> (Vec<&'r Report>, Vec<&'r Report>) {
        let mut removed = Vec::new();
        for (failure, ids) in &self.0 {
            let is_earlier = |one: &Report| {
                one.role == Role::Order(OrderStep::Refunded) && one.time <= failure.time
            };
            let earlier = Vec::from_iter(reports.iter().copied().filter(|one| is_earlier(one)));
            let Some(failed) = failed_among(&earlier, ids) else { continue };
            // An import and a connector can both have reported it.
            let is_same = |one: &Report| {
                std::ptr::eq(one, failed)
                    || refund_id(one).is_some_and(|id| refund_id(failed) == Some(id))
            };
            removed.extend(reports.extract_if(.., |one| is_earlier(one) && is_same(one)));
        }
        (reports, removed)
    }
}

/// The refund with the id of a failure. Senders do not always have it, so the amount decides next.
fn failed_among<'r>(refunds: &[&'r Report], failure: &Payment) -> Option<&'r Report> {
    let (order, latest) = (failure.order.as_deref(), || refunds.iter().rev().copied());
    let by_id = latest().find(|one| {
        failure.refund.is_some()
            && refund_id(one) == failure.refund.as_deref()
            && order.is_none_or(|order| one.key() == Some(order))
    });
    let of_order = || latest().filter(|one| order.is_some() && one.key() == order);
    let amount = |one: &Report| one.entry.as_ref()?.amount;
    by_id
        .or_else(|| of_order().find(|one| amount(one).is_some() && amount(one) == failure.amount))
        // One of the two has no amount to compare.
        .or_else(|| of_order().find(|one| amount(one).is_none() || failure.amount.is_none()))
}

fn refund_id(report: &Report) -> Option<&str> {
    report.payment.as_ref()?.refund.as_deref()
}
