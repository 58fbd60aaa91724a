//! Ingest, beside the same work in PostgreSQL, and mixed load.

use acquaint_bench::{Kind, Workload};

use self::Clients::{Batches, One};
use super::floors::fdatasync;
use crate::harness::benchmark::{Bench, Benchmark, Task};
use crate::harness::contender::Heading;
use crate::harness::options::ingest_connections;
use crate::results::row::Row;
use crate::servers::peers::{Write, postgres_writes};
use crate::servers::stage::Stage;

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "ingest",
    heading: "Ingest",
    note: "These are rates of a burst. An answer means that the message is on disk, and that \
           identity and lookups have it. Most messages of known people are from a new day, and \
           take a second round of consensus. Those on the same day take one round, like all \
           messages of a visit after its first. The load of eight channels has placeholders and \
           shared devices, which the node has to detect. PostgreSQL receives it without them.",
    parts: || {
        let ingests = loads().map(|(workload, _, clients)| id(workload, clients));
        ingests.chain(MIXED.map(|(id, ..)| id.to_owned())).chain(["disk".to_owned()]).collect()
    },
    task: Task::Shared(|bench, stage| Box::pin(measure(bench, stage))),
};

/// The senders of messages.
#[derive(Clone, Copy)]
enum Clients {
    /// One, which waits for each response.
    One,
    /// Many, with batches of this size.
    Batches(usize),
}

const ALL_BATCHES: &[Clients] = &[Batches(1), Batches(10), Batches(100), Batches(1_000)];
/// Each workload with its people, for titles, and with its clients.
const INGESTS: [(Workload, &str, &[Clients]); 7] = [
    (Workload::IngestKnown, "known people", &[One]),
    (Workload::IngestKnown, "known people", ALL_BATCHES),
    (Workload::IngestNew, "new people", ALL_BATCHES),
    (Workload::IngestMerge, "every third message joins two profiles", ALL_BATCHES),
    (Workload::IngestOmnichannel, "eight channels", ALL_BATCHES),
    (Workload::IngestNewAndKnown, "new and known people in turn", &[Batches(100)]),
    (Workload::IngestSameDay, "known people on the same day", &[One, Batches(1), Batches(100)]),
];
const MIXED: [(&str, &str, Workload); 2] = [
    ("mixed/95-5", "95 % lookups, 5 % messages", Workload::Mixed95),
    ("mixed/50-50", "50 % lookups, 50 % messages", Workload::Mixed50),
];

fn loads() -> impl Iterator<Item = (Workload, &'static str, Clients)> {
    INGESTS.into_iter().flat_map(|(workload, people, clients)| {
        clients.iter().map(move |clients| (workload, people, *clients))
    })
}

fn id(workload: Workload, clients: Clients) -> String {
    let people = workload.name().trim_start_matches("ingest-");
    match clients {
        One => format!("{people}/one-client"),
        Batches(batch) => format!("{people}/{batch}"),
    }
}

async fn measure(bench: &Bench<'_>, stage: &Stage) -> Result<(), String> {
    for (workload, people, clients) in loads() {
        if bench.wants(&id(workload, clients)) {
            beside_postgres(bench, stage, workload, people, clients).await?;
        }
    }
    for (id, title, workload) in MIXED.into_iter().filter(|(id, ..)| bench.wants(id)) {
        let settings = bench.options.lookups(workload);
        let heading =
            Heading { id, title, unit: "operations/s", connections: settings.connections };
        bench.measure(heading, vec![stage.node.runs(settings)]).await?;
    }
    if bench.wants("disk") {
        let bytes = stage.node.bytes_on_disk() as f64;
        bench.record(Row::new("disk", "on disk after all this", "bytes", bytes));
    }
    Ok(())
}

async fn beside_postgres(
    bench: &Bench<'_>,
    Stage { node, postgres, .. }: &Stage,
    workload: Workload,
    people: &str,
    clients: Clients,
) -> Result<(), String> {
    let (options, kind) = (bench.options, Kind::of(workload, bench.options.profiles));
    let peer = |write, batch, connections| {
        postgres_writes(postgres, options, write, kind, batch, connections)
    };
    let (title, connections, contenders) = match clients {
        One => {
            let contenders = vec![
                node.runs(options.settings(workload, 1)),
                fdatasync(node.server.dir(), options.time / 2),
                peer(Write::Merge, 1, 1),
            ];
            (format!("{people}, one client, one message at a time"), 1, contenders)
        }
        Batches(batch) => {
            let connections = ingest_connections(batch);
            let mut contenders = vec![
                node.runs(options.ingest(workload, batch)),
                peer(Write::Merge, batch, connections),
            ];
            let is_simple = matches!(kind, Kind::New | Kind::Known(_) | Kind::NewAndKnown(_));
            if is_simple && matches!(batch, 1 | 100) {
                contenders.push(peer(Write::Insert, batch, connections));
            }
            (format!("{people}, batches of {batch}"), connections, contenders)
        }
    };
    let heading =
        Heading { id: &id(workload, clients), title: &title, unit: "messages/s", connections };
    bench.measure(heading, contenders).await
}
