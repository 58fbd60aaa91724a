//! A request for a plain operation: its arguments, and the form of its response.

use acquaint_node::{Read, ReadGuarantee};
use axum::body::Body;
use axum::extract::{FromRequestParts, RawPathParams};
use axum::http::StatusCode;
use axum::http::request::Parts;
use axum::response::{IntoResponse, Response};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::operation::{NO_CONTENT, Operation, Tagging};
use crate::app::App;
use crate::entity_tag::IfNoneMatch;
use crate::extractors::whole_body;
use crate::failure::Failure;
use crate::json_text::JsonText;
use crate::request::extract::{self, FromSegment};
use crate::request::{NoParameters, body, guarantee, own_parameters, respond};

/// A request without its body. The generic methods are thin, since each type has a copy of them.
pub(super) struct Call {
    app: App,
    head: Parts,
    operation: &'static Operation,
}

impl Call {
    pub(super) fn new(app: App, head: Parts, operation: &'static Operation) -> Self {
        Self { app, head, operation }
    }

    /// Authenticates the caller, and checks its scope.
    pub(super) async fn caller<C>(&mut self) -> Result<C, Failure>
    where
        C: FromRequestParts<App, Rejection = Failure>,
    {
        C::from_request_parts(&mut self.head, &self.app).await
    }

    /// The variable segments of the path, percent-decoded.
    pub(super) async fn path(&mut self) -> Result<RawPathParams, Failure> {
        let path = RawPathParams::from_request_parts(&mut self.head, &()).await;
        path.map_err(|_| extract::invalid_path())
    }

    /// The operation's own parameters in the query string.
    pub(super) fn query<T: DeserializeOwned>(&self) -> Result<T, Failure> {
        match self.operation.read {
            Some(_) => own_parameters(self.query_string()),
            None => extract::query(self.query_string()),
        }
    }

    /// The guarantee that a read asks for.
    pub(super) fn guarantee(&self) -> Result<ReadGuarantee, Failure> {
        // No other step would reject a misspelled parameter.
        if self.operation.query.is_none() {
            own_parameters::<NoParameters>(self.query_string())?;
        }
        guarantee(self.query_string())
    }

    /// Receives and parses the body.
    pub(super) async fn json<T: DeserializeOwned>(&self, body: Body) -> Result<T, Failure> {
        body::json(&whole_body(&self.app, &self.head.headers, body).await?)
    }

    /// The response with a result.
    pub(super) fn respond(&self, result: &impl Serialize) -> Response {
        self.respond_with_text(JsonText::of(result)).into_response()
    }

    /// The response to a read, with the headers of its guarantees.
    pub(super) fn respond_to_read(&self, read: Read<impl Serialize>) -> Response {
        let outcome = read.outcome.map(|result| self.respond(&result));
        respond(Read { reached: read.reached, outcome }, std::convert::identity)
    }

    fn respond_with_text(&self, text: Result<JsonText, Failure>) -> Result<Response, Failure> {
        let JsonText(text) = text?;
        let status =
            StatusCode::from_u16(self.operation.status).expect("a declared status is valid");
        Ok(if status == NO_CONTENT {
            status.into_response()
        } else if self.operation.read == Some(Tagging::Tagged) {
            IfNoneMatch::of(&self.head.headers).json_text(text)
        } else {
            (status, JsonText(text)).into_response()
        })
    }

    fn query_string(&self) -> &str {
        self.head.uri.query().unwrap_or_default()
    }
}

/// Parses the segment with this name.
pub(super) fn segment<'a, T: FromSegment<'a>>(
    path: &'a RawPathParams,
    name: &str,
) -> Result<T, Failure> {
    let found = path.iter().find(|(given, _)| *given == name);
    let (_, text) = found.expect("a declaration names only segments of its path");
    T::from_segment(name, text)
}
