//! Fuzz target: the bodies of tracking requests.

use acquaint_api::ErrorCode;
use acquaint_api::limits::BATCH_MESSAGES_MAX;
use acquaint_api::tracking::MessageKind;
use acquaint_fuzz::Target;
use acquaint_sample::{Options, generate};
use serde_json::{Value, json};

use super::endpoints::ENDPOINTS;
use super::parse::{batch, single};

/// Batches as an SDK sends them, and the examples of the OpenAPI document.
fn bodies() -> Vec<String> {
    let sample = generate(&Options { customers: 3, interactions: 60, seed: 1 });
    let messages: Vec<&str> = sample.lines().collect();
    let batches = messages.chunks(10).map(|messages| {
        let defaults = r#""context":{"library":{"name":"analytics.js"},"ip":"10.0.0.1"}"#;
        let messages = messages.join(",\n");
        format!(
            r#"{{"writeKey":"k","sentAt":"2026-01-31T12:00:00Z",{defaults},"batch":[{messages}]}}"#
        )
    });
    let examples = ENDPOINTS.map(|(_, endpoint)| endpoint.body().1);
    let valid = examples.iter().filter(|example| example["series"].is_null());
    let repaired =
        r#"{"context":[],"batch":[{"type":"page","userId":"u","properties":{"a":NaN}}]}"#;
    let few = &messages[..3];
    let others = [format!("\u{feff}{repaired}"), few.join("\n"), format!("[{}]", few.join(","))];
    batches.chain(valid.map(Value::to_string)).chain(others).collect()
}

/// A valid batch has one result for each of its messages.
fn check_batch(body: &[u8]) -> bool {
    let read = batch(body);
    let json: Value = serde_json::from_slice(body).unwrap_or(json!(null));
    if let Some(messages) = json["batch"].as_array().or(json.as_array()) {
        match &read {
            Ok(parsed) => assert_eq!(parsed.messages.len(), messages.len()),
            Err(failure) => assert_eq!(failure.code, ErrorCode::TooLarge, "{failure:?}"),
        }
    }
    let messages = read.map(|parsed| parsed.messages).unwrap_or_default();
    assert!(messages.len() <= BATCH_MESSAGES_MAX);
    messages.iter().any(Result::is_ok)
}

#[test]
fn tracking_bodies() {
    Target::new("tracking bodies", bodies(), 5_000).test(|body| {
        let is_batch = check_batch(body);
        let kinds = [MessageKind::Identify, MessageKind::Track, MessageKind::Alias];
        let mut messages = kinds.into_iter().filter_map(|kind| single(body, kind).ok());
        messages.any(|parsed| parsed.messages[0].is_ok()) || is_batch
    });
}
