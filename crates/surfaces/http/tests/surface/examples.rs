//! Every example of the OpenAPI document works on the data of the demo, as the page at `/docs`
//! sends it.

use std::collections::BTreeSet;

use acquaint_api::cluster::Consistency;
use acquaint_node::ReadGuarantee;
use acquaint_sample::{Options as SampleOptions, generate_until};
use form_urlencoded::byte_serialize;
use serde_json::{Value, json};

use crate::{Answer, Surface};

/// The operations that change the members of a cluster. The demo is a single node, so it rejects
/// them, with these codes.
pub(crate) const REJECTED: [(&str, &str); 24] = [
    ("delete /v1/cluster/nodes/{node}", "node_not_found"),
    ("post /v1/cluster/backup", "cluster_conflict"),
    ("post /v1/cluster/groups/{group}/transfer-leader", "node_not_found"),
    ("post /v1/cluster/init", "cluster_conflict"),
    ("post /v1/cluster/join", "cluster_conflict"),
    ("post /v1/cluster/layout/apply", "cluster_conflict"),
    ("post /v1/cluster/layout/plan", "cluster_conflict"),
    ("post /v1/cluster/nodes", "cluster_conflict"),
    ("post /v1/cluster/nodes/{node}/add-learner", "node_not_found"),
    ("post /v1/cluster/nodes/{node}/add-read-replica", "node_not_found"),
    ("post /v1/cluster/nodes/{node}/drain", "node_not_found"),
    ("post /v1/cluster/nodes/{node}/promote", "node_not_found"),
    // Only its system can call a connector.
    ("get /v1/connectors/{workspace}/{name}", "unauthorized"),
    ("post /v1/connectors/{workspace}/{name}", "unauthorized"),
    // The example has the mode `forget`.
    ("delete /v1/erasures/{id}/suppression", "erasure_conflict"),
    // The demo has no model.
    ("post /v1/annotation/history", "cluster_conflict"),
    // One customer is too few.
    ("post /v1/experience/forecast", "invalid_request"),
    // Nothing was merged.
    ("delete /v1/duplicates/runs/{id}", "fact_not_found"),
    // The id of a webhook is random.
    ("delete /v1/webhooks/{id}", "webhook_not_found"),
    ("get /v1/webhooks/{id}/dead-letters", "webhook_not_found"),
    ("get /v1/webhooks/{id}/deliveries", "webhook_not_found"),
    ("post /v1/webhooks/{id}", "webhook_not_found"),
    ("post /v1/webhooks/{id}/replay", "webhook_not_found"),
    ("post /v1/webhooks/{id}/test", "webhook_not_found"),
];

/// The order of the methods of a path: what one creates, the next can read or delete.
pub(crate) const METHODS: [&str; 4] = ["put", "post", "get", "delete"];

/// Sends the messages of the demo about its first customer.
pub(crate) async fn load_demo_customer(surface: &Surface, authorization: &str) {
    let sample =
        generate_until(&SampleOptions::default(), std::time::SystemTime::now().try_into().unwrap());
    let user_id = sample.showcase.keys[0].strip_prefix("user_id:").unwrap();
    let mut messages: Vec<Value> = sample
        .lines()
        .filter(|line| line.contains(user_id))
        .map(|line| serde_json::from_str(line).unwrap())
        .collect();
    messages.push(json!({"type": "group", "userId": user_id, "groupId": "summit-guides"}));
    let batch = json!({"batch": messages}).to_string();
    let sent = surface.ask("POST /v1/import", authorization, batch).await;
    assert_eq!(sent.status, 200, "{sent:?}");
    // A new node answers searches a moment later.
    let at = ReadGuarantee { consistency: Consistency::Strong, ..ReadGuarantee::default() };
    surface.node.search.ensure_indexed(&at).await.unwrap();
    surface.ask("GET /v1/accounts?consistency=strong", authorization, "").await;
}

/// The request line and the body of an operation as the document describes it: with the examples of
/// all parameters that have one, percent-encoded once, and with the example of the body.
pub(crate) fn example(method: &str, path: &str, operation: &Value) -> (String, String) {
    let (mut target, mut query) = (path.to_owned(), Vec::new());
    for parameter in operation["parameters"].as_array().into_iter().flatten() {
        let (name, example) = (parameter["name"].as_str().unwrap(), &parameter["example"]);
        if example.is_null() {
            assert_ne!(parameter["required"], true, "{method} {path}: {name} has no example");
            continue;
        }
        let text = example.as_str().map_or_else(|| example.to_string(), str::to_owned);
        let encoded: String = byte_serialize(text.as_bytes()).collect();
        match parameter["in"].as_str().unwrap() {
            "path" => target = target.replace(&format!("{{{name}}}"), &encoded),
            _ => query.push(format!("{name}={encoded}")),
        }
    }
    let body = &operation["requestBody"]["content"]["application/json"];
    let body = match operation["requestBody"].is_null() {
        true => String::new(),
        false => {
            let schema = body["schema"].pointer("/oneOf/0").unwrap_or(&body["schema"]);
            assert!(schema["$ref"].is_string(), "{method} {path} has no typed body");
            assert!(body["example"].is_object(), "{method} {path} has no example of its body");
            body["example"].to_string()
        }
    };
    let target = format!("{} {target}?{}", method.to_uppercase(), query.join("&"));
    (target.trim_end_matches('?').to_owned(), body)
}

/// The authorization that the response to the first key of a node hands over.
pub(crate) fn administrator(answer: &Answer) -> Option<String> {
    let body: Value = serde_json::from_str(&answer.text).ok()?;
    Some(format!("Bearer {}", body["administrator"]["secret"].as_str()?))
}

#[tokio::test]
async fn every_example_works_on_the_data_of_the_demo() {
    let surface = Surface::with("", acquaint_http::Options::default()).await;
    load_demo_customer(&surface, "").await;
    let document = surface.get("/openapi.json").await.json();
    let mut rejected = BTreeSet::new();
    let mut authorization = String::new();
    // The first key closes the node, and ends the write key of the other examples.
    let mut paths = Vec::from_iter(document["paths"].as_object().unwrap());
    paths.sort_by_key(|(path, _)| path.starts_with("/v1/keys"));
    for (path, item) in paths {
        for method in METHODS.into_iter().filter(|method| !item[method].is_null()) {
            let (line, body) = example(method, path, &item[method]);
            let answer = surface.ask(&line, &authorization, body).await;
            authorization = administrator(&answer).unwrap_or(authorization);
            if !answer.status.is_success() {
                rejected.insert((format!("{method} {path}"), answer.failure().1));
                continue;
            }
            if path == "/v1/profiles/lookup" {
                let found = answer.json();
                let mut found = found["answers"].as_array().unwrap().iter();
                assert!(found.all(|answer| answer["profile"].is_object()), "{answer:?}");
            }
            if path == "/v1/explain" {
                assert_eq!(answer.json()["verdict"], "same_profile", "{answer:?}");
            }
        }
    }
    let expected = REJECTED.map(|(operation, code)| (operation.to_owned(), code.to_owned()));
    assert_eq!(rejected, BTreeSet::from(expected));
}
