//! The configurable limits of the HTTP server.

use std::time::Duration;

use acquaint_node::{Config, OpenFiles};
use acquaint_tls::ServerTls;

use crate::access::BootstrapAuth;
use crate::places::Places;

/// The limits of the server. Those of the API are in `acquaint_api::limits`.
#[derive(Debug, Clone)]
pub struct Options {
    /// The maximum number of concurrent requests. Further ones fail with 503.
    pub requests_in_flight_max: usize,
    /// The maximum size of all request bodies in progress. Further ones fail with 503.
    pub body_bytes_in_flight_max: usize,
    /// The maximum number of connections. Further ones wait until one is closed.
    pub connections_max: usize,
    /// The maximum time until the head of the first request has arrived.
    pub head_time_max: Duration,
    /// The maximum time until the head of a later request has arrived.
    pub idle_time_max: Duration,
    /// The maximum time until a request body has arrived.
    pub body_time_max: Duration,
    /// The maximum duration of a request. The stream of an export can take longer.
    pub request_time_max: Duration,
    /// The maximum time for which the client of a stream reads nothing.
    pub stall_time_max: Duration,
    /// The maximum time that a shutdown waits for requests in progress.
    pub shutdown_time_max: Duration,
    /// The maximum number of concurrent exports. Further ones fail with 503. The last one is only
    /// for a workspace that has none.
    pub exports_in_flight_max: usize,
    /// The maximum number of requests and streams that wait for changes. Further ones fail with
    /// 503.
    pub waits_in_flight_max: usize,
    /// The origins whose pages may read. `*` is any origin.
    pub cors_origins: Vec<String>,
    /// The certificate of the server. `None`: connections are not encrypted.
    pub tls: Option<ServerTls>,
    /// The authentication of administrators while the node has no registry.
    pub bootstrap_auth: BootstrapAuth,
}

impl Options {
    /// Reads the options of a configuration, within the limit of open files. The caller opens the
    /// certificate.
    pub fn of(config: &Config) -> Self {
        let default = Self::default();
        let files = OpenFiles::of_process().for_clients();
        let connections_max = Places { open: default.connections_max }.within(files).open;
        Self {
            connections_max,
            // A connection that waits is not closed to make room.
            waits_in_flight_max: default.waits_in_flight_max.min(connections_max / 2),
            requests_in_flight_max: config.http.requests_in_flight_max,
            body_bytes_in_flight_max: usize::try_from(config.ingest.in_flight_bytes_max)
                .unwrap_or(usize::MAX),
            shutdown_time_max: Duration::from_millis(config.http.shutdown_ms_max),
            cors_origins: config.http.cors_origins.clone(),
            bootstrap_auth: BootstrapAuth::of(config),
            ..default
        }
    }
}

impl Default for Options {
    fn default() -> Self {
        Self {
            requests_in_flight_max: 1_024,
            body_bytes_in_flight_max: 64 << 20,
            connections_max: 4_096,
            head_time_max: Duration::from_secs(30),
            // Load balancers close idle connections after a minute. They should be the first to do
            // so.
            idle_time_max: Duration::from_secs(75),
            body_time_max: Duration::from_secs(30),
            request_time_max: Duration::from_secs(60),
            stall_time_max: Duration::from_secs(60),
            shutdown_time_max: Duration::from_secs(10),
            exports_in_flight_max: 4,
            waits_in_flight_max: 512,
            cors_origins: Vec::new(),
            tls: None,
            bootstrap_auth: BootstrapAuth::default(),
        }
    }
}
