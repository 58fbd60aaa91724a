//! The background work of a node.
//!
//! ```text
//!          ┌── more ──┐
//! start ─► work ──────┴─► idle or standby ─► wait for a hint or a time ─► work ─► …
//!            └─ error ─► logged once, counted ─► back-off, doubled ─► work ─► …
//! ```
//!
//! - A [`Worker`] says what to do and what to wait for. [`RunningWorker`] starts it, repeats it
//!   after an error, reports its status and stops it.
//! - A worker derives its work from stored rows. Hints only wake it earlier, so a lost or repeated
//!   hint does no harm.
//! - Work that has met damaged data is repeated only once a minute.
//! - A stop drops the work in progress at its next await, so every piece of work can be repeated.
//! - Workers wait on the timers of their runtime only, so that a simulation can drive them.

pub(crate) mod feed_trimmer;
pub(crate) mod refolder;
pub(crate) mod running;

use std::time::Duration;

use acquaint_error::Error;

pub(crate) use running::RunningWorker;

/// Work that a node repeats in the background.
pub trait Worker: Send + 'static {
    /// The pause after the first error. Each further error in a row doubles it, up to one second.
    const BACKOFF_MIN: Duration = Duration::from_millis(10);

    /// The name in logs, metrics and responses, such as `identity-steps/identity-0`.
    fn name(&self) -> String;

    /// Does a bounded piece of the work.
    fn work(&mut self) -> impl Future<Output = Result<Progress, Error>> + Send;

    /// Waits until there may be work again.
    fn wait(&mut self) -> impl Future<Output = ()> + Send;

    /// Logs the first of several errors in a row.
    fn log(&self, error: &Error) {
        let cause = std::error::Error::source(error).map(tracing::field::display);
        let worker = self.name();
        tracing::warn!(%worker, %error, cause, "background work failed; trying again");
    }
}

/// The result of a piece of work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// There may be more work: continue at once.
    More,
    /// Work is left that made no progress: continue after the back-off.
    Stuck,
    /// No work is left: wait.
    Idle,
    /// Another node does this work: wait.
    Standby,
    /// The work is done for good.
    Finished,
}
