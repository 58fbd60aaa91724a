//! Values inside messages. A bad message is rejected alone, without the rest of its batch.

use serde_json::{Value, json};

use super::row::{As, Expect, Row, message, post};
use Expect::{Accepted, Noted, Rejected};

/// A valid track message with one member replaced.
fn with(member: &str, value: Value) -> Value {
    let mut message = json!({"type": "track", "userId": "u", "event": "Seen"});
    message[member] = value;
    message
}

fn nested(depth: usize) -> Value {
    (0..depth).fold(json!(1), |inner, _| json!({ "in": inner }))
}

pub(crate) fn rows() -> Vec<Row> {
    let mut rows = members();
    rows.extend(identifiers());
    rows.extend(times());
    rows.extend(shapes());
    rows
}

fn members() -> Vec<Row> {
    vec![
        message("a message that is a number", json!(7), Rejected("not_an_object")),
        message("a message that is null", Value::Null, Rejected("not_an_object")),
        message(
            "a message without a type",
            json!({"userId": "u", "event": "e"}),
            Rejected("unknown_type"),
        ),
        message("an unknown type", with("type", json!("purchase")), Rejected("unknown_type")),
        message("a type that is a list", with("type", json!([])), Rejected("unknown_type")),
        message(
            "a track message without an event",
            json!({"type": "track", "userId": "u"}),
            Rejected("missing_event"),
        ),
        message("an event that is a number", with("event", json!(7)), Rejected("invalid_member")),
        message("traits that are text", with("traits", json!("gold")), Rejected("invalid_member")),
        message(
            "properties that are a list",
            with("properties", json!([1])),
            Rejected("invalid_member"),
        ),
        message(
            "a context that is text",
            with("context", json!("web")),
            Rejected("invalid_member"),
        ),
        message(
            "a message id of 101 characters",
            with("messageId", json!("m".repeat(101))),
            Rejected("invalid_message_id"),
        ),
        message("a message id that is a list", with("messageId", json!([])), Noted("id_derived")),
    ]
}

fn identifiers() -> Vec<Row> {
    let nobody = json!({"type": "track", "event": "e"});
    let nulls = json!({"type": "track", "event": "e", "userId": null, "anonymousId": null});
    let placeholders = json!({"type": "track", "event": "e", "userId": "null", "anonymousId": ""});
    let external: Vec<Value> = (0..17)
        .map(|n| json!({"id": format!("a{n}@example.com"), "type": "email", "collection": "users", "encoding": "none"}))
        .collect();
    let alias = json!({"type": "alias", "userId": "u", "previousId": "v"});
    let half_alias = json!({"type": "alias", "userId": "u"});
    vec![
        message("no identifier", nobody, Rejected("missing_identifier")),
        message("null ids", nulls, Rejected("missing_identifier")),
        message("placeholders as ids", placeholders, Rejected("missing_identifier")),
        message(
            "a user id that is an object",
            with("userId", json!({})),
            Rejected("missing_identifier"),
        ),
        message(
            "a user id that is a boolean",
            with("userId", json!(true)),
            Rejected("missing_identifier"),
        ),
        message(
            "a user id with a NUL",
            with("userId", json!("a\u{0}b")),
            Rejected("invalid_identifier"),
        ),
        message(
            "a user id with a right-to-left override",
            with("userId", json!("a\u{202e}b")),
            Rejected("invalid_identifier"),
        ),
        message(
            "a user id with a line break",
            with("userId", json!("a\nb")),
            Rejected("invalid_identifier"),
        ),
        message(
            "a user id of 600 bytes",
            with("userId", json!("u".repeat(600))),
            Rejected("invalid_identifier"),
        ),
        message(
            "17 identifiers",
            with("context", json!({ "externalIds": external })),
            Rejected("too_many_identifiers"),
        ),
        message(
            "external ids that are text are ignored",
            with("context", json!({"externalIds": "x"})),
            Accepted,
        ),
        message("an alias with one id", half_alias, Rejected("missing_identifier")),
        message("an alias from a public key is stored without a link", alias, Accepted)
            .by(As::PublicKey),
        message("a user id that is a number", with("userId", json!(7)), Accepted),
        message(
            "a list among ids",
            with("anonymousId", json!(["a"])),
            Noted("placeholder_dropped"),
        ),
        message(
            "one placeholder among ids",
            with("anonymousId", json!("undefined")),
            Noted("placeholder_dropped"),
        ),
    ]
}

fn times() -> Vec<Row> {
    vec![
        message(
            "a time that is text",
            with("timestamp", json!("yesterday")),
            Noted("time_dropped"),
        ),
        message("a time that is a list", with("timestamp", json!([])), Noted("time_dropped")),
        message(
            "the 30th of February",
            with("timestamp", json!("2026-02-30T00:00:00Z")),
            Rejected("invalid_time"),
        ),
        message(
            "the year 1",
            with("timestamp", json!("0001-01-01T00:00:00Z")),
            Noted("time_dropped"),
        ),
        message(
            "the year 9999",
            with("timestamp", json!("9999-01-01T00:00:00Z")),
            Noted("time_clamped"),
        ),
    ]
}

fn shapes() -> Vec<Row> {
    let huge =
        r#"{"batch":[{"type":"track","userId":"u","event":"e","properties":{"revenue":1e400}}]}"#;
    let nan = r#"{"batch":[{"type":"track","userId":"u","event":"e","properties":{"age":NaN}}]}"#;
    let consent = json!({"type": "track", "userId": "u", "event": "Consent Updated",
        "properties": {"purpose": "ads", "granted": "yes"}});
    let twice = r#"{"batch":[{"type":"track","userId":"u","userId":"v","event":"e"}]}"#;
    vec![
        message(
            "a hundred levels of nesting",
            with("properties", nested(100)),
            Rejected("value_over_bound"),
        ),
        post("a number beyond the range of a double", "/v1/batch", huge, Noted("value_dropped")),
        post("NaN", "/v1/batch", nan, Noted("value_dropped")),
        message("a consent that is text", consent, Noted("fact_not_taken")),
        post("a repeated member: the last one counts", "/v1/batch", twice, Accepted),
        message("a NUL in a property", with("properties", json!({"text": "a\u{0}b"})), Accepted),
        message("revenue that is text", with("properties", json!({"revenue": "a lot"})), Accepted),
    ]
}
