//! Keeps the search index up to date: on every node, each its own.

use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use acquaint_error::Error;
use acquaint_feed_reader::Index;
use acquaint_priority::Priority;
use acquaint_replica::{Progress, Worker};
use tokio::sync::Notify;

use crate::Search;
use crate::indexing::Indexing;

/// The time from the start of one commit to that of the next, unless a search waits or the queue
/// fills. Each commit syncs several files on the disk of the log, and leaves a segment to merge. It
/// is shorter than the reader's, so that documents do not wait.
const STEP_INTERVAL: Duration = Duration::from_millis(400);
/// The time after which that pause ends for a search or a filling queue.
const PAUSE_SLICE: Duration = Duration::from_millis(20);

/// The worker that writes the index.
pub struct SearchIndexer {
    search: Weak<Search>,
    queued: Arc<Notify>,
    /// None after a panic.
    indexing: Option<Indexing>,
    /// The start of the last step that has updated the index.
    began: Instant,
}

impl SearchIndexer {
    /// Holds the feed for the index.
    pub fn new(search: &Arc<Search>) -> Self {
        Self {
            search: Arc::downgrade(search),
            queued: Arc::clone(&search.queued),
            indexing: Some(Indexing::new(search)),
            began: Instant::now(),
        }
    }

    fn is_urgent(&self) -> bool {
        self.search.upgrade().is_none_or(|search| {
            search.is_awaited() || search.queue.lock().bytes() > search.documents_bytes_max / 2
        })
    }
}

impl Worker for SearchIndexer {
    fn name(&self) -> String {
        "search-indexer".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(search) = self.search.upgrade() else {
            return Ok(Progress::Finished);
        };
        let began = Instant::now();
        let mut indexing = self.indexing.take().unwrap_or_else(|| Indexing::new(&search));
        let step = search.local.run_at(Priority::Background, &search, move |search| {
            let step = indexing.step(search);
            if let Ok(step) = &step
                && let Some(indexed) = &step.indexed
            {
                search.indexed().send_replace(indexed.clone());
            }
            (indexing, step)
        });
        let (indexing, step) = step.await?;
        if indexing.committed > began {
            self.began = began;
        }
        self.indexing = Some(indexing);
        Ok(if step?.more { Progress::More } else { Progress::Idle })
    }

    async fn wait(&mut self) {
        self.queued.notified().await;
        while let Some(left) = STEP_INTERVAL.checked_sub(self.began.elapsed())
            && !self.is_urgent()
        {
            tokio::time::sleep(left.min(PAUSE_SLICE)).await;
        }
    }
}
