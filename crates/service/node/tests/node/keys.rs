//! Access keys are state of the cluster: no start of a node brings a revoked one back.

use std::path::Path;
use std::time::{Duration, Instant};

use acquaint_access::{Caller, Scope};
use acquaint_api::ErrorCode;
use acquaint_api::keys::{KeyKind, KeyState, NewKeyBody, RotateKeyBody};
use acquaint_config::Config;
use acquaint_node::Node;

use super::cluster::Cluster;
use super::support::{caller, config};

/// The time in which a change of a key takes effect on every node.
const EFFECTIVE_WITHIN: Duration = Duration::from_secs(1);

fn token(name: &str, scopes: &[&str]) -> NewKeyBody {
    NewKeyBody {
        kind: KeyKind::Token,
        name: name.to_owned(),
        id: None,
        server: false,
        scopes: scopes.iter().map(|&scope| scope.to_owned()).collect(),
        purposes: Vec::new(),
        messages_per_second: 0,
        valid_seconds: None,
        secret: None,
    }
}

/// A configuration with these tokens, each of which can create keys.
fn with_tokens(directory: &Path, tokens: &[&str]) -> Config {
    let mut configured = config(directory, 1);
    let text: String = tokens
        .iter()
        .map(|token| {
            format!(
                "[[workspace.token]]\nname = \"{token}\"\ntoken = \"{token}-secret\"\nscopes = [\"keys:admin\", \"cluster:admin\"]\n"
            )
        })
        .collect();
    let parsed: Config =
        toml::from_str(&format!("[[workspace]]\nname = \"test\"\n{text}")).unwrap();
    configured.workspaces[0].tokens.clone_from(&parsed.workspaces[0].tokens);
    configured
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restart_with_an_old_file_revives_no_key() {
    let directory = tempfile::tempdir().unwrap();
    let old = with_tokens(directory.path(), &["first", "second"]);
    let node = Node::open(old.clone()).await.unwrap();
    assert!(node.anonymous().is_none());
    let admin = node.authenticate_token("first-secret").unwrap();
    node.revoke_key(&admin, "second").await.unwrap();
    let created = node.create_key(&admin, &token("Agent desk", &["profiles:read"])).await.unwrap();
    assert_eq!(created.key.id, "agent-desk");
    node.shutdown().await;
    drop(node);

    let accepted = |node: &Node| {
        let secrets = ["first-secret", "second-secret", "third-secret", &created.secret];
        secrets.map(|secret| node.authenticate_token(secret).is_some())
    };
    let node = Node::open(old).await.unwrap();
    assert_eq!(accepted(&node), [true, false, false, true]);
    node.shutdown().await;
    drop(node);
    // A file without keys does not open the node, and no file ends the key of a command.
    for tokens in [&[][..], &["second", "third"]] {
        let node = Node::open(with_tokens(directory.path(), tokens)).await.unwrap();
        assert!(node.anonymous().is_none());
        assert_eq!(accepted(&node), [false, false, !tokens.is_empty(), true]);
        node.shutdown().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn changes_take_effect_on_every_node() {
    let cluster = Cluster::start(1).await;
    let admin = caller(&cluster.nodes[0]);
    let until = async |secret: &str, is_valid: bool| {
        let begun = Instant::now();
        let holds =
            |node: &std::sync::Arc<Node>| node.authenticate_token(secret).is_some() == is_valid;
        while !cluster.nodes.iter().all(holds) {
            assert!(begun.elapsed() < EFFECTIVE_WITHIN, "not every node has applied the change");
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    let desk = cluster.nodes[0].create_key(&admin, &token("desk", &["export"])).await.unwrap();
    until(&desk.secret, true).await;
    assert!(cluster.nodes.iter().all(|node| node.anonymous().is_none()));

    let rotation = RotateKeyBody { overlap_seconds: 0 };
    let rotated = cluster.nodes[2].rotate_key(&admin, "desk", &rotation).await.unwrap();
    until(&rotated.secret, true).await;
    until(&desk.secret, false).await;
    cluster.nodes[1].revoke_key(&admin, "desk").await.unwrap();
    until(&rotated.secret, false).await;
    cluster.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn any_first_key_closes_the_node_and_comes_with_an_administrator() {
    let of_kind = |kind| NewKeyBody { kind, ..token("Administrator", &[]) };
    let expiring = NewKeyBody { valid_seconds: Some(60), ..token("a", &["cluster:admin"]) };
    for (request, needs_administrator) in [
        (of_kind(KeyKind::Write), true),
        (of_kind(KeyKind::Identity), true),
        (token("agent", &["profiles:read"]), true),
        (token("keys", &["keys:admin"]), true),
        (expiring, true),
        (token("operator", &["cluster:admin"]), false),
    ] {
        let directory = tempfile::tempdir().unwrap();
        let node = Node::open(config(directory.path(), 1)).await.unwrap();
        let first = node.create_key(&caller(&node), &request).await.unwrap();
        assert!(node.anonymous().is_none(), "{request:?}");
        assert_eq!(first.administrator.is_some(), needs_administrator, "{request:?}");
        let secret = first.administrator.map_or(first.secret, |token| token.secret);
        let administrator = node.authenticate_token(&secret).unwrap();
        let next = node.create_key(&administrator, &token("next", &["cluster:admin"])).await;
        assert_eq!(next.unwrap().administrator, None);
        node.shutdown().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn no_key_grants_more_than_its_author_may() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(with_tokens(directory.path(), &["first"])).await.unwrap();
    let first = node.authenticate_token("first-secret").unwrap();
    let created = node.create_key(&first, &token("keys", &["keys:admin"])).await.unwrap();
    let keys = node.authenticate_token(&created.secret).unwrap();
    let refused = async |caller: &Caller, scope: &str| {
        node.create_key(caller, &token("other", &[scope])).await.unwrap_err().code()
    };
    assert_eq!(refused(&keys, "cluster:admin").await, ErrorCode::Forbidden);
    assert_eq!(refused(&keys, "everything").await, ErrorCode::InvalidRequest);
    // A new secret for a stronger key would be as good as its scopes.
    let rotation = RotateKeyBody { overlap_seconds: 60 };
    let stolen = node.rotate_key(&keys, "first", &rotation).await.unwrap_err();
    assert_eq!(stolen.code(), ErrorCode::Forbidden);

    node.revoke_key(&first, "keys").await.unwrap();
    let last = node.revoke_key(&first, "first").await.unwrap_err();
    assert_eq!(last.code(), ErrorCode::ClusterConflict, "{last}");
    let states: Vec<_> = (node.list_keys(&first).await.unwrap().keys.into_iter())
        .map(|key| (key.id, key.state, key.last_used.is_some()))
        .collect();
    let expected = [("first", KeyState::Valid, true), ("keys", KeyState::Revoked, true)]
        .map(|(id, state, used)| (id.to_owned(), state, used));
    assert_eq!(states, expected);

    // The operator of the machine can still get in.
    let recovered = node.recover_keys().await.unwrap();
    assert!(node.authenticate_token(&recovered.secret).unwrap().may(Scope::ClusterAdmin));
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_open_node_is_not_reachable_from_other_machines() {
    let directory = tempfile::tempdir().unwrap();
    let mut open = config(directory.path(), 1);
    open.listen = "0.0.0.0:8080".parse().unwrap();
    let error = Node::open(open.clone()).await.err().unwrap().to_string();
    assert!(
        error.contains("is reachable from other machines, but there is no write key"),
        "{error}"
    );
    // With keys in the registry, the configuration needs none.
    let mut keyed = with_tokens(directory.path(), &["first"]);
    keyed.listen = open.listen;
    Node::open(keyed).await.unwrap().shutdown().await;
    Node::open(open).await.unwrap().shutdown().await;
}
