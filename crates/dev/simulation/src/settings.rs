//! The settings of a run, drawn from its seed.

use std::time::Duration;

use acquaint_storage::{GroupId, SlotMap};
use rand::RngExt;
use rand::rngs::ChaCha8Rng;
use rand::seq::IndexedRandom;

use crate::scenario::Scenario;

/// The group that collects the messages of all boards.
pub(crate) const COLLECTOR: GroupId = GroupId::Identity(0);
/// The number of keys of each board.
pub(crate) const KEYS: u8 = 2;
/// The limit of clients, which keeps the check of histories fast.
pub(crate) const CLIENTS_MAX: u64 = 10;

/// The settings of a run.
#[derive(Clone, Debug)]
pub(crate) struct Settings {
    pub(crate) scenario: Scenario,
    /// Whether the cluster grows to three zones, and layouts move its groups.
    pub(crate) has_layouts: bool,
    pub(crate) has_faults: bool,
    /// The initial number of nodes, all of them voters.
    pub(crate) nodes: u64,
    /// The number of boards.
    pub(crate) boards: u16,
    pub(crate) clients: u64,
    /// The duration of the phase with faults, in virtual time.
    pub(crate) fault_phase: Duration,
    /// The maximum pause of a client between operations.
    pub(crate) think: Duration,
    /// The maximum pause between faults.
    pub(crate) pause: Duration,
    /// The number of applied entries that logs keep. It is low, so that nodes need snapshots after
    /// an outage.
    pub(crate) log_keep_entries: u64,
    pub(crate) purge_interval: Duration,
    /// The maximum error of clock rates, in parts per million.
    pub(crate) clock_error_ppm: u32,
    /// The maximum padding of a command, in bytes.
    pub(crate) padding_bytes: usize,
}

impl Settings {
    pub(crate) fn draw(rng: &mut ChaCha8Rng) -> Self {
        let seconds = |rng: &mut ChaCha8Rng, from, to| {
            rng.random_range(Duration::from_secs(from)..Duration::from_secs(to))
        };
        Settings {
            scenario: match rng.random() {
                true => Scenario::Boards,
                false => Scenario::Profiles,
            },
            has_layouts: false,
            has_faults: true,
            nodes: [3, 3, 3, 4, 5].choose(rng).copied().unwrap_or(3),
            boards: [1, 2].choose(rng).copied().unwrap_or(1),
            clients: 2 + rng.random_range(0..CLIENTS_MAX - 1),
            fault_phase: seconds(rng, 60, 240),
            think: rng.random_range(Duration::from_millis(20)..Duration::from_millis(1_500)),
            pause: seconds(rng, 1, 8),
            log_keep_entries: [5, 20, 200].choose(rng).copied().unwrap_or(20),
            purge_interval: rng.random_range(Duration::from_millis(200)..Duration::from_secs(5)),
            clock_error_ppm: [0, 10_000, 100_000].choose(rng).copied().unwrap_or(0),
            padding_bytes: [8, 200, 20_000].choose(rng).copied().unwrap_or(8),
        }
    }

    /// The same for a run with layouts. Any eight consecutive seeds have every kind of run.
    pub(crate) fn draw_with_layouts(seed: u64, rng: &mut ChaCha8Rng) -> Self {
        let has_faults = seed % 8 >= 2;
        Settings {
            scenario: if seed % 2 == 1 { Scenario::Profiles } else { Scenario::Boards },
            has_layouts: true,
            has_faults,
            nodes: 1,
            boards: 2,
            clients: 4,
            fault_phase: Duration::from_secs(if has_faults { 90 } else { 40 }),
            think: rng.random_range(Duration::from_millis(300)..Duration::from_millis(1_500)),
            pause: rng.random_range(Duration::from_secs(4)..Duration::from_secs(30)),
            ..Self::draw(rng)
        }
    }

    /// The boards.
    pub(crate) fn boards(&self) -> impl Iterator<Item = GroupId> + use<> {
        (0..self.boards).map(GroupId::Anchors)
    }

    /// All groups.
    pub(crate) fn groups(&self) -> impl Iterator<Item = GroupId> + use<> {
        let registry = (self.scenario == Scenario::Profiles).then_some(GroupId::Registry);
        self.boards().chain([COLLECTOR]).chain(registry)
    }

    pub(crate) fn slot_map(&self) -> SlotMap {
        SlotMap::new(self.boards)
    }
}
