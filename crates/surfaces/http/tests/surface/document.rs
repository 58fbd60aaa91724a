//! The OpenAPI document and the router know the same routes.

use acquaint_http::Options;
use acquaint_node::config::Scope;
use acquaint_node::scopes::{self, ScopeMarker};
use axum::http::Method;

use crate::{KEYS, Surface, TOKEN};

/// The documented routes that are written by hand.
const BY_HAND: &[&str] = &[
    "DELETE /v1/profiles/{key}/preferences/{topic}",
    "GET /",
    "GET /docs/errors/{code}",
    "GET /health/live",
    "GET /health/ready",
    "GET /health/startup",
    "GET /metrics",
    "GET /openapi.json",
    "GET /v1/audit",
    "GET /v1/changes",
    "GET /v1/connectors/{workspace}/{name}",
    "GET /v1/consent-purposes",
    "GET /v1/explain",
    "GET /v1/export",
    "GET /v1/identity/doctor",
    "GET /v1/identity/evidence",
    "GET /v1/profiles/{key}",
    "GET /v1/profiles/{key}/context",
    "GET /v1/profiles/{key}/conversations",
    "GET /v1/profiles/{key}/export",
    "GET /v1/profiles/{key}/graph",
    "GET /v1/profiles/{key}/matters",
    "GET /v1/profiles/{key}/orders",
    "GET /v1/profiles/{key}/preferences",
    "GET /v1/profiles/{key}/timeline",
    "GET /v1/profiles/{key}/traits/{name}/history",
    "GET /v1/projects/{write_key}/settings",
    "GET /v1/search",
    "GET /v1/segments/changes",
    "GET /v1/segments/{name}/members",
    "POST /beacon/v1/batch",
    "POST /v1/a",
    "POST /v1/alias",
    "POST /v1/b",
    "POST /v1/batch",
    "POST /v1/cluster/init",
    "POST /v1/cluster/join",
    "POST /v1/connectors/{workspace}/{name}",
    "POST /v1/customer-tokens",
    "POST /v1/g",
    "POST /v1/group",
    "POST /v1/i",
    "POST /v1/identify",
    "POST /v1/import",
    "POST /v1/import/",
    "POST /v1/m",
    "POST /v1/p",
    "POST /v1/page",
    "POST /v1/profiles/lookup",
    "POST /v1/profiles/{key}/statements",
    "POST /v1/s",
    "POST /v1/screen",
    "POST /v1/search",
    "POST /v1/t",
    "POST /v1/track",
    "PUT /v1/profiles/{key}/consents/{purpose}",
    "PUT /v1/profiles/{key}/preferences/{topic}",
];

/// A plain operation, as the table declares it.
struct Declared {
    method: &'static str,
    path: &'static str,
    scope: Scope,
    status: u16,
}

fn declared() -> Vec<Declared> {
    let mut all = Vec::new();
    macro_rules! add {
        (
            $(#[$doc:meta])+ fn $name:ident $arguments:tt -> $response:ty;
            read $read:tt scope $scope:ident route [$method:ident $path:literal $status:literal]
            $($rest:tt)*
        ) => {
            all.push(Declared {
                method: stringify!($method),
                path: $path,
                scope: scopes::$scope::SCOPE,
                status: $status,
            });
        };
    }
    acquaint_api::for_each_operation!(add);
    all
}

/// Every documented route as `METHOD path`, sorted.
pub(crate) fn routes() -> Vec<String> {
    let declared = declared().into_iter().map(|one| format!("{} {}", one.method, one.path));
    let mut routes = Vec::from_iter(declared.chain(BY_HAND.iter().map(|one| (*one).to_owned())));
    routes.sort();
    routes
}

#[tokio::test]
async fn every_declared_operation_is_documented_and_requires_its_scope() {
    let without_scopes = "[[workspace.token]]\nname = 'none'\ntoken = 'token-of-none'\nscopes = []";
    let surface = Surface::with(&format!("{KEYS}{without_scopes}"), Options::default()).await;
    let document = surface.get("/openapi.json").await.json();
    for Declared { method, path, scope, status } in declared() {
        let responses = &document["paths"][path][method.to_lowercase()]["responses"];
        assert!(responses[status.to_string()].is_object(), "{method} {path}: {responses}");
        // The path, the query string and the body are invalid, but the caller is checked first.
        let segments = path.split('/').map(|one| if one.starts_with('{') { "%FF" } else { one });
        let line = format!("{method} {}?unknown=1", Vec::from_iter(segments).join("/"));
        assert_eq!(surface.ask(&line, "", "[").await.status, 401, "{line}");
        let answer = surface.ask(&line, "Bearer token-of-none", "[").await;
        assert_eq!(answer.status, 403, "{line}");
        let challenge = format!(r#"Bearer error="insufficient_scope", scope="{scope}""#);
        assert_eq!(answer.headers["www-authenticate"], challenge, "{line}");
    }
}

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
    assert_eq!(documented, routes());
    // An unknown account has the code of an unknown route.
    surface.track("/v1/group", &serde_json::json!({"userId": "member", "groupId": "x"})).await;
    for route in routes() {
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
    for route in routes().iter().filter(|route| route.rsplit('/').next().unwrap().len() > 1) {
        let path = route.split_once(' ').unwrap().1;
        let path = path.replace("{write_key}", "{writeKey}");
        let path = path.trim_end_matches("/{id}").trim_end_matches('/');
        assert!(manual.contains(path), "{path} is not in docs/reference/http.md");
    }
}
