//! Finds out which other nodes have room on their disks.
//!
//! A node with a low disk is not ready while another one takes writes. If all disks are low, it
//! stays ready, because a load balancer would otherwise end the reads and the erasures too.

use std::future;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_consensus::{NodeId, Service, Topic};
use acquaint_error::Error;
use acquaint_replica::{Progress, Worker};
use acquaint_storage::{GroupId, Store};
use bytes::Bytes;
use futures::future::{BoxFuture, join_all};

use crate::Node;

/// The pause between two rounds, and the longest wait for an answer.
const INTERVAL: Duration = Duration::from_secs(1);
/// The answer of a node whose disk is low. That of any other is empty.
const LOW: &[u8] = b"low";

fn is_low(store: &Store) -> bool {
    store.disk_space().is_ok_and(|space| !space.is_enough())
}

struct DiskService(Weak<Node>);

impl Service for DiskService {
    fn answer(
        self: Arc<Self>,
        _: NodeId,
        _: GroupId,
        _: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, String>> {
        let answer = match self.0.upgrade() {
            Some(node) if is_low(node.local.store()) => Ok(Bytes::from_static(LOW)),
            Some(node) if node.is_ready() => Ok(Bytes::new()),
            _ => Err("it is not running".to_owned()),
        };
        Box::pin(future::ready(answer))
    }
}

impl Node {
    /// The other nodes that answer, each with whether its disk is low.
    pub(crate) async fn disks_of_peers(&self) -> Result<Vec<(NodeId, bool)>, Error> {
        let registry = self.local.group(GroupId::Registry)?;
        let links = self.local.replica().consensus().connectivity();
        let peers = links
            .answers
            .into_iter()
            .filter(|(node, answers)| *answers && *node != self.local.id());
        let asked = peers.map(|(node, _)| async move {
            let answer = registry.ask_node(node, Topic::Disk, Bytes::new(), INTERVAL).await.ok()?;
            Some((node, answer == LOW))
        });
        Ok(join_all(asked).await.into_iter().flatten().collect())
    }
}

/// The worker that asks the other nodes, as long as the disk of its own is low.
pub(crate) struct DiskWatcher(Weak<Node>);

impl DiskWatcher {
    /// Creates the worker, and answers the other nodes from now on.
    pub(crate) fn new(node: &Arc<Node>) -> Self {
        let service = Arc::new(DiskService(Arc::downgrade(node)));
        node.local.replica().consensus().serve(Topic::Disk, service);
        Self(Arc::downgrade(node))
    }
}

impl Worker for DiskWatcher {
    fn name(&self) -> String {
        "disk-watcher".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(node) = self.0.upgrade() else {
            return Ok(Progress::Finished);
        };
        if is_low(node.local.store()) {
            let has_room = node.disks_of_peers().await?.iter().any(|(_, is_low)| !is_low);
            node.peer_has_room.store(has_room, Ordering::Relaxed);
        }
        Ok(Progress::Idle)
    }

    async fn wait(&mut self) {
        tokio::time::sleep(INTERVAL).await;
    }
}
