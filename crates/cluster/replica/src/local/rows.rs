//! The reads of the write path: quotas, rates, backlogs and the counts of sources.
//!
//! - The thread of a request reads only rows in memory. Another thread reads the disk, so a disk
//!   that does not respond delays neither the timeout of a request nor other requests.
//! - It is a blocking thread of the runtime. In the pool for reads, a write could wait for exports.

use acquaint_error::Error;
use acquaint_storage::{Error as StorageError, ReadBudget, View};

use crate::{AnyValue, LocalReplica};

impl LocalReplica {
    /// Reads a few rows. `read` runs a second time if one of them is not in memory.
    pub async fn read_rows<T: Send + 'static>(
        &self,
        read: impl Fn(&View<'_>) -> Result<T, StorageError> + Send + 'static,
    ) -> Result<T, Error> {
        let in_memory = {
            let mut view = self.store().view();
            view.limit(ReadBudget { bytes_max: u64::MAX, memory_only: true, cancelled: None });
            read(&view)
        };
        match in_memory {
            Err(StorageError::NotInMemory) => {
                let store = self.store().clone();
                self.read_disk(move || Ok(read(&store.view())?)).await
            }
            result => Ok(result?),
        }
    }

    /// Runs a read on another thread, and waits for it within `ingest.wait_ms_max`.
    pub async fn read_disk<T: Send + 'static>(
        &self,
        read: impl FnOnce() -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let running = self.spawn_blocking(Box::new(move || AnyValue::new(read())));
        match tokio::time::timeout(self.wait_max(), running).await {
            Ok(Ok(result)) => result.take()?,
            Ok(Err(error)) => Err(Error::Inconsistent(format!("a read panicked: {error}"))),
            Err(_) => Err(Error::Unavailable {
                message: "the disk of this node has not completed a read in time".to_owned(),
            }),
        }
    }
}
