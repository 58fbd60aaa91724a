//! A lookup writes the same bytes as the types of the API, for all sections and options.

use std::collections::BTreeSet;

use acquaint_api::profiles::Section;
use acquaint_query::LookupOptions;
use serde_json::{Value, json};

use super::support::{ingest, lookup_with, open};

/// A customer with data in every section, including strings and numbers that need care in JSON.
fn customer() -> Vec<Value> {
    let track = |id: &str, event: &str, properties: Value| {
        json!({"type": "track", "messageId": id, "userId": "u-1", "event": event, "properties": properties,
            "timestamp": format!("2026-01-0{}T10:00:00.123Z", 1 + id.len() % 8), "context": {"channel": "web"}})
    };
    vec![
        json!({"type": "identify", "messageId": "a", "userId": "u-1", "anonymousId": "b-\"1\"", "timestamp": "2026-01-01T00:00:00Z",
            "traits": {"email": "Ada+News@gmail.com", "phone": "+1 205 555 0143", "name": "Ada \u{1F980} \\ \"A\" \u{0} \n", "age": 41,
                "ratio": 0.125, "huge": 12_345_678_901_234_567_890_u64, "gone": null, "list": [1, [2.5, "x"], {}],
                "map": {"b": true, "a": {"c": null}},
                "preferences": {"size": "M", "colour": {"value": ["red", "blue"], "scope": "web", "confidence": 0.7}}}}),
        json!({"type": "group", "messageId": "bb", "userId": "u-1", "groupId": "acme", "traits": {"plan": "gold", "seats": 2.5},
            "timestamp": "2026-01-02T00:00:00Z"}),
        track(
            "ccc",
            "Order Completed",
            json!({"order_id": "o-1", "revenue": "49.90", "currency": "EUR"}),
        ),
        track(
            "dddd",
            "Order Refunded",
            json!({"order_id": "o-1", "total": -9.9, "currency": "EUR"}),
        ),
        track("eeeee", "Order Completed", json!({"order_id": "o-2", "revenue": 5})),
        track("ffffff", "Survey Answered", json!({"survey": "nps", "score": 9})),
        track(
            "ggggggg",
            "Survey Answered",
            json!({"survey": "csat", "score": 66.6, "sentiment": -0.25}),
        ),
        track(
            "hhhhhhhh",
            "Survey Answered",
            json!({"survey": "ces", "score": 1, "sentiment": 0.333}),
        ),
        track(
            "iiiiiiiii",
            "Preference Inferred",
            json!({"topic": "size", "value": 3.5, "expires_at": "2999-01-01T00:00:00Z"}),
        ),
        track(
            "jjjjjjjjjj",
            "Preference Stated",
            json!({"topic": "brand", "value": {"x": [null]}, "scope": "store"}),
        ),
        track("kkkkkkkkkkk", "Consent Updated", json!({"purpose": "email", "granted": false})),
        json!({"type": "page", "messageId": "l", "anonymousId": "b-\"1\"", "name": "Start", "context": {"channel": "app"},
            "timestamp": "2026-01-09T00:00:00Z"}),
    ]
}

#[tokio::test(flavor = "multi_thread")]
async fn every_section_in_every_form_is_written_as_the_contract_has_it() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path(), 2).await;
    ingest(&node, &customer()).await;
    let each = Section::ALL.map(|section| Some(BTreeSet::from([section])));
    for sections in [None, Some(BTreeSet::new())].into_iter().chain(each) {
        for (verbose, interactions) in [(false, 0), (true, 0), (false, 5), (true, 20)] {
            let options = LookupOptions {
                sections: sections.clone(),
                verbose,
                interactions,
                story: verbose,
                ..Default::default()
            };
            let body = lookup_with(&node, "user_id:u-1", &options).await.unwrap();
            let json = serde_json::to_value(&body).unwrap();
            let all = LookupOptions { sections: None, ..options };
            let all = json!(lookup_with(&node, "user_id:u-1", &all).await.unwrap());
            for section in Section::ALL {
                let wanted = sections.as_ref().is_none_or(|of| of.contains(&section));
                let part = &json[section.as_str()];
                assert_eq!(part.is_null(), !wanted, "{}: {part}", section.as_str());
                assert!(!wanted || *part == all[section.as_str()], "{part}");
                let is_empty = part.as_object().is_some_and(|part| part.is_empty())
                    || part.as_array().is_some_and(|part| part.is_empty());
                assert!(!is_empty, "{} is empty", section.as_str());
            }
            assert_eq!(body.aliases.is_empty(), !verbose);
            assert_eq!(body.interactions.is_some(), interactions > 0);
        }
    }
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lookup_of_one_section_names_another_that_only_the_sum_of_two_anchors_truncates() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path(), 2).await;
    let traits = |prefix: &str| Value::from_iter((0..200).map(|n| (format!("{prefix}{n}"), n)));
    let messages = [
        json!({"type": "identify", "messageId": "a", "anonymousId": "b-1", "traits": traits("a")}),
        json!({"type": "identify", "messageId": "b", "anonymousId": "b-1", "userId": "u-1", "traits": traits("b")}),
    ];
    ingest(&node, &messages).await;
    let sections = Some(BTreeSet::from([Section::Consents]));
    let options = LookupOptions { sections, ..Default::default() };
    assert_eq!(lookup_with(&node, "user_id:u-1", &options).await.unwrap().truncated, ["traits"]);
    node.shutdown().await;
}
