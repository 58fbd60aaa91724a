//! A cluster in which one node runs an older program: replicas stay equal, and the version gate
//! names the node that holds it back.
//!
//! The nodes of the newer program only announce the next command version.

use std::time::{Duration, Instant};

use acquaint_replica::proposals;
use acquaint_storage::command::COMMANDS;
use serde_json::{Value, json};

use super::cluster::Cluster;
use super::support::{ingest, track};

const LATER: u16 = COMMANDS + 1;

/// The longest time for a change of a version.
const PATIENCE: Duration = Duration::from_secs(30);

/// Sends messages to every node, and checks that all replicas have the same state.
async fn ingest_everywhere(cluster: &Cluster, part: &str) {
    for (number, node) in cluster.nodes.iter().enumerate() {
        let visit = |round: usize| {
            let (id, user) = (format!("{part}-{number}-{round}"), format!("u{round}"));
            let login = json!({"type": "identify", "messageId": format!("login-{id}"), "userId": user,
                "traits": {"email": format!("{user}+{part}@example.com")},
                "timestamp": "2026-01-02T03:04:05Z"});
            [login, track(&id, &user, "Seen")]
        };
        let messages: Vec<Value> = (0..20).flat_map(visit).collect();
        ingest(node, &messages).await;
    }
    let compared = cluster.nodes[0].compare_states().await.unwrap();
    for group in &compared.groups {
        let answered = group.digests.values().flatten().count();
        assert!(group.agrees && answered == 3, "{part}: {group:?}");
    }
}

async fn until(what: &str, mut is_so: impl AsyncFnMut() -> bool) {
    let begun = Instant::now();
    while !is_so().await {
        assert!(begun.elapsed() < PATIENCE, "{what}");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn two_versions_in_one_cluster_have_equal_states() {
    let mut versions = [COMMANDS, LATER, LATER].into_iter();
    let mut cluster =
        Cluster::start_configured(2, |config| config.cluster.commands = versions.next()).await;
    let older = cluster.nodes[0].local.id();
    ingest_everywhere(&cluster, "before").await;
    let newer = &cluster.nodes[1];
    until("the gate names the older node", async || {
        let problems = newer.cluster().await.unwrap().problems;
        problems.iter().any(|text| text.ends_with(&format!("upgrade or remove node {older}")))
    })
    .await;
    assert_eq!(proposals::allowed(newer.local.store()).unwrap(), COMMANDS);

    cluster.restart_configured(0, |config| config.cluster.commands = Some(LATER)).await;
    until("the later version is allowed on every node", async || {
        let allowed =
            |node: &std::sync::Arc<acquaint_node::Node>| proposals::allowed(node.local.store());
        cluster.nodes.iter().all(|node| allowed(node).unwrap() == LATER)
    })
    .await;
    ingest_everywhere(&cluster, "after").await;
    cluster.shutdown().await;
}
