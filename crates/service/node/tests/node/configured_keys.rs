//! Keys, privacy policies and quotas follow the file, and an old file undoes nothing.

use std::path::Path;
use std::sync::Arc;

use acquaint_access::{Caller, Scope};
use acquaint_api::keys::{KeyState, RotateKeyBody};
use acquaint_api::privacy::PolicyRequest;
use acquaint_config::Config;
use acquaint_identity::Trust;
use acquaint_node::Node;
use serde_json::json;

use super::cluster::{Cluster, join, member_config, stop};
use super::support::{config, until};

const LOGINS: [&str; 2] = ["first-secret-of-the-logins-00000", "other-secret-of-the-logins-00000"];

/// A configuration whose workspace has these lines, and the token `operator`.
fn with(mut config: Config, lines: &str) -> Config {
    let operator = token("operator", "operator-secret", "['cluster:admin', 'admin']");
    let text = format!("[[workspace]]\nname = 'test'\n{lines}\n{operator}");
    config.workspaces = toml::from_str::<Config>(&text).unwrap().workspaces;
    config
}

fn token(name: &str, secret: &str, scopes: &str) -> String {
    format!("[[workspace.token]]\nname = '{name}'\ntoken = '{secret}'\nscopes = {scopes}\n")
}

fn desk(secret: &str) -> String {
    token("desk", secret, "['profiles:read']")
}

async fn start(directory: &Path, lines: &str) -> Arc<Node> {
    Node::open(with(config(directory, 1), lines)).await.unwrap()
}

async fn restart(node: Arc<Node>, lines: &str) -> Arc<Node> {
    let directory = node.local.config().data_dir.clone();
    stop(node).await;
    start(&directory, lines).await
}

fn operator(node: &Node) -> Caller {
    node.authenticate_token("operator-secret").unwrap()
}

fn accepted<const N: usize>(node: &Node, secrets: [&str; N]) -> [bool; N] {
    secrets.map(|secret| node.authenticate_token(secret).is_some())
}

async fn rotate(node: &Node, overlap_seconds: u32) -> String {
    let rotation = RotateKeyBody { overlap_seconds };
    node.rotate_key(&operator(node), "desk", &rotation).await.unwrap().secret
}

/// Removes the record of the applied file, which a restore lacks.
fn forget_file(node: &Node) {
    std::fs::remove_file(node.local.config().data_dir.join("applied-config.json")).unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn every_kind_of_key_follows_the_file() {
    let file = |logins: &str, trust: &str, tokens: &str| {
        format!(
            "identity_secrets = ['{logins}']\n\
             write_key = [{{ name = 'web', key = 'web-secret', trust = '{trust}' }}]\n{tokens}"
        )
    };
    for has_record in [true, false] {
        let directory = tempfile::tempdir().unwrap();
        let tokens = desk("desk-secret") + &token("pos", "pos-secret", "['export']");
        let node = start(directory.path(), &file(LOGINS[0], "server", &tokens)).await;
        if !has_record {
            forget_file(&node);
        }
        let narrow = token("desk", "desk-secret", "['profiles:masked']") + "purposes = ['support']";
        let node = restart(node, &file(LOGINS[1], "public", &narrow)).await;
        let caller = node.authenticate_token("desk-secret").unwrap();
        assert!(caller.is_masked() && caller.purposes.contains("support"));
        assert_eq!(accepted(&node, ["pos-secret"]), [false]);
        assert_eq!(node.authenticate_write("web-secret").unwrap().trust, Trust::Public);
        let workspace = node.local.workspace(caller.workspace).unwrap();
        let proves = |secret| {
            let hash = acquaint_profile::IdentitySecret::new(secret).hash("ada");
            workspace.identity_secrets.iter().any(|known| known.proves("ada", &hash))
        };
        assert_eq!(LOGINS.map(proves), [false, true]);

        // A replaced secret ends, and a key that returns under any name is valid again.
        let tokens = desk("new-desk-secret") + &token("till", "pos-secret", "['ingest']");
        let node = restart(node, &tokens).await;
        assert_eq!(accepted(&node, ["desk-secret", "new-desk-secret"]), [false, true]);
        assert_eq!(node.authenticate_token("pos-secret").unwrap().source, "till");
        assert!(node.authenticate_write("web-secret").is_none());
        let keys = node.list_keys(&operator(&node)).await.unwrap().keys;
        let removed = keys.iter().filter(|key| key.state == KeyState::Removed);
        let removed = Vec::from_iter(removed.map(|key| key.id.as_str()));
        assert_eq!(removed, ["identity_secrets", "pos", "web"]);
        node.shutdown().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rotated_key_keeps_its_new_secret_and_follows_the_file() {
    let directory = tempfile::tempdir().unwrap();
    let node = start(directory.path(), &desk("desk-secret")).await;
    let second = rotate(&node, 0).await;
    let third = rotate(&node, 0).await;
    let node = restart(node, &token("desk", "desk-secret", "['export']")).await;
    assert_eq!(accepted(&node, ["desk-secret", &second, &third]), [false, false, true]);
    assert!(!node.authenticate_token(&third).unwrap().may(Scope::ProfilesRead));

    let node = restart(node, &desk(&second)).await;
    assert_eq!(accepted(&node, [&second, &third]), [false, true]);
    // The overlap of a rotation outlasts the edit that takes its secret, and not a further one.
    let fourth = rotate(&node, 3_600).await;
    let node = restart(node, &desk(&fourth)).await;
    assert_eq!(accepted(&node, [&third, &fourth]), [true, true]);
    let node = restart(node, &desk("fresh-secret")).await;
    assert_eq!(accepted(&node, [&third, &fourth, "fresh-secret"]), [false, false, true]);
    let last = rotate(&node, 0).await;
    assert_eq!(accepted(&node, [&last]), [true]);
    let node = restart(node, "").await;
    assert_eq!(accepted(&node, [&last]), [false]);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_new_secret_brings_a_revoked_key_back() {
    let directory = tempfile::tempdir().unwrap();
    let both = desk("desk-secret") + "previous_tokens = ['older-secret']";
    let mut node = start(directory.path(), &both).await;
    node.revoke_key(&operator(&node), "desk").await.unwrap();
    assert!(
        node.is_ended_by_command("desk-secret") && !node.is_ended_by_command("operator-secret")
    );
    for lines in [&both, "", &both, &token("renamed", "older-secret", "['export']")] {
        node = restart(node, lines).await;
        assert_eq!(accepted(&node, ["desk-secret", "older-secret"]), [false; 2], "{lines}");
    }
    let node = restart(node, &desk("fresh-secret")).await;
    assert_eq!(accepted(&node, ["desk-secret", "fresh-secret"]), [false, true]);
    node.revoke_key(&operator(&node), "desk").await.unwrap();
    assert_eq!(accepted(&node, ["fresh-secret"]), [false]);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_old_file_of_a_restore_brings_no_removed_secret_back() {
    let directory = tempfile::tempdir().unwrap();
    let old = desk("desk-secret") + &token("pos", "pos-secret", "['export']");
    let node = start(directory.path(), &old).await;
    let mut node = restart(node, &desk("fresh-secret")).await;
    forget_file(&node);
    for _ in 0..2 {
        node = restart(node, &old).await;
        let valid = accepted(&node, ["desk-secret", "pos-secret", "fresh-secret"]);
        assert_eq!(valid, [false, false, true]);
    }
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_file_takes_no_key_of_a_command() {
    let directory = tempfile::tempdir().unwrap();
    let node = start(directory.path(), "").await;
    let request = json!({"kind": "token", "name": "desk", "scopes": ["export"]});
    let request = serde_json::from_value(request).unwrap();
    let secret = node.create_key(&operator(&node), &request).await.unwrap().secret;
    stop(node).await;
    for (lines, reason) in [
        (desk("other-secret"), "a key of `acquaint key create` has this id"),
        (token("pos", &secret, "['ingest']"), "its secret belongs to the key `desk`"),
    ] {
        let error = Node::open(with(config(directory.path(), 1), &lines)).await.err().unwrap();
        assert!(error.to_string().contains(reason), "{error}");
    }
    let node = start(directory.path(), "").await;
    assert!(node.authenticate_token(&secret).unwrap().may(Scope::Export));
    // With its id and its secret, it is the file's.
    let node = restart(node, &desk(&secret)).await;
    assert!(!node.authenticate_token(&secret).unwrap().may(Scope::Export));
    let node = restart(node, "").await;
    assert_eq!(accepted(&node, [&secret]), [false]);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_edit_on_one_node_holds_against_the_old_files_of_others() {
    let old = desk("desk-secret") + &token("pos", "pos-secret", "['export']");
    let mut cluster =
        Cluster::start_configured(1, |config| *config = with(config.clone(), &old)).await;
    let edited =
        token("desk", "desk-secret", "['ingest']") + &token("new", "new-secret", "['ingest']");
    cluster.restart_configured(1, |config| *config = with(config.clone(), &edited)).await;
    cluster.restart_configured(2, |_| ()).await;
    let directory = tempfile::tempdir().unwrap();
    let older = with(member_config(directory.path(), 1), &old.replace("'pos'", "'till'"));
    let joined = join(&cluster.nodes[0], older).await;
    for node in cluster.nodes.iter().chain([&joined]) {
        until("the edit", || accepted(node, ["pos-secret", "new-secret"]) == [false, true]).await;
        assert!(!node.authenticate_token("desk-secret").unwrap().may(Scope::ProfilesRead));
    }
    joined.shutdown().await;
    cluster.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_later_of_an_edit_and_a_command_sets_policy_and_quotas() {
    let directory = tempfile::tempdir().unwrap();
    let data = directory.path().join("data");
    let policy = |field: &str| format!("[purpose.desk]\nfields = ['traits.{field}']\n");
    let file = |field: &str, lookups: u32| {
        let path = directory.path().join("privacy.toml");
        std::fs::write(&path, policy(field)).unwrap();
        format!("privacy = {path:?}\nquotas = {{ lookups_per_second = {lookups} }}")
    };
    let in_force = async |node: &Node| {
        let caller = operator(node);
        let quotas = node.local.workspace(caller.workspace).unwrap().quotas;
        (node.privacy_policy(&caller).await.unwrap().policy, quotas.lookups_per_second)
    };
    let node = start(&data, &file("plan", 10)).await;
    forget_file(&node);
    let node = restart(node, &file("city", 10)).await;
    assert_eq!(in_force(&node).await, (policy("city"), 10));

    let request = PolicyRequest { policy: policy("tier") };
    node.set_privacy_policy(&operator(&node), &request).await.unwrap();
    let node = restart(node, &file("city", 20)).await;
    assert_eq!(in_force(&node).await, (policy("tier"), 20));
    let node = restart(node, &file("name", 0)).await;
    assert_eq!(in_force(&node).await, (policy("name"), 0));
    node.shutdown().await;
}
