//! The messages that can change what earlier ones have said about the money of an order.

use std::collections::BTreeSet;

use acquaint_profile::Timestamp;
use acquaint_profile::reading::OrderStep;

use crate::Report;

/// The times of the sorted reports that stop an order or follow a stop, change its amount, or
/// restate a refund. A doubt counts, since a time too many costs only work.
pub(super) fn times(reports: &[&Report]) -> Vec<Timestamp> {
    let mut has_stopped = false;
    let mut amount = None;
    let mut refunds = BTreeSet::new();
    let mut times = Vec::new();
    for report in reports {
        let Some(entry) = &report.entry else { continue };
        has_stopped |= report.status.iter().chain([entry]).any(|one| {
            matches!(one.step, OrderStep::Cancelled | OrderStep::Void | OrderStep::Unpaid)
        });
        let restates = match entry.step.plain() {
            OrderStep::Placed | OrderStep::Updated if entry.amount.is_some() => {
                std::mem::replace(&mut amount, entry.amount) != entry.amount
            }
            OrderStep::Refunded => entry.refund.is_some_and(|id| !refunds.insert(id)),
            _ => false,
        };
        if (has_stopped || restates) && report.time > reports[0].time {
            times.push(report.time);
        }
    }
    times
}
