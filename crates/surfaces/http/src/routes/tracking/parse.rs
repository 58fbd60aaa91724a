//! Parses the body of a tracking request into messages.
//!
//! - The size of a message in a batch is the size of its text, including white space.
//! - An invalid value is left out, and an invalid message is rejected on its own. The whole request
//!   only fails if its body is no batch.
//! - `context` and `sentAt` of the batch are defaults for its messages. A member of `context` in a
//!   message replaces that of the batch completely, so that two devices are never mixed.
//! - The size of the shared `context`, multiplied by the number of messages, has a limit. A small
//!   request can therefore not expand into a large batch.
//! - A batch is only split at first. Each message is parsed when it is taken, and the defaults with
//!   the first one. So nothing is if the request is refused for its key, its rate or its memory.

use std::vec;

use acquaint_api::ErrorCode;
use acquaint_api::limits::{BATCH_BYTES_MAX, BATCH_CONTEXT_BYTES_MAX, BATCH_PARSED_BYTES_MAX};
use acquaint_api::tracking::json::{ReadJson, parsed_bytes, read_json};
use acquaint_api::tracking::{Message, MessageKind, Rejection, parse_message};
use bytes::Bytes;
use serde_json::{Map, Value};

use super::batch_forms::{BatchTexts, invalid_json};
use crate::failure::Failure;

/// The maximum size of the `sentAt` of a batch, which every message copies. A larger one is left
/// out.
const SENT_AT_BYTES_MAX: usize = 128;

/// The content of a tracking body.
#[derive(Debug, PartialEq)]
pub(crate) struct Parsed<M = Vec<Result<Message, Rejection>>> {
    /// The `writeKey` member.
    pub(crate) write_key: Option<String>,
    /// The messages, in the order of the body.
    pub(crate) messages: M,
    /// The size of the JSON that `messages` keeps in memory, as text or parsed.
    pub(crate) text_bytes: usize,
}

/// The iterator that parses the messages of a batch.
#[derive(Debug)]
pub(crate) struct BatchMessages {
    texts: vec::IntoIter<Bytes>,
    context: Option<Bytes>,
    sent_at: Option<Bytes>,
    defaults: Option<Defaults>,
}

impl Iterator for BatchMessages {
    type Item = Result<Message, Rejection>;

    fn next(&mut self) -> Option<Self::Item> {
        let text = self.texts.next()?;
        let parse = || Defaults::of(self.context.as_deref(), self.sent_at.as_deref());
        Some(self.defaults.get_or_insert_with(parse).message(&text))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.texts.size_hint()
    }
}

impl ExactSizeIterator for BatchMessages {}

/// Parses the body of a single message.
pub(crate) fn single(bytes: &[u8], kind: MessageKind) -> Result<Parsed, Failure> {
    let read = read_json(without_mark(bytes)).map_err(|error| invalid_json(&error))?;
    let write_key = read.value.get("writeKey").and_then(Value::as_str).map(str::to_owned);
    Ok(Parsed { write_key, messages: vec![Message::from_read(read, Some(kind))], text_bytes: 0 })
}

/// Splits the body of a batch into its messages.
pub(crate) fn split_batch(body: &Bytes) -> Result<Parsed<BatchMessages>, Failure> {
    let BatchTexts { members, list } = BatchTexts::of(without_mark(body))?;
    let context_bytes = members.get("context").map_or(0, |text| text.len());
    if context_bytes > BATCH_BYTES_MAX {
        let message =
            format!("the `context` of the batch exceeds the limit of {BATCH_BYTES_MAX} bytes");
        return Err(Failure::new(ErrorCode::TooLarge, message));
    }
    if context_bytes * list.len() > BATCH_CONTEXT_BYTES_MAX {
        let message = format!(
            "the `context` of the batch, multiplied by its {} messages, exceeds the limit of \
             {BATCH_CONTEXT_BYTES_MAX} bytes: send fewer messages, or add the context to single messages",
            list.len()
        );
        return Err(Failure::new(ErrorCode::TooLarge, message));
    }
    let [context, sent_at] =
        ["context", "sentAt"].map(|name| members.get(name).map(|text| body.slice_ref(text)));
    let parsed_context_bytes = context.as_deref().map_or(0, parsed_bytes);
    if parsed_context_bytes > BATCH_PARSED_BYTES_MAX {
        let message = format!(
            "size of the parsed `context` of the batch exceeds the limit of \
             {BATCH_PARSED_BYTES_MAX} bytes: send fewer nested objects"
        );
        return Err(Failure::new(ErrorCode::TooLarge, message));
    }
    let texts: Vec<Bytes> = list.into_iter().map(|text| body.slice_ref(text)).collect();
    let write_key = members.get("writeKey").copied().filter(|text| text.starts_with(b"\""));
    Ok(Parsed {
        write_key: member(write_key).value.as_str().map(str::to_owned),
        messages: BatchMessages { texts: texts.into_iter(), context, sent_at, defaults: None },
        // The message in progress has a copy of the context.
        text_bytes: body.len() + 2 * parsed_context_bytes,
    })
}

/// Parses the body of a batch with all its messages.
#[cfg(test)]
pub(super) fn batch(bytes: &[u8]) -> Result<Parsed, Failure> {
    let Parsed { write_key, messages, .. } = split_batch(&Bytes::copy_from_slice(bytes))?;
    Ok(Parsed { write_key, messages: messages.collect(), text_bytes: 0 })
}

/// The text without the byte order mark that some clients write.
fn without_mark(bytes: &[u8]) -> &[u8] {
    bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes)
}

/// The members of a batch that are defaults for its messages.
#[derive(Debug)]
struct Defaults {
    context: Map<String, Value>,
    sent_at: Value,
    /// Whether one of their values was left out.
    is_repaired: bool,
}

impl Defaults {
    fn of(context: Option<&[u8]>, sent_at: Option<&[u8]>) -> Self {
        let context = member(context);
        let sent_at = match sent_at {
            Some(text) if text.len() > SENT_AT_BYTES_MAX => absent(true),
            _ => member(sent_at),
        };
        let is_repaired = context.is_repaired || sent_at.is_repaired;
        let (context, is_repaired) = match context.value {
            Value::Object(context) => (context, is_repaired),
            Value::Null => (Map::new(), is_repaired),
            // PHP writes an empty map as an empty list.
            Value::Array(list) if list.is_empty() => (Map::new(), is_repaired),
            _ => (Map::new(), true),
        };
        Self { context, sent_at: sent_at.value, is_repaired }
    }

    fn message(&self, text: &[u8]) -> Result<Message, Rejection> {
        if let Some(exported) = Message::from_export(text) {
            return exported;
        }
        let mut read = parse_message(text)?;
        if let Value::Object(members) = &mut read.value {
            self.merge(members);
        }
        read.is_repaired |= self.is_repaired;
        Message::from_read(read, None)
    }

    fn merge(&self, members: &mut Map<String, Value>) {
        let own = members.entry("sentAt").or_insert(Value::Null);
        if own.is_null() {
            *own = self.sent_at.clone();
        }
        if self.context.is_empty() {
            return;
        }
        let own = members.entry("context").or_insert(Value::Null);
        if own.is_null() {
            *own = Value::Object(self.context.clone());
        } else if let Value::Object(own) = own {
            for (name, value) in &self.context {
                if !own.contains_key(name) {
                    own.insert(name.clone(), value.clone());
                }
            }
        }
    }
}

/// Reads a member of the batch. Invalid JSON counts as a value that is left out.
fn member(text: Option<&[u8]>) -> ReadJson {
    text.map_or(absent(false), |text| read_json(text).unwrap_or(absent(true)))
}

fn absent(is_repaired: bool) -> ReadJson {
    ReadJson { value: Value::Null, is_repaired }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use acquaint_api::limits::{BATCH_MESSAGES_MAX, MESSAGE_BYTES_MAX};
    use acquaint_api::tracking::{Note, RejectReason};
    use serde_json::json;

    use super::*;

    fn parse(value: Value) -> Parsed {
        batch(value.to_string().as_bytes()).unwrap()
    }

    fn refused(body: &str, code: ErrorCode) {
        assert_eq!(batch(body.as_bytes()).unwrap_err().code, code, "{body}");
    }

    fn reasons(parsed: &Parsed) -> Vec<Option<RejectReason>> {
        parsed
            .messages
            .iter()
            .map(|message| message.as_ref().err().map(|error| error.reason))
            .collect()
    }

    #[test]
    fn the_batch_speaks_for_its_messages() {
        let parsed = parse(json!({
            "writeKey": "k", "sentAt": "2026-01-01T00:00:00Z", "sequence": 7, "integrations": {},
            "context": {"library": {"name": "lib"}, "ip": "10.0.0.1"},
            "batch": [
                {"type": "page", "userId": "u"},
                {"type": "page", "userId": "u", "context": {"ip": "10.0.0.2"}, "sentAt": "2026-01-02T00:00:00Z"},
                {"type": "page", "userId": "u", "context": null, "sentAt": null},
            ],
        }));
        assert_eq!(parsed.write_key.as_deref(), Some("k"));
        let messages: Vec<_> = parsed.messages.into_iter().map(Result::unwrap).collect();
        assert_eq!(messages[0].context["ip"], "10.0.0.1");
        assert_eq!(messages[0].sent_at.as_deref(), Some("2026-01-01T00:00:00Z"));
        assert_eq!(messages[1].context["ip"], "10.0.0.2");
        assert_eq!(messages[1].context["library"]["name"], "lib");
        assert_eq!(messages[1].sent_at.as_deref(), Some("2026-01-02T00:00:00Z"));
        assert_eq!(messages[2], messages[0]);
    }

    #[test]
    fn one_bad_message_does_not_spoil_the_batch() {
        let deep = format!("{}{}", "[".repeat(200), "]".repeat(200));
        let body = format!(
            r#"{{"batch":[{{"type":"page","userId":"u"}},7,null,{{"type":"page","userId":"u","properties":{{"a":{deep}}}}},{{"type":"page"}}]}}"#
        );
        let parsed = batch(body.as_bytes()).unwrap();
        let expected = [
            None,
            Some(RejectReason::NotAnObject),
            Some(RejectReason::NotAnObject),
            Some(RejectReason::InvalidJson),
            Some(RejectReason::MissingIdentifier),
        ];
        assert_eq!(reasons(&parsed), expected);
    }

    #[test]
    fn a_message_may_have_32768_bytes_and_no_more() {
        let message = |bytes: usize| {
            let frame =
                json!({"type": "page", "userId": "u", "messageId": "m", "name": ""}).to_string();
            json!({"type": "page", "userId": "u", "messageId": "m", "name": "x".repeat(bytes - frame.len())})
        };
        assert_eq!(message(MESSAGE_BYTES_MAX).to_string().len(), MESSAGE_BYTES_MAX);
        let parsed =
            parse(json!({"batch": [message(MESSAGE_BYTES_MAX), message(MESSAGE_BYTES_MAX + 1)]}));
        assert_eq!(reasons(&parsed), [None, Some(RejectReason::TooLarge)]);
        assert_eq!(parsed.messages[1].as_ref().unwrap_err().message_id.as_deref(), Some("m"));
    }

    #[test]
    fn a_batch_may_have_2500_messages_and_no_more() {
        let batch_of =
            |count| json!({"batch": vec![json!({"type": "page", "userId": "u"}); count]});
        assert_eq!(parse(batch_of(BATCH_MESSAGES_MAX)).messages.len(), BATCH_MESSAGES_MAX);
        refused(&batch_of(BATCH_MESSAGES_MAX + 1).to_string(), ErrorCode::TooLarge);
        assert_eq!(parse(batch_of(0)).messages.len(), 0);
    }

    #[test]
    fn the_context_of_a_batch_is_bounded_by_what_it_comes_to() {
        let batch_of = |messages, bytes: usize| {
            let frame = json!({"a": ""}).to_string().len();
            json!({"context": {"a": "x".repeat(bytes - frame)}, "batch": vec![json!({"type": "page", "userId": "u"}); messages]})
        };
        let most = BATCH_CONTEXT_BYTES_MAX / BATCH_MESSAGES_MAX;
        assert_eq!(parse(batch_of(BATCH_MESSAGES_MAX, most)).messages.len(), BATCH_MESSAGES_MAX);
        refused(&batch_of(BATCH_MESSAGES_MAX, most + 1).to_string(), ErrorCode::TooLarge);
        assert_eq!(parse(batch_of(10, 20_000)).messages.len(), 10);
    }

    #[test]
    fn a_long_time_of_a_batch_is_not_copied_into_its_messages() {
        let long = vec![0; SENT_AT_BYTES_MAX];
        let parsed = parse(json!({"sentAt": long, "batch": [{"type": "page", "userId": "u"}]}));
        let message = parsed.messages[0].as_ref().unwrap();
        assert_eq!(message.sent_at, None);
        assert_eq!(message.notes, [Note::ValueDropped]);
    }

    #[test]
    fn refused_batches() {
        for body in ["", "{", "{\"batch\":[1,]}", "{\"batch\":[]} x", "nul", "[[[["] {
            refused(body, ErrorCode::InvalidJson);
        }
        for body in ["7", "{}", "{\"batch\":{}}", "{\"batch\":null}", "{\"batch\":\"[]\"}"] {
            refused(body, ErrorCode::InvalidRequest);
        }
    }

    /// A batch of three messages with this value in a trait of the second.
    fn with_value(value: &[u8]) -> Parsed {
        let other = r#"{"type":"page","userId":"u"}"#;
        let head =
            format!(r#"{{"batch":[{other},{{"type":"identify","userId":"v","traits":{{"a":"#);
        let tail = format!(r#","b":2}}}},{other}],"sentAt":"2026-01-01T00:00:00Z"}}"#);
        batch(&[head.as_bytes(), value, tail.as_bytes()].concat()).unwrap()
    }

    #[test]
    fn an_invalid_value_costs_no_other() {
        for value in [
            &b"NaN"[..],
            b"Infinity",
            b"-Infinity",
            b"[NaN, 1]",
            b"{\"in\": NaN}",
            b"undefined",
            b"1e999",
            b"\"cut \\ud83d\"",
            b"\"\\ude00\\ud83d\"",
            b"\"\xed\xa0\xbd\"",
            b"\"M\xfcller\"",
            b"\"two\nlines\"",
            b"\"\\x41\"",
        ] {
            let shown = String::from_utf8_lossy(value);
            let messages: Vec<_> =
                with_value(value).messages.into_iter().map(Result::unwrap).collect();
            assert_eq!(messages[1].notes, [Note::ValueDropped], "{shown}");
            assert_eq!(messages[1].traits["b"], 2, "{shown}");
            assert!(messages[0].notes.is_empty() && messages[2] == messages[0], "{shown}");
        }
    }

    #[test]
    fn an_invalid_message_costs_no_other() {
        for value in ["", "1 2", "{a:1}", "[1,]", "{\"a\"}", "1,,\"c\":3"] {
            let expected = [None, Some(RejectReason::InvalidJson), None];
            assert_eq!(reasons(&with_value(value.as_bytes())), expected, "{value}");
        }
    }

    #[test]
    fn invalid_defaults_cost_no_message() {
        for (name, value) in
            [("context", "3"), ("context", "{\"a\":NaN}"), ("context", "[1]"), ("sentAt", "NaN")]
        {
            let body = format!(r#"{{"{name}":{value},"batch":[{{"type":"page","userId":"u"}}]}}"#);
            let parsed = batch(body.as_bytes()).unwrap();
            assert_eq!(parsed.messages[0].as_ref().unwrap().notes, [Note::ValueDropped], "{body}");
        }
        let body = "\u{feff}{\"context\":[],\"batch\":[{\"type\":\"page\",\"userId\":\"u\"}]}";
        assert!(batch(body.as_bytes()).unwrap().messages[0].as_ref().unwrap().notes.is_empty());
    }
}
