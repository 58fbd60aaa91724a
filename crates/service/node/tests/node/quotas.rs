//! Quotas hold for one workspace, change at run time, and survive a restart.

use std::sync::Arc;

use acquaint_api::ErrorCode;
use acquaint_api::cluster::QuotasBody;
use acquaint_config::QuotasConfig;
use acquaint_error::Error;
use acquaint_ingest::IngestOptions;
use acquaint_node::Node;
use acquaint_query::LookupOptions;
use acquaint_storage::command::{COMMANDS, RegistryCommand};
use acquaint_storage::row::MemberRow;

use super::fairness::{caller_of, send, two_workspaces};
use super::support::{key, track};

fn quotas(messages_per_second: u32, lookups_per_second: u32, stored_bytes: u64) -> QuotasBody {
    QuotasBody { messages_per_second, lookups_per_second, stored_bytes }
}

async fn track_many(node: &Node, workspace: &str, first: usize, count: usize) -> Result<(), Error> {
    let message = |number: usize| track(&format!("m{number}"), "u", "Seen");
    let messages: Vec<_> = (first..first + count).map(message).collect();
    let caller = caller_of(node, workspace);
    send(node, &caller, &messages, &IngestOptions::default()).await.map(drop)
}

async fn look_up(node: &Arc<Node>, workspace: &str) -> Result<(), Error> {
    let caller = caller_of(node, workspace);
    node.query.lookup(&caller, &key("user_id:u"), &LookupOptions::default()).await.map(drop)
}

/// Checks a refusal by a rate: it names the quota and the time to wait.
fn assert_limited(refused: Result<(), Error>, quota: &str) {
    let refused = refused.unwrap_err();
    assert_eq!(refused.code(), ErrorCode::RateLimited);
    assert!(refused.retry_after_seconds().is_some());
    assert!(refused.to_string().contains(quota), "{refused}");
}

#[tokio::test(flavor = "multi_thread")]
async fn rates_limit_one_workspace_and_no_other() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = two_workspaces(directory.path());
    config.workspaces[1].quotas = QuotasConfig { messages_per_second: 1, ..Default::default() };
    let node = Node::open(config.clone()).await.unwrap();
    // A batch can exceed the rate, and later requests wait.
    track_many(&node, "loud", 0, 100).await.unwrap();
    assert_limited(track_many(&node, "loud", 100, 1).await, "messages_per_second");
    track_many(&node, "test", 0, 100).await.unwrap();
    track_many(&node, "test", 100, 1).await.unwrap();

    node.set_quotas("loud", &quotas(0, 1, 0)).await.unwrap();
    track_many(&node, "loud", 100, 1).await.unwrap();
    look_up(&node, "loud").await.unwrap();
    assert_limited(look_up(&node, "loud").await, "lookups_per_second");
    look_up(&node, "test").await.unwrap();
    look_up(&node, "test").await.unwrap();
    let unknown = node.set_quotas("nobody", &quotas(0, 0, 0)).await.unwrap_err();
    assert_eq!(unknown.code(), ErrorCode::InvalidRequest);
    node.shutdown().await;
    drop(node);

    // The registry is right, and not the configuration.
    let node = Node::open(config).await.unwrap();
    let workspaces = node.list_workspaces().unwrap().workspaces;
    assert_eq!(workspaces[1].quotas, quotas(0, 1, 0));
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn each_node_allows_an_equal_part_of_a_rate() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(two_workspaces(directory.path())).await.unwrap();
    node.set_quotas("loud", &quotas(0, 2, 0)).await.unwrap();
    let serving = |node: u64| RegistryCommand::Announce {
        node,
        member: MemberRow {
            peer_address: format!("127.0.0.1:{node}"),
            http_address: String::new(),
            program: String::new(),
            commands: COMMANDS,
            draining: false,
        },
    };
    // The node announces itself in the background, and has to be there before the other.
    node.local.register(serving(node.local.id().0)).await.unwrap();
    let admit = RegistryCommand::Admit {
        peer_address: "127.0.0.1:9".to_owned(),
        http_address: String::new(),
        key: [0; 32],
        expires_ms: 0,
    };
    let admitted = node.local.register(admit).await.unwrap();
    let acquaint_storage::command::RegistryOutcome::Admitted { node: other } = admitted else {
        panic!("{admitted:?}");
    };
    node.local.workspaces().reload().unwrap();
    assert_eq!(node.local.workspaces().serving_nodes(), 1, "the other has not started");
    node.local.register(serving(other)).await.unwrap();
    node.local.workspaces().reload().unwrap();
    assert_eq!(node.local.workspaces().serving_nodes(), 2);
    look_up(&node, "loud").await.unwrap_err();
    assert_limited(look_up(&node, "loud").await, "lookups_per_second");
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_stored_bytes_are_counted_exactly_and_bounded() {
    let directory = tempfile::tempdir().unwrap();
    let config = two_workspaces(directory.path());
    let node = Node::open(config.clone()).await.unwrap();
    let size = |node: &Node| node.list_workspaces().unwrap().workspaces[1].stored_bytes;
    assert_eq!(size(&node), 0);
    track_many(&node, "loud", 10, 10).await.unwrap();
    let ten = size(&node);
    assert!((1_000..10_000).contains(&ten), "{ten}");
    track_many(&node, "loud", 10, 10).await.unwrap();
    assert_eq!(size(&node), ten, "duplicates are not stored");
    track_many(&node, "loud", 20, 10).await.unwrap();
    assert_eq!(size(&node), 2 * ten);
    assert_eq!(node.list_workspaces().unwrap().workspaces[0].stored_bytes, 0);

    node.set_quotas("loud", &quotas(0, 0, 2 * ten)).await.unwrap();
    node.shutdown().await;
    drop(node);
    let node = Node::open(config).await.unwrap();
    assert_eq!(size(&node), 2 * ten, "after a restart");
    let refused = track_many(&node, "loud", 30, 1).await.unwrap_err();
    assert_eq!(refused.code(), ErrorCode::StorageQuota);
    assert_eq!(refused.code().status(), 507);
    look_up(&node, "loud").await.unwrap();
    track_many(&node, "test", 0, 1).await.unwrap();
    node.set_quotas("loud", &quotas(0, 0, 3 * ten)).await.unwrap();
    track_many(&node, "loud", 30, 1).await.unwrap();
    node.shutdown().await;
}
