//! The arguments of handlers that need the state of the server: callers and bodies.

use acquaint_api::limits::BODY_BYTES_MAX;
use acquaint_node::scopes::ScopeMarker;
use acquaint_node::{Authorized, ClusterAccess};
use axum::extract::{FromRequest, FromRequestParts, Request};
use axum::http::request::Parts;
use serde::de::DeserializeOwned;

use crate::app::App;
use crate::failure::Failure;
use crate::request::{JsonBody, PURPOSE, body, extract};

/// A handler with this parameter runs only for callers with the scope `S`. Put it first, so that a
/// request without a credential learns nothing about its other errors.
impl<S: ScopeMarker> FromRequestParts<App> for Authorized<S> {
    type Rejection = Failure;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, Failure> {
        let caller = app.access.caller::<S>(&parts.headers)?;
        // Here, so that no route can ignore the purpose of its caller.
        let purpose = extract::parameter(parts.uri.query().unwrap_or_default(), PURPOSE);
        Ok(caller.for_purpose(purpose.as_deref())?)
    }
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
        let time_max = app.options.body_time_max;
        let bytes = body::read(&head.headers, body, BODY_BYTES_MAX, time_max).await?;
        app.metrics.body_bytes.inc_by(bytes.len() as u64);
        body::json(&bytes).map(Self)
    }
}
