//! A cluster in which one node runs an older program: replicas stay equal, and the version gate
//! names the node that holds it back.
//!
//! The older program knows only the first commands. The newer one also knows a later rollup
//! function and later matching keys, which exist only in these tests.

use std::time::{Duration, Instant};

use acquaint_replica::members::FIRST_COMMANDS;
use acquaint_replica::proposals;
use serde_json::{Value, json};

use super::cluster::Cluster;
use super::matching::upgrade;
use super::support::{ingest, lookup, track};
use crate::rollups::LATER;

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

/// The names of the events of a customer on each node.
async fn events(cluster: &Cluster, user: &str) -> Vec<Vec<String>> {
    let mut events = Vec::new();
    for node in &cluster.nodes {
        let profile = lookup(node, &format!("user_id:{user}")).await.unwrap();
        events.push(profile.events.unwrap().into_keys().collect());
    }
    events
}

#[tokio::test(flavor = "multi_thread")]
async fn two_versions_in_one_cluster_have_equal_states() {
    let mut cluster = Cluster::start_with(2, [FIRST_COMMANDS, LATER, LATER]).await;
    let older = cluster.nodes[0].local.id();
    ingest_everywhere(&cluster, "before").await;
    let newer = &cluster.nodes[1];
    until("the gate names the older node", async || {
        let problems = newer.cluster().await.unwrap().problems;
        problems.iter().any(|text| text.ends_with(&format!("upgrade or remove node {older}")))
    })
    .await;
    assert_eq!(proposals::allowed(newer.local.store()).unwrap(), FIRST_COMMANDS);
    assert_eq!(events(&cluster, "u1").await, vec![["Seen"]; 3]);

    cluster.restart(0, LATER).await;
    until("the later version is allowed on every node", async || {
        let allowed =
            |node: &std::sync::Arc<acquaint_node::Node>| proposals::allowed(node.local.store());
        cluster.nodes.iter().all(|node| allowed(node).unwrap() == LATER)
    })
    .await;
    ingest_everywhere(&cluster, "after").await;
    assert_eq!(events(&cluster, "u1").await, vec![["SEEN", "Seen"]; 3]);

    upgrade(&cluster.nodes[1], &[track("during", "u1", "Seen")]).await;
    ingest_everywhere(&cluster, "with-later-keys").await;
    cluster.shutdown().await;
}
