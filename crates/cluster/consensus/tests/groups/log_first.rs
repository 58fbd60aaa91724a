//! The store has a log entry before its state. After a crash between the two, openraft would
//! otherwise delete the whole log, which other replicas may need.

use acquaint_transport::NodeId;

use crate::ledger::{entries, group, propose};
use crate::wires::{Cluster, eventually};

const COMMANDS: u64 = 20;

/// The entries that a follower has missed arrive committed, so it can apply them at once.
#[tokio::test]
async fn a_replica_stores_an_entry_before_its_state() {
    let nodes = [1, 2, 3].map(NodeId);
    let cluster = Cluster::form(&nodes, 1).await;
    let leader = cluster.leader(nodes[0], 0).await;
    let follower = nodes.into_iter().find(|node| *node != leader).unwrap();
    cluster.wires.unplug(follower);
    for _ in 0..COMMANDS {
        propose(&cluster.group(leader, 0), b"command").await;
    }
    cluster.wires.plug_in(follower);
    eventually("the follower has caught up", || {
        assert_eq!(cluster.nodes[&follower].failure(), None);
        (entries(&cluster.stores[&follower], group(0)).count == COMMANDS).then_some(())
    })
    .await;
}
