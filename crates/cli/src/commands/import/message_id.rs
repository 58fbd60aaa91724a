//! Ids for messages that have none.
//!
//! - The id is a hash of the line: a file imported twice gives the same messages, and so do two
//!   equal lines. Equal events at different times need an id or a timestamp.
//! - The form is frozen: with another one, a repeated import would add all messages again.

use acquaint_profile::MessageId;
use serde_json::{Map, Value};
use sha2::{Digest, Sha256};

/// Hexadecimal digits of a derived id: 128 bits.
const DIGITS: usize = 32;

/// Adds an id to a message without one. `content` is the line of the message.
pub(super) fn ensure(message: &mut Map<String, Value>, content: &str) {
    let given = match message.get("messageId") {
        Some(Value::String(id)) => !id.is_empty(),
        Some(Value::Null) | None => false,
        // The node validates other types.
        Some(_) => true,
    };
    if !given {
        message.insert("messageId".to_owned(), derive(content).into());
    }
}

fn derive(content: &str) -> String {
    let digest = Sha256::digest(content.as_bytes());
    let mut digits = data_encoding::HEXLOWER.encode(&digest);
    digits.truncate(DIGITS);
    format!("{}{digits}", MessageId::LINE)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    fn ensured(line: &str) -> Value {
        let mut message = serde_json::from_str(line).unwrap();
        ensure(&mut message, line);
        message["messageId"].clone()
    }

    #[test]
    fn the_derived_form_is_frozen() {
        assert_eq!(derive("{}"), "line-44136fa355b3678a1146ad16f7e8649e");
    }

    #[test]
    fn a_given_id_stays_and_a_missing_one_is_derived() {
        assert_eq!(ensured(r#"{"messageId":"m"}"#), "m");
        assert_eq!(ensured(r#"{"messageId":7}"#), 7);
        for line in ["{}", r#"{"messageId":null}"#, r#"{"messageId":""}"#] {
            assert_eq!(ensured(line), derive(line));
        }
        assert_ne!(ensured(r#"{"a":1}"#), ensured(r#"{"a":2}"#));
    }
}
