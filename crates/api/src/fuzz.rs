//! Fuzz targets: tokens, keys and messages, which clients send back or write themselves.

use std::collections::BTreeSet;
use std::fmt::{Debug, Display};
use std::str::FromStr;

use acquaint_fuzz::Target;
use data_encoding::BASE64URL_NOPAD;
use serde_json::Value;

use crate::changes::ChangeCursor;
use crate::imports::{ImportPage, ImportRun};
use crate::limits::MESSAGE_ID_CHARS_MAX;
use crate::tracking::Message;
use crate::tracking::json::{items, members, read_json};
use crate::{PageToken, Position, ProfileKey, TokenOrigin, token};

/// The bytes of a token before its payload: the version and the kind.
const HEADER_BYTES: usize = 2;
/// The bytes after its payload: the checksum.
const CHECKSUM_BYTES: usize = 4;

/// Parses a text. What parses must survive being written and parsed again.
fn is_text_of<T: FromStr + Display + PartialEq + Debug>(text: &str) -> bool {
    let Ok(value) = text.parse::<T>() else { return false };
    assert_eq!(value.to_string().parse::<T>().ok().as_ref(), Some(&value), "{text}");
    true
}

fn is_token(text: &str) -> bool {
    let kinds = [
        is_text_of::<Position>,
        is_text_of::<PageToken>,
        is_text_of::<ImportPage>,
        is_text_of::<ChangeCursor>,
    ];
    kinds.iter().filter(|is_of_kind| is_of_kind(text)).count() == 1
}

/// The texts that differ from a token in one character. The checksum detects every such change.
fn damaged(text: &str) -> impl Iterator<Item = String> {
    (0..text.len()).map(|at| {
        let other = if text.as_bytes()[at] == b'A' { "B" } else { "A" };
        [&text[..at], other, &text[at + 1..]].concat()
    })
}

#[test]
fn tokens() {
    let origin = TokenOrigin::new(&[0xC1; 16], 300);
    let groups = (0x2000..0x2010).map(|group| (group, 70_000)).collect();
    let cursor = ChangeCursor { origin, groups, derived: None };
    let groups = cursor.groups.clone();
    let position = Position { origin, slot_map: 7, identified: true, groups };
    let texts = [
        Position::default().to_string(),
        position.to_string(),
        ChangeCursor { derived: Some((7, cursor.groups.clone())), ..cursor.clone() }.to_string(),
        PageToken { query: 5, time: -12, row: [9; 16] }.to_string(),
        ImportPage { query: 5, anchor: [3; 16], time: -12, row: [9; 16] }.to_string(),
        cursor.to_string(),
    ];
    // An input is the kind and the payload. With its checksum it reaches the rest of the parser.
    let corpus = texts.map(|text| {
        let bytes = BASE64URL_NOPAD.decode(text.as_bytes()).expect("a token is base64url");
        bytes[HEADER_BYTES - 1..bytes.len() - CHECKSUM_BYTES].to_vec()
    });
    Target::new("tokens", corpus, 4_000).test(|input| {
        let Some((kind, payload)) = input.split_first() else { return false };
        let text = token::seal(*kind, payload);
        let is_valid = is_token(&text);
        if is_valid {
            let accepted = damaged(&text).find(|damaged| is_token(damaged));
            assert_eq!(accepted, None, "a damaged token is accepted");
        }
        is_valid
    });
}

#[test]
fn import_runs() {
    Target::new("import runs", ["00c0ffee00c0", "FFFFFFFFFFFF"], 5_000)
        .test(|input| is_text_of::<ImportRun>(&String::from_utf8_lossy(input)));
}

#[test]
fn profile_keys() {
    let corpus = [
        "email:ada+shop@example.com",
        "phone:+1 (555) 010-9999",
        "userId:U-1",
        "social:mastodon:ada",
        "pf_abcdefghijklmnopqrstuvwxyz",
    ];
    Target::new("profile keys", corpus, 50_000)
        .test(|input| is_text_of::<ProfileKey>(&String::from_utf8_lossy(input)));
}

/// Whether a number of the value is an integer beyond 64 bits, which is read as text.
fn has_long_number(value: &Value) -> bool {
    match value {
        Value::Number(number) => number.is_f64(),
        Value::Array(items) => items.iter().any(has_long_number),
        Value::Object(members) => members.values().any(has_long_number),
        Value::Null | Value::Bool(_) | Value::String(_) => false,
    }
}

/// Valid JSON is read as it is, and split where its parser splits it.
fn check_json(text: &[u8]) {
    let Ok(value) = serde_json::from_slice::<Value>(text) else { return };
    let read = read_json(text).expect("valid JSON can be read");
    assert!(!read.is_repaired, "valid JSON is repaired");
    if !has_long_number(&value) {
        assert_eq!(read.value, value);
    }
    assert_eq!(items(text).map(|items| items.len()), value.as_array().map(Vec::len));
    // A name can occur twice.
    let names = |members: Vec<(String, _)>| members.into_iter().map(|(name, _)| name).collect();
    let names: Option<BTreeSet<String>> = members(text).map(names);
    assert_eq!(names, value.as_object().map(|members| members.keys().cloned().collect()));
}

#[test]
fn messages() {
    let corpus = [
        r#"{"type":"identify","userId":"ada","traits":{"email":"ada@example.com","age":36,"tags":["a",null]}}"#,
        r#"{"type":"track","userId":42,"event":"Order Completed","messageId":"m-1","timestamp":"2026-01-31T12:00:00Z",
            "properties":{"revenue":25.5,"currency":"EUR","order_id":12345678901234567890123}}"#,
        r#"{"type":"page","anonymousId":"0f6e8580-6aa5-4145-a80a-1a5a5333ecab","name":"Home","properties":{"a":NaN},
            "context":{"device":{"id":"d"},"externalIds":[{"type":"loyalty_id","id":"c1"}]}}"#,
        r#"{"type":"alias","userId":"ada","previousId":"browser-1","traits":[],"context":null}"#,
        r#"{"interaction":{"profileId":"pf_x","messageId":"m","type":"page","event":"Home","channel":"web",
            "time":"2026-01-01T00:00:00.000Z","identifiers":["user_id:u"],"source":"web","trust":"public",
            "receivedOn":"2026-01-02","properties":{},"notes":["time_dropped"]}}"#,
    ];
    Target::new("messages", corpus, 20_000).test(|input| {
        check_json(input);
        match Message::from_text(&String::from_utf8_lossy(input)) {
            Ok(message) => {
                let id = message.message_id.unwrap_or_default();
                assert!(message.recorded.is_some() || id.chars().count() <= MESSAGE_ID_CHARS_MAX);
                true
            }
            Err(_) => false,
        }
    });
}
