//! A connection: the requests of one lane, from one node to another.
//!
//! - Requests arrive in the order of the calls, and their handlers are first polled in this order.
//!   One task of the receiving host polls all of them, as in the production transport.
//! - A lost message is the end of its connection: nothing after it arrives. The next request needs
//!   a new connection, and its handlers start when those of the old one are gone.
//! - When a connection breaks, every caller without an answer gets an error at once. On a cut link
//!   there is no error, and callers wait until their timeouts.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acquaint_consensus::{NodeId, Runtime};
use acquaint_transport::{CallError, Handler, Lane};
use bytes::Bytes;
use futures::StreamExt;
use futures::channel::{mpsc, oneshot};
use futures::future::{AbortHandle, abortable};

use super::Network;
use crate::runtime::{Host, HostRuntime};

/// The time that a request may run after its caller has given up.
const GRACE: Duration = Duration::from_millis(100);

/// The result of a call.
pub(super) type Answer = Result<Bytes, CallError>;

/// The lane of a connection, from one node to another.
pub(super) type Route = (NodeId, NodeId, Lane);

/// A request that has arrived.
pub(super) struct Request {
    /// The number of the call on its connection.
    pub(super) call: u64,
    pub(super) bytes: Bytes,
    pub(super) within: Duration,
}

/// The caller's side of a connection.
pub(super) struct Connection {
    /// Distinguishes the connections of a route.
    pub(super) serial: u64,
    /// Whether a message was lost, so that nothing else arrives.
    pub(super) is_stuck: bool,
    /// The arrival of the last request, and of the last answer.
    pub(super) requests_until: Duration,
    pub(super) answers_until: Duration,
    calls: BTreeMap<u64, oneshot::Sender<Answer>>,
    next_call: u64,
    arrived: mpsc::UnboundedSender<Request>,
    /// Ends the handlers.
    handlers: AbortHandle,
}

impl Connection {
    /// Connects to a host, where `handler` answers the requests.
    pub(super) fn open(
        serial: u64,
        route: Route,
        network: Network,
        host: &Host,
        handler: Arc<dyn Handler>,
    ) -> Self {
        let (from, _, lane) = route;
        let (arrived, requests) = mpsc::unbounded();
        let answered = requests.for_each_concurrent(None, move |request: Request| {
            let handled = handler.handle(from, lane, request.bytes);
            let network = network.clone();
            async move {
                // As in the production transport, a request ends when its caller has given up.
                let handled = HostRuntime::timeout(request.within + GRACE, handled).await;
                if let Ok(bytes) = handled {
                    network.answer(route, serial, request.call, bytes);
                }
            }
        });
        let (answered, handlers) = abortable(answered);
        host.spawn(answered);
        Connection {
            serial,
            is_stuck: false,
            requests_until: Duration::ZERO,
            answers_until: Duration::ZERO,
            calls: BTreeMap::new(),
            next_call: 0,
            arrived,
            handlers,
        }
    }

    /// Registers a call, and returns its number.
    pub(super) fn call(&mut self, answer: oneshot::Sender<Answer>) -> u64 {
        self.next_call += 1;
        self.calls.insert(self.next_call, answer);
        self.next_call
    }

    /// Passes a request to the handlers.
    pub(super) fn arrive(&self, request: Request) {
        // The receiver is gone if its host has crashed.
        let _ = self.arrived.unbounded_send(request);
    }

    /// Completes a call.
    pub(super) fn finish(&mut self, call: u64, answer: Answer) {
        if let Some(caller) = self.calls.remove(&call) {
            // The caller may have given up or crashed.
            let _ = caller.send(answer);
        }
    }

    /// Ends the connection with an error for every caller.
    pub(super) fn break_off(mut self, to: NodeId) {
        for (_, caller) in std::mem::take(&mut self.calls) {
            let reason = "the connection broke".to_owned();
            // The caller may have given up or crashed.
            let _ = caller.send(Err(CallError::Broken { to, reason }));
        }
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.handlers.abort();
    }
}
