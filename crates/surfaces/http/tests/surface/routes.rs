//! The classes of the routes, and the form of their OpenAPI document.

use std::collections::BTreeSet;

use acquaint_http::{Class, classify};
use serde_json::Value;

use crate::Surface;

async fn document() -> Value {
    Surface::open().await.get("/openapi.json").await.json()
}

/// The operations of a document, each with its path.
fn operations(document: &Value) -> impl Iterator<Item = (&String, &Value)> {
    document["paths"].as_object().unwrap().iter().flat_map(|(path, item)| {
        let methods = ["get", "post", "put", "delete"].into_iter();
        methods.filter_map(move |method| Some((path, item.get(method)?)))
    })
}

fn references(value: &Value, found: &mut BTreeSet<String>) {
    match value {
        Value::Object(members) => {
            if let Some(Value::String(reference)) = members.get("$ref") {
                found.insert(reference.clone());
            }
            members.values().for_each(|member| references(member, found));
        }
        Value::Array(items) => items.iter().for_each(|item| references(item, found)),
        _ => {}
    }
}

#[tokio::test]
async fn every_operation_has_one_known_tag() {
    let document = document().await;
    let headings = document["tags"].as_array().unwrap();
    // Only the list of the headings gives a tag its description.
    assert!(headings.iter().all(|tag| tag["description"].is_string()), "no other tags");
    for (path, operation) in operations(&document) {
        let tags = operation["tags"].as_array().unwrap().iter();
        let known = tags.filter(|tag| headings.iter().any(|heading| heading["name"] == **tag));
        assert_eq!(known.count(), 1, "{path}");
    }
}

#[tokio::test]
async fn every_reference_resolves() {
    let document = document().await;
    let mut found = BTreeSet::new();
    references(&document, &mut found);
    assert!(found.len() > 20, "{found:?}");
    for reference in found {
        let pointer = reference.strip_prefix('#').unwrap();
        assert!(document.pointer(pointer).is_some(), "{reference}");
    }
}

#[tokio::test]
async fn every_operation_has_its_own_id() {
    let document = document().await;
    let mut ids = BTreeSet::new();
    for (path, operation) in operations(&document) {
        let id = operation["operationId"].as_str().unwrap_or_else(|| panic!("{path} has no id"));
        assert!(ids.insert(id), "{id} of {path} is not unique");
    }
}

#[test]
fn paths_have_classes() {
    for (path, class, label) in [
        ("/v1/track", Class::Tracking, "/v1/track"),
        ("/v1/projects/key/settings", Class::Tracking, "/v1/projects/{write_key}/settings"),
        ("/v1/profiles/user_id:u", Class::Bounded, "/v1/profiles/{key}"),
        ("/v1/profiles/lookup", Class::Bounded, "/v1/profiles/lookup"),
        ("/v1/cluster", Class::Administrative, "/v1/cluster"),
        ("/health/live", Class::Public, "/health/live"),
        ("/docs/index.css", Class::Public, "/docs/{*rest}"),
        ("/v1/profiles/", Class::Public, "unmatched"),
        ("/v2", Class::Public, "unmatched"),
    ] {
        assert_eq!(classify(path), (class, label.to_owned()), "{path}");
    }
}
