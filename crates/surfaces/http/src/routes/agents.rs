//! The tools for agents, in the Model Context Protocol.
//!
//! The protocol describes itself, so the route is not in the OpenAPI document.

use std::sync::Arc;

use acquaint_api::ErrorCode;
use acquaint_api::audit::Surface;
use acquaint_api::limits::BODY_BYTES_MAX;
use acquaint_node::Authorized;
use acquaint_node::config::Scope;
use acquaint_node::scopes::ReadOne;
use axum::Json;
use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::header::{HOST, ORIGIN, WWW_AUTHENTICATE};
use axum::http::uri::Authority;
use axum::http::{Response, StatusCode};
use axum::response::IntoResponse;
use serde_json::Value;

use crate::access::{is_loopback_origin, read_cors};
use crate::app::App;
use crate::failure::{Failure, insufficient_scope};
use crate::request::body;

/// Answers a request of the protocol.
pub(crate) async fn respond(
    caller: Authorized<ReadOne>,
    State(app): State<App>,
    request: Request,
) -> Result<Response<Body>, Failure> {
    if let Some(origin) = request.headers().get(ORIGIN)
        && !is_loopback_origin(origin)
        && !read_cors::allows(&app.options.cors_origins, origin)
    {
        let message = "the origin of the page is not in `http.cors_origins`";
        return Err(Failure::new(ErrorCode::Forbidden, message));
    }
    check_host(&app.access.config().http.mcp_hosts, &request)?;
    let (head, body) = request.into_parts();
    let body = body::read(&head.headers, body, BODY_BYTES_MAX, app.options.body_time_max).await?;
    body::check_parsed_size(&body)?;
    if let Err(error) = caller.require(Scope::Ingest)
        && let Some(refusal) = acquaint_mcp::refuse_write(&body, &error.to_string())
    {
        // Some clients request exactly these scopes, and the tools still need the one to read.
        let read = if caller.is_masked() { Scope::ProfilesMasked } else { Scope::ProfilesRead };
        let challenge = [(WWW_AUTHENTICATE, insufficient_scope(&[Scope::Ingest, read]))];
        return Ok((StatusCode::FORBIDDEN, challenge, Json(refusal)).into_response());
    }
    let request = Request::from_parts(head, body);
    let service = caller.through(Surface::Mcp).service();
    Ok(acquaint_mcp::respond(Arc::new(service), request).await.map(Body::from))
}

fn check_host(hosts: &[String], request: &Request) -> Result<(), Failure> {
    let of_header = || Authority::try_from(request.headers().get(HOST)?.as_bytes()).ok();
    let is_known =
        |sent: Authority| hosts.iter().any(|host| host.eq_ignore_ascii_case(sent.host()));
    // HTTP/2 has the host in the address.
    if hosts.is_empty()
        || request.uri().authority().cloned().or_else(of_header).is_some_and(is_known)
    {
        return Ok(());
    }
    Err(Failure::new(ErrorCode::Forbidden, "the host of the request is not in `http.mcp_hosts`"))
}

/// Returns the metadata that leads an OAuth client to the issuer.
pub(crate) async fn resource_metadata(State(app): State<App>) -> Result<Json<Value>, Failure> {
    let message = "this node has no OAuth issuer: send a token as `Authorization: Bearer <token>`";
    let resource =
        app.resource.as_ref().ok_or_else(|| Failure::new(ErrorCode::NotFound, message))?;
    Ok(Json(resource.metadata.clone()))
}
