//! An in-process transport, and clusters that use it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use acquaint_consensus::{Consensus, TokioRuntime};
use acquaint_storage::Store;
use acquaint_transport::{CallError, Handler, Lane, NodeId, Transport};
use bytes::Bytes;
use futures::future::BoxFuture;
use tempfile::TempDir;

use crate::ledger::{AfterLog, open, options};

pub(crate) const RECEIVER_LOG_BYTES_MAX: u64 = 1 << 20;

/// The handlers of the nodes, and the nodes that are cut off.
#[derive(Default)]
struct Plugs {
    handlers: BTreeMap<NodeId, Arc<dyn Handler>>,
    unplugged: BTreeSet<NodeId>,
    /// The nodes that answer requests, and whose own are lost.
    muted: BTreeSet<NodeId>,
    /// The pairs of nodes between which the requests of the first are lost without an error.
    cuts: BTreeSet<(NodeId, NodeId)>,
    /// The nodes that refuse probes, like one that starts, with the number of probes.
    refusing: BTreeMap<NodeId, u64>,
    /// The nodes that confirm entries a second late.
    slow: BTreeSet<NodeId>,
}

/// The network of a cluster.
#[derive(Clone, Default)]
pub(crate) struct Wires {
    plugs: Arc<Mutex<Plugs>>,
}

/// The transport of one node.
struct Plug {
    wires: Wires,
    node: NodeId,
}

impl Wires {
    pub(crate) fn unplug(&self, node: NodeId) {
        self.plugs.lock().unwrap().unplugged.insert(node);
    }

    pub(crate) fn mute(&self, node: NodeId) {
        self.plugs.lock().unwrap().muted.insert(node);
    }

    pub(crate) fn set_cuts(&self, cuts: &[(NodeId, NodeId)]) {
        self.plugs.lock().unwrap().cuts = cuts.iter().copied().collect();
    }

    /// Lets a node refuse probes from now on, and returns how many it has refused.
    pub(crate) fn refuse_probes(&self, node: NodeId) -> u64 {
        *self.plugs.lock().unwrap().refusing.entry(node).or_default()
    }

    pub(crate) fn slow_down(&self, node: NodeId) {
        self.plugs.lock().unwrap().slow.insert(node);
    }

    pub(crate) fn plug_in(&self, node: NodeId) {
        self.plugs.lock().unwrap().unplugged.remove(&node);
    }

    /// Sends a request in the name of any node.
    pub(crate) async fn send(&self, from: NodeId, to: NodeId, request: Bytes) -> Bytes {
        let handler = self.handler(from, to).unwrap();
        handler.handle(from, Lane::Forward, request).await
    }

    fn handler(&self, from: NodeId, to: NodeId) -> Option<Arc<dyn Handler>> {
        let plugs = self.plugs.lock().unwrap();
        let cut = plugs.unplugged.contains(&from) || plugs.unplugged.contains(&to);
        plugs.handlers.get(&to).filter(|_| !cut && !plugs.muted.contains(&from)).cloned()
    }
}

impl Transport for Plug {
    fn serve(&self, handler: Arc<dyn Handler>) {
        let mut plugs = self.wires.plugs.lock().unwrap();
        plugs.handlers.insert(self.node, handler);
    }

    fn call(
        &self,
        to: NodeId,
        lane: Lane,
        mut request: Bytes,
        within: Duration,
    ) -> BoxFuture<'static, Result<Bytes, CallError>> {
        let from = self.node;
        if self.wires.plugs.lock().unwrap().cuts.contains(&(from, to)) {
            return Box::pin(async move {
                tokio::time::sleep(within).await;
                Err(CallError::TimedOut { to, after: within })
            });
        }
        let Some(handler) = self.wires.handler(from, to) else {
            let reason = "unplugged".to_string();
            return Box::pin(async move { Err(CallError::Unreachable { to, reason }) });
        };
        let wires = self.wires.clone();
        // A probe is only a header and the number of its variant.
        if let [version, packing, _] = request[..]
            && let Some(refused) = wires.plugs.lock().unwrap().refusing.get_mut(&to)
        {
            *refused += 1;
            request = vec![version, packing, 200].into();
        }
        let answer = handler.handle(from, lane, request);
        Box::pin(async move {
            let timed_out = CallError::TimedOut { to, after: within };
            let answer = tokio::time::timeout(within, answer).await;
            let answer = answer.map_err(|_| timed_out.clone())?;
            if lane == Lane::Log && wires.plugs.lock().unwrap().slow.contains(&to) {
                tokio::time::sleep(Duration::from_secs(1)).await;
            }
            wires.handler(from, to).ok_or(timed_out)?;
            Ok(answer)
        })
    }
}

/// A cluster with its nodes, stores and network.
pub(crate) struct Cluster {
    pub(crate) wires: Wires,
    pub(crate) nodes: BTreeMap<NodeId, Consensus<TokioRuntime>>,
    pub(crate) stores: BTreeMap<NodeId, Store>,
    directories: BTreeMap<NodeId, TempDir>,
    groups: u16,
}

impl Cluster {
    /// Forms a cluster with these nodes as voters, and waits until all of them follow the leader of
    /// each group. A node that starts late holds an election of its own, which can depose the first
    /// leader.
    pub(crate) async fn form(members: &[NodeId], groups: u16) -> Self {
        let mut cluster = Cluster {
            wires: Wires::default(),
            nodes: BTreeMap::new(),
            stores: BTreeMap::new(),
            directories: BTreeMap::new(),
            groups,
        };
        for &node in members {
            cluster.start(node, Some(members)).await;
        }
        for k in 0..groups {
            let is_followed = |node: &&NodeId| {
                let group = cluster.group(**node, k);
                let followers = group.status().followers;
                let matched = followers.iter().filter(|follower| follower.matched.is_some());
                group.is_leader() && matched.count() == members.len() - 1
            };
            eventually("all nodes follow one leader", || members.iter().find(is_followed)).await;
        }
        cluster
    }

    /// Starts a node on its previous store, or on an empty one.
    pub(crate) async fn start(&mut self, node: NodeId, form: Option<&[NodeId]>) {
        let new = || tempfile::tempdir().unwrap();
        let directory = self.directories.entry(node).or_insert_with(new);
        let store = open(directory.path());
        let mut options = options(&store, self.groups);
        for (_, machine) in &mut options.groups {
            *machine = Arc::new(AfterLog::new(store.clone()));
        }
        options.node_id = node;
        options.transport = Arc::new(Plug { wires: self.wires.clone(), node });
        options.form = form.map(|members| {
            let address = |node: &NodeId| (*node, format!("node-{node}"));
            members.iter().map(address).collect()
        });
        options.heartbeat_interval = Duration::from_millis(100);
        options.election_timeout_min = Duration::from_millis(1_000);
        options.election_timeout_max = Duration::from_millis(2_000);
        options.log_keep_entries = 10;
        options.receiver_log_bytes_max = RECEIVER_LOG_BYTES_MAX;
        let consensus = Consensus::start(options).await.unwrap();
        self.nodes.insert(node, consensus);
        self.stores.insert(node, store);
    }

    /// Stops a node and keeps its store.
    pub(crate) async fn stop(&mut self, node: NodeId) {
        let consensus = self.nodes.remove(&node).unwrap();
        self.stores.remove(&node);
        consensus.shutdown().await;
    }

    /// Stops a node, copies its directory, and starts it again.
    pub(crate) async fn back_up(&mut self, node: NodeId) -> TempDir {
        self.stop(node).await;
        let (from, to) = (self.directories[&node].path().join("."), tempfile::tempdir().unwrap());
        let copied = std::process::Command::new("cp").arg("-R").arg(from).arg(to.path()).status();
        assert!(copied.unwrap().success());
        self.start(node, None).await;
        to
    }

    /// Starts a stopped node on another directory.
    pub(crate) async fn restore(&mut self, node: NodeId, backup: TempDir) {
        self.directories.insert(node, backup);
        self.start(node, None).await;
    }

    /// Forms a cluster of three nodes with one group. The first of the returned ids leads it.
    pub(crate) async fn of_three() -> (Self, [NodeId; 3]) {
        let mut nodes = [1, 2, 3].map(NodeId);
        let cluster = Self::form(&nodes, 1).await;
        let leader = cluster.leader(nodes[0], 0).await;
        nodes.sort_by_key(|node| *node != leader);
        (cluster, nodes)
    }

    pub(crate) fn group(&self, node: NodeId, k: u16) -> acquaint_consensus::Group<TokioRuntime> {
        self.nodes[&node].group(crate::ledger::group(k)).unwrap().clone()
    }

    /// Waits until a node knows the leader of a group.
    pub(crate) async fn leader(&self, asked: NodeId, k: u16) -> NodeId {
        let group = self.group(asked, k);
        eventually("somebody leads", || {
            group.leader().filter(|leader| self.nodes.contains_key(leader))
        })
        .await
    }
}

/// Waits until `found` returns a value.
pub(crate) async fn eventually<T>(what: &str, found: impl Fn() -> Option<T>) -> T {
    for _ in 0..2_000 {
        if let Some(found) = found() {
            return found;
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    panic!("waited in vain: {what}");
}
