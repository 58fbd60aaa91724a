//! The API keeps the promises of its document, for callers with each scope and with none.
//!
//! schemathesis generates valid and invalid requests from the OpenAPI document. No answer is a
//! server error, and each has a status, a content type and a body that the document describes.

use std::collections::BTreeSet;

use acquaint_http::Options;
use acquaint_node::config::Scope;
use acquaint_testing::repository;
use serde_json::Value;

use crate::examples::load_demo_customer;
use crate::openapi_tools::{tools, try_run};
use crate::{BASIC, Surface};

/// Operations that can end the key of a run. They are tested last.
const LAST: [&str; 2] = ["rotate_key", "revoke_key"];
/// Operations that need two scopes.
const REVIEW: [&str; 7] = [
    "list_duplicates",
    "preview_duplicates",
    "merge_duplicates",
    "list_candidates",
    "list_hubs",
    "list_merges",
    "preview_fact",
];

/// The configuration with a token for each scope, and one without a scope. The examples of the
/// document name the workspace and the key of the web shop.
fn keys() -> String {
    let workspace = r#"
        [[workspace]]
        name = "default"
        [[workspace.write_key]]
        name = "web-shop"
        key = "browser-write-key"
        [[workspace.write_key]]
        name = "backend"
        key = "server-write-key"
        trust = "server"
        [[workspace.token]]
        name = "none"
        token = "token-of-none"
        scopes = []
        [[workspace.token]]
        name = "review"
        token = "token-of-review"
        scopes = ["facts:read", "facts:write", "profiles:read"]
    "#;
    let tokens = Scope::ALL.map(|scope| {
        format!(
            "[[workspace.token]]\nname = \"{scope}\"\ntoken = \"token-of-{scope}\"\nscopes = [\"{scope}\"]\n"
        )
    });
    format!("{workspace}\n{}", tokens.concat())
}

/// The ids of the operations that a caller may use. Access is checked before anything else.
async fn usable(surface: &Surface, document: &Value, authorization: &str) -> BTreeSet<String> {
    let mut usable = BTreeSet::new();
    for (path, item) in document["paths"].as_object().unwrap() {
        let segment = |part: &str| if part.starts_with('{') { "x" } else { part }.to_owned();
        let target = path.split('/').map(segment).collect::<Vec<_>>().join("/");
        for (method, operation) in item.as_object().unwrap() {
            let line = format!("{} {target}", method.to_uppercase());
            let answer = surface.ask(&line, authorization, r#"{"batch":[]}"#).await;
            if ![401, 403].contains(&answer.status.as_u16()) {
                usable.insert(operation["operationId"].as_str().unwrap().to_owned());
            }
        }
    }
    usable
}

#[tokio::test(flavor = "multi_thread")]
async fn every_answer_is_documented() {
    let Some(tools) = tools("every_answer_is_documented") else { return };
    let surface = Surface::with(&keys(), Options::default()).await;
    load_demo_customer(&surface, BASIC).await;
    let document = surface.get("/openapi.json").await.json();
    let url = format!("http://{}/openapi.json", surface.listen(Options::default()).await);

    let program = tools.join("schemathesis/bin/schemathesis");
    let config = repository().join("tests/openapi/schemathesis.toml");
    let test = async |caller: &str, authorization: &str, operations: &[&str]| {
        let header = format!("Authorization: {authorization}");
        let mut arguments =
            vec!["--no-color", "--config-file", config.to_str().unwrap(), "run", &url];
        if !authorization.is_empty() {
            arguments.extend(["--header", &header]);
        }
        arguments.extend(operations.iter().flat_map(|id| ["--include-operation-id", *id]));
        let output = try_run(&program, surface.running.directory.path(), &arguments).await;
        let output = output.unwrap_or_else(|output| panic!("{output}"));
        let cases = output.lines().find(|line| line.contains(" generated")).unwrap_or("none");
        println!("{caller}: {}", cases.trim());
    };

    let public = usable(&surface, &document, "").await;
    let mut tested = public.clone();
    // Without a scope, operations are tested that refuse the caller.
    let all = usable(&surface, &document, "Bearer token-of-none").await;
    assert_eq!(all, public, "a token without a scope gives access");
    test("no credential", "", &[]).await;
    test("no scope", "Bearer token-of-none", &[]).await;
    test("write key", BASIC, &[]).await;
    for scope in Scope::ALL {
        let authorization = format!("Bearer token-of-{scope}");
        let usable = usable(&surface, &document, &authorization).await;
        let own = usable.difference(&public).map(String::as_str);
        let own: Vec<&str> = own.filter(|id| !LAST.contains(id)).collect();
        assert!(!own.is_empty(), "{scope} gives access to nothing");
        test(scope.as_str(), &authorization, &own).await;
        tested.extend(usable);
    }
    test("review", "Bearer token-of-review", &REVIEW).await;
    tested.extend(REVIEW.map(str::to_owned));
    // These need the secret of a connector. The first runs have tested their refusals.
    tested.extend(["deliver_event", "connector_handshake"].map(str::to_owned));
    test("keys", "Bearer token-of-cluster:admin", &LAST).await;
    let operations = document["paths"].as_object().unwrap().values();
    let operations: usize = operations.map(|item| item.as_object().unwrap().len()).sum();
    assert_eq!(tested.len(), operations, "operations that no scope gives access to");
}
