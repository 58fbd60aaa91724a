//! The side that speaks in a message.

use serde::{Deserialize, Serialize};

use super::{Reading, plain_name};

/// Properties that can name the side.
pub const SIDES: &[&str] =
    &["from", "sender", "sender_type", "author", "author_type", "role", "speaker", "direction"];

/// A side of a conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Side {
    /// The customer.
    Customer,
    /// An employee.
    Agent,
    /// A program.
    Bot,
}

impl Side {
    /// The side that a value such as `visitor` or `outbound` names.
    pub fn parse(text: &str) -> Option<Self> {
        Some(match &*plain_name(text) {
            "customer" | "user" | "end_user" | "visitor" | "contact" | "client" | "caller"
            | "inbound" | "incoming" => Self::Customer,
            "agent" | "employee" | "staff" | "admin" | "operator" | "support" | "outbound"
            | "outgoing" => Self::Agent,
            "bot" | "assistant" | "system" => Self::Bot,
            _ => return None,
        })
    }
}

impl Reading<'_> {
    /// The side that speaks, if the properties or the name of the event tell it.
    pub fn side(&self) -> Option<Side> {
        let named = SIDES.iter().find_map(|name| Side::parse(self.value(&[name])?.as_str()?));
        let event = &*self.event;
        named.or_else(|| Side::parse(event.split('_').next()?).filter(|_| self.is_speech())).or(
            match event {
                // Segment names the messages of a chat as the customer sees them.
                "live_chat_conversation_started"
                | "live_chat_message_sent"
                | "call_message_sent"
                | "email_message_sent" => Some(Side::Customer),
                "live_chat_message_received"
                | "call_message_received"
                | "email_message_received" => Some(Side::Agent),
                "email_sent" | "sms_sent" | "reply_sent" => Some(Side::Agent),
                _ if self.verb() == "received" => Some(Side::Customer),
                _ => None,
            },
        )
    }

    /// Whether the first word of the event is its speaker, as in `Agent Replied`.
    fn is_speech(&self) -> bool {
        matches!(self.verb(), "replied" | "sent" | "message" | "answered")
            && !self.has_word(&["support"])
    }
}
