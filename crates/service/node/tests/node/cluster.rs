//! A cluster of three nodes in this process, for promises that hold on every node.

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_api::ErrorCode;
use acquaint_api::cluster::AdmitBody;
use acquaint_config::Config;
use acquaint_error::Error;
use acquaint_node::{AdmittedNode, Node, NodeId, UnjoinedNode};
use acquaint_testing::free_address;
use tempfile::TempDir;

use super::support::config;

/// The longest time for a change of the cluster.
const PATIENCE: Duration = Duration::from_secs(60);
const PAUSE: Duration = Duration::from_millis(20);

/// Three nodes that vote in every group.
pub(super) struct Cluster {
    pub(super) nodes: Vec<Arc<Node>>,
    configs: Vec<Config>,
    _directories: Vec<TempDir>,
}

impl Cluster {
    pub(super) async fn start(anchors_groups: u16) -> Self {
        Self::start_configured(anchors_groups, |_| ()).await
    }

    /// The same, with changes of the configuration of each node.
    pub(super) async fn start_configured(
        anchors_groups: u16,
        mut configure: impl FnMut(&mut Config),
    ) -> Self {
        let directories: Vec<TempDir> = (0..3).map(|_| tempfile::tempdir().unwrap()).collect();
        let config_of = |directory: &TempDir| {
            let mut config = member_config(directory.path(), anchors_groups);
            configure(&mut config);
            config
        };
        let configs: Vec<Config> = directories.iter().map(config_of).collect();
        UnjoinedNode::open(&configs[0]).unwrap().unwrap().init().unwrap();
        let mut nodes = vec![Node::open(configs[0].clone()).await.unwrap()];
        for config in &configs[1..] {
            let next = join(&nodes[0], config.clone()).await;
            nodes.push(next);
        }
        Self { nodes, configs, _directories: directories }
    }

    /// Starts a node again with a changed configuration.
    pub(super) async fn restart_configured(
        &mut self,
        index: usize,
        edit: impl FnOnce(&mut Config),
    ) {
        stop(self.nodes.remove(index)).await;
        let config = &mut self.configs[index];
        edit(config);
        let node = Node::open(config.clone()).await.unwrap();
        until_ready(&node).await;
        self.nodes.insert(index, node);
    }

    pub(super) async fn shutdown(self) {
        for node in &self.nodes {
            node.shutdown().await;
        }
    }
}

/// Stops a node, and waits until it has released its data directory.
pub(super) async fn stop(node: Arc<Node>) {
    node.shutdown().await;
    let begun = Instant::now();
    let local = Arc::clone(&node.local);
    drop(node);
    while Arc::strong_count(&local) > 1 {
        assert!(begun.elapsed() < PATIENCE, "the node is still in use");
        tokio::time::sleep(PAUSE).await;
    }
}

/// The configuration of a node in a cluster, with an address of its own.
pub(super) fn member_config(directory: &Path, anchors_groups: u16) -> Config {
    let address = free_address().to_string();
    let mut config = config(directory, anchors_groups);
    config.cluster.http_address = format!("http://{address}");
    config.cluster.peer_address.clone_from(&address);
    config.cluster.peer_listen = address;
    config
}

/// Makes a new node a voter of every group.
pub(super) async fn join(member: &Node, config: Config) -> Arc<Node> {
    let admission = member.admit_node(addresses(&config)).await.unwrap();
    let admitted = AdmittedNode::claim(&config, &admission).await.unwrap();
    UnjoinedNode::open(&config).unwrap().unwrap().join(admitted).unwrap();
    let node = Node::open(config).await.unwrap();
    let id = NodeId(admission.node);
    until_done(async || member.add_learner(id).await).await;
    until_done(async || member.promote_node(id).await).await;
    until_ready(&node).await;
    node
}

async fn until_ready(node: &Node) {
    let begun = Instant::now();
    while !node.is_ready() {
        assert!(begun.elapsed() < PATIENCE, "node {} is not ready", node.local.id());
        tokio::time::sleep(PAUSE).await;
    }
}

pub(super) fn addresses(config: &Config) -> AdmitBody {
    AdmitBody {
        peer_address: config.cluster.peer_address.clone(),
        http_address: config.cluster.http_address.clone(),
    }
}

/// Repeats a change of the cluster until its state allows it.
pub(super) async fn until_done(mut change: impl AsyncFnMut() -> Result<(), Error>) {
    let begun = Instant::now();
    loop {
        match change().await {
            Ok(()) => return,
            Err(error) => {
                let code = error.code();
                let is_early = matches!(code, ErrorCode::ClusterConflict | ErrorCode::Unavailable);
                assert!(is_early && begun.elapsed() < PATIENCE, "{error}");
                tokio::time::sleep(PAUSE).await;
            }
        }
    }
}
