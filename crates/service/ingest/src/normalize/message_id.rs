//! The id of a message that was sent without one.
//!
//! - It is a hash of the message, of its index in the batch, and of the [`Delivery`]. Two equal
//!   messages are two events, such as two views of one page.
//! - A retry with the same idempotency key gets the same ids. The hash ignores `sentAt`, which the
//!   retry changes.
//! - It does not depend on the order of the members in the JSON.

use acquaint_api::tracking::Message;
use acquaint_profile::MessageId;
use serde_json::{Map, Value};

use crate::Attempt;

/// One receipt of a request.
#[derive(Clone, Debug)]
pub(crate) struct Delivery {
    name: Name,
    /// The milliseconds since the sender's first attempt.
    pub(crate) retry_ms: u32,
}

/// The value that distinguishes a request from others with equal messages.
#[derive(Clone, Debug)]
enum Name {
    /// The `Idempotency-Key` that the sender repeats in a retry.
    Keyed(String),
    /// A random number for each receipt, so a retry has another one.
    Received(u128),
}

impl Delivery {
    /// The delivery of a request that was just received.
    pub(crate) fn new(idempotency_key: Option<&str>) -> Self {
        let name = match idempotency_key {
            Some(key) => Name::Keyed(key.to_owned()),
            None => Name::Received(rand::random()),
        };
        Self { name, retry_ms: 0 }
    }

    /// The same for a request that can be a retry.
    pub(crate) fn of(attempt: &Attempt) -> Self {
        Self { retry_ms: attempt.retry_ms, ..Self::new(attempt.idempotency_key.as_deref()) }
    }
}

impl Name {
    fn write(&self, bytes: &mut Vec<u8>) {
        match self {
            Self::Keyed(key) => {
                bytes.push(b'k');
                text(bytes, key);
            }
            Self::Received(number) => {
                bytes.push(b'r');
                bytes.extend_from_slice(&number.to_be_bytes());
            }
        }
    }
}

/// The derived id. The hashed bytes are frozen: otherwise a retry across an upgrade would count
/// twice.
pub(crate) fn derive(message: &Message, index: usize, delivery: &Delivery) -> MessageId {
    let mut bytes = Vec::new();
    delivery.name.write(&mut bytes);
    bytes.extend_from_slice(&(index as u64).to_be_bytes());
    text(&mut bytes, message.kind.as_str());
    for member in [
        &message.user_id,
        &message.anonymous_id,
        &message.previous_id,
        &message.group_id,
        &message.event,
        &message.name,
        &message.category,
        &message.channel,
        &message.timestamp,
        &message.original_timestamp,
    ] {
        match member {
            Some(given) => {
                bytes.push(1);
                text(&mut bytes, given);
            }
            None => bytes.push(0),
        }
    }
    for members in [&message.traits, &message.properties, &message.context] {
        object(&mut bytes, members);
    }
    MessageId::derived(&bytes)
}

fn text(bytes: &mut Vec<u8>, text: &str) {
    bytes.extend_from_slice(&(text.len() as u64).to_be_bytes());
    bytes.extend_from_slice(text.as_bytes());
}

fn object(bytes: &mut Vec<u8>, members: &Map<String, Value>) {
    let mut sorted: Vec<_> = members.iter().collect();
    sorted.sort_unstable_by_key(|(name, _)| *name);
    bytes.extend_from_slice(&(sorted.len() as u64).to_be_bytes());
    for (name, member) in sorted {
        text(bytes, name);
        value(bytes, member);
    }
}

/// A tag for each kind of value distinguishes `"1"` and `1`. The parser limits the depth.
fn value(bytes: &mut Vec<u8>, given: &Value) {
    match given {
        Value::Null => bytes.push(b'0'),
        Value::Bool(false) => bytes.push(b'f'),
        Value::Bool(true) => bytes.push(b't'),
        Value::Number(number) => {
            bytes.push(b'n');
            text(bytes, &number.to_string());
        }
        Value::String(string) => {
            bytes.push(b's');
            text(bytes, string);
        }
        Value::Array(list) => {
            bytes.push(b'a');
            bytes.extend_from_slice(&(list.len() as u64).to_be_bytes());
            for entry in list {
                value(bytes, entry);
            }
        }
        Value::Object(members) => {
            bytes.push(b'o');
            object(bytes, members);
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use serde_json::json;

    use super::*;

    fn id_in(value: Value, index: usize, delivery: &Delivery) -> String {
        derive(&Message::from_json(value, None).unwrap(), index, delivery).to_string()
    }

    fn id(value: Value, index: usize) -> String {
        id_in(value, index, &Delivery::new(Some("request-1")))
    }

    #[test]
    fn equal_messages_of_two_requests_differ() {
        let page = || json!({"type": "page", "userId": "u"});
        let deliveries =
            [None, None, Some("a"), Some("b")].map(|key| id_in(page(), 0, &Delivery::new(key)));
        for (index, one) in deliveries.iter().enumerate() {
            assert!(!deliveries[index + 1..].contains(one), "{deliveries:?}");
        }
        assert_eq!(id_in(page(), 0, &Delivery::new(Some("a"))), deliveries[2]);
    }

    #[test]
    fn a_retry_gets_the_same_id_and_a_twin_another() {
        let first = id(
            json!({"type": "track", "event": "A", "userId": "u", "sentAt": "2026-01-01T00:00:00Z"}),
            0,
        );
        let retry = id(
            json!({"sentAt": "2026-01-01T00:00:09Z", "userId": "u", "event": "A", "type": "track"}),
            0,
        );
        assert_eq!(first, retry);
        assert_ne!(first, id(json!({"type": "track", "event": "A", "userId": "u"}), 1));
        assert_ne!(first, id(json!({"type": "track", "event": "A", "userId": "v"}), 0));
    }

    #[test]
    fn values_of_different_kinds_differ() {
        let with = |value: Value| {
            id(json!({"type": "page", "userId": "u", "properties": {"a": value}}), 0)
        };
        assert_ne!(with(json!(1)), with(json!("1")));
        assert_ne!(with(json!(null)), with(json!(false)));
        assert_ne!(with(json!([])), with(json!({})));
    }

    #[test]
    fn the_text_is_frozen() {
        assert_eq!(
            id(json!({"type": "page", "userId": "u"}), 0),
            "derived-0ba9b8830453d7b410efef10277017b2"
        );
    }
}
