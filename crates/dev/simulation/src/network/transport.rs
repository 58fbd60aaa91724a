//! The transport of one node over the simulated network.

use std::sync::Arc;
use std::time::Duration;

use acquaint_consensus::{NodeId, Runtime};
use acquaint_transport::{CallError, Handler, Lane, Transport};
use bytes::Bytes;
use futures::channel::oneshot;
use futures::future::BoxFuture;

use super::Network;
use super::connection::Answer;
use crate::runtime::HostRuntime;

/// The transport of one node.
pub(crate) struct SimTransport {
    network: Network,
    node: NodeId,
}

impl SimTransport {
    pub(super) fn new(network: Network, node: NodeId) -> Self {
        SimTransport { network, node }
    }
}

impl Transport for SimTransport {
    fn serve(&self, handler: Arc<dyn Handler>) {
        self.network.serve(self.node, handler);
    }

    fn is_connected(&self, to: NodeId) -> bool {
        // A cut link is silent: only the probes of the node notice it.
        self.network.inner.lock().endpoints.contains_key(&to)
    }

    fn call(
        &self,
        to: NodeId,
        lane: Lane,
        request: Bytes,
        within: Duration,
    ) -> BoxFuture<'static, Answer> {
        let (answer, answered) = oneshot::channel();
        self.network.carry((self.node, to, lane), request, within, answer);
        Box::pin(async move {
            let answered = async {
                match answered.await {
                    Ok(answer) => answer,
                    // The message was lost.
                    Err(oneshot::Canceled) => std::future::pending().await,
                }
            };
            let timed_out = CallError::TimedOut { to, after: within };
            let answered = HostRuntime::timeout(within, answered).await;
            answered.unwrap_or(Err(timed_out))
        })
    }
}
