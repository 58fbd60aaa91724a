//! The router of all routes. [`crate::checked_router`] adds the checks.
//!
//! Tracking routes and plain operations come from tables. All others are registered with `routes!`.
//! Each way also adds them to the OpenAPI document. `routes::undocumented` has the exceptions.

use acquaint_api::ErrorCode;
use axum::Router;
use axum::extract::Request;
use axum::response::{IntoResponse, Response};
use utoipa_swagger_ui::{Config, SwaggerUi};

use crate::app::App;
use crate::failure::Failure;
use crate::openapi;
use crate::routes::{self, tracking};

/// Creates the router of a node.
pub(crate) fn router(app: App) -> Router {
    let tracking =
        Router::from(tracking::router()).method_not_allowed_fallback(tracking::method_not_allowed);
    let config = Config::from("/openapi.json")
        .try_it_out_enabled(true)
        // The default sends the address of the node to a public validator.
        .validator_url("none")
        // Highlighting creates an element for each token, so a long response blocks the page.
        .with_syntax_highlight(false);
    let try_it_out = SwaggerUi::new("/docs").config(config);
    let others = Router::from(routes::bounded())
        .merge(Router::from(routes::of_connectors()))
        .merge(routes::undocumented::router())
        .merge(Router::from(routes::administrative()))
        .merge(Router::from(routes::public().merge(openapi::route())))
        .merge(try_it_out)
        .method_not_allowed_fallback(async || {
            Failure::new(ErrorCode::MethodNotAllowed, "method not allowed: see the `Allow` header")
        });
    tracking.merge(others).fallback(not_found).with_state(app)
}

async fn not_found(request: Request) -> Response {
    let message = format!("unknown route {}: /docs lists all routes", request.uri().path());
    Failure::new(ErrorCode::NotFound, message).into_response()
}
