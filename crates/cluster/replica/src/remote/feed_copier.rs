//! Copies the feed of an anchors group while this node does not write all of it itself.
//!
//! Any node can supply it. The feed begins anew only if none that answers has the next rows.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use acquaint_consensus::{Group, NodeId, Runtime, Topic};
use acquaint_error::Error;
use acquaint_feed::{FeedCopy, FeedNews};
use acquaint_storage::row::FeedSpan;
use acquaint_storage::{StateMeta, Store, codec};

use super::host::FEED_WAIT_MAX;
use super::question::{Question, Reply, unexpected};
use crate::worker::{Progress, Worker};

/// The pause in which entries gather for the next copy.
const GATHER_TIME: Duration = Duration::from_millis(20);
/// The longest wait for one node.
const ANSWER_TIMEOUT: Duration = FEED_WAIT_MAX.saturating_mul(3);

/// The worker that copies the feed of one group.
pub(crate) struct FeedCopier<R: Runtime> {
    pub(crate) store: Store,
    pub(crate) group: Group<R>,
    pub(crate) news: Arc<FeedNews>,
    /// The undelivered rows of the outbox, as of the last copy.
    pub(crate) waiting_rows: Arc<AtomicU64>,
}

impl<R: Runtime> Worker for FeedCopier<R> {
    fn name(&self) -> String {
        format!("feed-copier/{}", self.group.id())
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        if self.group.goal().is_none() {
            return Ok(Progress::Standby);
        }
        let (id, applied) = (self.group.id(), self.group.applied());
        let span = self.store.view().feed_span(id)?;
        let is_behind = span.through < applied;
        if self.group.is_local() && !is_behind {
            // After a snapshot, the copy continues from the recorded span.
            if self.store.state_meta(id, StateMeta::Copied)? != Some(codec::encode(&span)) {
                self.write(FeedCopy::default(), span).await?;
            }
            return Ok(Progress::Standby);
        }
        match self.fetch(span.through, is_behind).await? {
            Some(copy) if copy.through > span.through => {
                // A reader of a change must find it in the rows.
                self.group.reach(copy.through, ANSWER_TIMEOUT).await?;
                self.write(copy, span).await?;
            }
            Some(_) => {}
            None => return Ok(Progress::Stuck),
        }
        R::sleep(GATHER_TIME).await;
        Ok(Progress::More)
    }

    async fn wait(&mut self) {
        R::sleep(GATHER_TIME).await;
        // Either end of the wait begins the next round.
        let _ = R::timeout(FEED_WAIT_MAX, self.group.wait_remote()).await;
    }
}

impl<R: Runtime> FeedCopier<R> {
    /// The feed after an index, from the first node that has it.
    async fn fetch(&self, after: u64, is_behind: bool) -> Result<Option<FeedCopy>, Error> {
        let (mut lost, mut failure, mut is_answered) = (None, None, false);
        for node in self.group.nodes() {
            if node == self.group.node_id() {
                continue;
            }
            match self.ask(node, after, !is_behind && lost.is_none()).await {
                Ok(copy) if copy.is_lost => lost = lost.or(Some(copy)),
                Ok(copy) if copy.through > after => return Ok(Some(copy)),
                Ok(copy) if !is_behind && lost.is_none() => return Ok(Some(copy)),
                Ok(_) => is_answered = true,
                Err(error) => failure = Some(error),
            }
        }
        if let Some(error) = failure.filter(|_| !is_answered && lost.is_none()) {
            return Err(error);
        }
        let own = self.group.own_applied();
        let through = self.store.view().feed_span(self.group.id())?.through;
        // No other node will get the rows before the snapshot of a leader.
        let is_final = self.group.is_leader() && through < own;
        Ok(lost.or(is_final.then(|| FeedCopy::lost(own))).filter(|_| through == after))
    }

    async fn ask(&self, node: NodeId, after: u64, waits: bool) -> Result<FeedCopy, Error> {
        let question = Question::Feed { after, waits }.encode();
        let reply = self.group.ask_node(node, Topic::Rows, question, ANSWER_TIMEOUT).await?;
        let Reply::Feed { copy, waiting_rows } = codec::decode(&reply)? else {
            return Err(unexpected());
        };
        self.waiting_rows.store(waiting_rows, Ordering::Relaxed);
        Ok(copy)
    }

    async fn write(&self, copy: FeedCopy, span: FeedSpan) -> Result<(), Error> {
        let (store, id, news) = (self.store.clone(), self.group.id(), Arc::clone(&self.news));
        Ok(self.group.blocking(move || copy.write(&store, id, span, &news)).await??)
    }
}
