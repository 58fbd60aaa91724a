//! The web console. This file authenticates its requests, and applies the limits of the API.

use acquaint_api::{ErrorCode, ServiceError};
use acquaint_console::{Cost, FORM_BYTES_MAX, Session, UPLOAD_BYTES_MAX, Visit};
use axum::Router;
use axum::body::Body;
use axum::extract::{Request, State};
use axum::response::Response;
use axum::routing::get;
use bytes::Bytes;

use crate::app::App;
use crate::clients::Rank;
use crate::failure::Failure;
use crate::request::body;

/// The paths. The console has its own routes below them. Those that wait for changes or import a
/// file have their own labels, so that they count as no slow requests.
pub(crate) const PATHS: [&str; 6] = [
    "/console",
    "/console/",
    "/console/try/changes",
    "/console/import",
    "/console/import/{step}",
    "/console/{*page}",
];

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

/// Whether a request has a file. Its handler receives the body.
pub(crate) fn is_upload(request: &Request) -> bool {
    Cost::of(request.method(), request.uri().path()) == Cost::Upload
}

/// The body of an upload, which holds its place for as long as it exists.
struct Placed {
    body: Bytes,
    _place: Box<dyn Send>,
}

impl AsRef<[u8]> for Placed {
    fn as_ref(&self) -> &[u8] {
        &self.body
    }
}

/// Admits an upload before its body arrives, so that files take no memory from ingest.
async fn respond_to_upload(app: &App, request: Request) -> Result<Response, Failure> {
    let (head, form) = request.into_parts();
    let mut visit = Visit::read(&head, &[])?;
    let receive = |bytes_max| body::read(&head.headers, form, bytes_max, app.options.body_time_max);
    let session = match admit(app, &visit) {
        Ok((session, place)) => {
            let body = receive(UPLOAD_BYTES_MAX).await?;
            visit.attach(Bytes::from_owner(Placed { body, _place: place }));
            Ok(session)
        }
        Err(failure) => {
            // A browser reads the response only when it has sent the file.
            if failure.code == ErrorCode::Overloaded {
                drop(receive(0).await);
            }
            Err(service_error(failure))
        }
    };
    Ok(visit.respond(session).await.map(Body::from))
}

async fn respond(app: &App, request: Request) -> Result<Response, Failure> {
    if is_upload(&request) {
        return Box::pin(respond_to_upload(app, request)).await;
    }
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
fn admit(app: &App, visit: &Visit) -> Result<(Session, Box<dyn Send>), Failure> {
    let session = app.access.console_session(visit.login())?;
    let workspace = session.viewer.workspace;
    let permit: Box<dyn Send> = match visit.cost() {
        Cost::Free => Box::new(()),
        Cost::Request => Box::new(app.begin_request(Rank::Trusted)?),
        Cost::Scan => Box::new(app.begin_export(workspace)?),
        Cost::Wait => Box::new(app.begin_wait(workspace)?),
        Cost::Upload if !session.viewer.scopes.contains(&"ingest") => {
            return Err(Failure::new(ErrorCode::Forbidden, "the token lacks the scope `ingest`"));
        }
        Cost::Upload => Box::new(app.begin_upload(workspace)?),
    };
    Ok((session, permit))
}

fn service_error(failure: Failure) -> ServiceError {
    ServiceError::refused(failure.code, failure.message)
}
