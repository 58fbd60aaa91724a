//! The rules for money: recurring payments, credit notes and statuses.

use super::{AMOUNTS, ORDER_IDS, OrderStep, Reading, Role, plain_name};
use crate::Value;

/// Properties with the id of one payment.
pub(super) const INVOICE_IDS: &[&str] = &["invoice_id", "invoice_number"];
/// Properties that join the messages about an order, best first. Only a recurring payment has the
/// last one.
const JOINING_IDS: &[&str] =
    &["order_id", "order_number", "order_no", "invoice_id", "invoice_number", "subscription_id"];
const RENEWAL_FLAGS: &[&str] = &["renewal", "is_renewal", "recurring", "is_recurring"];

/// The step of an event that is named after an invoice, a renewal or a payment.
pub(super) fn named_step(event: &str) -> Option<OrderStep> {
    Some(match event {
        "invoice_paid" | "invoice_payment_succeeded" => OrderStep::Billed,
        "subscription_renewed" | "membership_renewed" => OrderStep::Renewed,
        "credit_note" | "credit_note_issued" | "credit_note_created" | "invoice_refunded" => {
            OrderStep::Refunded
        }
        "order_paid" => OrderStep::Paid,
        "order_pending" | "order_failed" => OrderStep::Unpaid,
        _ => return None,
    })
}

/// The role of an interaction by the rules for money. Without them, it has the role `general`.
pub(super) fn role(reading: &Reading<'_>, general: Role) -> Role {
    // An agent's statement is about an order, and is none.
    let role = match named_step(&reading.event).filter(|_| !reading.is_statement()) {
        Some(OrderStep::Paid | OrderStep::Unpaid) if reading.id(ORDER_IDS).is_none() => general,
        Some(step) => Role::Order(step.plain()),
        None => general,
    };
    let is_credit = role == Role::Order(OrderStep::Placed)
        && reading.amount(AMOUNTS).is_some_and(|amount| amount.money.0 < 0);
    if is_credit { Role::Order(OrderStep::Refunded) } else { role }
}

fn step_of_status(status: &str) -> Option<OrderStep> {
    Some(match status.strip_prefix("wc_").unwrap_or(status) {
        "pending" | "pending_payment" | "payment_pending" | "awaiting_payment" | "unpaid"
        | "on_hold" | "draft" | "failed" | "payment_failed" | "declined" | "expired"
        | "unavailable" => OrderStep::Unpaid,
        "paid" | "succeeded" | "processing" | "completed" | "complete" => OrderStep::Paid,
        "shipped" | "dispatched" | "fulfilled" => OrderStep::Shipped,
        "delivered" => OrderStep::Delivered,
        "cancelled" | "canceled" | "voided" | "void" => OrderStep::Void,
        _ => return None,
    })
}

impl Reading<'_> {
    /// The properties with the id of its order, best first.
    pub fn order_ids(&self) -> &'static [&'static str] {
        if self.is_collected() { JOINING_IDS } else { &JOINING_IDS[..JOINING_IDS.len() - 1] }
    }

    /// Whether it has neither a status nor an amount which says that no money is paid.
    pub fn may_be_paid(&self) -> bool {
        let status = self.value(&["payment_status", "financial_status", "status", "state"]);
        let status = plain_name(status.and_then(Value::as_str).unwrap_or_default());
        !matches!(step_of_status(&status), Some(OrderStep::Unpaid | OrderStep::Void))
            && self.amount(AMOUNTS).is_none_or(|amount| amount.money.0 > 0)
    }

    /// Whether it is a payment that the business collects without an act of the customer.
    pub(super) fn is_collected(&self) -> bool {
        matches!(named_step(&self.event), Some(OrderStep::Billed | OrderStep::Renewed))
            || self.value(RENEWAL_FLAGS) == Some(&Value::Bool(true))
    }

    /// The step in the ledger of a message that places an order.
    pub(super) fn placement(&self) -> OrderStep {
        match named_step(&self.event) {
            _ if self.id(&["subscription_id"]).is_some() => OrderStep::Renewed,
            Some(step) => step,
            None if self.is_collected() => OrderStep::Renewed,
            None => OrderStep::Placed,
        }
    }

    /// The further step that the status of a placed or updated order reports.
    pub(super) fn status_step(&self) -> Option<OrderStep> {
        use OrderStep::{Paid, Placed, Unpaid, Updated, Void};
        if !matches!(self.role, Role::Order(Placed | Updated)) {
            return None;
        }
        let stated = |names| step_of_status(&plain_name(self.value(names)?.as_str()?));
        let named = named_step(&self.event).filter(|step| matches!(step, Paid | Unpaid));
        let of_payment = named.or_else(|| stated(&["financial_status", "payment_status"]));
        let of_order = stated(&["status", "order_status", "state"]);
        match (of_payment, of_order) {
            (Some(Void), _) | (_, Some(Void)) => Some(Void),
            // The status of the payment knows better whether there is one.
            (Some(step), None | Some(Paid | Unpaid)) => Some(step),
            _ => of_order,
        }
    }
}
