//! The OpenAPI document and the router know the same routes.

use axum::http::Method;

use crate::{Surface, TOKEN};

/// Every route of the product. A route that is added is added here, in the docs, and in the
/// document.
pub(crate) const ROUTES: &[&str] = &[
    "DELETE /v1/annotation/history",
    "DELETE /v1/cluster/backup",
    "DELETE /v1/cluster/nodes/{node}",
    "DELETE /v1/computed-traits/{name}",
    "DELETE /v1/duplicates/runs/{id}",
    "DELETE /v1/erasures/{id}/claimants",
    "DELETE /v1/erasures/{id}/suppression",
    "DELETE /v1/facts/{id}",
    "DELETE /v1/identity/rules/{epoch}",
    "DELETE /v1/keys/{id}",
    "DELETE /v1/profiles/{key}/preferences/{topic}",
    "DELETE /v1/segments/{name}",
    "DELETE /v1/webhooks/{id}",
    "GET /",
    "GET /docs/errors/{code}",
    "GET /health/live",
    "GET /health/ready",
    "GET /health/startup",
    "GET /metrics",
    "GET /openapi.json",
    "GET /v1/accounts",
    "GET /v1/accounts/{id}",
    "GET /v1/annotation",
    "GET /v1/audit",
    "GET /v1/catalog",
    "GET /v1/changes",
    "GET /v1/cluster",
    "GET /v1/cluster/backup",
    "GET /v1/cluster/layout",
    "GET /v1/cluster/workers",
    "GET /v1/cluster/workspaces",
    "GET /v1/comments",
    "GET /v1/computed-traits",
    "GET /v1/computed-traits/{name}",
    "GET /v1/connectors/{workspace}/{name}",
    "GET /v1/consent-purposes",
    "GET /v1/duplicates",
    "GET /v1/duplicates/runs",
    "GET /v1/erasures",
    "GET /v1/erasures/scrub",
    "GET /v1/erasures/{id}",
    "GET /v1/experience",
    "GET /v1/explain",
    "GET /v1/export",
    "GET /v1/facts",
    "GET /v1/identity/candidates",
    "GET /v1/identity/changes",
    "GET /v1/identity/doctor",
    "GET /v1/identity/evidence",
    "GET /v1/identity/hubs",
    "GET /v1/identity/merges",
    "GET /v1/identity/rules",
    "GET /v1/identity/rules/{epoch}",
    "GET /v1/import-snapshots/{name}",
    "GET /v1/imports",
    "GET /v1/imports/{run}/refusals",
    "GET /v1/journey",
    "GET /v1/keys",
    "GET /v1/measures",
    "GET /v1/measures/{name}",
    "GET /v1/measures/{name}/customers",
    "GET /v1/measures/{name}/customers/{order}",
    "GET /v1/node",
    "GET /v1/privacy",
    "GET /v1/profiles/{key}",
    "GET /v1/profiles/{key}/context",
    "GET /v1/profiles/{key}/conversations",
    "GET /v1/profiles/{key}/export",
    "GET /v1/profiles/{key}/graph",
    "GET /v1/profiles/{key}/identifiers",
    "GET /v1/profiles/{key}/matters",
    "GET /v1/profiles/{key}/orders",
    "GET /v1/profiles/{key}/preferences",
    "GET /v1/profiles/{key}/segments/{name}/explain",
    "GET /v1/profiles/{key}/timeline",
    "GET /v1/profiles/{key}/traits/{name}/history",
    "GET /v1/projects/{write_key}/settings",
    "GET /v1/queues",
    "GET /v1/queues/opt-outs",
    "GET /v1/retention",
    "GET /v1/search",
    "GET /v1/segments",
    "GET /v1/segments/changes",
    "GET /v1/segments/{name}",
    "GET /v1/segments/{name}/members",
    "GET /v1/segments/{name}/persona",
    "GET /v1/sources",
    "GET /v1/webhooks",
    "GET /v1/webhooks/{id}/dead-letters",
    "GET /v1/webhooks/{id}/deliveries",
    "POST /beacon/v1/batch",
    "POST /v1/a",
    "POST /v1/alias",
    "POST /v1/annotation/history",
    "POST /v1/annotation/history/preview",
    "POST /v1/b",
    "POST /v1/batch",
    "POST /v1/cluster/backup",
    "POST /v1/cluster/compare",
    "POST /v1/cluster/groups/{group}/transfer-leader",
    "POST /v1/cluster/init",
    "POST /v1/cluster/join",
    "POST /v1/cluster/layout/apply",
    "POST /v1/cluster/layout/plan",
    "POST /v1/cluster/nodes",
    "POST /v1/cluster/nodes/{node}/add-learner",
    "POST /v1/cluster/nodes/{node}/add-read-replica",
    "POST /v1/cluster/nodes/{node}/drain",
    "POST /v1/cluster/nodes/{node}/promote",
    "POST /v1/connectors/{workspace}/{name}",
    "POST /v1/customer-tokens",
    "POST /v1/duplicates/preview",
    "POST /v1/duplicates/runs",
    "POST /v1/erasures/preview",
    "POST /v1/erasures/scrub",
    "POST /v1/experience/forecast",
    "POST /v1/facts",
    "POST /v1/g",
    "POST /v1/group",
    "POST /v1/i",
    "POST /v1/identify",
    "POST /v1/identity/preview",
    "POST /v1/identity/rebuild",
    "POST /v1/identity/rules",
    "POST /v1/identity/rules/{epoch}/switch",
    "POST /v1/import",
    "POST /v1/import/",
    "POST /v1/imports/{run}/undo",
    "POST /v1/keys",
    "POST /v1/keys/{id}",
    "POST /v1/m",
    "POST /v1/match",
    "POST /v1/node/reload",
    "POST /v1/p",
    "POST /v1/page",
    "POST /v1/profiles/lookup",
    "POST /v1/profiles/{key}/statements",
    "POST /v1/retention/preview",
    "POST /v1/s",
    "POST /v1/screen",
    "POST /v1/search",
    "POST /v1/segments/preview",
    "POST /v1/t",
    "POST /v1/track",
    "POST /v1/webhooks",
    "POST /v1/webhooks/{id}",
    "POST /v1/webhooks/{id}/replay",
    "POST /v1/webhooks/{id}/test",
    "PUT /v1/cluster/workspaces/{workspace}/quotas",
    "PUT /v1/computed-traits/{name}",
    "PUT /v1/erasures/{id}",
    "PUT /v1/experience/settings",
    "PUT /v1/facts/{id}",
    "PUT /v1/privacy",
    "PUT /v1/profiles/{key}/consents/{purpose}",
    "PUT /v1/profiles/{key}/preferences/{topic}",
    "PUT /v1/retention",
    "PUT /v1/segments/{name}",
];

#[tokio::test]
async fn the_document_and_the_router_agree() {
    let surface = Surface::open().await;
    let document = surface.get("/openapi.json").await.json();
    let mut documented = Vec::new();
    for (path, item) in document["paths"].as_object().unwrap() {
        for method in item.as_object().unwrap().keys() {
            documented.push(format!("{} {path}", method.to_uppercase()));
        }
    }
    documented.sort();
    assert_eq!(documented, ROUTES);
    // An unknown account has the code of an unknown route.
    surface.track("/v1/group", &serde_json::json!({"userId": "member", "groupId": "x"})).await;
    for route in ROUTES {
        let line = route.replace("{code}", "internal");
        let line = line
            .replace("{key}", "user_id:x")
            .replace("{id}", "x")
            .replace("{epoch}", "7")
            .replace("{node}", "9")
            .replace("{group}", "registry")
            .replace("{write_key}", "browser-write-key");
        let answer = surface.ask(&line, TOKEN, "{}").await;
        let unknown = ["not_found", "method_not_allowed"];
        assert!(
            answer.status.is_success() || !unknown.contains(&answer.failure().1.as_str()),
            "{line}: {answer:?}"
        );
        let path = line.split_once(' ').unwrap().1;
        let other = surface.ask(&format!("{} {path}", Method::PATCH), TOKEN, "").await;
        assert_eq!(other.failure(), (405, "method_not_allowed".to_owned()), "{path}");
        assert!(other.headers.contains_key("allow"), "{path}: {other:?}");
    }
}

#[tokio::test]
async fn the_node_serves_the_files_of_the_api_page() {
    let surface = Surface::open().await;
    let page = surface.get("/docs/").await;
    assert_eq!(page.status, 200);
    for part in ["src=\"http", "href=\"http", "src=\"//", "href=\"//"] {
        assert!(!page.text.contains(part), "{}", page.text);
    }
    assert_eq!(surface.get("/docs/swagger-ui-bundle.js").await.status, 200);
    let page = surface.get("/docs/errors/internal").await;
    assert!(page.text.starts_with("# Internal"), "{page:?}");
}

#[test]
fn every_route_has_its_place_in_the_manual() {
    // Read at run time, because several work trees can share a target directory.
    let crate_dir =
        std::env::var("CARGO_MANIFEST_DIR").expect("cargo sets the directory of the crate");
    let manual = std::path::Path::new(&crate_dir).join("../../../docs/reference/http.md");
    let manual = std::fs::read_to_string(manual).unwrap();
    // The short paths of analytics.js are described as one.
    for route in ROUTES.iter().filter(|route| route.rsplit('/').next().unwrap().len() > 1) {
        let path = route.split_once(' ').unwrap().1;
        let path = path.replace("{write_key}", "{writeKey}");
        let path = path.trim_end_matches("/{id}").trim_end_matches('/');
        assert!(manual.contains(path), "{path} is not in docs/reference/http.md");
    }
}
