//! Cancellation with a reason, shared by the tasks of one connection.

use std::sync::{Arc, OnceLock};

use tokio_util::sync::CancellationToken;

/// Cancels the tasks of one connection. Shutting the transport down cancels them all.
#[derive(Clone)]
pub(crate) struct Cancellation {
    token: CancellationToken,
    reason: Arc<OnceLock<&'static str>>,
}

impl Cancellation {
    /// A cancellation that is also triggered by `transport`.
    pub(crate) fn new(transport: &CancellationToken) -> Cancellation {
        Cancellation { token: transport.child_token(), reason: Arc::default() }
    }

    /// Cancels the tasks. The first reason is kept.
    pub(crate) fn stop(&self, reason: &'static str) {
        self.reason.get_or_init(|| reason);
        self.token.cancel();
    }

    /// Waits for the cancellation, and returns its reason.
    pub(crate) async fn stopped(&self) -> &'static str {
        self.token.cancelled().await;
        self.reason.get().unwrap_or(&"the node is shutting down")
    }
}
