//! A cluster over TCP: it forms, continues without a node, takes it back, and adds a new one by a
//! snapshot.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_consensus::{Change, Consensus, Error, Group, TokioRuntime};
use acquaint_storage::Store;
use acquaint_transport::{ClusterId, Lane, NodeId, TcpOptions, TcpTransport};
use bytes::Bytes;
use tempfile::TempDir;

use crate::ledger::{entries, group, open, options};
use crate::wires::eventually;

const GROUPS: u16 = 3;
const DOUBTFUL_MAX: u64 = 5;
const MINUTE: Duration = Duration::from_secs(60);

struct Node {
    consensus: Consensus<TokioRuntime>,
    transport: Arc<TcpTransport>,
    store: Store,
}

/// Nodes with fixed addresses and stores.
#[derive(Default)]
struct Cluster {
    nodes: BTreeMap<NodeId, Node>,
    addresses: BTreeMap<NodeId, SocketAddr>,
    directories: BTreeMap<NodeId, TempDir>,
    /// The commands of each group that were in flight when its leader changed. They may be applied.
    doubtful: [u64; GROUPS as usize],
}

impl Cluster {
    /// Starts to listen, on the previous address of the node if it has one.
    async fn listen(&mut self, id: NodeId) -> Arc<TcpTransport> {
        let any_port = SocketAddr::from(([127, 0, 0, 1], 0));
        let listen = *self.addresses.get(&id).unwrap_or(&any_port);
        let options = TcpOptions::new(listen, ClusterId([0xc1; 16]), id);
        let transport = TcpTransport::bind(options).await.unwrap();
        self.addresses.insert(id, transport.local_addr());
        transport
    }

    /// Starts a node, and gives every node the addresses of all others.
    async fn start(&mut self, id: NodeId, transport: Arc<TcpTransport>, form: Option<&[NodeId]>) {
        let new = || tempfile::tempdir().unwrap();
        let directory = self.directories.entry(id).or_insert_with(new);
        let store = open(directory.path());
        let mut options = options(&store, GROUPS);
        options.node_id = id;
        options.transport = transport.clone();
        options.form = form.map(|members| {
            let address = |id: &NodeId| (*id, self.addresses[id].to_string());
            members.iter().map(address).collect()
        });
        options.log_keep_entries = 10;
        let consensus = Consensus::start(options).await.unwrap();
        let node = Node { consensus, transport, store };
        self.nodes.insert(id, node);
        for node in self.nodes.values() {
            let addresses = self.addresses.iter();
            let book = addresses.map(|(id, address)| (*id, address.to_string()));
            node.transport.set_peers(book.collect());
        }
    }

    async fn stop(&mut self, id: NodeId) {
        let node = self.nodes.remove(&id).unwrap();
        node.consensus.shutdown().await;
        node.transport.shutdown().await;
    }

    fn group(&self, id: NodeId, k: u16) -> Group<TokioRuntime> {
        self.nodes[&id].consensus.group(group(k)).unwrap().clone()
    }

    /// Makes a learner a voter as soon as it has caught up.
    async fn promote(&self, node: NodeId, k: u16) {
        let promote = Change::Promote { nodes: BTreeSet::from([node]) };
        let began = Instant::now();
        while let Err(error) = self.group(NodeId(3), k).change(promote.clone()).await {
            assert!(matches!(error, Error::Rejected { .. }), "{error}");
            assert!(began.elapsed() < MINUTE, "{error}");
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    /// Proposes on every node to every group.
    async fn propose_everywhere(&mut self) {
        for id in Vec::from_iter(self.nodes.keys().copied()) {
            for k in 0..GROUPS {
                self.propose(id, k).await;
            }
        }
    }

    /// Proposes until a command is acknowledged. A stop or a busy machine can change the leader.
    async fn propose(&mut self, id: NodeId, k: u16) {
        while let Err(error) = self.group(id, k).propose(Bytes::from_static(b"command")).await {
            assert!(matches!(error, Error::LeaderLost { .. }), "{error}");
            let doubtful = &mut self.doubtful[usize::from(k)];
            *doubtful += 1;
            assert!(*doubtful <= DOUBTFUL_MAX, "{error}");
        }
    }

    /// Waits until every replica has applied `count` acknowledged commands and all are equal.
    async fn until_equal(&self, count: u64) {
        let equal = || {
            let of = |node: &Node, k| entries(&node.store, group(k));
            let all = |k| {
                let mut states = self.nodes.values().map(|node| of(node, k));
                let first = states.next().unwrap();
                let possible = count..=count + self.doubtful[usize::from(k)];
                possible.contains(&first.count) && states.all(|state| state == first)
            };
            (0..GROUPS).all(all).then_some(())
        };
        eventually("the ledgers are equal", equal).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_lives_over_tcp() {
    let mut cluster = Cluster::default();
    let members = [1, 2, 3].map(NodeId);
    let mut listening = Vec::new();
    for id in members {
        listening.push((id, cluster.listen(id).await));
    }
    for (id, transport) in listening {
        cluster.start(id, transport, Some(&members)).await;
    }
    for _ in 0..10 {
        cluster.propose_everywhere().await;
    }
    cluster.until_equal(30).await;

    cluster.stop(NodeId(2)).await;
    for _ in 0..10 {
        cluster.propose_everywhere().await;
    }
    cluster.until_equal(50).await;
    let transport = cluster.listen(NodeId(2)).await;
    cluster.start(NodeId(2), transport, None).await;
    cluster.group(NodeId(2), 0).recovered(MINUTE).await.unwrap();
    cluster.until_equal(50).await;

    for k in 0..GROUPS {
        for id in members {
            cluster.group(id, k).purge().await.unwrap();
        }
    }
    let transport = cluster.listen(NodeId(4)).await;
    let address = transport.local_addr().to_string();
    cluster.start(NodeId(4), transport, None).await;
    for k in 0..GROUPS {
        let address = address.clone();
        let learner = Change::AddLearner { node: NodeId(4), address };
        cluster.group(NodeId(1), k).change(learner).await.unwrap();
        cluster.promote(NodeId(4), k).await;
    }
    cluster.propose_everywhere().await;
    cluster.until_equal(54).await;
    let counters = cluster.nodes[&NodeId(4)].consensus.counters();
    assert_eq!(counters.snapshots_installed.get(), u64::from(GROUPS));
    for node in cluster.nodes.values() {
        assert_eq!(node.transport.callers_refused(), 0);
        assert!(node.transport.stats(Lane::Control).frames_sent() > 0);
    }
    for id in [1, 2, 3, 4].map(NodeId) {
        cluster.stop(id).await;
    }
}
