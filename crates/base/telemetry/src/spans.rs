//! Sends one span for each sampled request to a collector, with OTLP over HTTP.
//!
//! A thread of the library sends the spans in batches. Its queue is bounded: if the collector is
//! slow, spans are dropped and no request waits.

use std::sync::OnceLock;
use std::time::{Duration, SystemTime};

use opentelemetry::trace::{
    Span, SpanBuilder, SpanContext, SpanId, SpanKind, Status, TraceContextExt, TraceFlags, TraceId,
    TraceState, TracerProvider,
};
use opentelemetry::{Context, KeyValue};
use opentelemetry_otlp::{SpanExporter, WithExportConfig};
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::resource::EnvResourceDetector;
use opentelemetry_sdk::trace::{IdGenerator, RandomIdGenerator, SdkTracerProvider};

use crate::{Error, RequestId, Trace, TraceParent};

const SERVICE: &str = "acquaint";
/// The longest wait for the collector when the process ends.
const FINISH_TIME_MAX: Duration = Duration::from_secs(2);

/// The exporter, and the sampled percentage of the requests without a parent.
static EXPORTER: OnceLock<(SdkTracerProvider, u8)> = OnceLock::new();

/// A request that has its response.
pub struct Served<'a> {
    /// The span of the caller.
    pub parent: Option<TraceParent>,
    /// The HTTP method.
    pub method: &'a str,
    /// The pattern of the path, without its values.
    pub route: &'a str,
    /// The HTTP status.
    pub status: u16,
    /// The time until the response.
    pub took: Duration,
}

/// Starts the export. Of the requests without `traceparent`, `percent` are sampled. `instance`
/// names the node.
///
/// # Errors
///
/// Fails if the address is invalid.
pub fn start(url: &str, percent: u8, instance: &str) -> Result<(), Error> {
    acquaint_tls::install_default_provider();
    let exporter = SpanExporter::builder().with_http().with_endpoint(url).build();
    let provider = SdkTracerProvider::builder()
        .with_batch_exporter(exporter.map_err(|error| Error::Export(error.to_string()))?)
        .with_id_generator(RequestIds)
        .with_resource(resource(instance))
        .build();
    EXPORTER.get_or_init(|| (provider, percent));
    Ok(())
}

/// The sender of the spans. The standard variables replace its names.
fn resource(instance: &str) -> Resource {
    let name = std::env::var("OTEL_SERVICE_NAME").ok().filter(|name| !name.is_empty());
    Resource::builder()
        .with_service_name(SERVICE)
        .with_attribute(KeyValue::new("service.instance.id", instance.to_owned()))
        .with_detector(Box::new(EnvResourceDetector::new()))
        .with_attributes(name.map(|name| KeyValue::new("service.name", name)))
        .build()
}

/// Sends the waiting spans, and ends the export.
pub fn finish() {
    if let Some((provider, _)) = EXPORTER.get()
        && let Err(error) = provider.shutdown_with_timeout(FINISH_TIME_MAX)
    {
        tracing::warn!(%error, "cannot send the last traces");
    }
}

/// Records the request of the current trace, if it is sampled.
pub fn record(served: &Served<'_>) {
    let Some((provider, percent)) = EXPORTER.get() else { return };
    let context = match served.parent {
        Some(TraceParent { id, span, is_sampled: true }) => {
            let (flags, state) = (TraceFlags::SAMPLED, TraceState::NONE);
            let parent = SpanContext::new(id.0.into(), span.into(), flags, true, state);
            Context::new().with_remote_span_context(parent)
        }
        None if rand::random_range(0..100) < *percent => Context::new(),
        _ => return,
    };
    let trace = Trace::current();
    let mut span = SpanBuilder::from_name(format!("{} {}", served.method, served.route))
        .with_kind(SpanKind::Server)
        .with_start_time(SystemTime::now() - served.took)
        .with_attributes([
            KeyValue::new("http.request.method", served.method.to_owned()),
            KeyValue::new("http.route", served.route.to_owned()),
            KeyValue::new("http.response.status_code", i64::from(served.status)),
            KeyValue::new("acquaint.read.bytes", trace.read_bytes().cast_signed()),
            KeyValue::new("acquaint.read.profiles", trace.read_profiles().cast_signed()),
        ])
        .start_with_context(&provider.tracer(SERVICE), &context);
    if served.status >= 500 {
        span.set_status(Status::error(""));
    }
    span.end();
}

/// Gives a span without a parent the id of its request.
#[derive(Debug)]
struct RequestIds;

impl IdGenerator for RequestIds {
    fn new_trace_id(&self) -> TraceId {
        Trace::current().id().unwrap_or_else(RequestId::random).0.into()
    }

    fn new_span_id(&self) -> SpanId {
        RandomIdGenerator::default().new_span_id()
    }
}
