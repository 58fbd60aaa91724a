//! Equal sets of messages give equal exports, but for their sequences.
//!
//! - The order, the batches, concurrent requests, repetitions and the number of groups (one, four
//!   or seven) make no difference.
//! - The copies of an opt-out are left out. They depend on the customers that are known at a time.
//! - CI imports a prefix of the stream. `make import-full` imports all of it
//!   (`ACQUAINT_TEST_IMPORT_LINES`).

#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;
use std::time::Instant;

use acquaint_testing::{
    ImportOptions, Server, ServerOptions, assert_same_bytes, export_without_sequences, import,
    skip, stream,
};
use serde_json::Value;

const LINES_IN_CI: usize = 4_000;

struct Way {
    name: &'static str,
    anchors_groups: u16,
    how: ImportOptions,
    messages: Vec<Value>,
}

fn lines() -> usize {
    match std::env::var("ACQUAINT_TEST_IMPORT_LINES") {
        Err(_) => LINES_IN_CI,
        Ok(all) if all == "all" => usize::MAX,
        Ok(number) => number.parse().expect("ACQUAINT_TEST_IMPORT_LINES is a number or `all`"),
    }
}

pub(crate) async fn export_without_copies(server: &Server) -> Vec<u8> {
    let export = String::from_utf8(server.export().await).unwrap();
    let lines = export.split_inclusive('\n');
    let sent = lines.filter(|line| !line.contains(r#""messageId":"statement-copy-"#));
    export_without_sequences(String::from_iter(sent))
}

async fn run(way: &Way) -> (Server, Vec<u8>) {
    let begun = Instant::now();
    let options = ServerOptions { anchors_groups: way.anchors_groups, ..ServerOptions::default() };
    let server = Server::start(&options).await;
    let verdicts = import(&server, &way.messages, way.how).await;
    let accepted = verdicts.iter().filter(|verdict| *verdict == "accepted").count();
    let duplicate = verdicts.iter().filter(|verdict| *verdict == "duplicate").count();
    let rejected = verdicts.len() - accepted - duplicate;
    let export = export_without_copies(&server).await;
    println!(
        "{:<28} {accepted} accepted, {duplicate} duplicate, {rejected} rejected, {} bytes, {:?}",
        way.name,
        export.len(),
        begun.elapsed()
    );
    server.assert_no_panic();
    (server, export)
}

async fn every_way_is_the_same(messages: Vec<Value>) {
    let in_order = Way {
        name: "in order, by 100",
        anchors_groups: 4,
        how: ImportOptions { batch_messages: 100, in_flight: 1 },
        messages,
    };
    let (server, expected) = run(&in_order).await;
    assert!(expected.len() > in_order.messages.len(), "the export holds something");

    let again = import(&server, &in_order.messages, in_order.how).await;
    assert!(again.iter().all(|verdict| verdict != "accepted"), "a second import adds nothing");
    assert_same_bytes(&expected, &export_without_copies(&server).await, "imported twice");
    drop(server);

    let mut backwards = in_order.messages.clone();
    backwards.reverse();
    let mut doubled = stream::shuffled(&in_order.messages, 3);
    doubled.extend(stream::shuffled(&in_order.messages, 4));
    let ways = [
        Way {
            name: "shuffled, one by one, 64 at once",
            anchors_groups: 1,
            how: ImportOptions { batch_messages: 1, in_flight: 64 },
            messages: stream::shuffled(&in_order.messages, 1),
        },
        Way {
            name: "shuffled, by 2,500, 8 at once",
            anchors_groups: 7,
            how: ImportOptions { batch_messages: 2_500, in_flight: 8 },
            messages: stream::shuffled(&in_order.messages, 2),
        },
        Way {
            name: "backwards, by 100, 16 at once",
            anchors_groups: 4,
            how: ImportOptions { batch_messages: 100, in_flight: 16 },
            messages: backwards,
        },
        Way {
            name: "twice shuffled, by 100, 16 at once",
            anchors_groups: 4,
            how: ImportOptions { batch_messages: 100, in_flight: 16 },
            messages: doubled,
        },
    ];
    for way in &ways {
        let (_, export) = run(way).await;
        assert_same_bytes(&expected, &export, way.name);
    }
}

#[tokio::test]
async fn every_import_of_the_omnichannel_stream_gives_the_same_export() {
    let Some(mut messages) = stream::omnichannel(lines()) else {
        skip("omnichannel", "ACQUAINT_TEST_OMNICHANNEL names no folder");
        return;
    };
    // Of two messages with one time, the order of receipt decides.
    let mut first_ids = BTreeMap::new();
    messages.retain(|one| {
        let first = first_ids.entry(one["timestamp"].to_string());
        *first.or_insert_with(|| one["messageId"].clone()) == one["messageId"]
    });
    every_way_is_the_same(messages).await;
}

#[tokio::test]
async fn every_import_of_a_generated_sample_gives_the_same_export() {
    every_way_is_the_same(stream::sample(100, lines().min(3_000))).await;
}
