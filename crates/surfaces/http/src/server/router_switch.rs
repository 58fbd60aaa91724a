//! The entry point of every request. Its router can be replaced while connections are open.
//!
//! ```text
//! starting ─► bootstrap ─► starting ─► node
//! ```

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use acquaint_api::ErrorCode;
use acquaint_telemetry::Trace;
use arc_swap::ArcSwap;
use axum::Router;
use axum::extract::Request;
use axum::http::{HeaderValue, Version, header};
use axum::response::{IntoResponse, Response};
use tower::Service;

use crate::checked_router::CheckedRouter;
use crate::clients::Client;
use crate::failure::{Failure, TrackingFailure};
use crate::openapi;
use crate::request::traces;
use crate::routes::{self, tracking};

/// The current router. Cloning it is cheap.
#[derive(Clone)]
pub(crate) struct RouterSwitch {
    shared: Arc<Shared>,
    /// Whether every request but health checks is refused.
    health_only: bool,
}

struct Shared {
    current: ArcSwap<Current>,
    stopping: AtomicBool,
}

enum Current {
    /// The router of a node that is not ready.
    NotReady(Router),
    /// The router of a running node.
    Running(Box<CheckedRouter>),
}

impl RouterSwitch {
    /// Creates a switch for a node that is starting.
    pub(crate) fn new() -> Self {
        let shared = Arc::new(Shared {
            current: ArcSwap::from_pointee(Current::NotReady(starting())),
            stopping: AtomicBool::new(false),
        });
        Self { shared, health_only: false }
    }

    /// The same routers for an address that serves health checks only.
    pub(crate) fn health_only(&self) -> Self {
        Self { health_only: true, ..self.clone() }
    }

    /// Switches to the router of a node that is not ready. Requests in progress are not affected.
    pub(crate) fn not_ready(&self, router: Router) {
        self.switch_to(Current::NotReady(router));
    }

    /// Switches to the responses of a starting node.
    pub(crate) fn start(&self) {
        self.not_ready(starting());
    }

    /// Switches to the router of a running node.
    pub(crate) fn running(&self, router: CheckedRouter) {
        self.switch_to(Current::Running(Box::new(router)));
    }

    fn switch_to(&self, current: Current) {
        self.shared.current.store(Arc::new(current));
    }

    /// Closes each connection after its next response, so that clients move to another node.
    pub(crate) fn stop(&self) {
        self.shared.stopping.store(true, Ordering::Relaxed);
    }

    /// Handles a request with the current router.
    pub(crate) async fn answer(&self, request: Request, client: &Client) -> Response {
        let id = traces::request_id(request.headers());
        // It is pinned here, so that the scope does not copy a large future.
        let routed = pin!(self.route(request, client));
        let mut response = Trace::of([id]).scope(routed).await;
        traces::add_id(&mut response, id);
        response
    }

    async fn route(&self, request: Request, client: &Client) -> Response {
        if self.health_only && !request.uri().path().starts_with("/health/") {
            let message = "this address serves only the paths under /health/";
            return Failure::new(ErrorCode::NotFound, message).into_response();
        }
        let version = request.version();
        let mut response = match &*self.shared.current.load_full() {
            Current::NotReady(router) => {
                let Ok(response) = router.clone().call(request).await;
                response
            }
            Current::Running(router) => router.answer(request, client).await,
        };
        // An HTTP/2 connection sends GOAWAY instead when it is shut down.
        if self.shared.stopping.load(Ordering::Relaxed) && version <= Version::HTTP_11 {
            let close = HeaderValue::from_static("close");
            response.headers_mut().insert(header::CONNECTION, close);
        }
        response
    }
}

fn starting() -> Router {
    const STARTS: &str = "the node is starting: repeat the request in a moment";
    Router::new()
        .merge(routes::without_node())
        .merge(Router::from(openapi::route()))
        .fallback(async |request| refuse(&request, STARTS))
}

/// An `unavailable` error in the form of the path.
pub(crate) fn refuse(request: &Request, message: &'static str) -> Response {
    let failure = Failure::new(ErrorCode::Unavailable, message);
    match tracking::is_endpoint(request.uri().path()) {
        true => TrackingFailure::from(failure).into_response(),
        false => failure.into_response(),
    }
}
