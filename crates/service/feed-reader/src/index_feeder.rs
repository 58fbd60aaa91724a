//! The worker that runs the reader on a node without an evaluator.

use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use acquaint_error::Error;
use acquaint_priority::Priority;
use acquaint_replica::{LocalReplica, Progress, Worker};

use crate::{Index, Reader};

/// The pause in which changes gather, so that several of one profile cost one document.
const GATHER_TIME: Duration = Duration::from_millis(100);
/// The time from the start of one step to that of the next, unless a search waits.
const STEP_INTERVAL: Duration = Duration::from_millis(400);

/// The worker.
pub struct IndexFeeder {
    local: Weak<LocalReplica>,
    index: Weak<dyn Index>,
    /// None before the first step, and after a panic.
    reader: Option<Reader>,
    began: Instant,
}

impl IndexFeeder {
    /// The worker of this index.
    pub fn new(local: &Arc<LocalReplica>, index: &Arc<dyn Index>) -> Self {
        let (local, index) = (Arc::downgrade(local), Arc::downgrade(index));
        Self { local, index, reader: None, began: Instant::now() }
    }

    fn is_awaited(&self) -> bool {
        self.index.upgrade().is_none_or(|index| index.is_awaited())
    }
}

impl Worker for IndexFeeder {
    fn name(&self) -> String {
        "search-feeder".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(local) = self.local.upgrade() else { return Ok(Progress::Finished) };
        self.began = Instant::now();
        let new = || Reader::new(&local, Some(Weak::clone(&self.index)));
        let mut reader = self.reader.take().unwrap_or_else(new);
        let step = local
            .run_at(Priority::Background, &local, move |local| (reader.feed_index(local), reader));
        let (more, reader) = step.await?;
        self.reader = Some(reader);
        Ok(if more? { Progress::More } else { Progress::Idle })
    }

    async fn wait(&mut self) {
        if let Some(reader) = &mut self.reader {
            reader.wait().await;
        }
        tokio::time::sleep(GATHER_TIME).await;
        while let Some(left) = STEP_INTERVAL.checked_sub(self.began.elapsed())
            && !self.is_awaited()
        {
            tokio::time::sleep(left.min(GATHER_TIME)).await;
        }
    }
}
