//! The id of each request, and the log of slow ones.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use acquaint_telemetry::spans::{self, Served};
use acquaint_telemetry::{RequestId, Trace, TraceParent};
use axum::http::{HeaderMap, HeaderName, HeaderValue};
use axum::response::Response;

const REQUEST_ID: HeaderName = HeaderName::from_static("x-request-id");
const TRACE_PARENT: HeaderName = HeaderName::from_static("traceparent");

/// The shortest time between two warnings. On an overloaded node every request is slow.
const WARNING_PAUSE_MS: u64 = 100;

/// The span of the caller.
pub(crate) fn parent(headers: &HeaderMap) -> Option<TraceParent> {
    TraceParent::parse(headers.get(TRACE_PARENT)?.to_str().ok()?)
}

/// The id of a request: its trace id, else the id that a proxy has given it, else a new one.
pub(crate) fn request_id(headers: &HeaderMap) -> RequestId {
    let of_proxy = || RequestId::parse(headers.get(REQUEST_ID)?.to_str().ok()?);
    parent(headers).map(|parent| parent.id).or_else(of_proxy).unwrap_or_else(RequestId::random)
}

/// Adds the id of its request to a response.
pub(crate) fn add_id(response: &mut Response, id: RequestId) {
    if let Ok(value) = HeaderValue::from_bytes(&id.digits()) {
        response.headers_mut().insert(REQUEST_ID, value);
    }
}

/// The log of completed requests. It has their routes, because paths contain identifiers.
pub(crate) struct RequestLog {
    slow_ms: AtomicU64,
    began: Instant,
    /// The earliest time of the next warning, in milliseconds after `began`.
    next_warning_ms: AtomicU64,
}

impl RequestLog {
    pub(crate) fn new(slow_ms: u64) -> Self {
        Self { slow_ms: slow_ms.into(), began: Instant::now(), next_warning_ms: 0.into() }
    }

    pub(crate) fn set_slow_ms(&self, slow_ms: u64) {
        self.slow_ms.store(slow_ms, Ordering::Relaxed);
    }

    /// Records the request of the current trace.
    pub(crate) fn record(&self, served: &Served<'_>) {
        spans::record(served);
        let Served { method, route, status, took, .. } = *served;
        // A request for changes waits for them by design, and a step of an import takes seconds.
        let is_slow = took >= Duration::from_millis(self.slow_ms.load(Ordering::Relaxed))
            && !route.ends_with("/changes")
            && !route.starts_with("/console/import");
        if !(is_slow && self.may_warn()) {
            tracing::debug!(method, route, status, ms = took.as_millis() as u64, "request");
            return;
        }
        let trace = Trace::current();
        tracing::warn!(
            method,
            route,
            status,
            ms = took.as_millis() as u64,
            read_bytes = trace.read_bytes(),
            read_profiles = trace.read_profiles(),
            profile = trace.first_profile(),
            "slow request"
        );
    }

    fn may_warn(&self) -> bool {
        let now = self.began.elapsed().as_millis() as u64;
        let take = |next| (now >= next).then_some(now + WARNING_PAUSE_MS);
        self.next_warning_ms.try_update(Ordering::Relaxed, Ordering::Relaxed, take).is_ok()
    }
}
