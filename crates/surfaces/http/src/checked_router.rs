//! The router with the checks and metrics around it.
//!
//! ```text
//! request ─► route table ─► class ─► metrics ─► checks of the class ─► body ─► permit ─► router
//! ```
//!
//! | class | CORS | rebinding guard | ready, permit | time limit |
//! |---|---|---|---|---|
//! | tracking | yes | | yes | yes |
//! | connector | | | yes | yes |
//! | bounded | reads and tools, for configured origins | yes | yes | yes |
//! | administrative | | yes | | yes |
//! | console | | yes | by page | yes |
//! | discovery | for configured origins | | | |
//! | public | | | | |
//!
//! - All checks are in one function. Each middleware layer of the framework would box a future and
//!   clone the handler.
//! - The checks of a class apply to all methods of its routes.
//! - A body is received before its request takes a permit: see [`crate::arrival`].
//! - Responses are compressed here, too, for clients that accept it.
//! - Administration, health, metrics and documentation need no permit, so they are available on an
//!   overloaded node.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Instant;

use acquaint_api::ErrorCode;
use acquaint_api::limits::BODY_BYTES_MAX;
use acquaint_node::NOT_READY;
use acquaint_telemetry::spans::Served;
use axum::Router;
use axum::body::HttpBody;
use axum::extract::Request;
use axum::http::Method;
use axum::response::{IntoResponse, Response};
use prometheus::IntGauge;
use tower::{Service, service_fn};

use crate::access::{read_cors, rebinding_guard};
use crate::app::App;
use crate::arrival::{self, Arrived};
use crate::clients::{Client, Rank, Work};
use crate::failure::{Failure, TrackingFailure};
use crate::request::traces;
use crate::route_table::{Class, RouteTable};
use crate::routes::{connectors, console, tracking};
use crate::{compression, router};

/// The router of a node, with the checks and metrics around it.
pub(crate) struct CheckedRouter {
    app: App,
    router: Router,
    routes: RouteTable,
}

impl CheckedRouter {
    pub(crate) fn new(app: App) -> Self {
        Self { router: router::router(app.clone()), routes: RouteTable::new(), app }
    }

    /// Handles a request of a client.
    pub(crate) async fn answer(&self, request: Request, client: &Client) -> Response {
        let work = client.work();
        let route = self.routes.at(request.uri().path());
        let method = request.method().clone();
        let parent = traces::parent(request.headers());
        let began = Instant::now();
        let in_flight = InFlight::begin(&self.app.metrics.in_flight);
        let is_gzip_accepted = compression::is_accepted(request.headers());
        let reader = match route.class {
            Class::Bounded | Class::Discovery => {
                read_cors::reader(&self.app.options.cors_origins, &request)
            }
            _ => None,
        };
        let mut response = match route.class {
            Class::Tracking if method == Method::OPTIONS => {
                tracking::cors::preflight(request.uri().path())
            }
            _ if method == Method::OPTIONS && reader.is_some() => {
                read_cors::preflight(request.uri().path())
            }
            Class::Public | Class::Discovery => self.route(request).await,
            Class::Connector => self.delivered(request, client, &work).await,
            class => self
                .checked(class, request, client, &work)
                .await
                .unwrap_or_else(|failure| class.refusal(failure)),
        };
        if let Some(origin) = reader {
            read_cors::allow(response.headers_mut(), origin);
        }
        if let Some(resource) = &self.app.resource {
            resource.complete_challenge(&mut response);
        }
        if is_gzip_accepted {
            response = compression::compress(response).await;
        }
        drop(in_flight);
        let metrics = &self.app.metrics;
        let (status, took) = (response.status(), began.elapsed());
        route.count(metrics, &method, status, took);
        let (method, status) = (method.as_str(), status.as_u16());
        self.app.log.record(&Served { parent, method, route: &route.label, status, took });
        response
    }

    /// Handles the request of another system. Its connector counts it, also if a check refuses it.
    async fn delivered(&self, mut request: Request, client: &Client, work: &Work<'_>) -> Response {
        let connector = connectors::at(&self.app, request.uri().path());
        if let Some(connector) = &connector {
            request = connectors::shortened(request, connector);
        }
        // The box keeps this second copy out of the future of every request.
        let checked = Box::pin(self.checked(Class::Connector, request, client, work)).await;
        checked.unwrap_or_else(|failure| {
            if let Some(connector) = &connector {
                connector.count_refusal(failure.code);
            }
            failure.into_response()
        })
    }

    /// Handles a request after the checks of its class.
    async fn checked(
        &self,
        class: Class,
        request: Request,
        client: &Client,
        work: &Work<'_>,
    ) -> Result<Response, Failure> {
        let app = &self.app;
        if class.is_guarded() && app.access.is_open() {
            rebinding_guard::check(request.headers())?;
        }
        if class.is_bounded() && !app.access.is_ready() {
            return Err(Failure::new(ErrorCode::Unavailable, NOT_READY));
        }
        let (rank, arrived) = self.arrive(class, request, client, work).await?;
        let _permit = class.is_bounded().then(|| app.begin_request(rank)).transpose()?;
        let Arrived { request, memory: _memory } = arrived;
        let answered = tokio::time::timeout(app.options.request_time_max, self.route(request));
        let mut response = answered.await.map_err(|_| {
            let refused = &app.metrics.refused;
            refused.with_label_values(&["request_time_max"]).inc();
            let message = "the request took too long: repeat it";
            Failure::new(ErrorCode::Unavailable, message)
        })?;
        if class == Class::Tracking {
            tracking::cors::allow(response.headers_mut());
        } else if !matches!(class, Class::Console | Class::Connector)
            && response.status().is_success()
        {
            // These routes need a token.
            client.raise(Rank::Trusted);
        }
        Ok(response)
    }

    /// Receives the body of a request, if it has one and its sender may send one.
    async fn arrive(
        &self,
        class: Class,
        request: Request,
        client: &Client,
        work: &Work<'_>,
    ) -> Result<(Rank, Arrived), Failure> {
        let login =
            (class == Class::Console).then(|| self.app.access.console_rank(request.headers()));
        if let Some(rank) = login {
            client.raise(rank);
        }
        if request.body().is_end_stream() {
            // It takes a permit only for a moment, unless its credential is valid.
            return Ok((Rank::Trusted, Arrived::without_body(request)));
        }
        let rank = login.unwrap_or_else(|| self.app.access.rank(request.headers()));
        client.raise(rank);
        let bytes_max = match class {
            Class::Tracking => tracking::body_bytes_max(request.uri().path(), rank),
            Class::Connector => Some(acquaint_node::connector::BODY_BYTES_MAX),
            Class::Console if console::is_upload(&request) => None,
            // The token of a login is in its form.
            Class::Console => Some(acquaint_console::FORM_BYTES_MAX),
            _ => (rank > Rank::Unknown).then_some(BODY_BYTES_MAX),
        };
        let Some(bytes_max) = bytes_max else {
            return Ok((rank, Arrived::without_body(request)));
        };
        Ok((rank, arrival::receive(&self.app, rank, request, bytes_max, work).await?))
    }

    async fn route(&self, request: Request) -> Response {
        let Ok(response) = self.router.clone().call(request).await;
        response
    }

    /// Converts this into a router, for another server.
    pub(crate) fn into_router(self) -> Router {
        let router = Arc::new(self);
        Router::new().fallback_service(service_fn(move |request: Request| {
            let router = Arc::clone(&router);
            async move { Ok::<_, Infallible>(router.answer(request, &Client::new()).await) }
        }))
    }
}

impl Class {
    /// The error response in the form of the class.
    fn refusal(self, failure: Failure) -> Response {
        if self == Self::Console {
            return console::refusal(failure);
        }
        if self != Self::Tracking {
            return failure.into_response();
        }
        let mut response = TrackingFailure::from(failure).into_response();
        tracking::cors::allow(response.headers_mut());
        response
    }
}

/// Counts a request in progress. The guard also ends the count if the client disconnects, as this
/// drops the future.
struct InFlight<'a>(&'a IntGauge);

impl<'a> InFlight<'a> {
    fn begin(gauge: &'a IntGauge) -> Self {
        gauge.inc();
        Self(gauge)
    }
}

impl Drop for InFlight<'_> {
    fn drop(&mut self) {
        self.0.dec();
    }
}
