//! The size of a run, and the memory of its servers.

use std::path::PathBuf;
use std::time::Duration;

use acquaint_bench::{Population, Settings, Workload};

/// The size of a run. Each benchmark derives its own from these figures.
#[derive(Clone, Debug)]
pub struct Options {
    /// Customers of the population.
    pub profiles: usize,
    /// Customers with nine anchors.
    pub talkers: usize,
    /// The measured time of one contender in one round.
    pub time: Duration,
    pub warm_up: Duration,
    pub rounds: usize,
    /// Whether `ACQUAINT_TEST_BIN` names the program, which may then be another build.
    pub has_other_program: bool,
    /// The earlier program, for `compare`.
    pub against: Option<PathBuf>,
}

/// The environment variables of the size.
pub(crate) const VARIABLES: [&str; 3] = ["BENCH_PROFILES", "BENCH_SECONDS", "BENCH_ROUNDS"];
/// The version of the workloads and of their measurement. Raise it with each change after which
/// earlier ratios are not comparable.
pub(crate) const METHOD: u32 = 4;
/// The cache size of a single node's store, and of the shared buffers of PostgreSQL.
pub(crate) const CACHE_BYTES: u64 = 256 << 20;
/// The default size of the cache of responses.
pub const ANSWERS_BYTES_MAX: u64 = 64 << 20;
/// The write buffers of a node's store.
const WRITE_BUFFERS_BYTES: u64 = 256 << 20;
/// The default memory of the search index and of the measures.
pub const DERIVED_MEMORY_BYTES: u64 = (64 + 80) << 20;
/// All caches and buffers of a node without search and measures, and of one with them.
pub(crate) const CORE_MEMORY_BYTES: u64 = CACHE_BYTES + ANSWERS_BYTES_MAX + WRITE_BUFFERS_BYTES;
pub(crate) const MEMORY_BYTES: u64 = CORE_MEMORY_BYTES + DERIVED_MEMORY_BYTES;

/// The number of connections for all lookups.
pub(crate) const LOOKUP_CONNECTIONS: usize = 16;

/// The number of connections that send batches of this size.
pub(crate) const fn ingest_connections(batch: usize) -> usize {
    match batch {
        1 => 64,
        1_000 => 4,
        _ => 8,
    }
}

impl Options {
    pub fn from_environment() -> Result<Self, String> {
        let [profiles, seconds, rounds] = VARIABLES;
        let time = Duration::from_secs_f64(number(seconds, 1.0)?);
        let options = Self {
            profiles: number(profiles, 100_000.0)? as usize,
            talkers: 512,
            time,
            warm_up: time / 4,
            rounds: number(rounds, 3.0)? as usize,
            has_other_program: std::env::var_os("ACQUAINT_TEST_BIN").is_some(),
            against: None,
        };
        match options.rounds > 0 && options.profiles > 0 && !time.is_zero() {
            true => Ok(options),
            false => Err(format!("{profiles}, {seconds} and {rounds} must be positive")),
        }
    }

    /// The same with a share of the profiles, such as a tenth.
    pub(crate) fn smaller(&self, divisor: usize) -> Self {
        Self { profiles: self.profiles.div_ceil(divisor), ..self.clone() }
    }

    /// The same with turns of a multiple of the time.
    pub(crate) fn longer(&self, factor: u32) -> Self {
        Self { time: self.time * factor, ..self.clone() }
    }

    pub(crate) fn population(&self) -> Population {
        Population { profiles: self.profiles, talkers: self.talkers, ..Population::EMPTY }
    }

    /// A run at full speed.
    pub(crate) fn settings(&self, workload: Workload, connections: usize) -> Settings {
        Settings {
            connections,
            warm_up: self.warm_up.max(Duration::from_millis(100)),
            time: self.time,
            profiles: Some(self.profiles),
            ..Settings::new(workload, 0)
        }
    }

    /// The same with the connections of lookups.
    pub(crate) fn lookups(&self, workload: Workload) -> Settings {
        self.settings(workload, LOOKUP_CONNECTIONS)
    }

    /// The same with batches of this size, and their connections.
    pub(crate) fn ingest(&self, workload: Workload, batch: usize) -> Settings {
        Settings { batch, ..self.settings(workload, ingest_connections(batch)) }
    }
}

fn number(name: &str, default: f64) -> Result<f64, String> {
    let Ok(text) = std::env::var(name) else {
        return Ok(default);
    };
    let number: Option<f64> = text.parse().ok();
    let number = number.filter(|number| (0.0..=1e9).contains(number));
    number.ok_or_else(|| format!("invalid {name} `{text}`: expected a number"))
}
