//! A message and the read after it, with all their work.

use acquaint_bench::Workload;

use crate::harness::benchmark::{Bench, Benchmark, Task, names};
use crate::harness::contender::Heading;
use crate::harness::options::LOOKUP_CONNECTIONS;
use crate::servers::peers::postgres_conversations;
use crate::servers::stage::Stage;

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "conversations",
    heading: "Conversations",
    note: "Each customer with nine anchors sends a message and is then read. The rate counts the \
           time of both, and of the node's work until it is idle. PostgreSQL's time ends with its \
           last answer. Latencies are those of the read.",
    parts: || names(["lookup", "context"]),
    task: Task::Shared(|bench, stage| Box::pin(measure(bench, stage))),
};

/// The length of a turn, in turns of the lookups.
const TURNS: u32 = 3;

async fn measure(bench: &Bench<'_>, Stage { node, postgres, .. }: &Stage) -> Result<(), String> {
    let long = bench.options.longer(TURNS);
    let heading =
        |id, title| Heading { id, title, unit: "messages/s", connections: LOOKUP_CONNECTIONS };
    if bench.wants("lookup") {
        let contenders = vec![
            node.runs_until_idle(long.lookups(Workload::MidConversation)),
            postgres_conversations(postgres, &long, LOOKUP_CONNECTIONS),
        ];
        bench.measure(heading("lookup", "a message and its lookup"), contenders).await?;
    }
    if bench.wants("context") {
        node.load_tokenizer().await?;
        let alone = node.runs_until_idle(long.lookups(Workload::ContextChanged));
        bench.measure(heading("context", "a message and its context"), vec![alone]).await?;
    }
    Ok(())
}
