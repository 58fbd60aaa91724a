//! The marks of a report: further values about its order, ticket or conversation, beside the key.

use std::borrow::Cow;

use acquaint_profile::Value;
use acquaint_profile::reading::{ContactStep, MatterStep, Reading, Role};
use serde::{Deserialize, Serialize};

/// The standard name of the event.
pub const REFUND_FAILED: &str = "refund_failed";

/// The ids by which a payment or a refund is named, without any mask.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Payment {
    pub(crate) payment: Option<String>,
    pub(crate) refund: Option<String>,
}

impl Payment {
    pub(crate) fn of(reading: &Reading<'_>) -> Option<Box<Self>> {
        if matches!(reading.role, Role::Routine | Role::Matter(..) | Role::Contact(_)) {
            return None;
        }
        let id = |names| reading.id(names).map(Cow::into_owned);
        let (payment, refund) = (id(&["payment_id"]), id(&["refund_id"]));
        (payment.is_some() || refund.is_some()).then(|| Box::new(Self { payment, refund }))
    }
}

/// Whether a step ends a case only because it has moved to another customer.
pub(crate) fn is_move(step: &Reading<'_>) -> bool {
    matches!(step.role, Role::Matter(_, MatterStep::Closed) | Role::Contact(ContactStep::Ended))
        && step.value(&["moved"]) == Some(&Value::Bool(true))
}
