//! Visits: the acts of a customer, as opposed to those of the business.

use super::{MatterKind, MatterStep, OrderStep, Reading, Role, Side};
use crate::{FactEvent, Kind, MessageId};

/// Things that the business sends.
const MAILINGS: &[&str] =
    &["email", "sms", "push", "notification", "survey", "newsletter", "invoice"];
/// Further things that it sends.
const NOTICES: &[&str] =
    &["reminder", "campaign", "offer", "coupon", "letter", "mailing", "notice", "confirmation"];
/// The verbs of sending them.
const SENDING: &[&str] = &["sent", "queued", "dropped", "deferred", "bounced", "failed"];
/// Documents and steps of billing.
const BILLS: &[&str] = &["invoice", "bill", "statement", "receipt", "dunning", "renewal"];
/// The verbs of billing.
const BILLING: &[&str] =
    &["created", "generated", "finalized", "updated", "voided", "upcoming", "paid", "succeeded"];
/// Verbs that never have the customer as their subject.
const OF_BUSINESS: &[&str] = &[
    "issued",
    "billed",
    "charged",
    "refunded",
    "due",
    "overdue",
    "expired",
    "shipped",
    "dispatched",
    "delivered",
    "delayed",
    "enriched",
    "scored",
];
/// Other events without an act of the customer.
const AUTOMATIC: &[&str] = &[
    "audience_entered",
    "audience_exited",
    "trial_ended",
    "subscription_ended",
    "contact_imported",
    "push_notification_received",
];

impl Reading<'_> {
    /// Whether it is an act of the customer, and not one of the business.
    pub fn is_visit(&self) -> bool {
        if self.is_statement() || self.is_step_of_business() {
            return false;
        }
        !(self.is_record() || self.is_sent_or_billed())
    }

    fn is_step_of_business(&self) -> bool {
        match self.role {
            Role::Order(step) => step != OrderStep::Placed,
            Role::Matter(kind, step) => {
                kind == MatterKind::Promise
                    || matches!(step, MatterStep::Updated | MatterStep::Closed)
                        && self.side() != Some(Side::Customer)
            }
            Role::Contact(_) => matches!(self.side(), Some(Side::Agent | Side::Bot)),
            Role::Note => true,
            _ => {
                self.event == "preference_inferred"
                    || matches!(self.verb(), "sent" | "delivered" | "bounced")
                        && self.has_word(MAILINGS)
            }
        }
    }

    /// Whether it repeats what a system or a file knows about the customer.
    fn is_record(&self) -> bool {
        use FactEvent::{ConsentUpdated, PreferenceStated};
        let is_imported = self.interaction.message_id.is(MessageId::LINE);
        match self.interaction.kind {
            Kind::Identify | Kind::Group | Kind::Alias => is_imported || !self.is_public(),
            _ if !is_imported => false,
            _ => matches!(FactEvent::of(&self.event), Some(ConsentUpdated | PreferenceStated)),
        }
    }

    fn is_sent_or_billed(&self) -> bool {
        let verb = self.verb();
        let is_about_bill = || {
            self.has_word(BILLS)
                || self.has_word(&["payment", "charge"])
                    && self.value(&["invoice_id", "subscription_id"]).is_some()
        };
        match self.role {
            Role::Order(_) => self.is_collected(),
            Role::Contact(_) if self.side() == Some(Side::Customer) => false,
            _ if SENDING.contains(&verb) => {
                self.has_word(MAILINGS) || self.has_word(NOTICES) || is_about_bill()
            }
            _ if BILLING.contains(&verb) => is_about_bill(),
            _ => OF_BUSINESS.contains(&verb) || AUTOMATIC.contains(&&*self.event),
        }
    }
}
