//! The state of the webhooks on a node.

use std::sync::Arc;

use acquaint_api::ErrorCode;
use acquaint_audit::Audit;
use acquaint_changes::Changes;
use acquaint_error::{Cause, Error};
use acquaint_experience::Segments;
use acquaint_replica::LocalReplica;

use crate::client::{self, Sender};
use crate::metrics::Metrics;

/// The webhooks of all workspaces.
pub struct Webhooks {
    pub(crate) local: Arc<LocalReplica>,
    pub(crate) audit: Arc<Audit>,
    pub(crate) changes: Arc<Changes>,
    pub(crate) segments: Arc<Segments>,
    pub(crate) sender: Sender,
    pub(crate) metrics: Metrics,
}

impl Webhooks {
    /// Creates the HTTP client.
    pub fn new(
        local: &Arc<LocalReplica>,
        audit: &Arc<Audit>,
        changes: &Arc<Changes>,
        segments: &Arc<Segments>,
    ) -> Result<Self, Error> {
        Ok(Self {
            local: Arc::clone(local),
            audit: Arc::clone(audit),
            changes: Arc::clone(changes),
            segments: Arc::clone(segments),
            sender: Sender::new(local.config().changes.private_webhooks)?,
            metrics: Metrics::new(local.counters().registry())?,
        })
    }
}

impl Cause for client::Error {
    fn code(&self) -> ErrorCode {
        ErrorCode::Internal
    }
}
