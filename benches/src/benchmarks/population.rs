//! The sizes of the shared servers, on which all their results depend.

use crate::harness::benchmark::{Bench, Benchmark, Task};
use crate::harness::contender::peer_reason;
use crate::results::row::Row;
use crate::servers::stage::Stage;

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "population",
    heading: "Population",
    note: "Most benchmarks use this population. A customer has three identifiers and four \
           interactions. Another 512 customers have 24 interactions under nine anchors, which are \
           the identifiers that messages are stored under. The size of the running node includes \
           its logs, and that of PostgreSQL does not. [Growth](#growth) has the size at rest.",
    parts: Vec::new,
    task: Task::Shared(|bench, stage| Box::pin(measure(bench, stage))),
};

async fn measure(bench: &Bench<'_>, stage: &Stage) -> Result<(), String> {
    let Stage { node, postgres, loaded } = stage;
    let load = Row::new("load", "the load, until the last answer", "s", loaded.took.as_secs_f64());
    bench.record(load.details([("messages", loaded.messages as f64)]));
    let mut disk = Row::new("disk", "on disk after the load", "bytes", node.bytes_on_disk() as f64);
    if let Ok(postgres) = postgres {
        disk = disk.beside("PostgreSQL", postgres.bytes().await.map_err(peer_reason)? as f64);
    }
    bench.record(disk);
    for (id, title, requests) in [
        ("answer", "an answer about a customer", node.customer_lookups("")),
        ("answer-of-nine", "an answer about a customer with nine anchors", node.talker_lookups()),
    ] {
        bench.record(Row::new(id, title, "bytes", node.answer_bytes(&requests).await? as f64));
    }
    Ok(())
}
