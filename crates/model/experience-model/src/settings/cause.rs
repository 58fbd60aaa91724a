//! The kinds of friction.

use serde::{Deserialize, Serialize};

/// A kind of friction.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Cause {
    Error,
    CheckoutLeft,
    CouponDenied,
    SlowPage,
    RepeatedContact,
    Reopened,
    SlowResponse,
    Handover,
    Refund,
    NegativeSentiment,
    LowCsat,
    PromiseOverdue,
    Complaint,
}

impl Cause {
    pub(crate) const ALL: [Self; 13] = [
        Self::Error,
        Self::CheckoutLeft,
        Self::CouponDenied,
        Self::SlowPage,
        Self::RepeatedContact,
        Self::Reopened,
        Self::SlowResponse,
        Self::Handover,
        Self::Refund,
        Self::NegativeSentiment,
        Self::LowCsat,
        Self::PromiseOverdue,
        Self::Complaint,
    ];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Error => "error",
            Self::CheckoutLeft => "checkout_left",
            Self::CouponDenied => "coupon_denied",
            Self::SlowPage => "slow_page",
            Self::RepeatedContact => "repeated_contact",
            Self::Reopened => "reopened",
            Self::SlowResponse => "slow_response",
            Self::Handover => "handover",
            Self::Refund => "refund",
            Self::NegativeSentiment => "negative_sentiment",
            Self::LowCsat => "low_csat",
            Self::PromiseOverdue => "promise_overdue",
            Self::Complaint => "complaint",
        }
    }
}
