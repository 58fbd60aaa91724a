//! Arguments and settings of a run.

use std::path::{Path, PathBuf};
use std::time::Duration;

use acquaint_testing::repository;

/// The part to run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    Full,
    Quick,
    Compare,
    Conversation,
    Growth,
    Costs,
    Connectors,
    Peers,
    Sustained,
    Sizes,
    Variants,
    Resume,
    Report,
}

/// Settings of a run.
#[derive(Clone, Debug)]
pub struct Options {
    /// Customers of the population.
    pub profiles: usize,
    /// Customers with nine anchors.
    pub talkers: usize,
    /// The measured time of one contender in one round.
    pub time: Duration,
    pub warm_up: Duration,
    /// The time for which sustained ingest sends messages.
    pub sustained: Duration,
    pub rounds: usize,
    /// The number of identifiers in the identity benchmark.
    pub identifiers: usize,
    /// Whether `ACQUAINT_TEST_BIN` names the program, which may then be another build.
    pub has_other_program: bool,
    /// The results of an earlier run for comparison. For `compare`, the earlier program.
    pub before: Option<PathBuf>,
    /// The path of the results as JSON.
    pub json: PathBuf,
    /// The path of the report.
    pub report: PathBuf,
    /// The folder of the plots.
    pub pictures: PathBuf,
    /// The path of the history of quick runs.
    pub history: PathBuf,
    /// The command line of a full run, for the report.
    pub command: String,
}

/// The version of the workloads and of their measurement. Raise it with each change after which
/// earlier ratios are not comparable.
pub(crate) const METHOD: u32 = 2;
/// The cache size of a single node's store, and of the shared buffers of PostgreSQL.
pub(crate) const CACHE_BYTES: u64 = 256 << 20;
/// The default size of the cache of responses. It is not configured: the baseline has no such key.
pub const ANSWERS_BYTES_MAX: u64 = 64 << 20;
/// The write buffers of a node's store.
const WRITE_BUFFERS_BYTES: u64 = 256 << 20;
/// The default memory of the search index and of the measures.
pub const DERIVED_MEMORY_BYTES: u64 = (64 + 80) << 20;
/// All caches and buffers of a node without search and measures, and of one with them.
pub(crate) const CORE_MEMORY_BYTES: u64 = CACHE_BYTES + ANSWERS_BYTES_MAX + WRITE_BUFFERS_BYTES;
pub(crate) const MEMORY_BYTES: u64 = CORE_MEMORY_BYTES + DERIVED_MEMORY_BYTES;
/// The cache size for reads of a store that does not fit.
pub(crate) const CACHE_BYTES_COLD: u64 = 8 << 20;

const USAGE: &str = "expected --before FILE, --json FILE or --out FOLDER";

impl Options {
    pub fn parse(mode: Mode, arguments: &[String]) -> Result<Self, String> {
        let is_quick = mode == Mode::Quick;
        let (profiles, seconds, rounds) = match mode {
            Mode::Full | Mode::Growth | Mode::Sustained | Mode::Resume | Mode::Peers => {
                (100_000.0, 1.0, 3.0)
            }
            Mode::Costs => (100_000.0, 10.0, 1.0),
            Mode::Connectors => (10_000.0, 1.0, 3.0),
            Mode::Quick => (20_000.0, 2.0, 3.0),
            Mode::Compare => (20_000.0, 0.5, 20.0),
            Mode::Conversation | Mode::Variants => (4_000.0, 1.0, 3.0),
            Mode::Sizes | Mode::Report => (100_000.0, 2.0, 3.0),
        };
        let base = repository();
        let mut options = Self {
            profiles: number("BENCH_PROFILES", profiles)? as usize,
            talkers: 512,
            time: Duration::from_secs_f64(number("BENCH_SECONDS", seconds)?),
            warm_up: Duration::ZERO,
            sustained: Duration::ZERO,
            rounds: number("BENCH_ROUNDS", rounds)? as usize,
            identifiers: if is_quick { 30_000 } else { 100_000 },
            has_other_program: std::env::var_os("ACQUAINT_TEST_BIN").is_some(),
            before: None,
            json: base.join("benches/results/full.json"),
            report: base.join("docs/benchmarks.md"),
            pictures: base.join("docs/pictures"),
            history: base.join("benches/history.ndjson"),
            command: String::new(),
        };
        options.warm_up = options.time.mul_f64(0.25);
        let sustained_turns: u32 = if mode == Mode::Peers { 20 } else { 40 };
        options.sustained = options.time * sustained_turns;
        let set = |name: &str| std::env::var(name).map(|value| format!("{name}={value} "));
        let variables = ["BENCH_PROFILES", "BENCH_SECONDS", "BENCH_ROUNDS"];
        let variables: String = variables.iter().filter_map(|name| set(name).ok()).collect();
        options.command = format!("{variables}make bench");
        let mut words = arguments.iter();
        while let Some(word) = words.next() {
            let value = words.next().ok_or(format!("incomplete argument `{word}`: {USAGE}"))?;
            match word.as_str() {
                "--before" => {
                    options.before = Some(PathBuf::from(value));
                    options.command = format!("{} ONE=\"full --before {value}\"", options.command);
                }
                "--json" => options.json = PathBuf::from(value),
                "--out" => {
                    let folder = PathBuf::from(value);
                    options.report = folder.join("benchmarks.md");
                    options.pictures = folder.join("pictures");
                    options.history = folder.join("history.ndjson");
                }
                _ => return Err(format!("unknown argument `{word}`: {USAGE}")),
            }
        }
        match options.rounds > 0 && options.profiles > 0 && !options.time.is_zero() {
            true => Ok(options),
            false => Err("BENCH_PROFILES, BENCH_SECONDS and BENCH_ROUNDS are positive".to_owned()),
        }
    }
}

/// Creates the folder of an output file. A run does this first, so that a bad path fails early.
pub(crate) fn create_folder_of(file: &Path) -> Result<(), String> {
    let created = file.parent().map_or(Ok(()), std::fs::create_dir_all);
    created.map_err(|error| format!("cannot create the folder of {}: {error}", file.display()))
}

fn number(name: &str, default: f64) -> Result<f64, String> {
    let Ok(text) = std::env::var(name) else {
        return Ok(default);
    };
    let number: Option<f64> = text.parse().ok();
    let number = number.filter(|number| (0.0..=1e9).contains(number));
    number.ok_or_else(|| format!("invalid {name} `{text}`: expected a number"))
}
