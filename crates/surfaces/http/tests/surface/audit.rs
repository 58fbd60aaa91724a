//! The audit log: it has every request about data, with its reason, and is found by customer.

use std::collections::BTreeSet;

use acquaint_http::Options;
use axum::body::Body;
use axum::http::Request;
use serde_json::{Value, json};

use crate::examples::{METHODS, administrator, example, load_demo_customer};
use crate::{Answer, BASIC, Surface};

/// Every read waits for its record.
const KEYS: &str = r#"
[[workspace]]
name = "shop"
[workspace.audit]
fail_closed = true
[[workspace.write_key]]
name = "backend"
key = "server-write-key"
trust = "server"
[[workspace.token]]
name = "desk"
token = "token-of-the-desk"
scopes = ["profiles:read", "facts:read", "facts:write"]
[[workspace.token]]
name = "marketing"
token = "token-of-marketing"
scopes = ["export"]
[[workspace.token]]
name = "admin"
token = "token-of-the-admin"
scopes = ["keys:admin", "admin"]
[[workspace.token]]
name = "auditor"
token = "token-of-the-auditor"
scopes = ["audit:read"]
"#;

const DESK: &str = "Bearer token-of-the-desk";
const MARKETING: &str = "Bearer token-of-marketing";
const ADMIN: &str = "Bearer token-of-the-admin";
const AUDITOR: &str = "Bearer token-of-the-auditor";

async fn ask(
    surface: &Surface,
    line: &str,
    authorization: &str,
    reason: &str,
    body: impl Into<Body>,
) -> Answer {
    let (method, path) = line.split_once(' ').unwrap();
    let mut request = Request::builder().method(method).uri(path).header("acquaint-reason", reason);
    if !authorization.is_empty() {
        request = request.header("authorization", authorization);
    }
    surface.send(request.body(body.into()).unwrap()).await
}

/// The records that pass the filters, in their order on all nodes. Those of earlier calls are left
/// out.
async fn log(surface: &Surface, filters: &str) -> Vec<Value> {
    let answer = surface.ask(&format!("GET /v1/audit?{filters}"), AUDITOR, "").await;
    assert_eq!(answer.status, 200, "{answer:?}");
    let lines = answer.text.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    let mut lines: Vec<Value> = lines.filter(|line| line["action"] != "read_audit").collect();
    lines.sort_by_key(|line| line["position"].as_u64());
    lines
}

/// `action by key: outcome (reason)` of each record.
fn told(lines: &[Value]) -> Vec<String> {
    let told = |line: &Value| {
        let text = |name: &str| line[name].as_str().unwrap_or("-").to_owned();
        let (action, key) = (text("action"), text("key"));
        format!("{action} by {key}: {} ({})", text("outcome"), text("reason"))
    };
    lines.iter().map(told).collect()
}

#[tokio::test]
async fn a_day_is_found_by_customer() {
    let surface = Surface::with(KEYS, Options::default()).await;
    let message = |id: &str, message: Value| {
        let mut message = message;
        message["type"] = "identify".into();
        message["messageId"] = id.into();
        message
    };
    // Ada has ordered as a guest before, with another address.
    let batch = json!({"batch": [
        message("m-1", json!({"userId": "ada", "traits": {"email": "ada@example.com"}})),
        message("m-2", json!({"anonymousId": "guest", "traits": {"email": "ada@home.example"}})),
        message("m-3", json!({"userId": "grace", "traits": {"email": "grace@example.com"}})),
    ]});
    assert_eq!(surface.track("/v1/batch", &batch).await.status, 200);

    let morning = [
        ("GET /v1/profiles/email:ada@home.example", DESK, "ticket 1", 200),
        ("GET /v1/profiles/user_id:ada/timeline", DESK, "ticket 2", 200),
        ("GET /v1/profiles/user_id:grace", DESK, "ticket 3", 200),
        ("GET /v1/profiles/user_id:nobody", DESK, "ticket 4", 404),
        ("GET /v1/export", MARKETING, "mailing", 200),
    ];
    for (line, authorization, reason, status) in morning {
        let answer = ask(&surface, line, authorization, reason, "").await;
        assert_eq!(answer.status, status, "{line}: {answer:?}");
    }
    let fact = json!({"kind": "must_link", "a": "user_id:ada", "b": "email:ada@home.example",
        "author": "desk", "reason": "she called"});
    let stated = ask(&surface, "POST /v1/facts", DESK, "ticket 5", fact.to_string()).await;
    assert_eq!(stated.status, 201, "{stated:?}");
    let lookup = json!({"keys": ["email:ada@example.com", "user_id:grace"]}).to_string();
    ask(&surface, "POST /v1/profiles/lookup", DESK, "ticket 6", lookup).await;
    let key = json!({"kind": "write", "name": "Web shop"}).to_string();
    let created = ask(&surface, "POST /v1/keys", ADMIN, "new shop", key).await;
    assert_eq!(created.status, 201, "{created:?}");

    // The two profiles are one now, and each of its names leads to everything.
    let of_ada = [
        "read_profile by desk: ok (ticket 1)",
        "read_timeline by desk: ok (ticket 2)",
        "export_customers by marketing: ok (mailing)",
        "state_fact by desk: ok (ticket 5)",
        "read_profiles by desk: ok (ticket 6)",
    ];
    let id = ask(&surface, "GET /v1/profiles/user_id:ada", DESK, "", "").await.json()["id"].clone();
    for customer in ["user_id:ada", "email:ada@home.example", id.as_str().unwrap()] {
        let found = log(&surface, &format!("customer={customer}")).await;
        assert_eq!(told(&found[..of_ada.len()]), of_ada, "{customer}");
        assert_eq!(found.len(), of_ada.len() + 1, "the lookup of her id: {found:?}");
    }
    let of_nobody = log(&surface, "customer=user_id:nobody").await;
    let of_nobody = told(&of_nobody);
    assert_eq!(of_nobody[0], "read_profile by desk: profile_not_found (ticket 4)");
    assert_eq!(of_nobody.len(), 2, "{of_nobody:?}");
    let of_admin = log(&surface, "key=admin").await;
    assert_eq!(told(&of_admin), ["create_key by admin: ok (new shop)"]);
    assert_eq!(of_admin[0]["object"], "web-shop");
    assert_eq!(log(&surface, "action=state_fact&key=admin").await.len(), 0);
    let noon = stated.json()["time"].as_str().unwrap().to_owned();
    let until_noon = log(&surface, &format!("to={noon}")).await.len();
    let from_noon = log(&surface, &format!("from={noon}")).await.len();
    assert!(until_noon >= 4 && until_noon + from_noon == 9, "{until_noon}, {from_noon}");

    // An identifier that leaves the customer takes its own records along.
    let undone = format!("DELETE /v1/facts/{}", stated.json()["id"].as_str().unwrap());
    assert_eq!(ask(&surface, &undone, DESK, "a mistake", "").await.status, 204);
    let of_guest = told(&log(&surface, "customer=email:ada@home.example").await);
    assert!(!of_guest.contains(&of_ada[1].to_owned()), "{of_guest:?}");
    assert_eq!(of_guest.last().unwrap(), "undo_fact by desk: ok (a mistake)");
    let all = log(&surface, "").await;
    assert!(!all.iter().any(|line| line.to_string().contains("example")), "plain data: {all:?}");
}

#[tokio::test]
async fn filters_and_reasons_are_checked() {
    let surface = Surface::with(KEYS, Options::default()).await;
    for (filters, code) in [
        ("customer=ada", "invalid_key"),
        ("action=look", "invalid_request"),
        ("from=noon", "invalid_request"),
        ("limit=1", "invalid_request"),
    ] {
        let answer = surface.ask(&format!("GET /v1/audit?{filters}"), AUDITOR, "").await;
        assert_eq!(answer.failure(), (400, code.to_owned()), "{filters}");
    }
    assert_eq!(surface.ask("GET /v1/audit", DESK, "").await.failure().0, 403);
    let long = "x".repeat(1_001);
    let refused = ask(&surface, "GET /v1/profiles/user_id:ada", DESK, &long, "").await;
    assert_eq!(refused.failure(), (400, "invalid_request".to_owned()));
    // A message needs no reason, but the key may have one.
    let sent = ask(&surface, "POST /v1/track", BASIC, "why not", "{}").await;
    assert_eq!(sent.failure(), (400, "invalid_message".to_owned()));
}

#[tokio::test]
async fn every_operation_on_data_is_recorded() {
    let open = "[[workspace]]\nname = \"default\"\n[workspace.audit]\nreads = 1.0\n";
    let surface = Surface::with(open, Options::default()).await;
    load_demo_customer(&surface, BASIC).await;
    let document = surface.get("/openapi.json").await.json();
    let mut sent = BTreeSet::new();
    let mut authorization = String::new();
    for (path, item) in document["paths"].as_object().unwrap() {
        for method in METHODS.into_iter().filter(|method| !item[method].is_null()) {
            // Messages are their own record, and the rest of the API needs a token.
            if item[method]["security"] != json!([{"token": []}]) {
                continue;
            }
            let operation = format!("{method} {path}");
            let (line, body) = example(method, path, &item[method]);
            let answer = ask(&surface, &line, &authorization, &operation, body).await;
            authorization = administrator(&answer).unwrap_or(authorization);
            sent.insert(operation);
        }
    }
    assert!(sent.len() > 30, "{sent:?}");
    let answer = surface.ask("GET /v1/audit", &authorization, "").await;
    let lines = answer.text.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    let recorded: BTreeSet<String> =
        lines.filter_map(|line| line["reason"].as_str().map(str::to_owned)).collect();
    // A reason could name the erased person, so these records have none.
    for (operation, action) in [
        ("post /v1/erasures/preview", "preview_erasure"),
        ("put /v1/erasures/{id}", "erase"),
        ("get /v1/erasures/{id}", "read_erasures"),
        ("get /v1/erasures", "read_erasures"),
        ("delete /v1/erasures/{id}/suppression", "lift_suppression"),
        ("delete /v1/erasures/{id}/claimants", "dismiss_claimants"),
    ] {
        assert!(sent.remove(operation) && !recorded.contains(operation), "{operation}");
        assert!(answer.text.contains(&format!(r#""action":"{action}""#)), "{operation}");
    }
    let missing: Vec<_> = sent.difference(&recorded).collect();
    assert!(missing.is_empty(), "without an action in the audit log: {missing:?}");
}
