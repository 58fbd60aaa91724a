//! The state that all handlers share: access to the node, limits and metrics.

use std::sync::Arc;

use acquaint_api::ErrorCode;
use acquaint_node::Node;

use crate::access::{NodeAccess, ProtectedResource};
use crate::clients::Rank;
use crate::failure::Failure;
use crate::metrics::Metrics;
use crate::options::Options;
use crate::request::exports::{Exports, Place};
use crate::request::permits::{Permits, Taken};
use crate::request::traces::RequestLog;

const OVERLOADED: &str = "the node is overloaded: repeat the request later";
/// The files that the console reads at the same time.
const UPLOADS_IN_FLIGHT_MAX: usize = 3;

/// The state of one server. Cloning it is cheap.
#[derive(Clone)]
pub(crate) struct App(Arc<Shared>);

/// The state behind every clone.
pub(crate) struct Shared {
    pub(crate) access: NodeAccess,
    pub(crate) resource: Option<ProtectedResource>,
    pub(crate) options: Options,
    pub(crate) metrics: Metrics,
    pub(crate) log: RequestLog,
    exports: Arc<Exports>,
    /// The requests that wait for changes.
    waits: Arc<Exports>,
    uploads: Arc<Exports>,
    requests: Permits,
    bodies: Permits,
}

impl std::ops::Deref for App {
    type Target = Shared;

    fn deref(&self) -> &Shared {
        &self.0
    }
}

impl App {
    pub(crate) fn new(node: Arc<Node>, options: Options) -> Result<Self, prometheus::Error> {
        let shared = Arc::new(Shared {
            log: RequestLog::new(node.local.config().log.slow_request_ms),
            resource: ProtectedResource::of(&node.local.config().oauth),
            access: NodeAccess::new(Arc::clone(&node), options.bootstrap_auth.clone()),
            metrics: Metrics::new()?,
            exports: Exports::new(options.exports_in_flight_max, options.stall_time_max),
            waits: Exports::new(options.waits_in_flight_max, options.stall_time_max),
            uploads: Exports::new(UPLOADS_IN_FLIGHT_MAX, options.stall_time_max),
            requests: Permits::new(options.requests_in_flight_max),
            bodies: Permits::new(options.body_bytes_in_flight_max),
            options,
        });
        let app = Arc::downgrade(&shared);
        node.on_reload(move |config| {
            let Some(app) = app.upgrade() else { return };
            let options = Options::of(config);
            app.requests.resize(options.requests_in_flight_max);
            app.bodies.resize(options.body_bytes_in_flight_max);
            app.log.set_slow_ms(config.log.slow_request_ms);
        });
        Ok(Self(shared))
    }

    /// Reserves memory for the first `bytes` of a body, or sheds the request.
    pub(crate) fn reserve_body(
        &self,
        rank: Rank,
        taken: &mut Taken,
        bytes: usize,
    ) -> Result<(), Failure> {
        match self.bodies.take(rank, taken, bytes) {
            true => Ok(()),
            false => Err(self.shed("body_bytes_in_flight_max")),
        }
    }

    /// Acquires the permit of a request, or sheds it.
    pub(crate) fn begin_request(&self, rank: Rank) -> Result<Taken, Failure> {
        let mut taken = Taken::default();
        match self.requests.take(rank, &mut taken, 1) {
            true => Ok(taken),
            false => Err(self.shed("requests_in_flight_max")),
        }
    }

    fn shed(&self, bound: &'static str) -> Failure {
        self.metrics.refused.with_label_values(&[bound]).inc();
        Failure::new(ErrorCode::Overloaded, OVERLOADED)
    }

    /// Begins an export of a workspace, or sheds the request.
    pub(crate) fn begin_export(&self, workspace: u32) -> Result<Place, Failure> {
        self.exports.begin(workspace).ok_or_else(|| self.shed("exports_in_flight_max"))
    }

    /// Begins a step of an import in the console, or sheds the request.
    pub(crate) fn begin_upload(&self, workspace: u32) -> Result<Place, Failure> {
        self.uploads.begin(workspace).ok_or_else(|| self.shed("uploads_in_flight_max"))
    }

    /// Begins to wait for changes of a workspace, or sheds the request.
    pub(crate) fn begin_wait(&self, workspace: u32) -> Result<Place, Failure> {
        self.waits.begin(workspace).ok_or_else(|| self.shed("waits_in_flight_max"))
    }
}
