//! The privacy policy is state of the cluster: the next read on every node follows a change.

use acquaint_api::search::SearchRequest;
use acquaint_api::{ErrorCode, ReadOptions, Service};
use acquaint_node::{Node, NodeService};
use acquaint_query::LookupOptions;
use acquaint_storage::command::RegistryCommand;
use serde_json::json;

use super::support::{caller, config, ingest, key, open};

async fn set_policy(node: &Node, field: &str) {
    let text = format!("[purpose.desk]\nfields = [\"{field}\"]\n");
    let workspace = caller(node).workspace;
    node.local.register(RegistryCommand::SetPrivacyPolicy { workspace, text }).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn the_next_read_follows_a_new_policy() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path(), 1).await;
    let traits = json!({"plan": "gold", "city": "Turin"});
    let message = json!({"type": "identify", "messageId": "m1", "userId": "u-1", "traits": traits});
    ingest(&node, &[message]).await;
    let desk = caller(&node).for_purpose(Some("desk")).unwrap();
    let (key, options) = (key("user_id:u-1"), LookupOptions::default());
    let error = node.query.lookup(&desk, &key, &options).await.unwrap_err();
    assert!(error.to_string().contains("unknown purpose `desk`"), "{error}");
    for (field, shown, hidden) in [
        ("traits.plan", "gold", "Turin"),
        ("traits.city", "Turin", "gold"),
        ("traits.plan", "gold", "Turin"),
    ] {
        set_policy(&node, field).await;
        // The second answer comes from the cache.
        for _ in 0..2 {
            let json = node.query.lookup(&desk, &key, &options).await.unwrap();
            let text = String::from_utf8_lossy(&json);
            assert!(text.contains(shown) && !text.contains(hidden), "{field}: {text}");
        }
    }
    node.shutdown().await;
    drop(node);

    // A start without a file keeps the policy.
    let node = open(dir.path(), 1).await;
    let json = node.query.lookup(&desk, &key, &options).await.unwrap();
    assert!(!String::from_utf8_lossy(&json).contains("Turin"));
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_token_of_the_file_gains_no_purpose_that_the_policy_lacks() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path(), 1).await;
    set_policy(&node, "traits").await;
    node.shutdown().await;
    drop(node);
    let with_purpose = |purpose: &str| {
        let token = format!(
            "name = 'agent'\ntoken = 'token-of-the-agent-desk'\nscopes = ['profiles:read']\n\
             purposes = ['{purpose}']"
        );
        let mut config = config(dir.path(), 1);
        config.workspaces[0].tokens.push(toml::from_str(&token).unwrap());
        config
    };
    Node::open(with_purpose("desk")).await.unwrap().shutdown().await;
    let error = Node::open(with_purpose("dsek")).await.err().unwrap().to_string();
    assert!(error.contains("unknown purpose `dsek`: expected desk"), "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn every_read_of_the_service_uses_the_purpose_of_its_options() {
    let dir = tempfile::tempdir().unwrap();
    let node = open(dir.path(), 1).await;
    let service = NodeService::new(node.clone(), caller(&node).for_purpose(Some("desk")).unwrap());
    let at = ReadOptions { purpose: Some("other".to_owned()), ..ReadOptions::default() };
    let errors = [
        service.search(&SearchRequest::default(), &at).await.err(),
        service.identifiers("user_id:a", &at).await.err(),
        service.graph("user_id:a", &at).await.err(),
        service.explain("user_id:a", "user_id:b", &at).await.err(),
        service.export(&at).await.err(),
    ];
    assert_eq!(errors.map(|error| Some(error?.code())), [Some(ErrorCode::Forbidden); 5]);
    node.shutdown().await;
}
