//! An anchors group stops the message of a sender that has not learned of an erasure. No fact
//! passes an erasure.

use std::task::{Context, Waker};
use std::time::Duration;

use acquaint_api::ErrorCode;
use acquaint_api::erasure::ErasureRequest;
use acquaint_audit::AuditWriter;
use acquaint_consensus::TokioRuntime;
use acquaint_node::{Node, Timestamp};
use acquaint_replica::RunningWorker;
use acquaint_storage::command::{AnchorsCommand, AnchorsOutcome};
use acquaint_storage::row::{EntryRow, PayloadRow};
use acquaint_storage::{GroupId, codec};
use serde_json::{from_value, json};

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
    late[0].messages.iter_mut().for_each(|one| one.interaction.message_id = "2".parse().unwrap());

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

async fn erase_ada(node: &Node) {
    let request = ErasureRequest { keys: vec!["user_id:ada".into()], ..ErasureRequest::default() };
    node.lifecycle.erase(&caller(node), "e", &request).await.unwrap();
    until("the erasure", || !node.local.workspaces().erasures().has_uncleared()).await;
}

async fn count_facts(node: &Node) -> usize {
    node.reports.list_facts(&caller(node)).await.unwrap().facts.len()
}

/// A fact between the plan and the marks of a request has such a time.
#[tokio::test(flavor = "multi_thread")]
async fn an_erasure_takes_a_fact_with_a_later_time() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    ingest(&node, &["ada", "bob", "eve"].map(|user| track("1", user, "Viewed"))).await;
    let time = Timestamp(acquaint_access::now().0 + 600_000).to_string();
    for (id, key) in [("01", "user_id:ada"), ("02", "user_id:eve")] {
        let fact = json!({"id": id.repeat(16), "kind": "never_link", "a": key, "b": "user_id:bob",
            "author": "test", "reason": "two people", "time": time});
        node.restore_fact(&caller(&node), &from_value(fact).unwrap()).await.unwrap();
    }
    erase_ada(&node).await;
    assert_eq!(count_facts(&node).await, 1);
    assert!(lookup(&node, "user_id:ada").await.is_err());
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_fact_that_an_erasure_overtakes_erases_itself() {
    let directory = tempfile::tempdir().unwrap();
    let node = open(directory.path(), 1).await;
    ingest(&node, &["ada", "bob"].map(|user| track("1", user, "Viewed"))).await;
    let fact = json!({"kind": "never_link", "a": "user_id:ada", "b": "user_id:bob",
        "author": "test", "reason": "two people"});
    let (caller, fact) = (caller(&node), from_value(fact).unwrap());
    // The request pauses as soon as its fact is stored.
    let mut stating = Box::pin(node.put_fact(&caller, &fact));
    while count_facts(&node).await == 0 {
        assert!(stating.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending());
        tokio::time::sleep(Duration::from_millis(100)).await;
        node.local.barrier().await.unwrap();
    }
    // No eraser finds the fact, as if it had already read them all.
    node.stop_workers().await;
    let audit = AuditWriter::new(&node.audit);
    let audit = RunningWorker::<TokioRuntime>::start(audit, node.local.counters());
    let request = ErasureRequest { keys: vec!["user_id:ada".into()], ..ErasureRequest::default() };
    node.lifecycle.erase(&caller, "e", &request).await.unwrap();
    assert_eq!(stating.await.unwrap_err().code(), ErrorCode::IdentifierBlocked);
    assert_eq!(count_facts(&node).await, 0);
    audit.stop().await;
    node.shutdown().await;
}
