//! The thread of an export, and the channel to its receiver.

use std::future::ready;
use std::sync::Arc;
use std::time::Duration;

use acquaint_access::{Caller, Disclosure, Operation};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_priority::Priority;
use bytes::Bytes;
use tokio::sync::mpsc::{Receiver, channel};
use tokio::sync::oneshot;

use crate::Reports;
use crate::export::chunks::{Chunks, ExportTimes};

/// Chunks of an export that are buffered for a slow receiver.
const EXPORT_CHUNKS_MAX: usize = 4;

/// The longest time without a read by the receiver. An export keeps old rows on disk.
const EXPORT_STALL_MAX: Duration = Duration::from_secs(60);

impl Reports {
    pub(crate) fn export_times(&self) -> ExportTimes {
        let duration_max = Duration::from_secs(self.local.config().read.export_s_max);
        ExportTimes { stall_max: EXPORT_STALL_MAX, duration_max }
    }

    /// Records an export, and sends it.
    pub(crate) async fn stream(
        &self,
        caller: &Caller,
        operation: impl Into<Operation>,
        times: ExportTimes,
        write: impl FnOnce(ReadContext<'_>, Chunks<'_>) -> Result<(), Error> + Send + 'static,
    ) -> Result<Receiver<Result<Bytes, Error>>, Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        // A caller who may read nothing gets no record of an export.
        Disclosure::to(caller, &workspace)?;
        // Its record is written before the first line.
        self.audit.recorded_read(caller, &workspace, operation, |_| ready(Ok(()))).await?;
        self.stream_recorded(caller, times, write).await
    }

    /// Sends an export that has its record.
    pub(crate) async fn stream_recorded(
        &self,
        caller: &Caller,
        times: ExportTimes,
        write: impl FnOnce(ReadContext<'_>, Chunks<'_>) -> Result<(), Error> + Send + 'static,
    ) -> Result<Receiver<Result<Bytes, Error>>, Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        let disclosure = Disclosure::to(caller, &workspace)?;
        let (sender, receiver) = channel(EXPORT_CHUNKS_MAX);
        let last = sender.clone();
        let (begin, begun) = oneshot::channel();
        let local = Arc::clone(&self.local);
        // An export has a thread of its own, because it can take hours. The server limits their
        // number.
        let written = tokio::task::spawn_blocking(move || {
            Priority::Bulk.run(|| {
                let chunks = Chunks::new(&sender, times);
                let context = ReadContext::new(&local, &workspace, disclosure, None)?;
                // This fails only if the request is gone.
                let _ = begin.send(());
                write(context, chunks)
            })
        });
        tokio::spawn(async move {
            let written = written.await.unwrap_or_else(|error| {
                Err(Error::Inconsistent(format!("an export panicked: {error}")))
            });
            if let Err(error) = written {
                // This fails only if the receiver is gone.
                let _ = last.send(Err(error)).await;
            }
        });
        // The position of the response is taken after the view. Without a view, the channel has the
        // error.
        let _ = begun.await;
        Ok(receiver)
    }
}
