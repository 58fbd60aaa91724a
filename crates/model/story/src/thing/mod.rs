//! Things: the orders, payments, refunds, tickets and conversations that have an id.
//!
//! ```text
//! step that names nobody ─► name of its thing ◄─ reports of the customers who hold the thing
//! ```
//!
//! - Only a server makes a customer the holder of a thing.
//! - A step without a customer never begins a thing, and is never the customer's word.
//! - Names are frozen, because messages are stored under them.

mod holding;
pub(crate) mod marks;

use std::borrow::Cow;

use acquaint_profile::reading::{
    CONVERSATION_IDS, ContactStep, MatterKind, MatterStep, ORDER_IDS, OrderStep, Reading, Role,
    Side, WORDS,
};

pub use holding::{Holding, Holdings};
pub use marks::REFUND_FAILED;

use crate::Report;

/// The length from which an id is taken as unique in all systems. Two help desks both have a
/// ticket 7, so a shorter id holds only within its source.
const UNIQUE_ID_CHARS_MIN: usize = 16;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kind {
    Order,
    Payment,
    Refund,
    Ticket,
    Conversation,
}

impl Kind {
    fn as_str(self) -> &'static str {
        match self {
            Self::Order => "order",
            Self::Payment => "payment",
            Self::Refund => "refund",
            Self::Ticket => "ticket",
            Self::Conversation => "conversation",
        }
    }

    /// The name of the thing with this id. Unlike a customer's vendor id, it has no colon.
    fn name(self, source: &str, id: &str) -> String {
        let escaped = |text: &str| text.replace('%', "%25").replace('/', "%2F").replace(':', "%3A");
        match id.chars().count() {
            UNIQUE_ID_CHARS_MIN.. => format!("{}/{}", self.as_str(), escaped(id)),
            _ => format!("{}/{}/{}", self.as_str(), escaped(source), escaped(id)),
        }
    }
}

/// Whether a vendor id is the name of a thing.
pub fn is_name_of_thing(value: &str) -> bool {
    value.contains('/') && !value.contains(':')
}

/// The name of the thing of a step that needs no customer.
pub fn thing_of_step(step: &Reading<'_>) -> Option<String> {
    let id = |kind, names| Some((kind, step.id(names)?));
    let conversation = || id(Kind::Conversation, CONVERSATION_IDS);
    let (kind, id): (Kind, Cow<'_, str>) = match step.role {
        Role::Order(OrderStep::Placed)
        | Role::Matter(_, MatterStep::Opened)
        | Role::Contact(ContactStep::Started) => None,
        Role::Order(_) => id(Kind::Order, step.order_ids()),
        Role::Failure if step.event == REFUND_FAILED => id(Kind::Order, ORDER_IDS)
            .or_else(|| id(Kind::Payment, &["payment_id"]))
            .or_else(|| id(Kind::Refund, &["refund_id"])),
        Role::Failure => id(Kind::Order, ORDER_IDS),
        _ if step.side() == Some(Side::Customer) => None,
        Role::Matter(kind @ MatterKind::Ticket, _) => {
            id(Kind::Ticket, kind.ids()).or_else(conversation)
        }
        // Without a side, the words can be those of the customer.
        Role::Contact(ContactStep::Message) if step.side().is_none() => None,
        Role::Contact(_) => conversation().or_else(|| id(Kind::Ticket, &["ticket_id"])),
        _ => None,
    }?;
    Some(kind.name(&step.interaction.source, &id))
}

/// The ids in a report, by the kinds of their things.
fn things(report: &Report) -> [(Kind, Option<&str>); 5] {
    let (key, link) = (report.key(), report.link.as_deref());
    let (order, ticket, conversation) = match report.role {
        Role::Order(_) => (key, None, None),
        Role::Matter(MatterKind::Ticket, _) => (None, key, report.conversation.as_deref()),
        Role::Contact(_) => (None, link.filter(|_| link != key), key),
        _ => (None, None, None),
    };
    let payment = report.payment.as_deref();
    [
        (Kind::Order, order),
        (Kind::Payment, payment.and_then(|one| one.payment.as_deref())),
        (Kind::Refund, payment.and_then(|one| one.refund.as_deref())),
        (Kind::Ticket, ticket),
        (Kind::Conversation, conversation),
    ]
}

impl Report {
    /// Whether a step without a customer adds nothing to this report of the same time.
    pub fn is_repeated_by(&self, step: &Reading<'_>) -> bool {
        let is_bare_turn = matches!(step.role, Role::Contact(_))
            && step.value(WORDS).is_none()
            && self.key() == step.id(CONVERSATION_IDS).as_deref();
        self.name == step.event && (is_bare_turn || self.message_id == step.interaction.message_id)
    }
}
