//! The identity partition does not depend on the order of messages, on repetitions, batches or the
//! number of anchors groups.
//!
//! - Each node receives the messages in a different order, some of them twice, from several clients
//!   at once.
//! - Each partition is then computed again from the evidence of its node, in random orders with
//!   repetitions, partial states and batches (`acquaint identity score --orders`). The result must
//!   be the same.
//! - All nodes must give each identifier and each message to the same profile. Their digests can
//!   differ: these count the copies of opt-outs, which depend on the customers known at a time.
//! - CI uses a prefix of the omnichannel stream, a small generated shop, and few orders. `make
//!   orders` uses the whole stream, a shop of 20,000 customers, and twenty orders per node.

#![allow(clippy::unwrap_used)]

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use acquaint_testing::{
    ImportOptions, Server, ServerOptions, TOKEN, assert_same_bytes, import, skip, stream,
};
use serde_json::Value;

use crate::import_orders::export_without_copies;

/// The number of anchors groups of each node.
const ANCHORS_GROUPS: [u16; 3] = [1, 3, 7];
/// The number of imported messages in CI.
const LINES_IN_CI: usize = 4_000;
/// The number of orders per node in CI.
const ORDERS_IN_CI: usize = 4;
/// The number of customers of the generated shop in CI, with ten messages each.
const CUSTOMERS_IN_CI: usize = 200;
/// The time for pending identity work after an import.
const SETTLED_WITHIN: Duration = Duration::from_secs(120);

fn number(variable: &str, default: usize) -> usize {
    match std::env::var(variable) {
        Err(_) => default,
        Ok(all) if all == "all" => usize::MAX,
        Ok(text) => text.parse().unwrap_or_else(|_| panic!("{variable} is a number or `all`")),
    }
}

/// The messages in a random order, with every third one repeated at a random position.
fn disordered(messages: &[Value], seed: u64) -> Vec<Value> {
    let again = messages.iter().step_by(3);
    let all: Vec<Value> = messages.iter().chain(again).cloned().collect();
    stream::shuffled(&all, seed)
}

/// The digest of a node's partition, from the last line of its evidence.
async fn partition(server: &Server) -> Value {
    let request = server.http().get(server.url("/v1/identity/evidence"));
    let answer = request.bearer_auth(TOKEN).send().await.unwrap();
    let text = answer.text().await.unwrap();
    let last = text.lines().last().expect("the evidence has lines");
    let line: Value = serde_json::from_str(last).unwrap();
    line["partition"].clone()
}

async fn settled(server: &Server) -> Value {
    let begun = Instant::now();
    loop {
        let partition = partition(server).await;
        if partition["pending"] == false {
            return partition;
        }
        assert!(begun.elapsed() < SETTLED_WITHIN, "work stays pending: {partition}");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

/// The identifiers of each profile, and the profile of each message that was sent.
async fn assignments(server: &Server) -> Vec<u8> {
    let export = export_without_copies(server).await;
    let assignment = |line: &str| {
        let line: Value = serde_json::from_str(line).unwrap();
        let (profile, message) = (&line["profile"], &line["interaction"]);
        match profile.is_null() {
            true => format!("{} {}\n", message["messageId"], message["profileId"]),
            false => format!("{} {}\n", profile["id"], profile["identifiers"]),
        }
    };
    let all = String::from_iter(str::from_utf8(&export).unwrap().lines().map(assignment));
    assert!(all.contains("pf_") && all.contains("user_id"), "{all}");
    all.into()
}

/// `identity score` needs a truth file. Orders do not depend on it, so the generated shop has an
/// empty truth.
fn truth_of_nobody(server: &Server) -> PathBuf {
    let path = server.dir().join("truth.csv");
    std::fs::write(&path, "messageId,person_id,cls\nnever-sent,p1,ok\n").unwrap();
    path
}

fn score(server: &Server, truth: Option<&Path>, orders: usize, seed: u64) -> Value {
    let mut command = server.command();
    command.args(["identity", "score", "--json", "--truth"]);
    match truth {
        Some(directory) => {
            command.arg(directory.join("truth.csv.gz"));
            command.arg("--owners").arg(directory.join("identifiers.csv.gz"))
        }
        None => command.arg(truth_of_nobody(server)),
    };
    command.args(["--orders", &orders.to_string(), "--seed", &seed.to_string()]);
    command.env("ACQUAINT_URL", server.url(""));
    let output = command.env("ACQUAINT_TOKEN", TOKEN).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    serde_json::from_slice(&output.stdout).unwrap()
}

#[tokio::test]
async fn every_order_and_number_of_groups_gives_one_partition() {
    let lines = number("ACQUAINT_TEST_IMPORT_LINES", LINES_IN_CI);
    match stream::omnichannel(lines) {
        Some(messages) => {
            gives_one_partition(&messages, stream::omnichannel_dir().as_deref()).await
        }
        None => skip("omnichannel", "ACQUAINT_TEST_OMNICHANNEL names no folder"),
    }
}

#[tokio::test]
async fn every_order_of_a_generated_shop_gives_one_partition() {
    let customers = number("ACQUAINT_TEST_CUSTOMERS", CUSTOMERS_IN_CI);
    let messages = stream::sample(customers.try_into().unwrap(), customers * 10);
    gives_one_partition(&messages, None).await;
}

async fn gives_one_partition(messages: &[Value], truth: Option<&Path>) {
    let orders = number("ACQUAINT_TEST_ORDERS", ORDERS_IN_CI);
    let mut first = None;
    for (anchors_groups, batch_messages) in ANCHORS_GROUPS.into_iter().zip([1, 100, 2_500]) {
        let seed = u64::from(anchors_groups);
        let options = ServerOptions { anchors_groups, ..ServerOptions::default() };
        let server = Server::start(&options).await;
        let how = ImportOptions { batch_messages, in_flight: 32 };
        import(&server, &disordered(messages, seed), how).await;
        let partition = settled(&server).await;
        let report = score(&server, truth, orders, seed);
        println!(
            "{anchors_groups} groups, batches of {batch_messages}: {} {partition}\n  {} {} {}",
            report["orders"], report["pairwise"], report["oracle"], report["persons"]
        );
        assert_eq!(report["orders"]["agreement"], 1.0, "{anchors_groups} groups");
        assert_eq!(report["orders"]["agreementWithLive"], 1.0, "{anchors_groups} groups");
        server.assert_no_panic();
        let assigned = assignments(&server).await;
        let expected = first.get_or_insert_with(|| assigned.clone());
        assert_same_bytes(expected, &assigned, &format!("{anchors_groups} groups"));
    }
}
