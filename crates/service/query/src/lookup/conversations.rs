//! The customers who are looked up between their messages, so that a worker can refresh their
//! cached responses before the next lookup.
//!
//! ```text
//! a lookup finds a stale response ─► watch: anchors ─► the lookup
//! a message for a watched anchor  ─► queue ─► worker ─► the same lookup ─► cache of responses
//! ```
//!
//! - Everything here is a hint. The footprint of a response alone decides whether it is used, so a
//!   lost or late refresh only leaves the work to the lookup.
//! - An anchor belongs to one conversation: that of the last lookup with a stale response.
//! - Each node has its own, and sees the messages of all nodes when it applies them.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use acquaint_access::Disclosure;
use acquaint_api::ProfileKey;
use acquaint_profile::{IdentifierId, WorkspaceId};
use acquaint_replica::OnSettled;
use parking_lot::Mutex;
use quick_cache::sync::Cache;
use tokio::sync::Notify;

use crate::options::LookupOptions;

/// The watched anchors of a node. Those without messages are forgotten first.
const ANCHORS_MAX: usize = 32_768;
/// The watched anchors of one customer. A customer with more is not watched.
const CUSTOMER_ANCHORS_MAX: usize = 64;
/// The conversations that wait for a refresh. Further changes are left to their lookups.
const DUE_MAX: usize = 1_024;

/// A lookup that is likely to be repeated after the next message.
pub struct Conversation {
    pub(crate) workspace: WorkspaceId,
    pub(crate) disclosure: Disclosure,
    pub(crate) key: ProfileKey,
    pub(crate) options: LookupOptions,
    /// Whether it is in the queue. The lock of the queue orders all uses.
    is_due: AtomicBool,
    has_ended: AtomicBool,
}

impl Conversation {
    /// The conversation of a lookup.
    pub fn new(
        workspace: WorkspaceId,
        disclosure: Disclosure,
        key: ProfileKey,
        options: LookupOptions,
    ) -> Self {
        Self { workspace, disclosure, key, options, is_due: false.into(), has_ended: false.into() }
    }

    /// Ends the refreshes. The next lookup with a stale response begins a new conversation.
    pub fn end(&self) {
        self.has_ended.store(true, Ordering::Relaxed);
    }

    /// Whether the response is no longer refreshed.
    pub fn has_ended(&self) -> bool {
        self.has_ended.load(Ordering::Relaxed)
    }
}

/// The conversations of a node.
pub struct Conversations {
    by_anchor: Cache<(WorkspaceId, IdentifierId), Arc<Conversation>>,
    due: Mutex<VecDeque<Arc<Conversation>>>,
    arrived: Notify,
}

impl Conversations {
    /// The conversations that a machine with this listener reports to.
    pub fn listening(on_settled: &OnSettled) -> Arc<Self> {
        let conversations = Arc::new(Self::new());
        let own = Arc::clone(&conversations);
        on_settled
            .get_or_init(|| Box::new(move |workspace, anchor| own.changed(workspace, anchor)));
        conversations
    }

    pub(crate) fn new() -> Self {
        Self { by_anchor: Cache::new(ANCHORS_MAX), due: Mutex::default(), arrived: Notify::new() }
    }

    /// Queues a conversation after each message for one of these anchors.
    pub fn watch(
        &self,
        conversation: Conversation,
        anchors: impl ExactSizeIterator<Item = IdentifierId>,
    ) {
        if anchors.len() > CUSTOMER_ANCHORS_MAX {
            return;
        }
        let conversation = Arc::new(conversation);
        for anchor in anchors {
            self.by_anchor.insert((conversation.workspace, anchor), Arc::clone(&conversation));
        }
    }

    /// Queues the conversation of an anchor, if it has one. Call it when the message is readable.
    pub fn changed(&self, workspace: WorkspaceId, anchor: IdentifierId) {
        let key = (workspace, anchor);
        let Some(conversation) = self.by_anchor.get(&key) else {
            return;
        };
        if conversation.has_ended() {
            // A lookup may just have begun a new one.
            self.by_anchor.remove_if(&key, |watched| watched.has_ended());
            return;
        }
        let mut due = self.due.lock();
        if due.len() < DUE_MAX && !conversation.is_due.swap(true, Ordering::Relaxed) {
            due.push_back(conversation);
            drop(due);
            self.arrived.notify_one();
        }
    }

    /// Takes the first conversation from the queue. A later message queues it again.
    pub fn next_due(&self) -> Option<Arc<Conversation>> {
        self.due.lock().pop_front().inspect(|next| next.is_due.store(false, Ordering::Relaxed))
    }

    /// Waits until the queue may have a conversation.
    pub async fn wait(&self) {
        self.arrived.notified().await;
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::iter::from_fn;
    use std::ops::Range;

    use super::*;

    const WORKSPACE: WorkspaceId = WorkspaceId(1);

    fn anchor(number: usize) -> IdentifierId {
        IdentifierId((number as u128).to_be_bytes())
    }

    fn watch(conversations: &Conversations, anchors: Range<usize>) {
        let key = format!("user_id:u-{}", anchors.start).parse().unwrap();
        let conversation =
            Conversation::new(WORKSPACE, Disclosure::everything(), key, LookupOptions::default());
        conversations.watch(conversation, anchors.map(anchor));
    }

    fn due_after(conversations: &Conversations, anchors: Range<usize>) -> Vec<String> {
        anchors.for_each(|number| conversations.changed(WORKSPACE, anchor(number)));
        from_fn(|| conversations.next_due()).map(|due| due.key.to_string()).collect()
    }

    #[test]
    fn the_messages_of_a_customer_queue_one_refresh() {
        let conversations = Conversations::new();
        watch(&conversations, 0..3);
        watch(&conversations, 3..5);
        assert_eq!(due_after(&conversations, 0..9), ["user_id:u-0", "user_id:u-3"]);
        assert_eq!(due_after(&conversations, 4..5), ["user_id:u-3"]);
        conversations.changed(WorkspaceId(2), anchor(0));
        assert!(conversations.next_due().is_none());
    }

    #[test]
    fn an_ended_conversation_is_forgotten_until_the_next_one() {
        let conversations = Conversations::new();
        watch(&conversations, 0..2);
        conversations.changed(WORKSPACE, anchor(0));
        conversations.next_due().unwrap().end();
        assert!(due_after(&conversations, 0..2).is_empty());
        assert!(conversations.by_anchor.is_empty());
        watch(&conversations, 0..2);
        assert_eq!(due_after(&conversations, 0..2).len(), 1);
    }

    #[test]
    fn customers_anchors_and_the_queue_are_bounded() {
        let conversations = Conversations::new();
        watch(&conversations, 0..CUSTOMER_ANCHORS_MAX + 1);
        assert!(conversations.by_anchor.is_empty());

        (0..DUE_MAX + 1).for_each(|number| watch(&conversations, number..number + 1));
        assert_eq!(due_after(&conversations, 0..DUE_MAX + 1).len(), DUE_MAX);
        assert_eq!(due_after(&conversations, DUE_MAX..DUE_MAX + 1).len(), 1, "it had no room");

        (0..2 * ANCHORS_MAX).for_each(|number| watch(&conversations, number..number + 1));
        assert!(conversations.by_anchor.len() <= ANCHORS_MAX);
    }
}
