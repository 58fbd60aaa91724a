//! The [`Transport`] and [`Handler`] traits: requests and answers between nodes.
//!
//! ```text
//! call(to, lane, request) ─► Transport ═══ one connection per peer and lane ═══► Handler ─► answer
//! ```
//!
//! - Requests and answers are opaque bytes. A simulation implements [`Transport`] itself and
//!   carries the same bytes.
//! - Requests to one peer on one lane arrive in the order of the calls; answers may come in any
//!   order. A transport may lose requests. The error then says whether the request may have
//!   arrived.
//! - Handlers are called in the order of arrival. A handler runs up to its first pending await
//!   before the next handler is called.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;

use crate::node_id::NodeId;

/// The purpose of a message. Each lane has its own connection and queue, so that a small urgent
/// message never waits behind a large one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Lane {
    /// Heartbeats, votes and read barriers: small and urgent.
    Control,
    /// Log entries to followers.
    Log,
    /// Commands and other requests that are forwarded to the leader of a group.
    Forward,
    /// Snapshots: large and not urgent.
    Snapshot,
}

impl Lane {
    /// Every lane.
    pub const ALL: [Lane; 4] = [Lane::Control, Lane::Log, Lane::Forward, Lane::Snapshot];

    /// The name of the lane in metrics.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Lane::Control => "control",
            Lane::Log => "log",
            Lane::Forward => "forward",
            Lane::Snapshot => "snapshot",
        }
    }
}

impl fmt::Display for Lane {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// The reason why a request got no answer.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CallError {
    /// The request was not sent.
    #[error("cannot reach node {to}: {reason}")]
    Unreachable {
        /// The receiver.
        to: NodeId,
        /// The reason.
        reason: String,
    },
    /// The queue of the lane is full. The request was not sent.
    #[error("the {lane} queue to node {to} is full: {bytes} of {bytes_max} bytes")]
    Full {
        /// The receiver.
        to: NodeId,
        /// The lane.
        lane: Lane,
        /// Bytes of queued and unanswered requests.
        bytes: u64,
        /// The limit of these bytes.
        bytes_max: u64,
    },
    /// The request may have arrived, but there will be no answer: the connection ended, or the peer
    /// reported a failure.
    #[error("no answer from node {to}: {reason}")]
    Broken {
        /// The receiver.
        to: NodeId,
        /// The reason.
        reason: String,
    },
    /// The request may have arrived, but no answer came in time.
    #[error("node {to} did not answer within {after:?}")]
    TimedOut {
        /// The receiver.
        to: NodeId,
        /// The timeout.
        after: Duration,
    },
}

impl CallError {
    /// Whether the peer may have received the request.
    #[must_use]
    pub fn may_have_arrived(&self) -> bool {
        matches!(self, CallError::Broken { .. } | CallError::TimedOut { .. })
    }
}

/// Carries requests to other nodes.
pub trait Transport: Send + Sync + 'static {
    /// Sets the handler for the requests of other nodes. Called once, before the first `call`.
    fn serve(&self, handler: Arc<dyn Handler>);

    /// Sends a request to node `to` and waits up to `within` for the answer. The request is in the
    /// queue of its lane when this function returns. Dropping the future cancels the request.
    fn call(
        &self,
        to: NodeId,
        lane: Lane,
        request: Bytes,
        within: Duration,
    ) -> BoxFuture<'static, Result<Bytes, CallError>>;

    /// Whether the control lane to a node has a connection. It closes at once when the node's
    /// process ends. A transport that cannot tell reports true.
    fn is_connected(&self, _to: NodeId) -> bool {
        true
    }

    /// Whether this node is the only one of its cluster for as long as it runs.
    fn is_alone(&self) -> bool {
        false
    }
}

/// Answers the requests of other nodes.
pub trait Handler: Send + Sync + 'static {
    /// Answers a request of node `from`. It must not panic on any input.
    ///
    /// The future is dropped when the caller's timeout has passed or the connection has ended. Work
    /// that must be completed belongs into a task of its own.
    fn handle(&self, from: NodeId, lane: Lane, request: Bytes) -> BoxFuture<'static, Bytes>;
}

/// The transport of a cluster with a single node. Every call fails.
pub struct Alone;

impl Transport for Alone {
    fn serve(&self, _handler: Arc<dyn Handler>) {}

    fn call(
        &self,
        to: NodeId,
        _lane: Lane,
        _request: Bytes,
        _within: Duration,
    ) -> BoxFuture<'static, Result<Bytes, CallError>> {
        let reason = "this node has no peer transport".to_string();
        Box::pin(std::future::ready(Err(CallError::Unreachable { to, reason })))
    }

    fn is_alone(&self) -> bool {
        true
    }
}
