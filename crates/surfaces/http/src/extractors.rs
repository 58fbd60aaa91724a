//! The arguments of handlers that need the state of the server: callers and bodies.

use acquaint_api::limits::BODY_BYTES_MAX;
use acquaint_node::scopes::ScopeMarker;
use acquaint_node::{Authorized, ClusterAccess};
use axum::body::Body;
use axum::extract::{FromRequest, FromRequestParts, Request};
use axum::http::HeaderMap;
use axum::http::request::Parts;
use bytes::Bytes;
use serde::de::DeserializeOwned;

use crate::app::App;
use crate::failure::Failure;
use crate::request::{JsonBody, PROOF, PURPOSE, body, extract};

/// A handler with this parameter runs only for callers with the scope `S`. Put it first, so that a
/// request without a credential learns nothing about its other errors.
impl<S: ScopeMarker> FromRequestParts<App> for Authorized<S> {
    type Rejection = Failure;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, Failure> {
        // Here, so that no route can ignore the purpose of its caller.
        as_requested(app.access.caller::<S>(&parts.headers)?, parts)
    }
}

/// The caller with the parameters `purpose` and `proof` of its request.
pub(crate) fn as_requested<S: ScopeMarker>(
    caller: Authorized<S>,
    request: &Parts,
) -> Result<Authorized<S>, Failure> {
    let parameter = |name| extract::parameter(request.uri.query()?, name);
    let caller = caller.for_purpose(parameter(PURPOSE).as_deref())?;
    // The parameters of the read refuse any other value than `true` and `false`.
    Ok(caller.with_proof(parameter(PROOF).and_then(|one| one.parse().ok()))?)
}

impl FromRequestParts<App> for ClusterAccess {
    type Rejection = Failure;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, Failure> {
        app.access.cluster_admin(&parts.headers)
    }
}

impl<T: DeserializeOwned> FromRequest<App> for JsonBody<T> {
    type Rejection = Failure;

    async fn from_request(request: Request, app: &App) -> Result<Self, Failure> {
        let (head, body) = request.into_parts();
        body::json(&whole_body(app, &head.headers, body).await?).map(Self)
    }
}

/// Receives a body within its limits, and counts its bytes.
pub(crate) async fn whole_body(
    app: &App,
    headers: &HeaderMap,
    body: Body,
) -> Result<Bytes, Failure> {
    let bytes = body::read(headers, body, BODY_BYTES_MAX, app.options.body_time_max).await?;
    app.metrics.body_bytes.inc_by(bytes.len() as u64);
    Ok(bytes)
}
