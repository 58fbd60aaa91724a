//! Brings the configuration into the registry of a cluster, after which the node serves.
//!
//! This takes a majority of the nodes, so a node that starts first repeats it until others respond.

use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_error::Error;
use acquaint_replica::{Progress, Worker};

use crate::Node;

/// The worker that ends the startup of a node.
pub(crate) struct Startup {
    node: Weak<Node>,
}

impl Startup {
    pub(crate) fn new(node: &Arc<Node>) -> Self {
        Self { node: Arc::downgrade(node) }
    }
}

impl Worker for Startup {
    const BACKOFF_MIN: Duration = Duration::from_millis(200);

    fn name(&self) -> String {
        "startup".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        if let Some(node) = self.node.upgrade() {
            node.provision().await?;
            tracing::info!(node = node.local.row().node, "the node is ready");
        }
        Ok(Progress::Finished)
    }

    async fn wait(&mut self) {}

    /// A node that starts before the others is no reason for a warning.
    fn log(&self, error: &Error) {
        tracing::info!(%error, "the node is not ready yet");
    }
}
