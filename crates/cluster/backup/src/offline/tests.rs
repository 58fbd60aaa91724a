//! A survivor whose groups end at different moments. The test sets some of them back.

#![allow(clippy::unwrap_used)]

use std::process::Command;

use acquaint_storage::{GroupId, KeyRange, LogBatch, SlotMap, Store};
use acquaint_testing::{
    ImportOptions, Server, ServerOptions, TOKEN, assert_same_bytes, export_without_sequences,
    import,
};
use serde_json::{Value, json};

use super::open_store;
use crate::Survivor;

const ANCHORS: GroupId = GroupId::Anchors(0);

/// The second day adds strands, and changes the evidence of those of the first.
async fn send(server: &Server, day: usize) {
    let message = |number| {
        json!({
            "type": "identify", "messageId": format!("m-{day}-{number}"),
            "userId": format!("u-{}", number % 7), "anonymousId": format!("a-{number}"),
            "timestamp": format!("2026-01-0{day}T10:00:00Z"), "traits": {"day": day},
        })
    };
    let messages: Vec<Value> = (0..day * 5).map(message).collect();
    import(server, &messages, ImportOptions { batch_messages: 5, in_flight: 1 }).await;
}

/// The export, and the evidence with the digest of the graph.
async fn state(server: &Server) -> Vec<u8> {
    let export = export_without_sequences(server.export_settled().await);
    let request = server.http().get(server.url("/v1/identity/evidence")).bearer_auth(TOKEN);
    let evidence = request.send().await.unwrap().error_for_status().unwrap().text().await.unwrap();
    [export, evidence.lines().last().unwrap().into()].concat()
}

/// Recovers a copy of a stopped node, in which one group has an earlier state.
async fn recover(of: &Server, group: GroupId, earlier: &Store, options: &ServerOptions) -> Server {
    let mut copy = Server::prepare(options);
    assert!(
        Command::new("cp")
            .arg("-R")
            .args([of.data_dir(), copy.data_dir()])
            .status()
            .unwrap()
            .success()
    );
    let (store, mut log) = (open_store(&copy.data_dir()).unwrap(), LogBatch::new());
    store.copy_group(earlier, group, &SlotMap::new(1)).unwrap();
    log.truncate_from(group, 0);
    store.write_log(log).unwrap();
    store.delete_rows(&KeyRange::outbox(ANCHORS)).unwrap();
    drop(store);
    Survivor::open(&copy.data_dir()).unwrap().recover().unwrap();
    copy.restart().await;
    while copy.get("/v1/facts").await.1.to_string().contains(r#""pending":true"#) {
        tokio::time::sleep(std::time::Duration::from_millis(50)).await;
    }
    copy
}

#[tokio::test(flavor = "multi_thread")]
async fn groups_that_end_at_different_moments_are_aligned() {
    let options = ServerOptions { anchors_groups: 1, ..ServerOptions::default() };
    let mut server = Server::start(&options).await;
    send(&server, 1).await;
    server.stop().await;
    let directory = server.dir().join("earlier");
    std::fs::create_dir(&directory).unwrap();
    open_store(&server.data_dir()).unwrap().copy_to(&directory).unwrap();
    let earlier = open_store(&directory).unwrap();
    server.restart().await;
    for mut fact in [
        json!({"kind": "revoke_message", "message": "m-1-0", "key": "user_id:u-0"}),
        json!({"kind": "revoke_statements", "source": "server"}),
    ] {
        (fact["author"], fact["reason"]) = (json!("test"), json!("test"));
        let request = server.http().post(server.url("/v1/facts")).bearer_auth(TOKEN);
        assert_eq!(request.json(&fact).send().await.unwrap().status(), 201);
    }
    let first_day = state(&server).await;
    send(&server, 2).await;
    let both_days = state(&server).await;
    server.stop().await;

    let recovered = recover(&server, ANCHORS, &earlier, &options).await;
    assert_same_bytes(&first_day, &state(&recovered).await, "identity was ahead");
    send(&recovered, 2).await;
    assert_same_bytes(&both_days, &state(&recovered).await, "the lost messages came again");

    let without_facts = Server::start(&options).await;
    send(&without_facts, 1).await;
    send(&without_facts, 2).await;
    let recovered = recover(&server, GroupId::Identity(0), &earlier, &options).await;
    assert_same_bytes(
        &state(&without_facts).await,
        &state(&recovered).await,
        "identity was behind",
    );
}
