//! A request to a peer, with encoding and decoding.

use std::future::Future;
use std::time::Duration;

use acquaint_storage::codec;
use acquaint_transport::{CallError, Lane, NodeId, Transport};

use crate::rpc::protocol::{Answer, Request};

/// Sends a request to a node, and decodes its answer.
pub(crate) fn ask(
    transport: &dyn Transport,
    to: NodeId,
    lane: Lane,
    request: &Request,
    within: Duration,
) -> impl Future<Output = Result<Answer, CallError>> + Send + use<> {
    let answer = transport.call(to, lane, request.encode(), within);
    async move {
        let bytes = answer.await?;
        codec::decode(&bytes).map_err(|error| CallError::Broken {
            to,
            reason: format!("cannot decode its answer: {error}"),
        })
    }
}
