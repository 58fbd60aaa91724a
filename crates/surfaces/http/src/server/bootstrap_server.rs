//! The server of a node that is configured for a cluster but does not belong to one.
//!
//! - The node can form a cluster or join one. It uses the same HTTP address before and after.
//! - The configuration authenticates the administrator, because the node has no registry yet.
//! - All other requests fail with 503.

use std::sync::{Arc, Mutex, PoisonError};

use acquaint_api::ErrorCode;
use acquaint_api::cluster::{AdmissionBody, ClusterBody};
use acquaint_api::limits::BODY_BYTES_MAX;
use acquaint_node::{AdmittedNode, Config, Error, UnjoinedNode};
use axum::body::Body;
use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use axum::http::{HeaderMap, StatusCode};
use axum::routing::{get, post};
use axum::{Json, Router};
use tokio::sync::Notify;

use super::router_switch::refuse;
use crate::failure::Failure;
use crate::openapi;
use crate::options::Options;
use crate::request::body;
use crate::routes;

const ADVICE: &str = "the node belongs to no cluster yet: run `acquaint cluster init` to form one, \
                      or `acquaint cluster join` to join one";

/// The server of a node without a cluster. Cloning it is cheap.
#[derive(Clone)]
pub(crate) struct BootstrapServer(Arc<Shared>);

struct Shared {
    config: Config,
    options: Options,
    stage: Mutex<Stage>,
    finished: Notify,
}

enum Stage {
    Waiting(UnjoinedNode),
    /// The node is forming or joining a cluster.
    Forming,
    /// The node belongs to a cluster, or failed permanently.
    Finished(Option<Error>),
}

impl BootstrapServer {
    pub(crate) fn new(unformed: UnjoinedNode, config: Config) -> Self {
        Self(Arc::new(Shared {
            options: Options::of(&config),
            config,
            stage: Mutex::new(Stage::Waiting(unformed)),
            finished: Notify::new(),
        }))
    }

    pub(crate) fn router(&self) -> Router {
        Router::new()
            .route("/v1/cluster", get(see))
            .route("/v1/cluster/init", post(init))
            .route("/v1/cluster/join", post(join))
            .route("/health/startup", get(routes::service::startup))
            .route("/health/ready", get(async || Failure::new(ErrorCode::Unavailable, ADVICE)))
            .merge(routes::without_node())
            .merge(Router::from(openapi::route()))
            .method_not_allowed_fallback(async |request| refuse(&request, ADVICE))
            .fallback(async |request| refuse(&request, ADVICE))
            .with_state(self.clone())
    }

    /// Waits until the node belongs to a cluster.
    pub(crate) async fn finished(&self) -> Result<(), Error> {
        self.0.finished.notified().await;
        match &mut *self.stage() {
            Stage::Finished(error) => error.take().map_or(Ok(()), Err),
            Stage::Waiting(_) | Stage::Forming => Ok(()),
        }
    }

    /// Forms or joins a cluster. After an error, the node can try again.
    async fn form(
        &self,
        form: impl FnOnce(UnjoinedNode) -> Result<(), Error> + Send + 'static,
    ) -> Result<StatusCode, Failure> {
        let node = self.take()?;
        let config = self.0.config.clone();
        let formed = tokio::task::spawn_blocking(move || match form(node) {
            Ok(()) => (Ok(()), Stage::Finished(None)),
            Err(error) => match UnjoinedNode::open(&config) {
                Ok(Some(node)) => (Err(error), Stage::Waiting(node)),
                Ok(None) => (Err(error), Stage::Finished(None)),
                Err(broken) => (Err(error), Stage::Finished(Some(broken))),
            },
        });
        let (formed, stage) = formed.await.unwrap_or_else(|error| {
            let error =
                || Error::Inconsistent(format!("the formation of the cluster failed: {error}"));
            (Err(error()), Stage::Finished(Some(error())))
        });
        let is_finished = matches!(stage, Stage::Finished(_));
        *self.stage() = stage;
        if is_finished {
            self.0.finished.notify_one();
        }
        formed?;
        Ok(StatusCode::NO_CONTENT)
    }

    fn take(&self) -> Result<UnjoinedNode, Failure> {
        let mut stage = self.stage();
        match std::mem::replace(&mut *stage, Stage::Forming) {
            Stage::Waiting(node) => Ok(node),
            other => {
                *stage = other;
                Err(in_progress())
            }
        }
    }

    fn stage(&self) -> std::sync::MutexGuard<'_, Stage> {
        // The lock holder replaces the whole stage, so it is valid even after a panic.
        self.0.stage.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn in_progress() -> Failure {
    Failure::new(ErrorCode::Unavailable, "the node is joining a cluster")
}

/// The server, for an authenticated administrator. The handlers can only reach it through this.
struct Authorized(BootstrapServer);

impl FromRequestParts<BootstrapServer> for Authorized {
    type Rejection = Failure;

    async fn from_request_parts(
        parts: &mut Parts,
        server: &BootstrapServer,
    ) -> Result<Self, Failure> {
        server.0.options.bootstrap_auth.require(&parts.headers)?;
        Ok(Self(server.clone()))
    }
}

async fn see(Authorized(server): Authorized) -> Result<Json<ClusterBody>, Failure> {
    match &*server.stage() {
        Stage::Waiting(node) => Ok(Json(node.describe())),
        Stage::Forming | Stage::Finished(_) => Err(in_progress()),
    }
}

async fn init(Authorized(server): Authorized) -> Result<StatusCode, Failure> {
    server.form(UnjoinedNode::init).await
}

async fn join(
    Authorized(server): Authorized,
    headers: HeaderMap,
    body: Body,
) -> Result<StatusCode, Failure> {
    let time_max = server.0.options.body_time_max;
    let bytes = body::read(&headers, body, BODY_BYTES_MAX, time_max).await?;
    let admission: AdmissionBody = body::json(&bytes)?;
    if !matches!(&*server.stage(), Stage::Waiting(_)) {
        return Err(in_progress());
    }
    let admitted = AdmittedNode::claim(&server.0.config, &admission).await?;
    server.form(move |node| node.join(admitted)).await
}
