//! Fail-stop: the first fatal error stops the node.
//!
//! - A failed write or fsync is never retried, because the content of the disk is then unknown. The
//!   next start reads back what is there.
//! - Later errors follow from the first one and are not reported.
//! - A panic is a fatal error, too. Its message is reported, because the thread or task that
//!   panicked would take it along.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use crate::runtime::{Runtime, Watch, WatchReceiver, WatchReceiverOf, WatchSender, WatchSenderOf};

/// A callback for fatal errors. It is not generic, so that threads can hold it.
pub(crate) type Report = Arc<dyn Fn(String) + Send + Sync>;

/// The first fatal error, if any.
pub(crate) struct Failure<R: Runtime> {
    receiver: WatchReceiverOf<R, Option<String>>,
    report: Report,
}

/// Does work, and returns the message if it panics. What it was changing must not be used then.
pub(crate) fn or_panic<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(work)).map_err(|payload| {
        let text = payload.downcast_ref::<&str>().copied();
        let text = text.or_else(|| payload.downcast_ref::<String>().map(String::as_str));
        format!("panicked: {}", text.unwrap_or("without a message"))
    })
}

impl<R: Runtime> Failure<R> {
    pub(crate) fn new() -> Self {
        let (sender, receiver) = <R::Watch as Watch>::channel(None);
        // The runtimes' senders are `Send` but need not be `Sync`.
        let sender: parking_lot::Mutex<WatchSenderOf<R, Option<String>>> = sender.into();
        let report = move |reason: String| {
            sender.lock().send_if_modified(|first| {
                let is_first = first.is_none();
                if is_first {
                    tracing::error!(%reason, "fatal error: the node stops");
                    *first = Some(reason);
                }
                is_first
            });
        };
        Failure { receiver, report: Arc::new(report) }
    }

    pub(crate) fn report(&self) -> Report {
        self.report.clone()
    }

    pub(crate) fn get(&self) -> Option<String> {
        self.receiver.borrow_watched().clone()
    }

    /// Waits for the first fatal error.
    pub(crate) async fn wait(&self) -> String {
        let mut receiver = self.receiver.clone();
        match receiver.wait_until(Option::is_some).await {
            Ok(Some(reason)) => reason,
            Ok(None) | Err(_) => "the consensus layer has ended".to_string(),
        }
    }
}
