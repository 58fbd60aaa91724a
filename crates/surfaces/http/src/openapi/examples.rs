//! The examples of the OpenAPI document: one for each required parameter and each body.
//!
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
/// The id of a fact of an export.
const FACT: &str = "0000019b76da7c0000000000acc0a147";

/// The example of a required parameter, by method, path and name.
fn parameter(method: &str, path: &str, name: &str) -> Option<Value> {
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
        ("/v1/computed-traits/{name}", "name") => "top_category".into(),
        // The other examples need their segment.
        ("/v1/segments/{name}", "name") if method == "delete" => "anniversary".into(),
        (_, "name") if path.starts_with("/v1/measures/") => "nps".into(),
        (_, "order") if path.starts_with("/v1/measures/") => "lowest".into(),
        (_, "name") if path.contains("/segments/") => "cart_left".into(),
        ("/v1/connectors/{workspace}/{name}", "name") => "example".into(),
        (_, "name") if path.contains("/traits/") => "city".into(),
        (_, "key") => EMAIL.into(),
        ("/v1/explain", "a") => EMAIL.into(),
        ("/v1/explain", "b") => PHONE.into(),
        ("/v1/accounts/{id}", "id") => "summit-guides".into(),
        ("/v1/facts/{id}", "id") => FACT.into(),
        ("/v1/duplicates/runs/{id}", "id") => "0000019b76da7c00".into(),
        (_, "id") if path.starts_with("/v1/erasures/") => "ticket-4711".into(),
        (_, "run") if path.starts_with("/v1/imports/") => "5c1d0e7a92b4".into(),
        ("/v1/import-snapshots/{name}", "name") => "members".into(),
        ("/v1/keys/{id}", "id") => "web-shop".into(),
        (_, "id") if path.starts_with("/v1/webhooks/") => "wh_00c0ffee00c0ffee".into(),
        ("/docs/errors/{code}", "code") => "profile_not_found".into(),
        ("/v1/projects/{write_key}/settings", "write_key") => "browser-write-key".into(),
        // The next epoch of a new workspace, which the example of the rules builds.
        ("/v1/identity/rules/{epoch}", "epoch") => 2.into(),
        // Switching to the serving epoch changes nothing.
        ("/v1/identity/rules/{epoch}/switch", "epoch") => 1.into(),
        // No cluster has so many nodes that this one is removed by accident.
        ("/v1/cluster/nodes/{node}", "node") => 1_000.into(),
        (_, "node") => 2.into(),
        (_, "group") if path.starts_with("/v1/cluster/") => "registry".into(),
        (_, "workspace") => "default".into(),
        _ => return None,
    })
}

/// The example of a body, by method and path. Tracking bodies have theirs in
/// `routes::tracking::schema`.
fn body(method: &str, path: &str) -> Option<Value> {
    let statement = json!({
        "kind": "never_link",
        "a": "email:ada@example.com",
        "b": "email:grace@example.com",
        "author": "support",
        "reason": "two customers with one phone",
    });
    Some(match (method, path) {
        ("post", "/v1/connectors/{workspace}/{name}") => json!({"id": "evt_1", "type": "ping"}),
        ("post", "/v1/customer-tokens") => json!({"customer": EMAIL, "seconds": 600}),
        ("post", "/v1/profiles/lookup") => json!({"keys": [EMAIL, PHONE], "interactions": 3}),
        ("put", "/v1/profiles/{key}/preferences/{topic}") => json!({"value": "m"}),
        ("put", "/v1/profiles/{key}/consents/{purpose}") => json!({"granted": true}),
        ("post", "/v1/profiles/{key}/statements") => {
            json!({"event": "Promise Made", "properties": {"text": "a call"}, "create": true})
        }
        ("put", "/v1/computed-traits/{name}") => {
            let of = json!({"did": "Product Viewed", "within": "90d"});
            json!({"of": of, "op": "most_frequent", "property": "category"})
        }
        ("put", "/v1/segments/{name}") | ("post", "/v1/segments/preview") => {
            json!({"when": {"did": "Product Added", "then_not": "Order Completed", "within": "24h"}})
        }
        ("put", "/v1/experience/settings") | ("post", "/v1/experience/forecast") => json!({}),
        ("post", "/v1/annotation/history" | "/v1/annotation/history/preview") => {
            json!({"days": 90})
        }
        ("post", "/v1/match") => {
            json!({"traits": {"name": "Elena Yuong", "phone": "201 555 0100"}})
        }
        ("post", "/v1/duplicates/preview") => json!({"above": 0.99}),
        // No pair is certain, so this merges none.
        ("post", "/v1/duplicates/runs") => json!({"above": 1}),
        ("post", "/v1/erasures/preview") => json!({"keys": [EMAIL]}),
        ("put", "/v1/erasures/{id}") => json!({"keys": ["user_id:example-erased"]}),
        ("post", "/v1/retention/preview") => json!({"interactionsDays": 730, "anonymousDays": 90}),
        ("post", "/v1/imports/{run}/undo") => json!({"dryRun": true}),
        ("put", "/v1/retention") => json!({}),
        ("post", "/v1/search") => json!({"query": "young", "facets": ["channel"]}),
        ("post", "/v1/facts") => statement,
        ("put", "/v1/facts/{id}") => {
            let mut fact = statement;
            fact["id"] = FACT.into();
            fact["time"] = "2026-01-01T00:00:00Z".into();
            fact
        }
        ("post", "/v1/webhooks") => json!({"url": "https://shop.example.com/hooks/customers"}),
        ("post", "/v1/keys") => json!({"kind": "write", "name": "Web shop"}),
        ("post", "/v1/keys/{id}" | "/v1/webhooks/{id}") => json!({"overlapSeconds": 86_400}),
        ("put", "/v1/privacy") => {
            json!({"policy": "[purpose.support]\nfields = [\"traits\", \"interactions\"]\n"})
        }
        ("post", "/v1/identity/preview") => json!({"kind": "split", "key": PHONE}),
        ("post", "/v1/identity/rebuild") => json!({}),
        ("post", "/v1/identity/rules") => {
            json!({"epoch": 1, "author": "data team", "reason": "try the first rules again"})
        }
        ("post", "/v1/cluster/join") => json!({
            "cluster": "9a00eaa29a97a2b64d91f72021af3b39",
            "node": 2,
            "anchorsGroups": 7,
            "commands": 1,
            "open": true,
            "token": "0".repeat(64),
            "peers": {"1": "127.0.0.1:7401"},
        }),
        ("post", "/v1/cluster/layout/plan") => json!({"replicas": 3}),
        ("post", "/v1/cluster/layout/apply") => json!({"id": "5c1d0e7a92b4"}),
        ("post", "/v1/cluster/nodes") => {
            json!({"peerAddress": "127.0.0.1:7402", "httpAddress": "http://127.0.0.1:8082"})
        }
        ("post", "/v1/cluster/nodes/{node}/drain") => json!({"draining": false}),
        ("put", "/v1/cluster/workspaces/{workspace}/quotas") => json!({
            "messagesPerSecond": 100_000,
            "lookupsPerSecond": 100_000,
            "storedBytes": 0,
        }),
        ("post", "/v1/cluster/groups/{group}/transfer-leader") => json!({"to": 1}),
        _ => return None,
    })
}

/// Adds the examples to the document.
pub(super) fn add(document: &mut OpenApi) {
    for (path, item) in &mut document.paths.paths {
        for (method, operation) in operations(item) {
            for given in operation.parameters.iter_mut().flatten() {
                if let RefOr::T(given) = given {
                    let example = parameter(method, path, &given.name);
                    *given = ParameterBuilder::from(given.clone()).example(example).build();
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
