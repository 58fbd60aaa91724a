//! Keeps the search index up to date: on every node, each its own.

use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use acquaint_error::Error;
use acquaint_follower::{Companion, with_niceness};
use acquaint_replica::{Progress, Worker};

use crate::Search;
use crate::indexing::Indexing;

/// The pause in which changes gather, unless the evaluator hands them over. Several changes of one
/// profile then cost one document.
const GATHER_TIME: Duration = Duration::from_millis(100);
/// The time from the start of one step to that of the next, unless a search waits or the index is
/// behind. Each commit syncs several files on the disk of the log, and leaves a segment to merge.
/// It is shorter than the evaluator's, so that handed documents do not wait.
const STEP_INTERVAL: Duration = Duration::from_millis(400);

/// The increment of the `nice` value of indexing. It gets a tenth of the time of a request that
/// needs the same processor.
const NICENESS: i32 = 10;

/// The worker that updates the index.
pub struct SearchIndexer {
    search: Weak<Search>,
    /// None after a panic.
    indexing: Option<Indexing>,
    /// The start of the last step that has updated the index.
    began: Instant,
}

impl SearchIndexer {
    /// Registers the indexer as a reader of the feed.
    pub fn new(search: &Arc<Search>) -> Self {
        Self {
            search: Arc::downgrade(search),
            indexing: Some(Indexing::new(search)),
            began: Instant::now(),
        }
    }

    /// Whether a search waits for the index.
    fn is_awaited(&self) -> bool {
        self.search.upgrade().is_some_and(|search| search.is_awaited())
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
        let step = search.local.run_blocking(&search, move |search| {
            let step = with_niceness(NICENESS, || indexing.step(search));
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
        if let Some(indexing) = self.indexing.as_mut().filter(|own| !own.is_waiting()) {
            indexing.wait().await;
        }
        if let Some(search) = self.search.upgrade() {
            // Either end of the wait begins the next step.
            let _ = tokio::time::timeout(GATHER_TIME, search.handed.notified()).await;
        }
        while let Some(left) = STEP_INTERVAL.checked_sub(self.began.elapsed())
            && !self.is_awaited()
        {
            tokio::time::sleep(left.min(GATHER_TIME)).await;
        }
    }
}
