//! Only a node without peers prepares entries, and only while it is permitted.

use acquaint_consensus::{Consensus, Runtime, Threading, TokioRuntime};
use acquaint_transport::NodeId;

use crate::ledger::{group, open, options, propose};
use crate::wires::Cluster;

/// With a single thread, each entry arrives after the one before it is published.
#[tokio::test]
async fn a_node_without_peers_prepares_entries_while_it_is_permitted() {
    let directory = tempfile::tempdir().unwrap();
    let mut options = options(&open(directory.path()), 1);
    options.threading = Threading::Inline;
    let node = Consensus::<TokioRuntime>::start(options).await.unwrap();
    let group = node.group(group(0)).unwrap();
    assert_eq!(propose(group, b"first").await, 1);
    for (count, is_permitted) in (2..).zip([true, true, false, false, true]) {
        node.permit_preparation(is_permitted);
        let before = node.counters().prepared_entries.get();
        assert_eq!(propose(group, b"next").await, count);
        assert_eq!(node.counters().prepared_entries.get() - before, u64::from(is_permitted));
    }
    node.shutdown().await;
}

#[test]
fn no_node_of_a_cluster_prepares_entries() {
    TokioRuntime::run(async {
        let cluster = Cluster::form(&[1, 2, 3].map(NodeId), 1).await;
        for _ in 0..20 {
            propose(&cluster.group(NodeId(1), 0), b"command").await;
        }
        assert!(cluster.nodes.values().all(|node| node.counters().prepared_entries.get() == 0));
    });
}
