//! The OpenAPI document, generated from the same tables and annotations as the router.

mod examples;
mod responses;
mod shapes;

use std::sync::LazyLock;

use axum::Json;
use utoipa::openapi::security::{Http, HttpAuthScheme, SecurityRequirement, SecurityScheme};
use utoipa::openapi::tag::{Tag, TagBuilder};
use utoipa::openapi::{ComponentsBuilder, InfoBuilder, OpenApi, OpenApiBuilder};
use utoipa::{PartialSchema, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app::App;
use crate::routes::{
    self,
    tracking::{self, TrackingError},
};

/// The document is the same for the lifetime of the process.
static DOCUMENT: LazyLock<OpenApi> = LazyLock::new(document);

/// Get this document.
#[utoipa::path(
    get,
    path = "/openapi.json",
    operation_id = "document",
    tag = "service",
    responses((status = 200, description = "The OpenAPI document.", body = serde_json::Value)),
)]
async fn serve() -> Json<&'static OpenApi> {
    Json(&DOCUMENT)
}

/// The route of the document. It works without a node.
pub(crate) fn route<S: Clone + Send + Sync + 'static>() -> OpenApiRouter<S> {
    OpenApiRouter::new().routes(routes!(serve))
}

/// The routes with their OpenAPI descriptions.
fn documented() -> OpenApiRouter<App> {
    tracking::router()
        .merge(routes::of_connectors())
        .merge(routes::bounded())
        .merge(routes::administrative())
        .merge(routes::public())
        .merge(route())
}

/// The whole document.
pub(crate) fn document() -> OpenApi {
    let (_, routed) = documented().split_for_parts();
    let mut document = OpenApiBuilder::new()
        .info(
            InfoBuilder::new()
                .title("Acquaint")
                .version(env!("CARGO_PKG_VERSION"))
                .description(Some(
                    "A customer-360 profile store. It collects interactions and returns customer profiles. \
                     Tracking calls require a write key, as the Basic user name or as `writeKey` in the body. \
                     A connector checks the signature of its system. All other calls require a bearer token.",
                ))
                .build(),
        )
        .components(Some(schemas()))
        .tags(Some(tags()))
        .build();
    document.merge(OpenApiBuilder::new().components(Some(tracking::schema::components())).build());
    document.merge(routed);
    tracking::document(&mut document);
    examples::add(&mut document);
    if let Some(components) = &mut document.components {
        shapes::rewrite(&mut components.schemas);
    }
    secure(&mut document);
    responses::add(&mut document);
    document
}

/// The tags in display order. The first calls of a new user come first.
const TAGS: [(&str, &str); 12] = [
    ("tracking", "Send interactions with a tracking SDK"),
    ("profiles", "Look up customers"),
    ("experience", "Measure how customers fare, and keep live segments of them"),
    ("identity", "Explain and correct identity decisions"),
    ("changes", "Keep another system in step with the customers"),
    ("export", "Export all data"),
    ("keys", "Create, rotate and revoke access keys, while the nodes run"),
    ("privacy", "Decide what a purpose sees of customers"),
    ("erasure", "Erase people, and let old data expire"),
    ("audit", "Find out who read or changed what, and why"),
    ("cluster", "Manage the nodes of the cluster. A single node rejects changes of members"),
    ("service", "Health, metrics and documentation"),
];

fn tags() -> Vec<Tag> {
    TAGS.iter()
        .map(|(name, description)| {
            TagBuilder::new().name(*name).description(Some(*description)).build()
        })
        .collect()
}

fn schemas() -> utoipa::openapi::Components {
    let mut referenced = Vec::new();
    tracking::TrackingAnswer::schemas(&mut referenced);
    TrackingError::schemas(&mut referenced);
    ComponentsBuilder::new()
        .schemas_from_iter(referenced)
        .schema("TrackingAnswer", tracking::TrackingAnswer::schema())
        .schema("TrackingError", TrackingError::schema())
        .security_scheme("token", SecurityScheme::Http(Http::new(HttpAuthScheme::Bearer)))
        .security_scheme("writeKey", SecurityScheme::Http(Http::new(HttpAuthScheme::Basic)))
        .build()
}

/// Adds the required credential to each path. Paths outside `/v1` need none.
fn secure(document: &mut OpenApi) {
    for (path, item) in &mut document.paths.paths {
        if path.starts_with(routes::connectors::PREFIX) {
            continue;
        }
        // A statement about a customer is a message.
        let endings = ["/preferences/{topic}", "/{purpose}", "/statements", "/consent-purposes"];
        let is_statement = endings.iter().any(|ending| path.ends_with(ending));
        let schemes: &[&str] = if tracking::is_endpoint(path) || is_statement {
            &["writeKey", "token"]
        } else if path.starts_with("/v1/") && !path.starts_with("/v1/projects/") {
            &["token"]
        } else {
            continue;
        };
        let requirements: Vec<SecurityRequirement> = schemes
            .iter()
            .map(|scheme| SecurityRequirement::new(*scheme, Vec::<String>::new()))
            .collect();
        for (_, operation) in examples::operations(item) {
            operation.security = Some(requirements.clone());
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::path::Path;

    use acquaint_api::ErrorCode;

    #[test]
    fn routes_are_registered_in_the_two_documented_ways_only() {
        // Read at run time, because several work trees can share a target directory.
        let crate_dir =
            std::env::var("CARGO_MANIFEST_DIR").expect("cargo sets the directory of the crate");
        let sources = Path::new(&crate_dir).join("src");
        for file in ["router.rs", "server/mod.rs", "routes/mod.rs", "app.rs"] {
            let text = std::fs::read_to_string(sources.join(file)).unwrap();
            assert!(
                !text.contains(".route("),
                "{file} registers a route outside the OpenAPI document"
            );
        }
    }

    #[test]
    fn every_error_code_has_its_page() {
        let pages: Vec<&str> = crate::routes::ERROR_PAGES.iter().map(|(code, _)| *code).collect();
        let codes: Vec<&str> = ErrorCode::ALL.into_iter().map(ErrorCode::as_str).collect();
        assert_eq!(pages, codes);
        for (code, page) in crate::routes::ERROR_PAGES {
            let status =
                ErrorCode::ALL.into_iter().find(|known| known.as_str() == code).unwrap().status();
            assert!(
                page.lines().next().unwrap().ends_with(&format!("(`{code}`, {status})")),
                "{code}"
            );
        }
    }
}
