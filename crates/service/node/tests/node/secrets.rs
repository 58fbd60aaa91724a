//! Published secrets found no reachable store, and stop no node that has one.
//!
//! A node does not bind `listen` itself, so these tests open no address beyond loopback.

use std::path::Path;

use acquaint_api::Service;
use acquaint_api::keys::RotateKeyBody;
use acquaint_config::Config;
use acquaint_node::{Node, NodeService, UnjoinedNode};

use super::cluster::{join, member_config};
use super::support::config;

const PUBLISHED: &str = "operator-0000-change-me";

fn with_token(directory: &Path, listen: &str, token: &str) -> Config {
    let text = format!(
        "[[workspace]]\nname = 'test'\n[[workspace.token]]\nname = 'operator'\ntoken = '{token}'\n\
         scopes = ['facts:read', 'keys:admin']"
    );
    let workspaces = toml::from_str::<Config>(&text).unwrap().workspaces;
    Config { listen: listen.parse().unwrap(), workspaces, ..config(directory, 1) }
}

async fn warnings(node: &std::sync::Arc<Node>, token: &str) -> Vec<String> {
    let service = NodeService::new(node.clone(), node.authenticate_token(token).unwrap());
    service.doctor().await.unwrap().warnings.into_iter().map(|one| one.code).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_new_store_is_refused() {
    let directory = tempfile::tempdir().unwrap();
    let reachable = with_token(directory.path(), "0.0.0.0:8080", PUBLISHED);
    // A refused start, also for another reason, does not make the store an existing one.
    assert!(Node::open(Config { workspaces: Vec::new(), ..reachable.clone() }).await.is_err());
    for _ in 0..2 {
        let error = Node::open(reachable.clone()).await.err().unwrap().to_string();
        assert!(error.contains("published secrets"), "{error}");
    }
    let local = with_token(directory.path(), "127.0.0.1:8080", PUBLISHED);
    Node::open(local).await.unwrap().shutdown().await;

    let node = Node::open(reachable).await.unwrap();
    assert_eq!(warnings(&node, PUBLISHED).await, ["published_secret"]);
    let caller = node.authenticate_token(PUBLISHED).unwrap();
    let mut secret = String::new();
    for (overlap_seconds, is_published) in [(3_600, true), (0, false)] {
        let rotation = RotateKeyBody { overlap_seconds };
        secret = node.rotate_key(&caller, "operator", &rotation).await.unwrap().secret;
        let codes = warnings(&node, &secret).await;
        assert_eq!(codes.contains(&"published_secret".to_owned()), is_published, "{codes:?}");
    }
    assert_eq!(warnings(&node, &secret).await, ["secret_not_accepted"]);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reachable_node_forms_no_cluster_but_joins_one() {
    let directory = tempfile::tempdir().unwrap();
    let node = |name, listen| {
        let path = directory.path().join(name);
        Config { cluster: member_config(&path, 1).cluster, ..with_token(&path, listen, PUBLISHED) }
    };
    let (local, reachable) = (node("one", "127.0.0.1:8080"), node("two", "0.0.0.0:8080"));
    let error = UnjoinedNode::open(&reachable).unwrap().unwrap().init().unwrap_err().to_string();
    assert!(error.contains("published secrets"), "{error}");

    UnjoinedNode::open(&local).unwrap().unwrap().init().unwrap();
    let member = Node::open(local).await.unwrap();
    let joined = join(&member, reachable).await;
    assert_eq!(warnings(&joined, PUBLISHED).await, ["published_secret"]);
    joined.shutdown().await;
    member.shutdown().await;
}
