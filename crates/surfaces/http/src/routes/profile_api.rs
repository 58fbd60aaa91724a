//! Segment's Profile API, for services that were written for it.
//!
//! - The token decides on the workspace, so the id of the space in a path can be any.
//! - Errors have Segment's codes. An id that names no single customer is not found.

use acquaint_api::ErrorCode;
use acquaint_node::profile_api::Parameters;
use acquaint_telemetry::Trace;
use axum::Json;
use axum::extract::{FromRequestParts, Path, State};
use axum::http::request::Parts;
use axum::http::{HeaderValue, header};
use axum::response::{IntoResponse, Response};
use serde_json::json;

use crate::app::App;
use crate::extractors::as_requested;
use crate::failure::Failure;
use crate::request::{Guarantees, ReadQuery, origin};

/// The path of all resources.
pub(crate) const PATH: &str =
    "/v1/spaces/{space}/collections/{collection}/profiles/{id}/{resource}";

/// Answers a request for a resource of a profile.
pub(crate) async fn read(State(app): State<App>, mut head: Parts) -> Response {
    let mut response = answer(&app, &mut head).await.unwrap_or_else(refusal);
    let headers = response.headers_mut();
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("private, no-cache"));
    if let Some(Ok(id)) = Trace::current().id().map(|id| id.to_string().try_into()) {
        headers.insert("request-id", id);
    }
    response
}

async fn answer(app: &App, head: &mut Parts) -> Result<Response, Failure> {
    let invalid = |message| Failure::new(ErrorCode::InvalidRequest, message);
    let caller = as_requested(app.access.basic_reader(&head.headers)?, head)?;
    let path = Path::<[String; 4]>::from_request_parts(head, app).await;
    let Path([_, collection, id, resource]) =
        path.map_err(|_| invalid("invalid path: the percent-encoded bytes are not UTF-8"))?;
    let ReadQuery::<Parameters> { parameters, at } =
        ReadQuery::from_request_parts(head, app).await?;
    let read = match collection.as_str() {
        "users" => caller.profile_api(&id, &resource, parameters, &at).await?,
        "accounts" => caller.account_api(&id, &resource, parameters, &at).await?,
        _ => return Err(invalid("unknown collection: expected users or accounts")),
    };
    let mut answer = read.outcome?;
    if let Some(cursor) = &mut answer.cursor {
        cursor.url = address(app, head, &cursor.next);
    }
    Ok((Guarantees(read.reached), Json(answer)).into_response())
}

/// The address of the request with another `next`.
fn address(app: &App, head: &Parts, next: &str) -> String {
    let pairs = form_urlencoded::parse(head.uri.query().unwrap_or_default().as_bytes());
    let query = form_urlencoded::Serializer::new(String::new())
        .extend_pairs(pairs.filter(|(name, _)| name != "next"))
        .extend_pairs((!next.is_empty()).then_some(("next", next)))
        .finish();
    let scheme = origin::scheme(&head.headers, app.options.tls.is_some()).unwrap_or("http");
    let (host, path) = (origin::host(&head.uri, &head.headers), head.uri.path());
    format!("{scheme}://{host}{path}{}{query}", if query.is_empty() { "" } else { "?" })
}

fn refusal(mut failure: Failure) -> Response {
    use ErrorCode::{IdentifierBlocked, IdentifierShared, InvalidKey, ProfileNotFound};
    let mut error = json!({"message": failure.message, "docs": failure.code.docs()});
    if matches!(failure.code, ProfileNotFound | IdentifierShared | IdentifierBlocked | InvalidKey) {
        error["detail"] = std::mem::replace(&mut error["message"], "Profile was not found.".into());
        failure.code = ProfileNotFound;
    }
    error["code"] = json!(match failure.code.status() {
        400 => "validation_error",
        401 | 403 => "authentication_error",
        404 => "not_found",
        429 => "rate_limit_error",
        500.. => failure.code.as_str(),
        _ => "invalid_request_error",
    });
    let mut response = failure.respond(failure.code.status(), json!({"error": error}));
    if failure.code == ErrorCode::Unauthorized {
        // Some HTTP libraries send their Basic credentials only after this challenge.
        let challenge = HeaderValue::from_static(r#"Basic realm="Acquaint""#);
        response.headers_mut().insert(header::WWW_AUTHENTICATE, challenge);
    }
    response
}
