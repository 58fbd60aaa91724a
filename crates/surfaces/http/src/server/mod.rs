//! The HTTP server and its graceful shutdown.
//!
//! ```text
//! shutdown ─► transfer leaderships, close connections after their next response
//!          ─► stop to accept connections, finish requests in progress
//!          ─► transfer leaderships that the node has received meanwhile ─► stopped
//! ```

mod bootstrap_server;
mod connections;
mod idle_timer;
mod router_switch;
mod tls;

use std::future::Future;
use std::io;
use std::sync::{Arc, OnceLock};

use acquaint_node::{Config, Node, UnjoinedNode};
use axum::Router;
use tokio::net::TcpListener;
use tokio::task::JoinHandle;

use self::bootstrap_server::BootstrapServer;
use self::connections::Connections;
use self::router_switch::RouterSwitch;
use crate::app::App;
use crate::checked_router::CheckedRouter;
use crate::options::Options;
use crate::places::Places;

/// The error of a server that cannot start.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// Two metrics have the same name.
    #[error("cannot register the metrics: {0}")]
    Metrics(#[from] prometheus::Error),
    /// The threads of the server cannot be started.
    #[error("cannot start the HTTP server: {0}")]
    Start(#[from] io::Error),
}

/// Creates the router of a node, for another HTTP server.
pub fn router(node: Arc<Node>, options: Options) -> Result<Router, Error> {
    Ok(CheckedRouter::new(App::new(node, options)?).into_router())
}

/// Serves a node until `shutdown` completes. See [`Server::run`].
pub async fn serve(
    node: Arc<Node>,
    options: Options,
    listener: TcpListener,
    shutdown: impl Future<Output = ()> + Send + 'static,
) -> Result<(), Error> {
    let server = Server::new(options);
    server.open(node)?;
    server.run(listener, shutdown).await
}

/// An HTTP server that responds even before its node is ready.
pub struct Server {
    router: RouterSwitch,
    options: Options,
    node: OnceLock<Arc<Node>>,
}

impl Server {
    /// Creates a server without a node.
    pub fn new(options: Options) -> Self {
        Self { router: RouterSwitch::new(), options, node: OnceLock::new() }
    }

    /// Serves a node without a cluster until it belongs to one.
    pub async fn form(
        &self,
        unformed: UnjoinedNode,
        config: &Config,
    ) -> Result<(), acquaint_node::Error> {
        let bootstrap = BootstrapServer::new(unformed, config.clone());
        self.router.not_ready(bootstrap.router());
        let formed = bootstrap.finished().await;
        self.router.start();
        formed
    }

    /// Serves a running node from now on.
    pub fn open(&self, node: Arc<Node>) -> Result<(), Error> {
        let app = App::new(Arc::clone(&node), self.options.clone())?;
        self.router.running(CheckedRouter::new(app));
        // A server only ever has one node.
        let _ = self.node.set(node);
        Ok(())
    }

    /// Serves requests until `shutdown` completes. The node then transfers its leaderships while it
    /// still responds, and the server waits for the requests in progress. Both have a time limit.
    pub async fn run(
        &self,
        listener: TcpListener,
        shutdown: impl Future<Output = ()>,
    ) -> Result<(), Error> {
        let connections = Connections::new(self.router.clone(), &self.options)?;
        let accepting = AbortOnDrop(connections.accept(listener)?);
        self.leave(shutdown).await;
        accepting.end().await;
        let time_max = self.options.shutdown_time_max;
        if tokio::time::timeout(time_max, connections.finish()).await.is_err() {
            tracing::warn!("shutdown time exceeded: requests are still in progress");
        }
        self.hand_over().await;
        Ok(())
    }

    /// Answers health checks on another address, without TLS, until the result is dropped.
    pub fn answer_health(&self, listener: TcpListener) -> Result<HealthChecks, Error> {
        let places = Places { open: self.options.connections_max }.of_health_address();
        let options = Options { tls: None, connections_max: places.open, ..self.options.clone() };
        let connections = Connections::for_health_checks(self.router.health_only(), &options)?;
        let accepting = AbortOnDrop(connections.accept(listener)?);
        Ok(HealthChecks { _accepting: accepting, _connections: connections })
    }

    async fn leave(&self, shutdown: impl Future<Output = ()>) {
        shutdown.await;
        self.router.stop();
        self.hand_over().await;
    }

    async fn hand_over(&self) {
        let Some(node) = self.node.get() else { return };
        let time_max = self.options.shutdown_time_max;
        if tokio::time::timeout(time_max, node.hand_over()).await.is_err() {
            tracing::warn!("shutdown time exceeded: the node still leads groups");
        }
    }
}

/// An address that serves health checks only. It closes when this is dropped.
pub struct HealthChecks {
    _accepting: AbortOnDrop,
    _connections: Connections,
}

/// A task that ends with its owner.
struct AbortOnDrop(JoinHandle<()>);

impl AbortOnDrop {
    /// Ends the task and waits until its resources are released.
    async fn end(mut self) {
        self.0.abort();
        // It ends by the abort.
        let _ = (&mut self.0).await;
    }
}

impl Drop for AbortOnDrop {
    fn drop(&mut self) {
        self.0.abort();
    }
}
