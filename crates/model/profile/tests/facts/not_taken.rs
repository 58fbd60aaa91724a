//! Facts that are invalid. The interaction is kept, and the sender is told.

use acquaint_profile::rollup::facts_not_taken;
use serde_json::{Value, json};

use super::{message, track};

#[track_caller]
fn check(event: &str, properties: Value, expected: &[&str]) {
    let members: Vec<_> = facts_not_taken(&track(event, properties.clone()))
        .into_iter()
        .map(|fact| fact.member.into_owned())
        .collect();
    assert_eq!(members, expected, "{event} {properties}");
}

#[test]
fn invalid_facts_are_named() {
    let order = "Order Completed";
    let consent = "Consent Updated";
    let preference = "Preference Stated";
    let survey = "Survey Answered";
    for (event, properties, expected) in [
        (order, json!({"revenue": 49.9, "currency": "EUR"}), &[][..]),
        (order, json!({}), &[]),
        (order, json!({"revenue": null, "currency": ""}), &[]),
        (order, json!({"revenue": 1e30}), &["revenue"]),
        (order, json!({"revenue": "1e30"}), &["revenue"]),
        (order, json!({"revenue": "1.000"}), &["revenue"]),
        (order, json!({"revenue": true, "total": 5}), &["revenue"]),
        (order, json!({"revenue": {"amount": 5}}), &["revenue"]),
        (order, json!({"revenue": "€ 5", "currency": "USD"}), &["revenue"]),
        (order, json!({"revenue": 5, "currency": "euro"}), &["currency"]),
        (order, json!({"revenue": 5, "currency": 978}), &["currency"]),
        ("Order Refunded", json!({"total": "a lot", "currency": "€"}), &["currency", "total"]),
        (consent, json!({"purpose": "ads", "granted": false}), &[]),
        (consent, json!({"purpose": "ads", "granted": "yes"}), &["granted"]),
        (consent, json!({"purpose": "ads", "granted": 1}), &["granted"]),
        (consent, json!({"purpose": "ads"}), &["granted"]),
        (consent, json!({"granted": "yes"}), &["purpose"]),
        (preference, json!({"topic": "size", "value": "m", "confidence": 1}), &[]),
        (preference, json!({"topic": "size", "confidence": 1.4}), &["confidence"]),
        (preference, json!({"topic": "size", "confidence": "high"}), &["confidence"]),
        (preference, json!({"topic": "size", "expires_at": "2026-01-31"}), &["expires_at"]),
        (preference, json!({"topic": "size", "scope": ["a"]}), &["scope"]),
        (preference, json!({"topic": "size", "value": "x".repeat(3000)}), &["value"]),
        (preference, json!({"value": "m"}), &["topic"]),
        (survey, json!({"survey": "nps", "score": 10}), &[]),
        (survey, json!({"survey": "nps", "score": 11}), &["score"]),
        (survey, json!({"survey": "csat", "score": -1}), &["score"]),
        (survey, json!({"survey": "nps"}), &["score"]),
        (survey, json!({"survey": "stars", "score": 5}), &["survey"]),
        ("Call Ended", json!({"sentiment": -1}), &[]),
        ("Call Ended", json!({"sentiment": "good"}), &["sentiment"]),
        ("Call Ended", json!({"sentiment": 2}), &["sentiment"]),
    ] {
        check(event, properties, expected);
    }
}

#[test]
fn traits_and_context_are_checked() {
    let long = "x".repeat(5_000);
    for (kind, given, expected) in [
        ("identify", json!({"traits": {"bio": long, "age": 7}}), &["traits.bio"][..]),
        ("identify", json!({"traits": {long.clone(): 7}}), &["traits"]),
        (
            "identify",
            json!({"traits": {"preferences": {"size": {"value": "m", "confidence": 2}}}}),
            &["confidence"],
        ),
        ("group", json!({"traits": {"name": "Hale"}}), &["groupId"]),
        (
            "page",
            json!({"context": {"consent": {"categoryPreferences": {"ads": "no", "mail": 0}}}}),
            &["context.consent.categoryPreferences"],
        ),
        ("page", json!({"context": {"consent": {"categoryPreferences": {"ads": false}}}}), &[]),
    ] {
        let facts = facts_not_taken(&message(kind, given.clone()));
        let members: Vec<_> = facts.iter().map(|fact| fact.member.as_ref()).collect();
        assert_eq!(members, expected, "{kind} {given}");
    }
    let facts = facts_not_taken(&track("Call Ended", json!({"sentiment": 2})));
    assert_eq!(facts[0].to_string(), "invalid `sentiment`: expected a number from -1 to 1");
}
