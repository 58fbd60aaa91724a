//! The metrics of the HTTP server: name, labels, help.
//!
//! - The number of label values is limited. Routes are those of the router, and unusual methods
//!   count as `other`.
//! - `docs/reference/metrics.md` lists all metrics, and a test compares the two.

use prometheus::{
    HistogramOpts, HistogramVec, IntCounter, IntCounterVec, IntGauge, Opts, Registry, TextEncoder,
};

/// The upper bounds of the buckets of the request duration, in seconds.
const SECONDS_BUCKETS: [f64; 14] = [
    0.000_1, 0.000_25, 0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1.0, 5.0, 30.0,
];

/// The metrics of one server.
#[derive(Debug)]
pub(crate) struct Metrics {
    registry: Registry,
    /// Completed requests, by route, method and status.
    pub(crate) requests: IntCounterVec,
    /// Time to the response head, by route.
    pub(crate) seconds: HistogramVec,
    /// Requests in progress.
    pub(crate) in_flight: IntGauge,
    /// Rejected requests, by limit.
    pub(crate) refused: IntCounterVec,
    /// Decompressed bytes of request bodies.
    pub(crate) body_bytes: IntCounter,
    /// Messages, by verdict.
    pub(crate) verdicts: IntCounterVec,
    /// Messages, by the name of the write key or token.
    pub(crate) sources: IntCounterVec,
    /// Tracking requests that are retries.
    pub(crate) retries: IntCounter,
    /// The time when the certificate expires.
    pub(crate) certificate_expires: IntGauge,
}

impl Metrics {
    pub(crate) fn new() -> Result<Self, prometheus::Error> {
        let metrics = Self {
            registry: Registry::new(),
            requests: IntCounterVec::new(
                Opts::new("acquaint_http_requests_total", "Completed requests."),
                &["route", "method", "status"],
            )?,
            seconds: HistogramVec::new(
                HistogramOpts::new(
                    "acquaint_http_request_seconds",
                    "Time to the response head, in seconds.",
                )
                .buckets(SECONDS_BUCKETS.to_vec()),
                &["route"],
            )?,
            in_flight: IntGauge::new("acquaint_http_requests_in_flight", "Requests in progress.")?,
            refused: IntCounterVec::new(
                Opts::new(
                    "acquaint_http_refused_total",
                    "Requests rejected at a limit of the server.",
                ),
                &["bound"],
            )?,
            body_bytes: IntCounter::new(
                "acquaint_http_body_bytes_total",
                "Decompressed bytes of request bodies.",
            )?,
            verdicts: IntCounterVec::new(
                Opts::new("acquaint_http_verdicts_total", "Tracking messages by verdict."),
                &["verdict"],
            )?,
            sources: IntCounterVec::new(
                Opts::new(
                    "acquaint_http_messages_total",
                    "Tracking messages by the name of the write key or token.",
                ),
                &["source"],
            )?,
            retries: IntCounter::new(
                "acquaint_http_tracking_retries_total",
                "Tracking requests that an SDK marked as a retry.",
            )?,
            certificate_expires: IntGauge::new(
                "acquaint_http_certificate_expires_seconds",
                "Time when the certificate of the HTTP API expires, in seconds since 1970; 0 without TLS.",
            )?,
        };
        metrics.register()?;
        Ok(metrics)
    }

    fn register(&self) -> Result<(), prometheus::Error> {
        #[cfg(target_os = "linux")]
        self.registry
            .register(Box::new(prometheus::process_collector::ProcessCollector::for_self()))?;
        self.registry.register(Box::new(self.requests.clone()))?;
        self.registry.register(Box::new(self.seconds.clone()))?;
        self.registry.register(Box::new(self.in_flight.clone()))?;
        self.registry.register(Box::new(self.refused.clone()))?;
        self.registry.register(Box::new(self.body_bytes.clone()))?;
        self.registry.register(Box::new(self.verdicts.clone()))?;
        self.registry.register(Box::new(self.sources.clone()))?;
        self.registry.register(Box::new(self.retries.clone()))?;
        self.registry.register(Box::new(self.certificate_expires.clone()))
    }

    /// The text for Prometheus: these metrics and those of the node.
    pub(crate) fn text(&self, node: &Registry) -> Result<String, prometheus::Error> {
        let mut families = self.registry.gather();
        families.extend(node.gather());
        TextEncoder::new().encode_to_string(&families)
    }
}
