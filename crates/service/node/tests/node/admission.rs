//! A node joins a cluster over TLS with its one-time token. Everyone else is refused.

use std::path::Path;
use std::sync::Arc;

use acquaint_api::cluster::{AdmissionBody, AdmitBody};
use acquaint_config::{Config, TlsConfig};
use acquaint_consensus::NodeId;
use acquaint_node::{AdmittedNode, Node, UnjoinedNode};
use acquaint_replica::proof_of;
use acquaint_storage::row::PeerProofRow;
use acquaint_testing::{certificate, free_address};
use tempfile::TempDir;

use super::support::{config, until};

/// The configuration of a node with a certificate of this name.
fn with_certificate(directory: &Path, name: &str) -> Config {
    let files = certificate(directory, name, "127.0.0.1");
    let text = |path: &Path| path.display().to_string();
    let mut config = config(&directory.join(name), 1);
    config.cluster.peer_listen = free_address().to_string();
    config.cluster.peer_address.clone_from(&config.cluster.peer_listen);
    config.cluster.http_address = "https://127.0.0.1:1".to_owned();
    config.tls = TlsConfig {
        certificate_file: text(&files.certificate),
        key_file: text(&files.key),
        ca_file: text(&files.authorities.unwrap()),
        ..TlsConfig::default()
    };
    config
}

async fn first_node(directory: &Path) -> Arc<Node> {
    let config = with_certificate(directory, "one");
    UnjoinedNode::open(&config).unwrap().unwrap().init().unwrap();
    let node = Node::open(config).await.unwrap();
    assert!(node.is_ready());
    node
}

async fn admit(member: &Node, config: &Config) -> AdmissionBody {
    let body = AdmitBody {
        peer_address: config.cluster.peer_address.clone(),
        http_address: config.cluster.http_address.clone(),
    };
    member.admit_node(body).await.unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_token_admits_one_node() {
    let directory = TempDir::new().unwrap();
    let member = first_node(directory.path()).await;
    let proof = |node| proof_of(NodeId(node), &member.local.store().view()).unwrap();
    assert_eq!(proof(1), Some(PeerProofRow::Certificate("one".to_owned())));

    let config = with_certificate(directory.path(), "two");
    let admission = admit(&member, &config).await;
    let guessed = AdmissionBody { token: "0".repeat(64), ..admission.clone() };
    let refused = AdmittedNode::claim(&config, &guessed).await.unwrap_err().to_string();
    assert!(refused.contains("unknown, has expired or has been used"), "{refused}");

    let admitted = AdmittedNode::claim(&config, &admission).await.unwrap();
    assert_eq!(proof(admission.node), Some(PeerProofRow::Certificate("two".to_owned())));
    let thief = with_certificate(directory.path(), "thief");
    let replayed = AdmittedNode::claim(&thief, &admission).await.unwrap_err().to_string();
    assert!(replayed.contains("unknown, has expired or has been used"), "{replayed}");

    UnjoinedNode::open(&config).unwrap().unwrap().join(admitted).unwrap();
    let joined = Node::open(config).await.unwrap();
    let id = NodeId(admission.node);
    member.add_learner(id).await.unwrap();
    until("the replication", || joined.local.groups().all(|group| group.leader().is_some())).await;
    assert_eq!(member.transport().unwrap().callers_refused(), 2);

    // A removed node keeps its certificate, which the others refuse.
    member.remove_node(id).await.unwrap();
    until("a refusal", || member.transport().unwrap().callers_refused() > 2).await;
    joined.shutdown().await;
    member.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn two_nodes_cannot_have_one_name() {
    let directory = TempDir::new().unwrap();
    let member = first_node(directory.path()).await;
    let mut config = with_certificate(directory.path(), "two");
    config.tls = member.local.config().tls.clone();
    let admission = admit(&member, &config).await;
    assert!(AdmittedNode::claim(&config, &admission).await.is_err());
    assert!(matches!(
        proof_of(NodeId(admission.node), &member.local.store().view()).unwrap(),
        Some(PeerProofRow::Token { .. })
    ));
    member.shutdown().await;
}
