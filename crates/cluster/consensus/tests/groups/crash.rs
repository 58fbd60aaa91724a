//! An entry that was appended but not applied before a crash is applied once at the next start.

use std::sync::Arc;

use acquaint_consensus::{Consensus, Error, TokioRuntime};
use bytes::Bytes;

use crate::ledger::{EntryRecorder, FAULT, POISON, entries, group, open, options, propose, start};

#[tokio::test(flavor = "multi_thread")]
async fn an_entry_that_was_appended_but_not_applied_is_applied_at_the_next_start() {
    let directory = tempfile::tempdir().unwrap();
    let store = open(directory.path());

    let node = start(&store, 2).await;
    let ledger = node.group(group(0)).unwrap();
    assert_eq!(propose(ledger, b"first").await, 1);
    let error = ledger.propose(Bytes::from_static(POISON)).await.unwrap_err();
    assert!(matches!(error, Error::Stopped { .. }), "{error}");
    assert!(error.outcome_unknown());
    let reason = node.failed().await;
    assert!(reason.contains("cannot apply entry 3 of anchors-0"), "{reason}");
    node.shutdown().await;
    assert_eq!(entries(&store, group(0)).count, 1, "nothing is skipped");

    let mut forgiving = options(&store, 2);
    forgiving.groups[0].1 = Arc::new(EntryRecorder { forgives: true });
    let node: Consensus<TokioRuntime> = Consensus::start(forgiving).await.unwrap();
    assert_eq!(entries(&store, group(0)).count, 2);
    assert_eq!(propose(node.group(group(0)).unwrap(), b"third").await, 3);
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_group_that_cannot_apply_does_not_start() {
    let directory = tempfile::tempdir().unwrap();
    let store = open(directory.path());
    let node = start(&store, 1).await;
    let ledger = node.group(group(0)).unwrap();
    ledger.propose(Bytes::from_static(POISON)).await.unwrap_err();
    node.shutdown().await;
    let again = Consensus::start_on_tokio(options(&store, 1)).await;
    assert!(again.is_err());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_panic_stops_the_node_and_its_message_is_kept() {
    // The first is applied on the task of the group, the second on its thread.
    for bytes in [FAULT.len(), 64 << 10] {
        let directory = tempfile::tempdir().unwrap();
        let store = open(directory.path());
        let node = start(&store, 1).await;
        let mut command = FAULT.to_vec();
        command.resize(bytes, 0);
        let refused = node.group(group(0)).unwrap().propose(command.into()).await;
        assert!(refused.unwrap_err().outcome_unknown());
        let reason = node.failed().await;
        let expected = "cannot apply entry 2 of anchors-0: panicked: no ledger takes this";
        assert!(reason.contains(expected), "{reason}");
        node.shutdown().await;
    }
}
