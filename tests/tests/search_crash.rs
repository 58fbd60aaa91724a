//! A node that crashes while it indexes has the same search index as one that builds it anew.
//!
//! - Kills come at random times under load.
//! - Power cuts come after a random number of calls of an indexer that works alone, so they reach
//!   every step of a commit.
//!
//! `ACQUAINT_TEST_KILLS` is the number of crashes, `ACQUAINT_TEST_SEED` that of a run to repeat.

#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use acquaint_testing::{Server, ServerOptions, TOKEN, WRITE_KEY_SERVER, number_from, seed_from};
use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

const KILLS: u64 = 8;
const USERS: u32 = 60;
const BATCH: u64 = 20;
const WITHIN: Duration = Duration::from_secs(60);

/// A message that changes a customer, or joins two.
fn message(number: u64, random: &mut ChaCha8Rng) -> Value {
    let user = random.random_range(0..USERS);
    let mut message = json!({"type": "identify", "messageId": format!("m-{number}"),
        "userId": format!("u-{user}"), "traits": {"name": format!("Customer{user} Visit{number}")}});
    if random.random_bool(0.2) {
        message["anonymousId"] = format!("browser-{}", random.random_range(0..USERS)).into();
    }
    message
}

/// Sends the messages after `number`, and advances it.
async fn send_batch(server: &Server, number: &mut u64, random: &mut ChaCha8Rng) {
    let batch: Vec<Value> = (1..=BATCH).map(|at| message(*number + at, random)).collect();
    *number += BATCH;
    let request = server.http().post(server.url("/v1/batch")).json(&json!({"batch": batch}));
    let sent = request.basic_auth(WRITE_KEY_SERVER, Some("")).send().await.unwrap();
    assert_eq!(sent.status(), 200);
}

/// Every customer as a search returns it, by id.
async fn all(server: &Server) -> BTreeMap<String, Value> {
    let (mut found, mut page) = (BTreeMap::new(), None::<String>);
    let begun = Instant::now();
    loop {
        let mut request = json!({"query": "", "limit": 100, "sort": "first_seen"});
        if let Some(page) = &page {
            request["page"] = page.as_str().into();
        }
        let url = server.url("/v1/search?consistency=strong");
        let answer = server.http().post(url).bearer_auth(TOKEN).json(&request).send().await;
        let answer = answer.unwrap();
        if answer.status() == 503 {
            assert!(begun.elapsed() < WITHIN, "the index is not complete:\n{}", server.log());
            tokio::time::sleep(Duration::from_millis(50)).await;
            continue;
        }
        let answer: Value = answer.json().await.unwrap();
        for customer in answer["customers"].as_array().unwrap_or_else(|| panic!("{answer}")) {
            found.insert(customer["id"].as_str().unwrap().to_owned(), customer.clone());
        }
        match answer["next"].as_str() {
            Some(next) => page = Some(next.to_owned()),
            None => return found,
        }
    }
}

#[tokio::test]
async fn an_index_survives_kills() {
    let seed = seed_from("ACQUAINT_TEST_SEED");
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    let mut server = Server::start(&ServerOptions::default()).await;
    let mut number = 0;
    for _ in 0..number_from("ACQUAINT_TEST_KILLS").unwrap_or(KILLS) {
        let end = Instant::now() + Duration::from_millis(random.random_range(100..700));
        while Instant::now() < end {
            send_batch(&server, &mut number, &mut random).await;
        }
        server.kill_nine();
        server.restart().await;
    }
    assert_equals_new_index(&mut server, seed).await;
}

/// Changes every file of the index that has this extension.
fn damage(server: &Server, extension: &str, how: fn(&mut Vec<u8>)) {
    let list = |folder| std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let files = list(server.data_dir().join("search")).flat_map(list);
    for file in files.filter(|file| file.extension().is_some_and(|own| own == extension)) {
        let mut bytes = std::fs::read(&file).unwrap();
        how(&mut bytes);
        std::fs::write(file, bytes).unwrap();
    }
}

#[tokio::test]
async fn a_damaged_index_is_built_again() {
    let mut server = Server::start(&ServerOptions::default()).await;
    send_batch(&server, &mut 0, &mut ChaCha8Rng::seed_from_u64(1)).await;
    let expected = all(&server).await;
    let zero: fn(&mut Vec<u8>) = |bytes| {
        let edge = bytes.len() / 7;
        bytes[edge..6 * edge].fill(0);
    };
    for (extension, how) in [("idx", zero), ("store", zero), ("term", Vec::clear)] {
        server.stop().await;
        damage(&server, extension, how);
        server.restart().await;
        assert_eq!(all(&server).await, expected, "{extension} at the start");
        damage(&server, extension, how);
        // Searches within 5 ms share a look at the files.
        tokio::time::sleep(Duration::from_millis(20)).await;
        assert_eq!(all(&server).await, expected, "{extension} while running");
    }
    assert_eq!(server.log().matches("the new search index serves").count(), 7);
}

#[cfg(target_os = "linux")]
mod power_cuts {
    use acquaint_power_loss::DiskOptions;
    use acquaint_testing::{Host, Isolation, PoweredServer, isolated};

    use super::*;

    const CUTS: u64 = 20;
    /// About the number of changing calls of a commit.
    const CALLS_MAX: u64 = 150;
    /// Longer than the pause of the indexer before a step.
    const CUT_WITHIN: Duration = Duration::from_secs(1);

    async fn survive(seed: u64) {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let disk = DiskOptions { seed, ..DiskOptions::default() };
        let mut node = PoweredServer::prepare(Host::loopback(), &ServerOptions::default(), &disk);
        node.server.restart().await;
        let mut number = 0;
        for _ in 0..number_from("ACQUAINT_TEST_KILLS").unwrap_or(CUTS) {
            // The update after a crash is the interrupted one, with no later message in it.
            all(&node.server).await;
            send_batch(&node.server, &mut number, &mut random).await;
            node.disk.power_off_after(random.random_range(0..CALLS_MAX));
            node.power_is_off_within(CUT_WITHIN).await;
            node.power_off();
            node.server.restart().await;
        }
        let log = node.server.log();
        assert!(!log.contains("the search index is damaged"), "seed {seed}:\n{log}");
        assert_equals_new_index(&mut node.server, seed).await;
    }

    #[test]
    fn an_index_survives_them() {
        let name = "power_cuts::an_index_survives_them";
        isolated(name, Isolation::Mounts, survive(seed_from("ACQUAINT_TEST_SEED")));
    }
}

async fn assert_equals_new_index(server: &mut Server, seed: u64) {
    let indexed = all(server).await;
    assert!(indexed.len() >= 50, "{} customers", indexed.len());
    server.stop().await;
    std::fs::remove_dir_all(server.data_dir().join("search")).unwrap();
    server.restart().await;
    let built = all(server).await;
    for (id, customer) in &built {
        assert_eq!(indexed.get(id), Some(customer), "seed {seed}: {id}");
    }
    assert_eq!(indexed.len(), built.len(), "seed {seed}: customers that are gone");
    server.assert_no_panic();
}
