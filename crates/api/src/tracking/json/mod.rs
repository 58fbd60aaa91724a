//! JSON as senders write it.
//!
//! - Long whole numbers keep their digits, as text.
//! - A value that is not valid JSON, such as `NaN`, is left out. The other values are not affected.

mod memory;
mod numbers;
mod repair;
mod split;

use serde_json::Value;

pub use memory::parsed_bytes;
pub use numbers::quote_long_numbers;
pub use split::{items, members};

/// A value read by [`read_json`].
#[derive(Debug, Clone, PartialEq)]
pub struct ReadJson {
    /// The value.
    pub value: Value,
    /// Whether parts of the text were not valid JSON, and were left out or replaced.
    pub is_repaired: bool,
}

/// Reads JSON text, without its invalid values.
///
/// # Errors
///
/// Fails if the text has no valid structure, or is nested too deeply.
pub fn read_json(text: &[u8]) -> Result<ReadJson, serde_json::Error> {
    let error = match serde_json::from_slice(&quote_long_numbers(text)) {
        Ok(value) => return Ok(ReadJson { value, is_repaired: false }),
        Err(error) => error,
    };
    match serde_json::from_slice(&quote_long_numbers(&repair::repair(text))) {
        Ok(mut value) => {
            repair::leave_out(&mut value);
            Ok(ReadJson { value, is_repaired: true })
        }
        // The first error has the position in the text of the sender.
        Err(_) => Err(error),
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use serde_json::json;

    use super::*;

    #[test]
    fn an_invalid_value_costs_no_other() {
        for (text, expected) in [
            (&br#"{"a":NaN,"b":1}"#[..], json!({"b": 1})),
            (br#"{"a": Infinity ,"b":[1,-Infinity]}"#, json!({"b": [1, null]})),
            (br#"{"a":{"in":-inf,"b":nan},"c":undefined}"#, json!({"a": {}})),
            (br#"{"a":1e400,"b":01,"c":.5,"d":0x1F}"#, json!({})),
            (
                br#"{"a":NaN,"id":12345678901234567890123}"#,
                json!({"id": "12345678901234567890123"}),
            ),
            (br#"{"a":"NaN \" NaN","b":NaN}"#, json!({"a": "NaN \" NaN"})),
            (br#"{"a":"cut \ud83d"}"#, json!({"a": "cut \u{fffd}"})),
            (br#"{"a":"\ude00 \ud83d\ude00\n"}"#, json!({"a": "\u{fffd} \u{1f600}\n"})),
            (br#"{"a":"\ud83d\ud83d\ude00"}"#, json!({"a": "\u{fffd}\u{1f600}"})),
            (br#"{"\ud83d":1,"b":"\ud83d"}"#, json!({"\u{fffd}": 1, "b": "\u{fffd}"})),
            (br#"{"a":"it\'s C:\dir \u12"}"#, json!({"a": "it's C:\\dir \\u12"})),
            (b"{\"a\":\"two\nlines\",\"b\":\"\xfc\"}", json!({"a": "two\nlines", "b": "\u{fffd}"})),
        ] {
            let read = read_json(text).unwrap();
            let shown = String::from_utf8_lossy(text);
            assert_eq!((read.value, read.is_repaired), (expected, true), "{shown}");
        }
    }

    #[test]
    fn valid_text_is_not_repaired() {
        for text in [r#"{"a":"NaN","b":null,"c":-0.5e3}"#, r#"["\ud83d\ude00\u0000"]"#] {
            let read = read_json(text.as_bytes()).unwrap();
            assert_eq!(
                (read.value, read.is_repaired),
                (serde_json::from_str(text).unwrap(), false)
            );
        }
    }

    #[test]
    fn text_without_a_structure_is_refused() {
        for text in ["", "{", "{\"a\":NaN", "{a:1}", "{\"a\":1,}", "{\"a\" 1}", "[1 2]", "\"a"] {
            assert!(read_json(text.as_bytes()).is_err(), "{text}");
        }
    }
}
