//! The layout as the groups of a node see it, and the services that a node offers to the others.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_storage::GroupId;
use acquaint_storage::row::LayoutRow;
use acquaint_transport::NodeId;
use bytes::Bytes;
use futures::future::BoxFuture;
use parking_lot::{Mutex, RwLock};
use serde::{Deserialize, Serialize};

/// A layout with the nodes of its cluster. An outdated one delays moves, and loses nothing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Goal {
    /// The layout.
    pub layout: LayoutRow,
    /// The peer address of each node.
    pub nodes: BTreeMap<NodeId, String>,
}

/// The subject of a question to another node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Topic {
    /// Only the applied index. It needs no service.
    Index,
    /// Rows, feeds and outboxes.
    Rows,
    /// Log entries, for the backup.
    Log,
    /// The wall clock of the node.
    Clock,
    /// Whether the disk of the node has room for writes.
    Disk,
}

/// A part of a node that answers questions of other nodes about its replicas.
pub trait Service: Send + Sync + 'static {
    /// The answer, or the reason why this node has none.
    fn answer(
        self: Arc<Self>,
        from: NodeId,
        group: GroupId,
        question: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, String>>;
}

/// The state that all groups of a node share.
#[derive(Default)]
pub(crate) struct Placement {
    pub(crate) goal: RwLock<Option<Arc<Goal>>>,
    pub(crate) services: RwLock<BTreeMap<Topic, Arc<dyn Service>>>,
    /// The group that is moving to this node.
    arriving: Mutex<Option<GroupId>>,
}

impl Placement {
    /// Whether a group may move to this node now. The others then wait.
    pub(crate) fn take_turn(&self, group: GroupId) -> bool {
        *self.arriving.lock().get_or_insert(group) == group
    }

    pub(crate) fn end_turn(&self, group: GroupId) {
        self.arriving.lock().take_if(|arriving| *arriving == group);
    }
}
