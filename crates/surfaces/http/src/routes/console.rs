//! The web console. This file authenticates its requests, and applies the limits of the API.

use acquaint_api::ServiceError;
use acquaint_console::{Cost, FORM_BYTES_MAX, Session, Visit};
use acquaint_node::NodeService;
use axum::Router;
use axum::body::Body;
use axum::extract::{Request, State};
use axum::response::Response;
use axum::routing::get;

use crate::app::App;
use crate::clients::Rank;
use crate::failure::Failure;
use crate::request::body;

/// The paths. The console has its own routes below them. The one that waits for changes has its own
/// label, so that it counts as no slow request.
pub(crate) const PATHS: [&str; 4] =
    ["/console", "/console/", "/console/try/changes", "/console/{*page}"];

/// The router of [`PATHS`].
pub(super) fn router() -> Router<App> {
    let handler = async |State(app): State<App>, request: Request| {
        respond(&app, request).await.unwrap_or_else(refusal)
    };
    PATHS
        .into_iter()
        .fold(Router::new(), |router, path| router.route(path, get(handler).post(handler)))
}

/// An error as a page.
pub(crate) fn refusal(failure: Failure) -> Response {
    acquaint_console::refusal(&service_error(failure)).map(Body::from)
}

async fn respond(app: &App, request: Request) -> Result<Response, Failure> {
    let (head, form) = request.into_parts();
    let form = body::read(&head.headers, form, FORM_BYTES_MAX, app.options.body_time_max).await?;
    let visit = Visit::read(&head, &form)?;
    let (session, _permit) = match admit(app, &visit) {
        Ok((session, permit)) => (Ok(session), Some(permit)),
        Err(failure) => (Err(service_error(failure)), None),
    };
    Ok(visit.respond(session).await.map(Body::from))
}

/// The session of a visit, and the permit that it holds until its response is made.
fn admit(app: &App, visit: &Visit) -> Result<(Session<NodeService>, Box<dyn Send>), Failure> {
    let (session, workspace) = app.access.console_session(visit.login())?;
    let permit: Box<dyn Send> = match visit.cost() {
        Cost::Free => Box::new(()),
        Cost::Request => Box::new(app.begin_request(Rank::Trusted)?),
        Cost::Scan => Box::new(app.begin_export(workspace)?),
        Cost::Wait => Box::new(app.begin_wait(workspace)?),
    };
    Ok((session, permit))
}

fn service_error(failure: Failure) -> ServiceError {
    ServiceError::refused(failure.code, failure.message)
}
