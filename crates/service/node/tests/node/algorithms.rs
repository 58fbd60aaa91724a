//! A new workspace has the newest identity algorithm. An existing one takes it on request, once
//! every node has it.

use acquaint_node::Node;
use acquaint_replica::members::FIRST_COMMANDS;
use acquaint_replica::proposals::allowed;
use acquaint_storage::command::{COMMANDS, LAYOUT_COMMANDS};
use serde_json::{Value, json};

use super::cluster::Cluster;
use super::epochs::{is_ready, request};
use super::support::{caller, ingest, lookup, until};

const NATALIE: &str = "email:weller@example.com";

fn mistyped() -> [Value; 3] {
    ["Natalie", "Natlaie", "Natalei"].map(|name| {
        json!({"type": "identify", "messageId": name, "anonymousId": name,
            "traits": {"email": "weller@example.com", "firstName": name, "birthday": "1985-03-02"}})
    })
}

async fn algorithm(node: &Node) -> Option<u32> {
    node.rules(&caller(node)).await.unwrap().serving.algorithm
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_cluster_has_the_newest_algorithm() {
    let cluster = Cluster::start(1).await;
    assert_eq!(algorithm(&cluster.nodes[0]).await, Some(3));
    cluster.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_with_an_earlier_program_has_the_newest_algorithm_of_that_one() {
    let cluster = Cluster::start_with(1, [LAYOUT_COMMANDS, COMMANDS, COMMANDS]).await;
    let node = &cluster.nodes[1];
    assert_eq!(algorithm(node).await, Some(2));
    let early = node.build_rules(&caller(node), &request("algorithm = 3")).await.unwrap_err();
    assert!(early.to_string().contains("a newer version on every node"), "{early}");
    cluster.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_upgraded_cluster_takes_it_on_request() {
    let mut cluster = Cluster::start_with(1, [FIRST_COMMANDS, COMMANDS, COMMANDS]).await;
    let node = cluster.nodes[1].clone();
    ingest(&node, &mistyped()).await;
    let early = node.build_rules(&caller(&node), &request("")).await.unwrap_err();
    assert!(early.to_string().contains("a newer version on every node"), "{early}");

    cluster.restart(0, COMMANDS).await;
    until("the upgrade", || allowed(node.local.store()).unwrap() == COMMANDS).await;
    assert_eq!(algorithm(&node).await, Some(1));
    assert!(lookup(&node, NATALIE).await.is_err());

    let built = node.build_rules(&caller(&node), &request("")).await.unwrap();
    is_ready(&node).await;
    node.switch_rules(&caller(&node), built.epoch).await.unwrap();
    assert_eq!(lookup(&node, NATALIE).await.unwrap().identifiers.unwrap().len(), 4);
    let compared = node.compare_states().await.unwrap();
    assert!(compared.groups.iter().all(|group| group.agrees), "{compared:?}");
    cluster.shutdown().await;
}
