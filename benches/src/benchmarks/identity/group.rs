//! The maximum throughput of one identity group: the resolver over RocksDB, one batch per command.

use std::time::{Duration, Instant};

use acquaint_bench::Latencies;
use acquaint_identity::{Evidence, Resolver, Rules};
use acquaint_profile::WorkspaceId;
use acquaint_storage::{Graph, GroupId, PartitionId, Store, StoreOptions};

use super::resolve::{COMMAND_MESSAGES, Strands};
use super::stream::Stream;
use crate::results::row::Row;
use crate::servers::disk::bytes_below;

const PARTITION: PartitionId =
    PartitionId { group: GroupId::Identity(0), workspace: WorkspaceId(1), epoch: 1 };
const CACHE_BYTES: usize = 256 << 20;

/// The cost of a command.
struct Took {
    deciding: Duration,
    writing: Duration,
}

fn observe(store: &Store, changed: &[Evidence], rules: &Rules) -> Took {
    let begun = Instant::now();
    let mut batch = store.batch(PARTITION.group);
    let decided = Resolver::new(&Graph::new(&batch, PARTITION), rules).observe(changed);
    let mut effects = decided.expect("the store can be read");
    let mut is_pending = effects.pending;
    let mut deciding = begun.elapsed();
    let mut writing = Duration::ZERO;
    loop {
        let begun = Instant::now();
        PARTITION.write(effects.vertices, effects.writes, &mut batch);
        batch.commit().expect("the store can be written");
        writing += begun.elapsed();
        if !is_pending {
            return Took { deciding, writing };
        }
        let begun = Instant::now();
        batch = store.batch(PARTITION.group);
        let graph = Graph::new(&batch, PARTITION);
        let resolver = Resolver::new(&graph, rules);
        let left = resolver.pending(1).expect("the store can be read");
        is_pending = !left.is_empty();
        effects = resolver.step().expect("the store can be read");
        deciding += begun.elapsed();
    }
}

/// The floor is writing the same rows.
pub(super) fn row(stream: &Stream, identifiers: usize, rules: &Rules) -> Row {
    let dir = tempfile::tempdir().expect("a directory can be made");
    let mut options = StoreOptions::new(dir.path());
    options.cache_bytes = CACHE_BYTES;
    let store = Store::open(&options).expect("a store can be made");
    let replicas = identifiers.div_ceil(stream.identifiers);
    let identifiers = stream.identifiers * replicas;
    let (mut strands, mut states) = (Strands::default(), 0);
    let (mut deciding, mut writing, mut commands) = (Duration::ZERO, Duration::ZERO, Vec::new());
    for start in (0..stream.len(replicas)).step_by(COMMAND_MESSAGES) {
        let messages = stream.messages(replicas, start..start + COMMAND_MESSAGES, rules);
        let (changed, _) = strands.add(messages);
        states += changed.len();
        let took = observe(&store, &changed, rules);
        deciding += took.deciding;
        writing += took.writing;
        commands.push(took.deciding + took.writing);
    }
    store.flush().expect("the store can be flushed");
    let rate = |count: usize, took: Duration| count as f64 / took.as_secs_f64();
    let title = "one identity group: the resolver over an empty RocksDB";
    Row::new("group", title, "evidence/s", rate(states, deciding + writing))
        .latency(&(&Latencies::from_iter(commands)).into())
        .details([
            ("messages/s", rate(stream.len(replicas), deciding + writing)),
            (
                "bytes on disk for an identifier",
                bytes_below(dir.path()) as f64 / identifiers as f64,
            ),
        ])
        .beside("writing what was decided", rate(states, writing))
}
