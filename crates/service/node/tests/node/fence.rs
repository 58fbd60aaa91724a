//! An anchors group stops the message of a sender that has not learned of an erasure, and an
//! erasure needs no new command while a node lacks them.

use acquaint_api::erasure::ErasureRequest;
use acquaint_storage::command::{AnchorsCommand, AnchorsOutcome, COMMANDS};
use acquaint_storage::row::{EntryRow, ErasureRow, ErasureSurvey, PayloadRow};
use acquaint_storage::{GroupId, Key, NameHash, Read, codec};
use serde_json::json;

use super::cluster::Cluster;
use super::support::{caller, ingest, lookup, open, track, until};

#[tokio::test(flavor = "multi_thread")]
async fn a_late_command_stores_only_the_messages_of_others() {
    let (directory, group) = (tempfile::tempdir().unwrap(), GroupId::Anchors(0));
    let node = open(directory.path(), 1).await;
    let report = ingest(&node, &["bob", "ada", "eve"].map(|user| track("1", user, "Viewed"))).await;
    let index = report.position.groups[&group.number()];
    let (_, entry) = node.local.store().read_log(group, index..index + 1, 0).unwrap().remove(0);
    let PayloadRow::Command(command) = codec::decode::<EntryRow>(&entry).unwrap().payload else {
        panic!("no command")
    };
    let AnchorsCommand::Ingest(mut late) = codec::decode(&command).unwrap() else {
        panic!("no messages")
    };
    late.messages.iter_mut().for_each(|one| one.interaction.message_id = "2".parse().unwrap());

    let request = ErasureRequest { keys: vec!["user_id:ada".into()], ..ErasureRequest::default() };
    node.lifecycle.erase(&caller(&node), "e", &request).await.unwrap();
    until("the erasure", || !node.local.workspaces().erasures().has_uncleared()).await;
    node.shutdown().await;
    drop(node);
    let node = open(directory.path(), 1).await;
    let outcome = node.local.propose(group, &AnchorsCommand::Ingest(late)).await.unwrap();
    let AnchorsOutcome::Ingested(outcomes) = outcome else { panic!("{outcome:?}") };
    assert_eq!(Vec::from_iter(outcomes.iter().map(|one| one.duplicate)), [false, true, false]);
    node.local.catch_up().await.unwrap();
    assert!(lookup(&node, "user_id:ada").await.is_err());
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erasure_beside_an_older_node_has_no_survey_and_lifts_no_refusal() {
    let cluster = Cluster::start_with(1, [ErasureSurvey::COMMANDS - 1, COMMANDS, COMMANDS]).await;
    let node = &cluster.nodes[1];
    let allowed = || acquaint_replica::proposals::allowed(node.local.store()).unwrap();
    until("the earlier commands", || allowed() == ErasureSurvey::COMMANDS - 1).await;
    ingest(node, &[track("1", "ada", "Viewed")]).await;
    let request = ErasureRequest { keys: vec!["user_id:ada".into()], ..ErasureRequest::default() };
    node.lifecycle.erase(&caller(node), "e", &request).await.unwrap();
    until("the erasure", || !node.local.workspaces().erasures().has_uncleared()).await;
    let key = Key::Erasure { workspace: caller(node).workspace, id: NameHash::of("e") };
    let row: ErasureRow = node.local.store().view().get(&key).unwrap().unwrap();
    assert_eq!((codec::encode(&row)[0], row.plan.interactions), (1, 1));

    let context = json!({"consent": {"categoryPreferences": {"ads": true}}});
    ingest(node, &[json!({"type": "page", "userId": "ada", "context": context})]).await;
    assert!(lookup(node, "user_id:ada").await.unwrap().consents.unwrap_or_default().is_empty());
    cluster.shutdown().await;
}
