//! A cluster into which a test injects faults.

use std::ops::Range;

use acquaint_power_loss::DiskOptions;
use rand::RngExt;
use rand::rngs::ChaCha8Rng;

use super::wrong_clock::WrongClock;
use super::{Fault, Network};
use crate::nodes::PoweredServer;

/// The free space that a full disk keeps: less than the server requires.
const FULL_BYTES: u64 = 1 << 20;
/// The largest clock offset, in either direction.
const CLOCK_OFFSET_SECONDS_MAX: i64 = 3_600;

/// A cluster with its network and the current faults.
#[derive(Debug)]
pub struct FaultyCluster {
    /// The nodes.
    pub nodes: Vec<PoweredServer>,
    network: Network,
    wrong_clock: WrongClock,
}

impl FaultyCluster {
    /// A cluster without faults.
    pub fn new(nodes: Vec<PoweredServer>, network: Network) -> Self {
        Self { nodes, network, wrong_clock: WrongClock::build() }
    }

    /// Injects a fault.
    pub fn inject(&mut self, fault: Fault) {
        match fault {
            Fault::Kill(node) => self.node(node).server.kill_nine(),
            Fault::PowerLoss(node) => self.node(node).power_off(),
            Fault::Pause(node) => self.node(node).server.signal("STOP"),
            Fault::Isolation(node) => {
                self.cut(|from, to| (from == node) != (to == node));
            }
            Fault::Deafness(node) => self.cut(|_, to| to == node),
            Fault::Muteness(node) => self.cut(|from, _| from == node),
            Fault::Bridge(node) => self.cut(|from, to| from != node && to != node),
            Fault::Cut(one, other) => {
                self.cut(|from, to| [(from, to), (to, from)].contains(&(one, other)))
            }
            Fault::OneWayCut(from, to) => self.network.cut(from, to),
            Fault::Firewall(from, to) => self.network.block(from, to),
            Fault::FullDisk(node) => {
                let disk = &self.node(node).disk;
                disk.set_capacity(disk.used_bytes() + FULL_BYTES);
            }
        }
    }

    /// Ends the faults and waits until all nodes are ready. Stopped nodes start again, some with a
    /// wrong clock.
    ///
    /// # Errors
    /// The reason why a node did not become ready.
    pub async fn recover(&mut self, faults: &[Fault], rng: &mut ChaCha8Rng) -> Result<(), String> {
        self.network.heal();
        for fault in faults {
            match *fault {
                Fault::Pause(node) => self.node(node).server.signal("CONT"),
                Fault::FullDisk(node) => {
                    let room = DiskOptions::default().capacity_bytes;
                    self.node(node).disk.set_capacity(room);
                }
                _ => {}
            }
        }
        // A node may also have stopped by itself, as with a full disk.
        let started: Vec<bool> =
            self.numbers().map(|node| self.start_if_stopped(node, rng)).collect();
        // Wait only now: a node may need the others to become ready.
        for (node, is_started) in (0..).zip(started) {
            // A node whose write failed at the end of the fault was still running above.
            let may_stop = !is_started && faults.contains(&Fault::FullDisk(node));
            match self.wait_until_ready(node).await {
                Err(_) if may_stop && self.start_if_stopped(node, rng) => {
                    self.wait_until_ready(node).await?;
                }
                ready => ready?,
            }
        }
        Ok(())
    }

    /// Starts a node unless it is running. Returns whether it was started.
    fn start_if_stopped(&mut self, node: u8, rng: &mut ChaCha8Rng) -> bool {
        if self.node(node).server.is_running() {
            return false;
        }
        let clock = self.draw_clock(rng);
        let server = &mut self.node(node).server;
        server.kill_nine();
        server.set_environment(clock);
        server.spawn();
        true
    }

    async fn wait_until_ready(&mut self, node: u8) -> Result<(), String> {
        self.node(node).server.wait_until_ok("/health/ready").await
    }

    /// Environment variables that set a wrong clock, or none.
    pub fn draw_clock(&self, rng: &mut ChaCha8Rng) -> Vec<(String, String)> {
        let offset = match rng.random_range(0..3) {
            0 => return Vec::new(),
            1 => rng.random_range(-10..=10),
            _ => rng.random_range(-CLOCK_OFFSET_SECONDS_MAX..=CLOCK_OFFSET_SECONDS_MAX),
        };
        self.wrong_clock.environment(offset)
    }

    fn numbers(&self) -> Range<u8> {
        0..u8::try_from(self.nodes.len()).expect("a test has few nodes")
    }

    fn node(&mut self, node: u8) -> &mut PoweredServer {
        &mut self.nodes[usize::from(node)]
    }

    fn cut(&self, is_cut: impl Fn(u8, u8) -> bool) {
        for from in self.numbers() {
            for to in self.numbers().filter(|to| *to != from) {
                if is_cut(from, to) {
                    self.network.cut(from, to);
                }
            }
        }
    }
}
