//! The processor time of a node for one operation, which varies less than a rate.
//!
//! - It counts until the node is idle, so it includes search, measures and compactions.
//! - The unit of comparison is a cached lookup, because that moves with the machine.

use std::time::Duration;

use acquaint_bench::{Settings, Workload};
use acquaint_testing::binary;

use super::backlog::{self, Reading};
use super::contender::Runs;
use super::ingests::{BATCHES_CONNECTIONS, SINGLES_CONNECTIONS};
use super::lookups::{CONNECTIONS, settings};
use super::markdown;
use super::node::Node;
use super::options::{CACHE_BYTES, Options};
use super::results::Cost;

/// The id, the title, the workload, its connections and its batch size.
type Operation = (&'static str, &'static str, Workload, usize, usize);

const OPERATIONS: [Operation; 6] = [
    (Cost::UNIT, "a cached lookup", Workload::LookupHot, CONNECTIONS, 1),
    ("uniform", "a lookup of any customer", Workload::LookupUniform, CONNECTIONS, 1),
    ("hundred", "a lookup among 100 in a request", Workload::LookupBatch, CONNECTIONS, 100),
    ("context", "a message and its context", Workload::ContextChanged, CONNECTIONS, 1),
    ("singles", "a single message", Workload::IngestKnown, SINGLES_CONNECTIONS, 1),
    ("batches", "a message among 100", Workload::IngestNewAndKnown, BATCHES_CONNECTIONS, 100),
];
/// The lookups that fill the caches, as a share of the measured time.
const WARM_UP_SHARE: f64 = 0.6;

pub(crate) async fn run(options: &Options) -> Result<(), String> {
    let only = std::env::var("BENCH_ONLY").unwrap_or_default();
    let only: Vec<&str> = only.split_whitespace().collect();
    let ids = OPERATIONS.map(|(id, ..)| id);
    if let Some(unknown) = only.iter().find(|word| ids.iter().all(|id| id != *word)) {
        return Err(format!("unknown operation `{unknown}`: expected {}", ids.join(", ")));
    }
    let costs = Costs::load(options).await?.measure(&only, &mut Runs::new()).await?;
    print!("{}", markdown::costs(&costs));
    Ok(())
}

/// An idle node with a population, and the cost of loading it.
pub(crate) struct Costs<'a> {
    pub(crate) node: Node,
    options: &'a Options,
    of_load: Cost,
}

impl<'a> Costs<'a> {
    pub(crate) async fn load(options: &'a Options) -> Result<Self, String> {
        let node = Node::start(&binary(), CACHE_BYTES).await?;
        let begun = Reading::of(node.server.pid())?;
        let loaded = node.send_population(options).await?;
        let answered = Reading::of(node.server.pid())?;
        let idle = node.idle(options.time).await?;
        eprintln!("loaded in {:.1?}, idle {:.1?} later", loaded.took, idle.at - answered.at);
        let used = [begun.used, answered.used, idle.used];
        let of_load =
            Cost::new("load", "a message of the first load", loaded.messages as u64, used);
        Ok(Self { node, options, of_load })
    }

    /// The costs of the load, of the unit, and of the operations with these ids: all without any.
    pub(crate) async fn measure(self, only: &[&str], runs: &mut Runs) -> Result<Vec<Cost>, String> {
        let mut costs = vec![self.of_load.clone()];
        for operation in OPERATIONS {
            let id = operation.0;
            if only.is_empty() || id == Cost::UNIT || only.contains(&id) {
                let cost = self.one(operation, runs).await;
                costs.push(cost.map_err(|reason| format!("cannot measure {id}: {reason}"))?);
            }
        }
        Ok(costs)
    }

    async fn one(&self, operation: Operation, runs: &mut Runs) -> Result<Cost, String> {
        let (id, title, workload, connections, batch) = operation;
        let (pid, time) = (self.node.server.pid(), self.options.time);
        let mut turn = |time: Duration| Settings {
            batch,
            time,
            run: runs.next(),
            ..settings(self.options, workload, connections)
        };
        let is_lookup = matches!(
            workload,
            Workload::LookupHot | Workload::LookupUniform | Workload::LookupBatch
        );
        if is_lookup {
            self.node.counted(turn(time.mul_f64(WARM_UP_SHARE))).await?;
        } else if workload == Workload::ContextChanged {
            self.node.load_tokenizer().await?;
        }
        let begun = Reading::of(pid)?;
        let report = self.node.counted(turn(time)).await?;
        let answered = Reading::of(pid)?;
        let idle = match is_lookup {
            true => backlog::quiet(pid, time).await?,
            false => self.node.idle(time).await?,
        };
        let cost = Cost::new(id, title, report.items, [begun.used, answered.used, idle.used]);
        eprintln!("{title:<32} {:>9.0} µs", cost.idle_us);
        Ok(cost)
    }
}
