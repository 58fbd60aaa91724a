//! Refreshes the cached responses of customers in a conversation: see [`super::conversations`].

use std::sync::{Arc, Weak};

use acquaint_replica::{Error, Progress, Worker};

use crate::Query;
use crate::lookup::conversations::Conversations;

/// The worker that repeats lookups after a message. Each node has one.
pub struct AnswerRefresher {
    query: Weak<Query>,
    conversations: Arc<Conversations>,
}

impl AnswerRefresher {
    /// Creates the worker.
    pub fn new(query: &Arc<Query>) -> Self {
        let conversations = Arc::clone(&query.conversations);
        Self { query: Arc::downgrade(query), conversations }
    }
}

impl Worker for AnswerRefresher {
    fn name(&self) -> String {
        "answer-refresher".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(conversation) = self.conversations.next_due() else {
            return Ok(Progress::Idle);
        };
        match self.query.upgrade() {
            Some(query) => query.refresh_answer(&conversation)?,
            None => return Ok(Progress::Finished),
        }
        // The groups share these threads, and go first.
        tokio::task::yield_now().await;
        Ok(Progress::More)
    }

    async fn wait(&mut self) {
        self.conversations.wait().await;
    }
}
