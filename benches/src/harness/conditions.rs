//! The conditions of a run that begins now.

use std::path::Path;

use acquaint_bench::Machine;
use acquaint_testing::binary;

use super::options::{
    ANSWERS_BYTES_MAX, CACHE_BYTES, CORE_MEMORY_BYTES, MEMORY_BYTES, METHOD, Options,
};
use super::{machine, program};
use crate::peers::{Etcd, Postgres, Redis};
use crate::results::run::Conditions;
use crate::servers::node::test_environment;
use crate::servers::nodes;
use crate::servers::peers::{POSTGRES_EQUAL, POSTGRES_INDEXED};

/// The conditions with stores in `dir`. Benchmarks add the versions of the servers that they start.
pub(crate) fn now(command: &str, options: &Options, dir: &Path) -> Conditions {
    let mut switches = test_environment();
    switches.retain(|(_, value)| !Path::new(value).is_absolute());
    Conditions {
        date: machine::date(),
        commit: machine::commit(options),
        command: command.to_owned(),
        method: METHOD,
        cargo_profile: program::profile(&binary()),
        machine: Machine::this(),
        disk: machine::disk(dir),
        versions: machine::versions(),
        settings: settings(),
        switches,
        profiles: options.profiles,
        rounds: options.rounds,
        seconds: options.time.as_secs_f64(),
        minutes: 0.0,
    }
}

/// Settings that affect the speed.
fn settings() -> Vec<(String, String)> {
    let mib = |bytes: u64| format!("{} MiB", bytes >> 20);
    let caches = format!("{}, in a cluster {} each", mib(CACHE_BYTES), mib(nodes::CACHE_BYTES));
    let node = [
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
        of("PostgreSQL", Postgres::SETTINGS),
        of(POSTGRES_EQUAL, &[("shared_buffers", mib(CORE_MEMORY_BYTES).as_str())]),
        of(POSTGRES_INDEXED, &[("shared_buffers", mib(MEMORY_BYTES).as_str())]),
        of("Redis", Redis::SETTINGS),
        of("etcd", Etcd::SETTINGS),
    ]
}
