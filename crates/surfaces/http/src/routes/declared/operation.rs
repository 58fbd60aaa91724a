//! A plain operation as data, and its entry in the OpenAPI document.

use acquaint_api::ErrorBody;
use axum::body::Body;
use axum::http::Method;
use axum::response::Response;
use futures::future::BoxFuture;
use utoipa::openapi::path::{
    HttpMethod, OperationBuilder, Parameter, ParameterBuilder, ParameterIn,
};
use utoipa::openapi::request_body::RequestBodyBuilder;
use utoipa::openapi::{Content, Paths, Ref, RefOr, Required, ResponseBuilder, Schema};
use utoipa::{IntoParams, ToSchema};

use super::call::Call;
use crate::failure::Failure;
use crate::request::ReadParameters;
use crate::route_table::Class;

const JSON: &str = "application/json";
const NOT_MODIFIED: &str = "The client has the response: it still has the tag in `If-None-Match`.";
/// The status of a response without a body.
pub(super) const NO_CONTENT: u16 = 204;

/// Named schemas of the document.
type Schemas = Vec<(String, RefOr<Schema>)>;
/// Adds the schemas of a type, and returns a reference to its own.
type Describe = fn(&mut Schemas) -> Ref;
/// Makes a value that works on the data of the demo.
type Example = fn() -> serde_json::Value;

/// The declaration of a plain operation: see [`acquaint_api::operations`].
pub(super) struct Operation {
    pub(super) method: Method,
    pub(super) path: &'static str,
    pub(super) class: Class,
    pub(super) name: &'static str,
    pub(super) id: Option<&'static str>,
    pub(super) tag: &'static str,
    /// The lines of its comment. The first paragraph is the summary.
    pub(super) doc: &'static [&'static str],
    pub(super) segments: &'static [PathParameter],
    pub(super) query: Option<fn() -> Vec<Parameter>>,
    pub(super) body: Option<(Describe, Example)>,
    pub(super) read: Option<Tagging>,
    pub(super) status: u16,
    pub(super) success: &'static str,
    pub(super) response: Describe,
    pub(super) errors: &'static [(u16, &'static str)],
    /// Reads the arguments of a request, and calls the use case.
    pub(super) run: fn(Call, Body) -> BoxFuture<'static, Result<Response, Failure>>,
}

/// A variable segment of a path.
pub(super) struct PathParameter {
    pub(super) name: &'static str,
    pub(super) meaning: &'static str,
    pub(super) example: Example,
    pub(super) schema: fn() -> RefOr<Schema>,
}

/// Whether the response to a read has an entity tag.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Tagging {
    Tagged,
    Untagged,
}

/// The [`Describe`] of a type.
pub(super) fn describe<T: ToSchema>(schemas: &mut Schemas) -> Ref {
    schemas.push((T::name().into(), T::schema()));
    T::schemas(schemas);
    Ref::from_schema_name(T::name())
}

impl Operation {
    /// Its entry in the document, and the schemas that the entry refers to.
    pub(super) fn document(&self) -> (Schemas, Paths) {
        let mut schemas = Schemas::new();
        let doc = Vec::from_iter(self.doc.iter().map(|line| line.trim())).join("\n");
        let mut paragraphs = doc.splitn(2, "\n\n");
        let parameters = Some(self.parameters()).filter(|all| !all.is_empty());
        let body = self.body.map(|(describe, example)| {
            let mut content = Content::new(Some(describe(&mut schemas)));
            content.example = Some(example());
            let body = RequestBodyBuilder::new().required(Some(Required::True));
            body.content(JSON, content).build()
        });
        let mut entry = OperationBuilder::new()
            .operation_id(Some(self.id.unwrap_or(self.name)))
            .tag(self.tag)
            .summary(paragraphs.next())
            .description(paragraphs.next())
            .parameters(parameters)
            .request_body(body);
        for (status, meaning, body) in self.responses() {
            let mut response = ResponseBuilder::new().description(meaning);
            if let Some(describe) = body {
                response = response.content(JSON, Content::new(Some(describe(&mut schemas))));
            }
            entry = entry.response(status.to_string(), response);
        }
        let mut paths = Paths::new();
        paths.add_path_operation(self.path, vec![self.documented_method()], entry);
        (schemas, paths)
    }

    fn parameters(&self) -> Vec<Parameter> {
        let mut parameters = Vec::from_iter(self.segments.iter().map(|segment| {
            ParameterBuilder::new()
                .name(segment.name)
                .parameter_in(ParameterIn::Path)
                .description(Some(segment.meaning))
                .required(Required::True)
                .schema(Some((segment.schema)()))
                .example(Some((segment.example)()))
                .build()
        }));
        if let Some(query) = self.query {
            parameters.extend(query());
        }
        if self.read.is_some() {
            parameters.extend(ReadParameters::into_params(|| None));
        }
        parameters
    }

    /// Each status with its meaning and its body.
    fn responses(&self) -> Vec<(u16, &'static str, Option<Describe>)> {
        let body = (self.status != NO_CONTENT).then_some(self.response);
        let mut responses = vec![(self.status, self.success, body)];
        if self.read == Some(Tagging::Tagged) {
            responses.push((304, NOT_MODIFIED, None));
        }
        for (status, cause) in self.errors {
            responses.push((*status, cause, Some(describe::<ErrorBody>)));
        }
        responses
    }

    fn documented_method(&self) -> HttpMethod {
        match self.method {
            Method::GET => HttpMethod::Get,
            Method::POST => HttpMethod::Post,
            Method::PUT => HttpMethod::Put,
            Method::DELETE => HttpMethod::Delete,
            _ => panic!("unknown method {}: expected GET, POST, PUT or DELETE", self.method),
        }
    }
}
