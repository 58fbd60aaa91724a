//! The size of a store beside its messages as JSON, and the memory of `identity what-if`.

use std::process::Stdio;
use std::time::{Duration, Instant};

use acquaint_bench::{Customer, Talker};
use acquaint_testing::{ImportOptions, binary, import, stream};
use serde::Serialize;

use crate::harness::benchmark::{Bench, Benchmark, Task};
use crate::harness::options::{CACHE_BYTES, Options};
use crate::results::row::Row;
use crate::servers::node::{Node, memory_bytes};

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "sizes",
    heading: "Sizes",
    note: "The customers of this store have longer histories than those of the population. Its \
           size includes the search index and the measures.",
    parts: Vec::new,
    task: Task::Alone(|bench| Box::pin(measure(bench))),
};

/// Customers of the generated stream.
const CUSTOMERS: u32 = 1_000;
const OTHER_RULES: &str = "[kinds.mailbox]\nalso_blocked = [\"office@shop.example\"]\n";
const POLL: Duration = Duration::from_millis(20);

/// Measures a stream of many channels, whose customers have long histories.
async fn measure(bench: &Bench<'_>) -> Result<(), String> {
    let messages = stream::sample(CUSTOMERS, usize::MAX);
    let mut node = Node::start(&binary(), CACHE_BYTES).await?;
    import(&node.server, &messages, ImportOptions { batch_messages: 500, in_flight: 2 }).await;
    node.idle(bench.options.time).await?;
    let (took, peak) = what_if(&node).await.map_err(|error| format!("what-if: {error}"))?;
    node.stop().await?;
    let [json, disk, peak] =
        [json_bytes(&messages), node.bytes_on_disk(), peak].map(|bytes| bytes as f64 / 1e6);
    let title = format!("a generated shop of {} messages, after a clean stop", messages.len());
    bench.record(Row::new("disk", &title, "MB", disk).beside("the messages as JSON", json));
    let row = Row::new("what-if", "`acquaint identity what-if`", "s", took.as_secs_f64());
    bench.record(row.details([("memory, MB", peak)]));
    Ok(())
}

/// The duration and the most resident bytes of the command.
async fn what_if(node: &Node) -> std::io::Result<(Duration, u64)> {
    let rules = node.server.dir().join("other-rules.toml");
    std::fs::write(&rules, OTHER_RULES)?;
    let mut command = node.server.command();
    command.args(["identity", "what-if", "--rules"]).arg(&rules).stdout(Stdio::null());
    let (begun, mut child, mut peak) = (Instant::now(), command.spawn()?, 0);
    loop {
        peak = memory_bytes(child.id(), "VmHWM").unwrap_or(peak);
        match child.try_wait()? {
            Some(status) if status.success() => return Ok((begun.elapsed(), peak)),
            Some(status) => return Err(std::io::Error::other(status.to_string())),
            None => tokio::time::sleep(POLL).await,
        }
    }
}

/// The size of the messages that load a population.
pub(super) fn population_bytes(options: &Options) -> u64 {
    let customers = (0..options.profiles).map(|number| Customer { number }.messages(1));
    let talkers = (0..options.talkers).map(|number| Talker { number }.messages());
    customers.chain(talkers).map(|messages| json_bytes(&messages)).sum()
}

/// The size of messages as lines of JSON.
fn json_bytes<M: Serialize>(messages: &[M]) -> u64 {
    let text = |message: &M| serde_json::to_vec(message).expect("a message is JSON");
    messages.iter().map(|message| text(message).len() as u64 + 1).sum()
}
