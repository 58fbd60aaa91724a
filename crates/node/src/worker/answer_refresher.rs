//! Refreshes the cached responses of customers in a conversation: see [`crate::conversations`].

use std::sync::{Arc, Weak};

use super::{Progress, Worker};
use crate::conversations::Conversations;
use crate::{Error, Node};

/// The worker that repeats lookups after a message. Each node has one.
pub(crate) struct AnswerRefresher {
    node: Weak<Node>,
    conversations: Arc<Conversations>,
}

impl AnswerRefresher {
    pub(crate) fn new(node: &Arc<Node>) -> Self {
        let conversations = Arc::clone(&node.replica().conversations);
        Self { node: Arc::downgrade(node), conversations }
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
        match self.node.upgrade() {
            Some(node) => node.refresh_answer(&conversation)?,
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
