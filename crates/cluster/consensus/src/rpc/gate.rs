//! A transport that is silent while the disk of this node does not complete writes.
//!
//! The other nodes then miss the heartbeats of its groups and elect other leaders. It still
//! receives requests, so it learns of them.

use std::sync::Arc;
use std::time::Duration;

use acquaint_transport::{CallError, Handler, Lane, NodeId, Transport};
use bytes::Bytes;
use futures::future::BoxFuture;

use crate::log::watchdog::DiskState;

/// The lanes that a leader needs. Commands can still be forwarded to other leaders.
const LEADING: [Lane; 3] = [Lane::Control, Lane::Log, Lane::Snapshot];

pub(crate) struct Gate {
    transport: Arc<dyn Transport>,
    disk: Arc<DiskState>,
}

impl Gate {
    pub(crate) fn new(transport: Arc<dyn Transport>, disk: Arc<DiskState>) -> Self {
        Gate { transport, disk }
    }
}

impl Transport for Gate {
    fn serve(&self, handler: Arc<dyn Handler>) {
        self.transport.serve(handler);
    }

    fn call(
        &self,
        to: NodeId,
        lane: Lane,
        request: Bytes,
        within: Duration,
    ) -> BoxFuture<'static, Result<Bytes, CallError>> {
        if LEADING.contains(&lane) && self.disk.stalled().is_some() {
            let reason = "the disk of this node does not complete writes".to_string();
            return Box::pin(std::future::ready(Err(CallError::Unreachable { to, reason })));
        }
        self.transport.call(to, lane, request, within)
    }

    fn is_connected(&self, to: NodeId) -> bool {
        self.transport.is_connected(to)
    }

    fn is_alone(&self) -> bool {
        self.transport.is_alone()
    }
}
