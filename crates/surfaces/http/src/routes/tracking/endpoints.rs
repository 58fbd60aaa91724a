//! The routes of the tracking API.
//!
//! - The SDKs use several paths for the same call. [`ENDPOINTS`] lists them all; the router and the
//!   OpenAPI document are generated from it.
//! - A successful response always has the status 200 and `"success": true`. Errors have the form
//!   that the SDKs parse. The server never redirects.

use acquaint_api::limits::{AUTHORIZED_BATCH_BYTES_MAX, BATCH_BYTES_MAX, MESSAGE_BYTES_MAX};
use acquaint_api::tracking::{Message, MessageKind, Rejection, Report, Verdict};
use acquaint_api::{ErrorCode, Position};
use acquaint_node::scopes::Ingest;
use acquaint_node::{Ack, IngestOptions};
use axum::Json;
use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::request::Parts;
use axum::http::{StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use serde::Serialize;
use serde_json::json;
use utoipa::openapi::path::{OperationBuilder, ParameterBuilder, ParameterIn};
use utoipa::openapi::{ContentBuilder, HttpMethod, OpenApi, PathItem, Ref, ResponseBuilder};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::parse::{self, Parsed};
use super::{settings, source_config};
use crate::app::App;
use crate::clients::Rank;
use crate::failure::{Failure, TrackingFailure};
use crate::request::{AttemptHeaders, attempt, body, extract};

/// The content that a tracking path accepts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Endpoint {
    /// One message of this kind.
    Single(MessageKind),
    /// A batch of messages.
    Batch,
    /// Metrics of an SDK about itself, which the server discards.
    SdkMetrics,
}

/// All tracking paths with the method POST.
pub(crate) const ENDPOINTS: [(&str, Endpoint); 18] = [
    ("/v1/identify", Endpoint::Single(MessageKind::Identify)),
    ("/v1/i", Endpoint::Single(MessageKind::Identify)),
    ("/v1/track", Endpoint::Single(MessageKind::Track)),
    ("/v1/t", Endpoint::Single(MessageKind::Track)),
    ("/v1/page", Endpoint::Single(MessageKind::Page)),
    ("/v1/p", Endpoint::Single(MessageKind::Page)),
    ("/v1/screen", Endpoint::Single(MessageKind::Screen)),
    ("/v1/s", Endpoint::Single(MessageKind::Screen)),
    ("/v1/group", Endpoint::Single(MessageKind::Group)),
    ("/v1/g", Endpoint::Single(MessageKind::Group)),
    ("/v1/alias", Endpoint::Single(MessageKind::Alias)),
    ("/v1/a", Endpoint::Single(MessageKind::Alias)),
    ("/v1/batch", Endpoint::Batch),
    ("/v1/b", Endpoint::Batch),
    ("/v1/import", Endpoint::Batch),
    ("/v1/import/", Endpoint::Batch),
    ("/beacon/v1/batch", Endpoint::Batch),
    ("/v1/m", Endpoint::SdkMetrics),
];

/// All tracking paths.
pub(crate) fn paths() -> impl Iterator<Item = String> {
    let settings = OpenApiRouter::<App>::new().routes(routes!(settings::settings));
    let settings = settings.into_openapi().paths.paths.into_keys();
    let settings = settings.chain(source_config::PATHS.map(str::to_owned));
    settings.chain(ENDPOINTS.map(|(path, _)| path.to_owned()))
}

/// Whether SDKs send messages to a path.
pub(crate) fn is_endpoint(path: &str) -> bool {
    endpoint(path).is_some()
}

/// The maximum size of a body that is sent to a path. It is smaller for an unknown sender.
pub(crate) fn body_bytes_max(path: &str, rank: Rank) -> Option<usize> {
    let bytes_max = endpoint(path)?.bytes_max();
    Some(if rank == Rank::Unknown { bytes_max.min(BATCH_BYTES_MAX) } else { bytes_max })
}

fn endpoint(path: &str) -> Option<Endpoint> {
    ENDPOINTS.iter().find(|(known, _)| *known == path).map(|(_, endpoint)| *endpoint)
}

impl Endpoint {
    fn bytes_max(self) -> usize {
        match self {
            Self::Single(_) => MESSAGE_BYTES_MAX,
            Self::Batch => AUTHORIZED_BATCH_BYTES_MAX,
            Self::SdkMetrics => BATCH_BYTES_MAX,
        }
    }
}

/// The response to a request whose messages have been processed.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct TrackingAnswer {
    /// Always true.
    success: bool,
    /// The verdicts, in the order of the messages.
    verdicts: Vec<Verdict>,
    /// The position of the messages. A read with `after=<position>` includes them.
    #[schema(value_type = String)]
    position: Position,
    /// Whether the accepted messages have the mark of `import_run`. Absent without this parameter.
    #[serde(skip_serializing_if = "Option::is_none")]
    marked: Option<bool>,
}

/// The routes.
pub(crate) fn router() -> OpenApiRouter<App> {
    let mut router = OpenApiRouter::new().routes(routes!(settings::settings));
    for (path, endpoint) in ENDPOINTS {
        let handler = move |State(app): State<App>, request: Request| async move {
            let (head, body) = request.into_parts();
            answer(&app, endpoint, &head, body).await.unwrap_or_else(IntoResponse::into_response)
        };
        router = router.route(path, post(handler));
    }
    for path in source_config::PATHS {
        router = router.route(path, source_config::route());
    }
    router
}

/// The response to a wrong method on a tracking path.
pub(crate) async fn method_not_allowed() -> Response {
    let message = "method not allowed: use POST to send messages and GET to load settings";
    TrackingFailure::from(Failure::new(ErrorCode::MethodNotAllowed, message)).into_response()
}

async fn answer(
    app: &App,
    endpoint: Endpoint,
    head: &Parts,
    body: Body,
) -> Result<Response, TrackingFailure> {
    let headers = &head.headers;
    let bytes = body::read(headers, body, endpoint.bytes_max(), app.options.body_time_max).await?;
    app.metrics.body_bytes.inc_by(bytes.len() as u64);
    if headers.get("x-retry-count").is_some_and(|count| count != "0") {
        app.metrics.retries.inc();
    }
    let report = match endpoint {
        Endpoint::Single(kind) => {
            let parsed = parse::single(&bytes, kind)?;
            drop(bytes);
            let report = ingest(app, head, parsed).await?;
            if let Some(rejection) = report.verdicts.first().and_then(Verdict::rejection) {
                return Err(rejection.into());
            }
            report
        }
        Endpoint::Batch => {
            let parsed = parse::split_batch(&bytes)?;
            drop(bytes);
            ingest(app, head, parsed).await?
        }
        Endpoint::SdkMetrics => return Ok(Json(json!({"success": true})).into_response()),
    };
    for verdict in &report.verdicts {
        app.metrics.verdicts.with_label_values(&[verdict.verdict.as_str()]).inc();
    }
    Ok((StatusCode::OK, Json(report)).into_response())
}

async fn ingest<M>(
    app: &App,
    head: &Parts,
    parsed: Parsed<M>,
) -> Result<TrackingAnswer, TrackingFailure>
where
    M: IntoIterator<Item = Result<Message, Rejection>>,
    M::IntoIter: ExactSizeIterator + Send + 'static,
{
    let parameter = |name| extract::parameter(head.uri.query().unwrap_or_default(), name);
    // A beacon of a browser cannot have headers.
    let write_key = parsed.write_key.or_else(|| parameter("writeKey").map(String::from));
    let caller = app.access.sender::<Ingest>(&head.headers, write_key.as_deref())?;
    let earlier = parameter("extends").map(|text| text.parse::<Position>()).transpose();
    let earlier = earlier
        .map_err(|error| Failure::new(ErrorCode::InvalidToken, format!("`extends`: {error}")))?;
    let import_run = parameter("import_run").map(|text| extract::import_run(&text)).transpose()?;
    let options = IngestOptions {
        ack: ack(&head.uri)?,
        source: None,
        import_run,
        attempt: attempt(&head.headers)?,
        text_bytes: parsed.text_bytes,
    };
    let mut report = caller.ingest(Box::new(parsed.messages.into_iter()), &options).await?;
    if let Some(mut position) = earlier {
        position.merge(&report.position);
        report.position = position;
    }
    let source = app.metrics.sources.with_label_values(&[caller.label()]);
    source.inc_by(report.verdicts.len() as u64);
    let Report { verdicts, position, marked } = report;
    Ok(TrackingAnswer { success: true, verdicts, position, marked })
}

/// Parses `ack`, the condition for the response. By default, the messages are durable and visible
/// to lookups. With `ack=durable`, they are only durable.
fn ack(uri: &Uri) -> Result<Ack, Failure> {
    let mut ack = Ack::Identified;
    for pair in uri.query().unwrap_or_default().split('&') {
        match pair.split_once('=') {
            Some(("ack", "durable")) => ack = Ack::Durable,
            Some(("ack", "identified")) => ack = Ack::Identified,
            Some(("ack", _)) => {
                let message = "invalid `ack`: expected identified or durable";
                return Err(Failure::new(ErrorCode::InvalidRequest, message));
            }
            // SDKs and proxies add other parameters.
            _ => {}
        }
    }
    Ok(ack)
}

/// Adds the tracking paths to the OpenAPI document.
pub(crate) fn document(api: &mut OpenApi) {
    for (path, endpoint) in ENDPOINTS {
        let summary = match endpoint {
            Endpoint::Single(kind) => format!("Send one {kind} message."),
            Endpoint::Batch => "Send up to 2,500 messages of any type.".to_owned(),
            Endpoint::SdkMetrics => {
                "Accept the metrics of an SDK about itself, and discard them.".to_owned()
            }
        };
        let json = |schema: &str| {
            ContentBuilder::new().schema(Some(Ref::from_schema_name(schema))).build()
        };
        let failed = |description: &str| {
            ResponseBuilder::new()
                .description(description)
                .content("application/json", json("TrackingError"))
                .build()
        };
        let parameter = |name: &str, place: ParameterIn, description: &str| {
            ParameterBuilder::new()
                .name(name)
                .parameter_in(place)
                .description(Some(description))
                .schema(Some(utoipa::openapi::schema::Object::with_type(
                    utoipa::openapi::schema::Type::String,
                )))
                .build()
        };
        let ack = parameter(
            "ack",
            ParameterIn::Query,
            "The condition for the response. `identified` (default): lookups see the messages. `durable`: the messages are stored.",
        );
        let extends = parameter(
            "extends",
            ParameterIn::Query,
            "The position of an earlier write, which the position of the response then includes.",
        );
        let import_run = parameter(
            "import_run",
            ParameterIn::Query,
            "The id of a run of an import, by which the added messages can be deleted again: 12 hexadecimal digits.",
        );
        let (description, answer) = match endpoint {
            Endpoint::SdkMetrics => ("The metrics are discarded.", "SdkMetricsAnswer"),
            _ => ("The verdicts on the messages.", "TrackingAnswer"),
        };
        let processed = ResponseBuilder::new()
            .description(description)
            .content("application/json", json(answer));
        let operation = OperationBuilder::new()
            .tag("tracking")
            .summary(Some(summary))
            .operation_id(Some(path.trim_start_matches('/').replace('/', "_")))
            .parameter(ack)
            .parameter(extends)
            .parameter(import_run)
            .parameters(Some(AttemptHeaders::into_params(|| None)))
            .request_body(Some(endpoint.request_body()))
            .response("200", processed)
            .response("400", failed("The body, or its only message, is invalid."))
            .response("401", failed("The write key is missing or invalid."))
            .response("403", failed("The token lacks the scope `ingest`."))
            .response("429", failed("The write key exceeds its rate limit; see `Retry-After`."))
            .response("503", failed("The body did not arrive in time, or the outcome is unknown. Messages with ids, or with an `Idempotency-Key`, are safe to repeat."))
            .response("507", failed("The workspace stores more than its quota."))
            .build();
        api.paths.paths.insert(path.to_owned(), PathItem::new(HttpMethod::Post, operation));
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn ack_is_checked() {
        let ack = |text: &'static str| ack(&Uri::from_static(text)).map_err(|failure| failure.code);
        assert_eq!(ack("/v1/track"), Ok(Ack::Identified));
        assert_eq!(ack("/v1/track?x=1&ack=durable"), Ok(Ack::Durable));
        assert_eq!(ack("/v1/track?ack="), Err(ErrorCode::InvalidRequest));
    }
}
