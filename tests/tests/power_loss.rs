//! Power cuts at random moments under load.
//!
//! - The disk loses unsynced writes and tears the write in progress ([`acquaint_power_loss`]).
//! - After every cut, the server starts without help, and its export contains every acknowledged
//!   message once.
//! - The same test fails on a disk that ignores `fsync`. `kill -9` cannot show this.
//!
//! `ACQUAINT_TEST_POWER_CUTS` sets the number of cuts (`make power-loss`).
//! `ACQUAINT_TEST_POWER_SEED` repeats the random choices, but not the exact moments.

#![cfg(target_os = "linux")]
#![allow(clippy::unwrap_used)]

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use acquaint_power_loss::{DiskOptions, FsyncMode};
use acquaint_testing::{
    Host, Isolation, PoweredServer, SentMessages, ServerOptions, Writer, form_cluster, isolated,
    number_from, seed_from, sized,
};
use rand::rngs::ChaCha8Rng;
use rand::seq::index;
use rand::{RngExt, SeedableRng};

/// Rounds with three nodes, each with a power cut of one, two or three of them.
const ROUNDS_OF_THREE_IN_CI: u64 = 6;
/// More than enough cuts to detect a disk that ignores fsync.
const CUTS_UNTIL_FOUND_OUT: u64 = 40;
const CUTS_IN_A_LIFE: usize = 20;
const WRITERS: usize = 6;
/// The latest moment of a cut, after the writers have started.
const LOAD_MS_MAX: u64 = 250;
/// The latest call of a cut.
const CALLS_MAX: u64 = 300;
/// About the number of changing calls during a start.
const STARTING_CALLS_MAX: u64 = 120;
const STARTED_WITHIN: Duration = Duration::from_millis(300);
const SEED: &str = "ACQUAINT_TEST_POWER_SEED";

/// Nodes with the same data, and the clients that write to them.
struct Site {
    nodes: Vec<PoweredServer>,
    writers: Vec<Writer>,
    rng: ChaCha8Rng,
    slowest: Duration,
}

impl Site {
    async fn start(fsync: FsyncMode, nodes: u64, seed: u64) -> Result<Self, String> {
        let nodes: Vec<PoweredServer> =
            (0..nodes).map(|number| node(fsync, nodes > 1, seed.wrapping_add(number))).collect();
        let urls: Vec<String> = nodes.iter().map(|node| node.server.url("")).collect();
        let writer = |number| Writer::new(number, seed, urls.clone());
        let mut site = Self {
            writers: (0..WRITERS).map(writer).collect(),
            nodes,
            rng: ChaCha8Rng::seed_from_u64(seed),
            slowest: Duration::ZERO,
        };
        match site.nodes.as_mut_slice() {
            [_] => site.start_nodes(&[0]).await?,
            nodes => {
                let mut servers: Vec<_> = nodes.iter_mut().map(|node| &mut node.server).collect();
                form_cluster(&mut servers).await?;
            }
        }
        Ok(site)
    }

    /// Loads the nodes, cuts the power of some of them, starts them again, and checks the exports.
    async fn round(&mut self) -> Result<(), String> {
        let stop = Arc::new(AtomicBool::new(false));
        let writers = std::mem::take(&mut self.writers);
        let tasks: Vec<_> =
            writers.into_iter().map(|writer| tokio::spawn(writer.run(stop.clone()))).collect();
        let count = self.rng.random_range(1..=self.nodes.len());
        let hit = index::sample(&mut self.rng, self.nodes.len(), count).into_vec();
        // Half of the cuts come after a time, half after a number of calls, which can fall between
        // a write and its fsync.
        let load = Duration::from_millis(self.rng.random_range(5..LOAD_MS_MAX));
        let calls = self.rng.random_range(0..CALLS_MAX);
        if self.rng.random() {
            self.nodes[hit[0]].disk.power_off_after(calls);
        }
        self.nodes[hit[0]].power_is_off_within(load).await;
        for place in &hit {
            self.nodes[*place].power_off();
        }
        // The other nodes sometimes continue alone for a moment.
        if hit.len() < self.nodes.len() && self.rng.random() {
            tokio::time::sleep(load).await;
        }
        stop.store(true, Ordering::Relaxed);
        for task in tasks {
            self.writers.push(task.await.unwrap());
        }
        self.start_nodes(&hit).await?;
        self.check().await
    }

    async fn start_nodes(&mut self, places: &[usize]) -> Result<(), String> {
        for place in places {
            let node = &mut self.nodes[*place];
            // One in four times, the power fails while the node creates its store or recovers.
            if self.rng.random_ratio(1, 4) {
                node.server.spawn();
                let calls = self.rng.random_range(0..STARTING_CALLS_MAX);
                node.disk.power_off_after(calls);
                node.power_is_off_within(STARTED_WITHIN).await;
                node.power_off();
            }
        }
        let begun = Instant::now();
        for place in places {
            self.nodes[*place].server.spawn();
        }
        // A node may need the others to become ready.
        for node in &mut self.nodes {
            node.server.wait_until_ok("/health/ready").await?;
        }
        self.slowest = self.slowest.max(begun.elapsed());
        Ok(())
    }

    async fn check(&self) -> Result<(), String> {
        let ledger = self.ledger();
        for node in &self.nodes {
            ledger.check_in_flight(&node.server.export_strong().await)?;
            ledger.check(&node.server.export_settled().await)?;
            node.server.assert_no_panic();
        }
        Ok(())
    }

    fn ledger(&self) -> SentMessages {
        let mut ledger = SentMessages::default();
        for writer in &self.writers {
            ledger.extend(writer.ledger());
        }
        ledger
    }

    /// Sends all pending messages, and checks that none is there twice.
    async fn finish(&mut self) -> Result<(), String> {
        for writer in &mut self.writers {
            writer.send_pending(&AtomicBool::new(false)).await;
        }
        self.check().await
    }
}

/// Runs the cuts on several new stores in turn, so that young stores are tested often and exports
/// stay short.
async fn survive(fsync: FsyncMode, nodes: u64, cuts: u64, seed: u64) -> Result<(), String> {
    for (life, begun) in (0..cuts).step_by(CUTS_IN_A_LIFE).enumerate() {
        let cuts = (cuts - begun).min(CUTS_IN_A_LIFE as u64);
        let ended = live(fsync, nodes, cuts, seed.wrapping_add(life as u64)).await;
        ended.map_err(|reason| format!("in life {life}, {reason}"))?;
    }
    Ok(())
}

async fn live(fsync: FsyncMode, nodes: u64, cuts: u64, seed: u64) -> Result<(), String> {
    let started = Site::start(fsync, nodes, seed).await;
    let mut site = started.map_err(|reason| format!("at the first start: {reason}"))?;
    for cut in 1..=cuts {
        let ended = site.round().await;
        ended.map_err(|reason| format!("after cut {cut}: {reason}"))?;
    }
    site.finish().await?;
    let acknowledged = site.ledger().acknowledged();
    println!(
        "{cuts} rounds, {acknowledged} messages acknowledged, slowest restart {:?}",
        site.slowest
    );
    for node in &site.nodes {
        let counts = node.disk.counts();
        println!("{counts:?}");
        assert!(counts.forgotten_writes > 0, "the power cut nothing off");
    }
    assert!(acknowledged as u64 > cuts, "next to nothing was written");
    Ok(())
}

fn node(fsync: FsyncMode, has_others: bool, seed: u64) -> PoweredServer {
    let place = match has_others {
        true => Host::loopback_with_peers(),
        false => Host::loopback(),
    };
    let disk = DiskOptions { fsync, seed, ..DiskOptions::default() };
    PoweredServer::prepare(place, &ServerOptions::default(), &disk)
}

#[test]
fn acknowledged_messages_survive_power_loss() {
    let cuts = number_from("ACQUAINT_TEST_POWER_CUTS").unwrap_or(sized(20, 40));
    let survived = survive(FsyncMode::Durable, 1, cuts, seed_from(SEED));
    if let Some(Err(reason)) =
        isolated("acknowledged_messages_survive_power_loss", Isolation::Mounts, survived)
    {
        panic!("{reason}");
    }
}

#[test]
fn acknowledged_messages_survive_power_loss_in_a_cluster() {
    let name = "acknowledged_messages_survive_power_loss_in_a_cluster";
    let cuts = number_from("ACQUAINT_TEST_POWER_CUTS").unwrap_or(ROUNDS_OF_THREE_IN_CI);
    let survived = survive(FsyncMode::Durable, 3, cuts, seed_from(SEED));
    if let Some(Err(reason)) = isolated(name, Isolation::Mounts, survived) {
        panic!("{reason}");
    }
}

#[test]
fn a_disk_that_ignores_fsync_is_detected() {
    let survived = survive(FsyncMode::Ignored, 1, CUTS_UNTIL_FOUND_OUT, seed_from(SEED));
    match isolated("a_disk_that_ignores_fsync_is_detected", Isolation::Mounts, survived) {
        Some(Ok(())) => panic!("nothing was lost in {CUTS_UNTIL_FOUND_OUT} cuts"),
        Some(Err(reason)) => println!("found out {reason}"),
        None => {}
    }
}
