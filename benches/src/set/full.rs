//! The complete benchmark set and its report.

use std::path::Path;
use std::time::Instant;

use acquaint_bench::{Machine, Workload};
use acquaint_testing::binary;

use super::cluster::{self, Cluster};
use super::contender::Runs;
use super::costs::Costs;
use super::ingests::Ingests;
use super::lookups::{self, Lookups};
use super::node::Node;
use super::options::{
    ANSWERS_BYTES_MAX, CACHE_BYTES, CACHE_BYTES_COLD, CORE_MEMORY_BYTES, MEMORY_BYTES, METHOD,
    Options, create_folder_of,
};
use super::peers::{self, POSTGRES_EQUAL, POSTGRES_INDEXED, Peer};
use super::results::{Results, Row};
use super::{growth, identity, machine, markdown, pictures, sections, store};
use crate::peers::{Etcd, Postgres, Redis};
use crate::{nodes, program};

/// The length of a cost's measurement, in turns of the other rows.
const COST_TURNS: u32 = 10;

/// Sizes and versions that are only available while servers run.
#[derive(Default)]
struct Known {
    sizes: Vec<(String, String)>,
    versions: Vec<(String, String)>,
}

impl Known {
    fn size(&mut self, name: &str, value: impl ToString) {
        self.sizes.push((name.to_owned(), value.to_string()));
    }

    fn version(&mut self, name: &str, version: Result<&str, &String>) {
        let text = version.map_or_else(|reason| format!("missing: {reason}"), str::to_owned);
        self.versions.push((name.to_owned(), text));
    }
}

pub(crate) async fn run(options: &Options) -> Result<(), String> {
    // The results of this run can replace the same file.
    let before = earlier_results(options)?;
    create_folder_of(&options.json)?;
    create_folder_of(&options.report)?;
    let begun = Instant::now();
    let dir = tempfile::tempdir().map_err(|error| error.to_string())?;
    let mut known = Known { versions: machine::versions(), ..Known::default() };
    let mut runs = Runs::new();
    let mut rows = one_node(options, dir.path(), &mut known, &mut runs).await?;
    let cluster = Cluster::start(dir.path(), options).await?;
    known.version("etcd", cluster.etcd_version().as_deref());
    rows.extend(cluster.rows(&mut runs).await?);
    drop(cluster);
    rows.push(identity::row(options, &mut runs).await?);
    rows.extend(growth::rows(options, dir.path(), &mut known.sizes, &mut runs).await?);
    let long = Options { time: options.time * COST_TURNS, ..options.clone() };
    let costs = Costs::load(&long).await?.measure(&[], &mut runs).await?;
    let results = Results {
        date: machine::date(),
        commit: machine::commit(options),
        command: options.command.clone(),
        machine: Machine::this(),
        disk: machine::disk(dir.path()),
        versions: known.versions,
        settings: settings(),
        profiles: options.profiles,
        rounds: options.rounds,
        seconds: options.time.as_secs_f64(),
        minutes: begun.elapsed().as_secs_f64() / 60.0,
        sizes: known.sizes,
        rows,
        costs,
        sections: sections::planned(options.profiles),
    };
    write_json(&options.json, &results)?;
    complete(options, results, before.as_ref())
}

/// Continues a run whose sections failed or were interrupted.
pub(crate) fn resume(options: &Options) -> Result<(), String> {
    let (results, commit) = (read_json(&options.json)?, machine::commit(options));
    if results.commit != commit {
        return Err(format!("cannot resume the run of {} with {commit}", results.commit));
    }
    complete(options, results, earlier_results(options)?.as_ref())
}

/// Measures and stores each missing section, and writes the report.
fn complete(
    options: &Options,
    mut results: Results,
    before: Option<&Results>,
) -> Result<(), String> {
    let mut failures = Vec::new();
    for place in 0..results.sections.len() {
        let (begun, section) = (Instant::now(), &mut results.sections[place]);
        if section.output.is_some() {
            continue;
        }
        eprintln!("bench {}, after {:.0} minutes", section.subcommand, results.minutes);
        match sections::measure(section) {
            Ok(output) => section.output = Some(output),
            Err(reason) => failures.push(format!("`{}` ({reason})", section.subcommand)),
        }
        results.minutes += begun.elapsed().as_secs_f64() / 60.0;
        write_json(&options.json, &results)?;
    }
    render(options, &results, before)?;
    if failures.is_empty() {
        return Ok(());
    }
    Err(format!("the report lacks {}: continue with `make bench ONE=resume`", failures.join(", ")))
}

/// Results of a single node.
async fn one_node(
    options: &Options,
    dir: &Path,
    known: &mut Known,
    runs: &mut Runs,
) -> Result<Vec<Row>, String> {
    let mut node = Node::start(&binary(), CACHE_BYTES).await?;
    known.version("RocksDB library", Ok(node.rocksdb_linkage()));
    let loaded = node.load(options).await?;
    let answer_bytes = node.answer_bytes(&node.customer_lookups("")).await?;
    let talker_bytes = node.answer_bytes(&node.talker_lookups()).await?;
    known.size("profiles", options.profiles);
    known.size("profiles of three nodes", cluster::profiles(options));
    known.size("customers with nine anchors", options.talkers);
    known.size("messages loaded", loaded.messages);
    known.size("seconds to load them", format!("{:.1}", loaded.took.as_secs_f64()));
    known.size("bytes on disk after loading", node.bytes_on_disk());
    known.size("bytes of an answer about a customer", answer_bytes);
    known.size("bytes of an answer about a customer with nine anchors", talker_bytes);
    known.size("bytes of the node's block cache", CACHE_BYTES);
    let mut rows = store::rows(options, dir, answer_bytes, runs).await?;
    let postgres = peers::postgres(dir, options).await?;
    let redis = peers::redis(dir, options, answer_bytes).await?;
    known.version("PostgreSQL", postgres.as_ref().map(|peer| peer.version.as_str()));
    known.version("Redis", redis.as_ref().map(|peer| peer.version.as_str()));
    if let Ok(postgres) = &postgres {
        let bytes = postgres.bytes().await.map_err(|error| error.to_string())?;
        known.size("bytes of PostgreSQL after loading", bytes);
    }
    let lookups =
        Lookups { options, node: &node, postgres: &postgres, redis: &redis, answer_bytes };
    rows.extend(lookups.rows(runs).await?);
    let more = ingest_and_rates(&lookups, &postgres, &rows, runs).await?;
    rows.extend(more);
    let ingests = Ingests { options, node: &node, postgres: &postgres };
    rows.extend(ingests.mixed(runs).await?);
    drop(redis);
    known.size("bytes on disk after all ingest", node.bytes_on_disk());
    // The ingest has enlarged the profiles.
    let answer_bytes = node.answer_bytes(&node.customer_lookups("")).await?;
    node.restart(CACHE_BYTES_COLD).await?;
    rows.push(lookups::cold(options, &node, answer_bytes, runs).await?);
    Ok(rows)
}

/// All ingest, and open loops at half of the reached rates.
async fn ingest_and_rates(
    lookups: &Lookups<'_>,
    postgres: &Peer<Postgres>,
    before: &[Row],
    runs: &mut Runs,
) -> Result<Vec<Row>, String> {
    let ingests = Ingests { options: lookups.options, node: lookups.node, postgres };
    let mut rows = Vec::new();
    if let Some(hot) = before.iter().find(|row| row.id == "lookup-hot") {
        rows.push(lookups.at_a_rate(hot, runs).await?);
    }
    rows.extend(ingests.rows(runs).await?);
    let singles = format!("{}-1", Workload::IngestKnown);
    if let Some(singles) = rows.iter().find(|row| row.id == singles).cloned() {
        rows.push(ingests.at_a_rate(&singles, runs).await?);
    }
    Ok(rows)
}

/// Settings that affect the speed.
fn settings() -> Vec<(String, String)> {
    let mib = |bytes: u64| format!("{} MiB", bytes >> 20);
    let caches = format!("{}, in a cluster {} each", mib(CACHE_BYTES), mib(nodes::CACHE_BYTES));
    let node = [
        ("Cargo profile", &*program::profile(&binary())),
        ("durability", "every answer waits for fdatasync of the log"),
        ("groups of anchors", &format!("{}, also in a cluster", nodes::ANCHORS_GROUPS)),
        ("block cache", &caches),
        ("cache of responses", &mib(ANSWERS_BYTES_MAX)),
    ];
    let allocator = if cfg!(feature = "jemalloc") { "jemalloc" } else { "system" };
    let generator =
        [("Cargo profile", &*program::profile(&program::this())), ("allocator", allocator)];
    let of = |name: &str, settings: &[(&str, &str)]| {
        let text = settings.iter().map(|(name, value)| format!("{name} = {value}"));
        (name.to_owned(), text.collect::<Vec<_>>().join("; "))
    };
    vec![
        of("node", &node),
        of("load generator and floors", &generator),
        of("benchmarks", &[("method", &METHOD.to_string())]),
        of("PostgreSQL", Postgres::SETTINGS),
        of(POSTGRES_EQUAL, &[("shared_buffers", mib(CORE_MEMORY_BYTES).as_str())]),
        of(POSTGRES_INDEXED, &[("shared_buffers", mib(MEMORY_BYTES).as_str())]),
        of("Redis", Redis::SETTINGS),
        of("etcd", Etcd::SETTINGS),
    ]
}

/// Writes the report again, from the results of an earlier run.
pub(crate) fn render_again(options: &Options) -> Result<(), String> {
    render(options, &read_json(&options.json)?, earlier_results(options)?.as_ref())
}

fn earlier_results(options: &Options) -> Result<Option<Results>, String> {
    options.before.as_deref().map(read_json).transpose()
}

fn render(options: &Options, results: &Results, before: Option<&Results>) -> Result<(), String> {
    let failed =
        |path: &Path, error: std::io::Error| format!("cannot write {}: {error}", path.display());
    std::fs::create_dir_all(&options.pictures).map_err(|error| failed(&options.pictures, error))?;
    let pictures = pictures::draw(&options.pictures, results)?;
    let text = markdown::report(results, before, &pictures);
    std::fs::write(&options.report, text).map_err(|error| failed(&options.report, error))?;
    println!("wrote {} and {} pictures", options.report.display(), pictures.len());
    Ok(())
}

fn write_json(path: &Path, results: &Results) -> Result<(), String> {
    let failed = |reason: String| format!("cannot write {}: {reason}", path.display());
    let mut text =
        serde_json::to_string_pretty(results).map_err(|error| failed(error.to_string()))?;
    text.push('\n');
    std::fs::write(path, text).map_err(|error| failed(error.to_string()))
}

pub fn read_json(path: &Path) -> Result<Results, String> {
    let text = std::fs::read_to_string(path);
    let text = text.map_err(|error| format!("cannot read {}: {error}", path.display()))?;
    let results = serde_json::from_str(&text);
    results.map_err(|error| format!("cannot read {}: {error}", path.display()))
}
