//! The answers of nodes, as the nodes gave them. A client may never have received them.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_consensus::{At, NodeId};
use acquaint_history::NumberSet;
use acquaint_storage::GroupId;
use parking_lot::Mutex;

use super::records::BoardKey;

/// The answers of all nodes. Clones share their state.
#[derive(Clone, Default)]
pub(crate) struct Answers {
    inner: Arc<Mutex<Inner>>,
}

#[derive(Default)]
struct Inner {
    /// Messages that a node answered when its lookups showed them.
    shown: BTreeMap<(NodeId, BoardKey), NumberSet>,
    /// Messages that any node answered, with any condition.
    all: BTreeMap<BoardKey, NumberSet>,
    facts: BTreeMap<NodeId, NumberSet>,
    next_fact: u32,
    /// The highest index of each board that a read on a node has shown.
    indexes: BTreeMap<(NodeId, GroupId), u64>,
}

impl Answers {
    /// Notes that a node answers a message. `is_shown` means that its lookups include it now.
    pub(super) fn answer(&self, node: NodeId, key: BoardKey, message: u32, is_shown: bool) {
        let mut inner = self.inner.lock();
        inner.all.entry(key).or_default().insert(message);
        if is_shown {
            inner.shown.entry((node, key)).or_default().insert(message);
        }
    }

    /// The answered messages of a key: those that this node must show, and all.
    pub(super) fn messages(&self, node: NodeId, key: BoardKey) -> (NumberSet, NumberSet) {
        let inner = self.inner.lock();
        let shown = inner.shown.get(&(node, key)).cloned();
        (shown.unwrap_or_default(), inner.all.get(&key).cloned().unwrap_or_default())
    }

    /// Notes that a node answers a read from the state at an index.
    pub(super) fn answer_read(&self, node: NodeId, at: At) {
        let index = at.index.max(self.index(node, at.group));
        self.inner.lock().indexes.insert((node, at.group), index);
    }

    /// The highest index of a board that a node has shown.
    pub(super) fn index(&self, node: NodeId, board: GroupId) -> u64 {
        self.inner.lock().indexes.get(&(node, board)).copied().unwrap_or(0)
    }

    /// Notes that a node answers a fact.
    pub(super) fn answer_fact(&self, node: NodeId, fact: u32) {
        self.inner.lock().facts.entry(node).or_default().insert(fact);
    }

    /// The facts that a node has answered.
    pub(super) fn facts(&self, node: NodeId) -> NumberSet {
        self.inner.lock().facts.get(&node).cloned().unwrap_or_default()
    }

    /// The number of a new fact.
    pub(super) fn next_fact(&self) -> u32 {
        let mut inner = self.inner.lock();
        inner.next_fact += 1;
        inner.next_fact
    }
}
