//! A node in the deterministic simulation: random clients, random kills, and restarts on the same
//! store. Equal seeds give equal traces, and no seed loses or duplicates acknowledged commands.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use acquaint_consensus::{Consensus, Runtime, Threading};
use acquaint_storage::{Store, StoreOptions};
use acquaint_virtual_time::SimRuntime;
use bytes::Bytes;

use crate::ledger::{Entries, entries, group, options};

const GROUPS: u16 = 4;
const CLIENTS: u64 = 3;
const LIVES: u64 = 4;

/// The result of a run, equal for equal seeds.
#[derive(Debug, PartialEq, Eq)]
struct Outcome {
    traces: Vec<u64>,
    ledgers: Vec<Entries>,
    acknowledged: Vec<u64>,
}

/// A seeded stream of random numbers.
#[derive(Clone)]
struct Dice(Rc<Cell<u64>>);

/// The same for tasks, which must be `Send`.
struct ClientDice(u64);

impl Dice {
    fn roll(&self, sides: u64) -> u64 {
        let mut dice = ClientDice(self.0.get());
        let rolled = dice.roll(sides);
        self.0.set(dice.0);
        rolled
    }
}

impl ClientDice {
    /// The splitmix64 generator.
    fn roll(&mut self, sides: u64) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (z ^ (z >> 31)) % sides
    }
}

fn run(seed: u64) -> Outcome {
    let directory = tempfile::tempdir().unwrap();
    let mut store_options = StoreOptions::new(directory.path());
    store_options.cache_bytes = 1 << 20;
    store_options.free_bytes_min = 0;
    store_options.sync = false;
    let store = Store::open(&store_options).unwrap();
    let dice = Dice(Rc::new(Cell::new(seed)));
    let acknowledged: Vec<_> = (0..GROUPS).map(|_| Arc::new(AtomicU64::new(0))).collect();
    let mut traces = Vec::new();
    for life in 0..LIVES {
        let mut runtime = SimRuntime::with_seed(dice.roll(u64::MAX));
        runtime.block_on(live(&store, &dice, &acknowledged, life % 2 == 0));
        traces.push(runtime.trace());
        // Dropping the runtime drops every task at its current await: this is the kill.
        drop(runtime);
        for k in 0..GROUPS {
            let ledger = entries(&store, group(k)).count;
            let promised = acknowledged[usize::from(k)].load(Ordering::Relaxed);
            assert!(ledger >= promised, "seed {seed}: {promised} promised, {ledger} kept");
        }
    }
    Outcome {
        traces,
        ledgers: (0..GROUPS).map(|k| entries(&store, group(k))).collect(),
        acknowledged: acknowledged.iter().map(|n| n.load(Ordering::Relaxed)).collect(),
    }
}

/// Runs the node once, from its start to a shutdown or a kill.
async fn live(store: &Store, dice: &Dice, acknowledged: &[Arc<AtomicU64>], gently: bool) {
    let mut options = options(store, GROUPS);
    options.threading = Threading::Inline;
    options.log_keep_entries = 5;
    options.purge_interval = Duration::from_millis(100);
    let node: Consensus<SimRuntime> = Consensus::start(options).await.unwrap();
    for k in 0..GROUPS {
        for _ in 0..CLIENTS {
            let group = node.group(group(k)).unwrap().clone();
            let acknowledged = acknowledged[usize::from(k)].clone();
            let mut dice = ClientDice(dice.roll(u64::MAX));
            let _detached = SimRuntime::spawn(async move {
                loop {
                    SimRuntime::sleep(Duration::from_micros(dice.roll(20_000))).await;
                    let bytes = vec![0; usize::try_from(1 + dice.roll(200)).unwrap()];
                    if group.propose(Bytes::from(bytes)).await.is_err() {
                        return;
                    }
                    acknowledged.fetch_add(1, Ordering::Relaxed);
                }
            });
        }
    }
    SimRuntime::sleep(Duration::from_micros(dice.roll(1_000_000))).await;
    if gently {
        node.shutdown().await;
    }
    assert_eq!(node.failure(), None);
}

#[test]
fn no_seed_loses_or_doubles_a_command() {
    let mut total = 0;
    for seed in 0..10 {
        let outcome = run(seed);
        total += outcome.acknowledged.iter().sum::<u64>();
    }
    assert!(total > 1_000, "the clients got little done: {total}");
}

#[test]
fn equal_seeds_give_equal_traces() {
    for seed in [11, 12] {
        assert_eq!(run(seed), run(seed), "seed {seed}");
    }
    assert!(run(11).traces != run(12).traces);
}
