//! Interactions: normalized messages.

mod annotation;
mod browser;
mod channel;
mod fact_event;
mod flags;
mod import_mark;
mod kind;
mod message_id;
mod record_version;
mod sequence;
mod texts;
mod trust;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

pub use annotation::{Annotation, Inference};
pub use browser::Browser;
pub use channel::Channel;
pub use fact_event::FactEvent;
pub use flags::Flags;
pub use kind::Kind;
pub use message_id::MessageId;
pub use sequence::Sequence;
pub use trust::Trust;

use crate::{Identifiers, Timestamp, Value};

/// One message from one channel, normalized: everything that depends on when and where it was
/// received is fixed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Interaction {
    /// The message id of the sender.
    pub message_id: MessageId,
    /// The type of the message.
    pub kind: Kind,
    /// The name of the event, page or screen, or the id of the group.
    pub event: Option<String>,
    /// The channel.
    pub channel: Channel,
    /// The event time, corrected for the sender's clock.
    pub time: Timestamp,
    /// The place among the messages of this time.
    pub sequence: Sequence,
    /// The time of receipt. The fold does not read it, so the same message received at another time
    /// gives the same profile.
    pub received: Timestamp,
    /// The identifiers of the person.
    pub identifiers: Identifiers,
    /// Attributes of the person; in a group message, attributes of the group.
    pub traits: BTreeMap<String, Value>,
    /// Attributes of the event.
    pub properties: BTreeMap<String, Value>,
    /// Attributes of the context, such as the device or the page.
    pub context: BTreeMap<String, Value>,
    /// The name of the write key or import that the message came through.
    pub source: String,
    /// The trust class of the message.
    pub trust: Trust,
    /// Flags for unusual messages.
    pub flags: Flags,
}

impl Interaction {
    /// The name of the event, if it is a track message.
    pub fn tracked_event(&self) -> Option<&str> {
        self.event.as_deref().filter(|_| self.kind == Kind::Track)
    }

    /// The maximum length of an event name, in bytes.
    pub const EVENT_BYTES_MAX: usize = 256;
    /// The maximum length of a source name, in bytes.
    pub const SOURCE_BYTES_MAX: usize = 64;
    /// The channel of messages that report the opening of a mail or of a link in it.
    pub const MAIL_CHANNEL: &str = "email";

    /// Whether it is stored under the id of a thing. It is then no evidence, and in no profile.
    pub fn is_by_id(&self) -> bool {
        self.flags.contains(Flags::BY_ID)
    }

    /// Whether it reports the opening of a mail or of a link in it. Such a message says who
    /// received the mail. The browser can be that of another person.
    pub fn is_from_mail(&self) -> bool {
        self.channel.as_str() == Self::MAIL_CHANNEL
    }

    /// Whether `context.traits` is what it states, as in an `identify` of RudderStack's SDKs. In
    /// any other message it is a cached copy. Retention turns events into `identify` messages.
    pub fn states_in_context(&self) -> bool {
        self.kind == Kind::Identify
            && self.traits.is_empty()
            && !self.flags.contains(Flags::REDUCED)
    }

    /// Whether it is an order or a refund.
    pub fn is_purchase(&self) -> bool {
        matches!(self.fact_event(), Some(FactEvent::OrderCompleted | FactEvent::OrderRefunded))
    }

    /// Whether it is an order.
    pub fn is_order(&self) -> bool {
        self.fact_event() == Some(FactEvent::OrderCompleted)
    }

    /// Whether its orders and refunds count in place of those of other sources: its source is
    /// configured, or it is a server if none is.
    pub fn is_of_order_source(&self) -> bool {
        let is_server = self.trust == Trust::Server;
        self.flags.contains(Flags::ORDER_SOURCE)
            || is_server && !self.flags.contains(Flags::NO_ORDER_SOURCE)
    }

    /// Whether it is revoked, and no record of a refusal that counts. No timeline shows it.
    pub fn is_taken_back(&self) -> bool {
        self.flags.contains(Flags::REVOKED) && !self.is_refusal()
            || self.flags.contains(Flags::OPT_OUT_REVOKED) && self.is_refusal()
    }

    /// Whether the store has made it, to keep an opt-out with a customer.
    pub fn is_opt_out_copy(&self) -> bool {
        self.message_id.is(MessageId::COPY) && self.is_refusal()
    }

    /// Whether it counts as an interaction of its customer. If not, only its opt-outs have an
    /// effect.
    pub fn is_counted(&self) -> bool {
        !self.flags.contains(Flags::REVOKED) && !self.is_taken_back() && !self.is_opt_out_copy()
    }

    /// Whether it is the event `Consent Updated` with a refusal.
    pub fn is_refusal(&self) -> bool {
        self.fact_event() == Some(FactEvent::ConsentUpdated)
            && self.properties.get("granted") == Some(&Value::Bool(false))
    }

    /// The event, if its properties state a fact.
    pub fn fact_event(&self) -> Option<FactEvent> {
        let event = self.event.as_deref().filter(|_| self.kind == Kind::Track);
        event.and_then(FactEvent::of)
    }
}
