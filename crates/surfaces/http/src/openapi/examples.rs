//! The examples of the OpenAPI document: one for each required parameter and each body.
//!
//! - Those of a plain operation are in its declaration, and the others here.
//! - They refer to the first customer of the demo, so the page at `/docs` works without any input.
//!   A test sends them all to a node with this customer.
//! - A parameter has its plain value. Clients encode it.
//! - No example changes the profile of a customer, or the members of a cluster.

use serde_json::{Value, json};
use utoipa::openapi::path::{Operation, ParameterBuilder, PathItem};
use utoipa::openapi::{OpenApi, RefOr};

/// The email address of the first customer of the demo.
const EMAIL: &str = "email:young_elena0@example.net";
/// The phone number of the same customer.
const PHONE: &str = "phone:+12015550100";
/// A customer that only the examples have.
const STATED: &str = "user_id:example";

/// The example of a required parameter, by path and name.
fn parameter(path: &str, name: &str) -> Option<Value> {
    Some(match (path, name) {
        ("/v1/audit", "customer") => EMAIL.into(),
        // The other filters would leave out the requests of the other examples.
        ("/v1/audit", _) => return None,
        // A statement changes its customer.
        ("/v1/profiles/{key}/preferences/{topic}", "key") => STATED.into(),
        ("/v1/profiles/{key}/preferences/{topic}", "topic") => "size".into(),
        ("/v1/profiles/{key}/consents/{purpose}", "key") => STATED.into(),
        ("/v1/profiles/{key}/consents/{purpose}", "purpose") => "email_marketing".into(),
        ("/v1/profiles/{key}/statements", "key") => STATED.into(),
        ("/v1/segments/{name}/members", "name") => "cart_left".into(),
        ("/v1/connectors/{workspace}/{name}", "name") => "example".into(),
        (_, "name") if path.contains("/traits/") => "city".into(),
        (_, "key") => EMAIL.into(),
        ("/v1/explain", "a") => EMAIL.into(),
        ("/v1/explain", "b") => PHONE.into(),
        ("/docs/errors/{code}", "code") => "profile_not_found".into(),
        ("/v1/projects/{write_key}/settings", "write_key") => "browser-write-key".into(),
        (_, "workspace") => "default".into(),
        _ => return None,
    })
}

/// The example of a body, by method and path. Tracking bodies have theirs in
/// `routes::tracking::schema`.
fn body(method: &str, path: &str) -> Option<Value> {
    Some(match (method, path) {
        ("post", "/v1/connectors/{workspace}/{name}") => json!({"id": "evt_1", "type": "ping"}),
        ("post", "/v1/customer-tokens") => json!({"customer": EMAIL, "seconds": 600}),
        ("post", "/v1/profiles/lookup") => json!({"keys": [EMAIL, PHONE], "interactions": 3}),
        ("put", "/v1/profiles/{key}/preferences/{topic}") => json!({"value": "m"}),
        ("put", "/v1/profiles/{key}/consents/{purpose}") => json!({"granted": true}),
        ("post", "/v1/profiles/{key}/statements") => {
            json!({"event": "Promise Made", "properties": {"text": "a call"}, "create": true})
        }
        ("post", "/v1/search") => json!({"query": "young", "facets": ["channel"]}),
        ("post", "/v1/cluster/join") => json!({
            "cluster": "9a00eaa29a97a2b64d91f72021af3b39",
            "node": 2,
            "anchorsGroups": 7,
            "commands": 1,
            "open": true,
            "token": "0".repeat(64),
            "peers": {"1": "127.0.0.1:7401"},
        }),
        _ => return None,
    })
}

/// Adds the examples to the document.
pub(super) fn add(document: &mut OpenApi) {
    for (path, item) in &mut document.paths.paths {
        for (method, operation) in operations(item) {
            for given in operation.parameters.iter_mut().flatten() {
                if let RefOr::T(given) = given
                    && let Some(example) = parameter(path, &given.name)
                {
                    *given = ParameterBuilder::from(given.clone()).example(Some(example)).build();
                }
            }
            if let Some(RefOr::T(given)) = &mut operation.request_body {
                for content in given.content.values_mut() {
                    if let RefOr::T(content) = content {
                        content.example = content.example.take().or_else(|| body(method, path));
                    }
                }
            }
        }
    }
}

/// The operations of a path with their methods.
pub(super) fn operations(
    item: &mut PathItem,
) -> impl Iterator<Item = (&'static str, &mut Operation)> {
    let all = [
        ("get", &mut item.get),
        ("put", &mut item.put),
        ("post", &mut item.post),
        ("delete", &mut item.delete),
    ];
    all.into_iter().filter_map(|(method, operation)| Some((method, operation.as_mut()?)))
}
