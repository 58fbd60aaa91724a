//! The class and the metrics of each route.
//!
//! - The table is generated from the same lists as the router and matches paths by the same rules.
//!   An unknown path is public and counts as `unmatched`.
//! - The table caches the counters of a route, so a request does not have to look them up by their
//!   labels. A counter is created with its first request, so unused routes have no metrics.

use std::sync::OnceLock;
use std::time::Duration;

use axum::http::{Method, StatusCode};
use matchit::Router as Paths;
use prometheus::{Histogram, IntCounter};
use utoipa_axum::router::OpenApiRouter;

use crate::app::App;
use crate::metrics::Metrics;
use crate::openapi;
use crate::routes::{self, tracking};

/// The label of an unknown path.
const UNMATCHED: &str = "unmatched";

/// The methods with their own label.
const METHODS: [Method; 6] =
    [Method::GET, Method::POST, Method::PUT, Method::DELETE, Method::OPTIONS, Method::HEAD];
/// The label of all other methods.
const OTHER_METHOD: &str = "other";

/// The frequent statuses, whose counters are cached.
const STATUSES: [StatusCode; 4] =
    [StatusCode::OK, StatusCode::CREATED, StatusCode::NO_CONTENT, StatusCode::NOT_FOUND];

/// The class of a route, which decides its checks: see `checked_router`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Class {
    /// The tracking API, open to pages of any origin.
    Tracking,
    /// The webhooks of other systems. Their proof needs the body.
    Connector,
    /// Reads and writes, with a limit on concurrent requests.
    Bounded,
    /// Cluster administration, available on an overloaded node.
    Administrative,
    /// The web console. Its credential is a cookie, and its handler takes the permits.
    Console,
    /// The OAuth metadata, which pages that use the tools read without a credential.
    Discovery,
    /// Health, metrics, documentation, and unknown paths.
    Public,
}

impl Class {
    /// Whether a node without access keys rejects foreign web pages.
    pub(crate) fn is_guarded(self) -> bool {
        matches!(self, Self::Bounded | Self::Administrative | Self::Console)
    }

    /// Whether a request requires a ready node and a permit.
    pub(crate) fn is_bounded(self) -> bool {
        matches!(self, Self::Bounded | Self::Tracking | Self::Connector)
    }
}

/// The routes of a node.
pub(crate) struct RouteTable {
    paths: Paths<Route>,
    unmatched: Route,
}

impl RouteTable {
    pub(crate) fn new() -> Self {
        let mut table =
            Self { paths: Paths::new(), unmatched: Route::new(UNMATCHED, Class::Public) };
        table.add(Class::Tracking, tracking::paths());
        table.add(Class::Connector, documented(&routes::of_connectors()));
        table.add(Class::Bounded, documented(&routes::bounded()));
        table.add(Class::Bounded, routes::undocumented::PATHS);
        table.add(Class::Administrative, documented(&routes::administrative()));
        table.add(Class::Console, routes::console::PATHS);
        table.add(Class::Public, documented(&routes::public().merge(openapi::route())));
        table.add(Class::Discovery, routes::undocumented::OAUTH_PATHS);
        table.add(Class::Public, routes::TRY_IT_OUT_PATHS);
        table
    }

    fn add(&mut self, class: Class, paths: impl IntoIterator<Item: Into<String>>) {
        for path in paths.into_iter().map(Into::into) {
            let route = Route::new(&path, class);
            let inserted = self.paths.insert(path, route);
            inserted.expect("the router rejects duplicate paths");
        }
    }

    /// The route of a path.
    pub(crate) fn at(&self, path: &str) -> &Route {
        match self.paths.at(path) {
            Ok(found) => found.value,
            Err(_) => &self.unmatched,
        }
    }
}

/// The class of the route with this path, and its label in the metrics. It builds all routes.
pub fn classify(path: &str) -> (Class, String) {
    let table = RouteTable::new();
    let route = table.at(path);
    (route.class, route.label.clone())
}

fn documented(router: &OpenApiRouter<App>) -> Vec<String> {
    router.get_openapi().paths.paths.keys().cloned().collect()
}

/// One route.
pub(crate) struct Route {
    pub(crate) class: Class,
    pub(crate) label: String,
    seconds: OnceLock<Histogram>,
    /// The counters by method and status.
    answered: [[OnceLock<IntCounter>; STATUSES.len()]; METHODS.len()],
}

impl Route {
    fn new(label: &str, class: Class) -> Self {
        Self {
            class,
            label: label.to_owned(),
            seconds: OnceLock::new(),
            answered: Default::default(),
        }
    }

    /// Counts a completed request.
    pub(crate) fn count(
        &self,
        metrics: &Metrics,
        method: &Method,
        status: StatusCode,
        took: Duration,
    ) {
        let seconds = || metrics.seconds.with_label_values(&[&self.label]);
        self.seconds.get_or_init(seconds).observe(took.as_secs_f64());
        let known = METHODS.iter().position(|known| known == method);
        let label = known.map_or(OTHER_METHOD, |method| METHODS[method].as_str());
        let counter = || {
            let labels = [self.label.as_str(), label, status.as_str()];
            metrics.requests.with_label_values(&labels)
        };
        let kept = STATUSES.iter().position(|kept| *kept == status);
        match known.zip(kept) {
            Some((method, status)) => self.answered[method][status].get_or_init(counter).inc(),
            None => counter().inc(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_is_counted_by_its_labels() {
        let metrics = Metrics::new().expect("names differ");
        let track = Route::new("/v1/track", Class::Tracking);
        let unmatched = Route::new(UNMATCHED, Class::Public);
        for (route, method, status) in [
            (&track, Method::POST, StatusCode::OK),
            (&track, Method::POST, StatusCode::OK),
            (&track, Method::POST, StatusCode::IM_A_TEAPOT),
            (&unmatched, Method::PATCH, StatusCode::NOT_FOUND),
        ] {
            let took = Duration::from_millis(1);
            route.count(&metrics, &method, status, took);
        }
        let counted = |labels: [&str; 3]| metrics.requests.with_label_values(&labels).get();
        assert_eq!(counted(["/v1/track", "POST", "200"]), 2);
        assert_eq!(counted(["/v1/track", "POST", "418"]), 1);
        assert_eq!(counted(["unmatched", "other", "404"]), 1);
        let seconds = metrics.seconds.with_label_values(&["/v1/track"]);
        assert_eq!(seconds.get_sample_count(), 3);
    }
}
