//! Nodes and clusters for benchmarks.

use std::time::{Duration, Instant};

use acquaint_api::cluster::ClusterBody;
use acquaint_testing::{Host, Server, ServerOptions, form_cluster, run_command};

/// The number of anchors groups, as in `config/cluster`.
pub(crate) const ANCHORS_GROUPS: u16 = 4;
/// The number of all groups.
pub(crate) const GROUPS: u16 = ANCHORS_GROUPS + 2;
/// The size of the block cache of each node.
pub(crate) const CACHE_BYTES: u64 = 128 << 20;
const SETTLED_WITHIN: Duration = Duration::from_secs(60);

/// The options of a node with a block cache of this size.
pub(crate) fn options(cache_bytes: u64) -> ServerOptions {
    ServerOptions { anchors_groups: ANCHORS_GROUPS, cache_bytes, ..ServerOptions::default() }
}

/// The options of a node in a cluster.
pub(crate) fn usual() -> ServerOptions {
    options(CACHE_BYTES)
}

/// A single running node.
pub(crate) async fn alone() -> Server {
    Server::start(&usual()).await
}

/// A node with an empty disk, not started yet.
pub(crate) fn another() -> Server {
    Server::prepare_at(Host::loopback_with_peers(), &usual())
}

/// A cluster of three nodes, each of which leads its share of the groups.
pub(crate) async fn three() -> [Server; 3] {
    three_with(|_| {}).await
}

/// The same, with a call of `adjust` before the start of each node.
pub(crate) async fn three_with(adjust: impl Fn(&mut Server)) -> [Server; 3] {
    let [mut first, mut second, mut third] = [another(), another(), another()];
    for server in [&mut first, &mut second, &mut third] {
        adjust(server);
    }
    let formed = form_cluster(&mut [&mut first, &mut second, &mut third]).await;
    formed.unwrap_or_else(|reason| panic!("no cluster could be formed: {reason}"));
    settled(&first).await;
    [first, second, third]
}

/// The HTTP addresses.
pub(crate) fn urls(servers: &[Server]) -> Vec<String> {
    servers.iter().map(|server| server.url("")).collect()
}

/// Runs a command of the command line, which must succeed.
pub(crate) fn said(server: &Server, arguments: &[&str]) {
    if let Err(reason) = run_command(server, arguments) {
        panic!("{reason}");
    }
}

/// The status of the cluster, according to a node.
pub(crate) async fn cluster(server: &Server) -> ClusterBody {
    let (status, body) = server.get("/v1/cluster").await;
    assert_eq!(status, 200, "{body}");
    serde_json::from_value(body).expect("the cluster in the form that clients read")
}

/// The id of a node.
pub(crate) async fn number(server: &Server) -> u64 {
    let number = cluster(server).await.node;
    number.expect("a node of a cluster has a number")
}

/// Waits until all nodes have caught up, every group has a leader, and leaderships are balanced.
/// Returns this status.
pub(crate) async fn settled(server: &Server) -> ClusterBody {
    let begun = Instant::now();
    loop {
        let status = cluster(server).await;
        let leads = || status.nodes.iter().map(|node| node.leads);
        let (most, fewest) = (leads().max().unwrap_or(0), leads().min().unwrap_or(0));
        let caught_up = status.nodes.iter().all(|node| node.caught_up != Some(false));
        // The others can be balanced while a group has no leader during its handover.
        let are_led = status.groups.iter().all(|group| group.leader.is_some());
        if caught_up && are_led && fewest > 0 && most < fewest + 2 {
            return status;
        }
        assert!(begun.elapsed() < SETTLED_WITHIN, "{status:#?}");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}
