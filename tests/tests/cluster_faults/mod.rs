//! Clusters under random faults: each node has a private network and disk.
//!
//! - Faults: SIGKILL, SIGSTOP, power loss, full disks, network partitions in one or both
//!   directions, and restarts with a wrong clock. Clients write and read all the time.
//! - Strong operations on a key are linearizable, sessions never read older data, and bounded reads
//!   respect their staleness bound. At the end, the export of every node contains every
//!   acknowledged message once.
//!
//! `ACQUAINT_TEST_FAULTS` sets the number of faults (`make faults`), `ACQUAINT_TEST_FAULTS_SEED`
//! repeats a choice of faults.

#![cfg(target_os = "linux")]
#![allow(clippy::unwrap_used)]

mod cuts;

use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use acquaint_power_loss::DiskOptions;
use acquaint_testing::faults::{Fault, FaultyCluster, draw_length};
use acquaint_testing::{
    Isolation, Network, Observations, Observer, PoweredServer, Server, ServerOptions,
    assert_same_bytes, form_cluster, isolated, number_from, run_command, seed_from, sized,
};
use rand::SeedableRng;
use rand::rngs::ChaCha8Rng;

const FAULTS: &str = "ACQUAINT_TEST_FAULTS";
const SEED: &str = "ACQUAINT_TEST_FAULTS_SEED";
const OBSERVERS: u64 = 16;
/// The time for pending writes once all faults are over.
const PATIENCE: Duration = Duration::from_secs(60);
/// The pause between two faults.
const PEACE: Duration = Duration::from_millis(700);

async fn start(nodes: u8, seed: u64) -> Result<FaultyCluster, String> {
    let network = Network::new(nodes);
    let node = |number: u8| {
        let disk =
            DiskOptions { seed: seed.wrapping_add(u64::from(number)), ..DiskOptions::default() };
        PoweredServer::prepare(network.host(number), &ServerOptions::default(), &disk)
    };
    let mut nodes: Vec<PoweredServer> = (0..nodes).map(node).collect();
    let mut servers: Vec<_> = nodes.iter_mut().map(|node| &mut node.server).collect();
    form_cluster(&mut servers).await?;
    Ok(FaultyCluster::new(nodes, network))
}

/// Faults and their durations.
type Plan = Vec<(Vec<Fault>, Duration)>;

async fn survive(
    nodes: u8,
    plan: Plan,
    strong_asks: &'static str,
    seed: u64,
) -> Result<(), String> {
    let mut dice = ChaCha8Rng::seed_from_u64(seed);
    let mut cluster = start(nodes, seed).await?;
    let observations = Arc::new(Observations::new(strong_asks));
    let stop = Arc::new(AtomicBool::new(false));
    let urls: Vec<String> = cluster.nodes.iter().map(|node| node.server.url("")).collect();
    let observers: Vec<_> = (0..OBSERVERS)
        .map(|number| Observer::new(number, seed, urls.clone(), observations.clone()))
        .map(|observer| tokio::spawn(observer.run(stop.clone(), PATIENCE)))
        .collect();
    let begun = Instant::now();
    for (faults, length) in &plan {
        tokio::time::sleep(PEACE).await;
        println!("{:>8.3?} {faults:?} for {length:?}", begun.elapsed());
        faults.iter().for_each(|fault| cluster.inject(*fault));
        tokio::time::sleep(*length).await;
        cluster.recover(faults, &mut dice).await?;
    }
    stop.store(true, Ordering::Relaxed);
    for observer in observers {
        observer.await.map_err(|error| error.to_string())?;
    }
    println!("{observations}");
    observations.check()?;
    let servers: Vec<&Server> = cluster.nodes.iter().map(|node| &node.server).collect();
    let export = servers[0].export_settled().await;
    observations.ledger().check(&export)?;
    for server in &servers {
        let other = server.export_strong().await;
        assert_same_bytes(&export, &other, "the exports of two nodes");
        server.assert_no_panic();
    }
    run_command(servers[0], &["cluster", "compare"])?;
    let acknowledged = observations.ledger().acknowledged();
    assert!(acknowledged > plan.len(), "next to nothing was written");
    Ok(())
}

fn check(name: &str, nodes: u8) {
    let seed = seed_from(SEED);
    let mut dice = ChaCha8Rng::seed_from_u64(seed);
    let faults = number_from(FAULTS).unwrap_or(sized(5, 10));
    let plan = (0..faults).map(|_| (Fault::draw_some(nodes, &mut dice), draw_length(&mut dice)));
    let survived = survive(nodes, plan.collect(), "consistency=strong", seed);
    if let Some(Err(reason)) = isolated(name, Isolation::Network, survived) {
        panic!("{reason}");
    }
}

#[test]
fn one_node_keeps_its_guarantees_under_faults() {
    check("one_node_keeps_its_guarantees_under_faults", 1);
}

#[test]
fn three_nodes_keep_their_guarantees_under_faults() {
    check("three_nodes_keep_their_guarantees_under_faults", 3);
}

#[test]
fn local_reads_in_place_of_strong_ones_are_detected() {
    let plan = vec![(vec![Fault::Isolation(1)], Duration::from_secs(4))];
    let survived = survive(3, plan, "consistency=local", seed_from(SEED));
    match isolated("local_reads_in_place_of_strong_ones_are_detected", Isolation::Network, survived)
    {
        Some(Ok(())) => panic!("local reads passed for strong ones"),
        Some(Err(reason)) => assert!(reason.contains("Interactions"), "{reason}"),
        None => {}
    }
}

/// Ends a fault of a single node, whose process ends during the recovery.
async fn recover_from_late_stop(cluster: &mut FaultyCluster, fault: Fault) -> Result<(), String> {
    // The paused process counts as running, and is not ready.
    cluster.inject(Fault::Pause(0));
    let pid = cluster.nodes[0].server.pid().to_string();
    let stop = async {
        tokio::time::sleep(PEACE).await;
        assert!(Command::new("kill").args(["-KILL", &pid]).status().unwrap().success());
    };
    let (faults, mut dice) = ([fault], ChaCha8Rng::seed_from_u64(1));
    tokio::join!(cluster.recover(&faults, &mut dice), stop).0
}

#[test]
fn only_a_full_disk_excuses_a_late_stop() {
    let both = async {
        let mut cluster = start(1, 1).await.unwrap();
        recover_from_late_stop(&mut cluster, Fault::FullDisk(0)).await.unwrap();
        let reason = recover_from_late_stop(&mut cluster, Fault::Isolation(0)).await.unwrap_err();
        assert!(reason.contains("the server exited"), "{reason}");
    };
    isolated("only_a_full_disk_excuses_a_late_stop", Isolation::Network, both);
}
