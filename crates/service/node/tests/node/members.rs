//! New commands wait for the nodes that run, and for no others.

use std::sync::Arc;

use acquaint_api::cluster::AdmissionBody;
use acquaint_consensus::{At, Machine};
use acquaint_feed::FeedWriter;
use acquaint_node::{Node, UnjoinedNode, checked_admission};
use acquaint_replica::{RegistryMachine, Workspaces};
use acquaint_storage::command::{COMMANDS, RegistryCommand, RegistryOutcome};
use acquaint_storage::row::MemberRow;
use acquaint_storage::{GroupId, Store, StoreOptions, codec};

use super::support::config;

fn member(node: u64, commands: u16) -> MemberRow {
    MemberRow {
        peer_address: format!("127.0.0.1:{node}"),
        http_address: String::new(),
        program: String::new(),
        commands,
        draining: false,
    }
}

#[test]
fn a_node_that_never_started_holds_no_commands_back() {
    let directory = tempfile::tempdir().unwrap();
    let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
    let workspaces = Arc::new(Workspaces::open(store.clone()).unwrap());
    let feed = FeedWriter::new(GroupId::Registry, Arc::default());
    let machine = RegistryMachine::new(workspaces, feed);
    let mut index = 1;
    let mut apply = |command: RegistryCommand| -> RegistryOutcome {
        index += 1;
        let mut batch = store.batch(GroupId::Registry);
        let at = At { group: GroupId::Registry, index };
        let outcome = machine.apply(at, &codec::encode(&command), &mut batch).unwrap();
        batch.commit().unwrap();
        codec::decode(&outcome).unwrap()
    };
    let announce =
        |node, commands| RegistryCommand::Announce { node, member: member(node, commands) };
    let refusal = |outcome| match outcome {
        RegistryOutcome::Refused { reason } => reason,
        other => panic!("{other:?}"),
    };
    assert_eq!(apply(announce(1, COMMANDS + 1)), RegistryOutcome::Done);
    let admit = |port| RegistryCommand::Admit {
        peer_address: format!("127.0.0.1:{port}"),
        http_address: String::new(),
        key: [0; 32],
        expires_ms: 0,
    };
    let RegistryOutcome::Admitted { node: running } = apply(admit(2)) else { unreachable!() };
    let RegistryOutcome::Admitted { node: absent } = apply(admit(3)) else { unreachable!() };
    assert_eq!(apply(announce(running, COMMANDS)), RegistryOutcome::Done);
    let reason = refusal(apply(RegistryCommand::AllowCommands(COMMANDS + 1)));
    assert!(reason.contains(&format!("node {running} only supports")), "{reason}");

    assert_eq!(apply(announce(running, COMMANDS + 1)), RegistryOutcome::Done);
    assert_eq!(apply(RegistryCommand::AllowCommands(COMMANDS + 1)), RegistryOutcome::Done);
    // It starts at last, with an old program.
    let reason = refusal(apply(announce(absent, COMMANDS)));
    assert!(reason.contains("start a newer program"), "{reason}");
    assert_eq!(apply(announce(absent, COMMANDS + 1)), RegistryOutcome::Done);
}

#[test]
fn a_program_that_is_too_old_cannot_join() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = config(directory.path(), 2);
    config.cluster.peer_listen = "127.0.0.1:0".to_owned();
    let admission = |commands| AdmissionBody {
        cluster: "00".repeat(16),
        node: 7,
        anchors_groups: 2,
        identity_groups: None,
        commands,
        generation: 0,
        open: true,
        token: String::new(),
        peers: [(1, "127.0.0.1:1".to_owned())].into(),
    };
    let error = checked_admission(&config, &admission(COMMANDS + 1)).unwrap_err().to_string();
    assert!(error.contains("start a newer program"), "{error}");
    checked_admission(&config, &admission(COMMANDS)).unwrap();
    // A cluster with access keys takes no node without, and one without takes none with keys.
    let closed = AdmissionBody { open: false, ..admission(COMMANDS) };
    let error = checked_admission(&config, &closed).unwrap_err().to_string();
    assert!(error.contains("this node has none"), "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_comparison_does_not_hold_up_the_membership() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = config(directory.path(), 1);
    config.cluster.peer_listen = "127.0.0.1:0".to_owned();
    config.cluster.peer_address = "127.0.0.1:1".to_owned();
    config.cluster.http_address = "http://127.0.0.1:1".to_owned();
    UnjoinedNode::open(&config).unwrap().unwrap().init().unwrap();
    let node = Node::open(config).await.unwrap();
    // A comparison reads the whole state, and drains pass through the membership.
    let names: Vec<String> = node.workers().workers.into_iter().map(|one| one.name).collect();
    for name in ["comparison", "membership"] {
        assert!(names.iter().any(|known| known == name), "{name} has no worker: {names:?}");
    }
    node.shutdown().await;
}
