//! Sets of the kinds of facts. A measure passes over the facts of other kinds without a call.

use super::contribution::Fact;

/// One bit for each kind.
pub(super) type Kinds = u16;

pub(super) const TOUCH: Kinds = 1;
pub(super) const ANSWER: Kinds = 1 << 1;
pub(super) const INVITATION: Kinds = 1 << 2;
pub(super) const MOOD: Kinds = 1 << 3;
pub(super) const SALE: Kinds = 1 << 4;
pub(super) const CART: Kinds = 1 << 5;
pub(super) const LEAVING: Kinds = 1 << 6;
pub(super) const CASE: Kinds = 1 << 7;
pub(super) const FEEDBACK: Kinds = 1 << 8;
pub(super) const FRICTION: Kinds = 1 << 9;
pub(super) const STAGE: Kinds = 1 << 10;

impl Fact {
    /// Its kind, which no time changes.
    #[inline]
    pub(super) fn kind(&self) -> Kinds {
        match self {
            Self::Touches { .. } => TOUCH,
            Self::Answer(..) | Self::Unscaled(_) => ANSWER,
            Self::Asked(_) | Self::Answered(_) => INVITATION,
            Self::Sentiment(_) | Self::PeakEnd(_) => MOOD,
            Self::Order { .. } | Self::Refund { .. } => SALE,
            Self::Cart { .. } => CART,
            Self::Cancelled | Self::DropOff => LEAVING,
            Self::Opened { .. }
            | Self::Response(_)
            | Self::Unanswered(_)
            | Self::NextResponse(_)
            | Self::UnansweredAgain(_)
            | Self::Closed { .. }
            | Self::Settled { .. } => CASE,
            Self::Feedback { .. } => FEEDBACK,
            Self::Friction(_) => FRICTION,
            Self::Stage { .. } => STAGE,
        }
    }
}
