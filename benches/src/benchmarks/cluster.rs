//! A three-node cluster on this machine, beside etcd with three members and beside one node.

use acquaint_bench::{Settings, Workload};
use acquaint_testing::binary;

use crate::harness::benchmark::{Bench, Benchmark, Task, names};
use crate::harness::contender::Heading;
use crate::harness::options::{LOOKUP_CONNECTIONS, Options};
use crate::peers::Etcd;
use crate::results::row::NODE;
use crate::servers::node::{self, Node, loaded_cluster};
use crate::servers::nodes;
use crate::servers::peers::{etcd_puts, if_installed};

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "cluster",
    heading: "Three nodes",
    note: "Three processes on this machine, which share its cores and its disk, so three nodes do \
           the work of one three times. They have a tenth of the profiles. Connections are spread \
           over the nodes.",
    parts: || names(LOADS.map(|(id, ..)| id)),
    task: Task::Alone(|bench| Box::pin(measure(bench))),
};

/// Divisible by three, so that every node has the same number.
pub(super) const SINGLES_CONNECTIONS: usize = 63;
/// The profiles of the usual population for each one of a cluster.
pub(super) const SMALLER: usize = 10;

/// The contender beside the cluster.
#[derive(Clone, Copy)]
enum Other {
    Nobody,
    Etcd,
    OneNode,
}

/// The id, the title, the workload, its connections, its batch size, and the other contender.
type Load = (&'static str, &'static str, Workload, usize, usize, Other);

const KNOWN: Workload = Workload::IngestKnown;
const SINGLES: &str = "known people, single messages";
const BATCHES: &str = "known people, batches of 100";
const LOADS: [Load; 7] = [
    ("singles", SINGLES, KNOWN, SINGLES_CONNECTIONS, 1, Other::Etcd),
    ("batches", BATCHES, KNOWN, 9, 100, Other::Nobody),
    ("hot", "1,000 customers", Workload::LookupHot, LOOKUP_CONNECTIONS, 1, Other::Nobody),
    (
        "strong",
        "1,000 customers, consistency=strong",
        Workload::LookupStrong,
        LOOKUP_CONNECTIONS,
        1,
        Other::Nobody,
    ),
    ("beside-one/few", SINGLES, KNOWN, 12, 1, Other::OneNode),
    ("beside-one/many", SINGLES, KNOWN, 96, 1, Other::OneNode),
    ("beside-one/batches", BATCHES, KNOWN, 12, 100, Other::OneNode),
];

async fn measure(bench: &Bench<'_>) -> Result<(), String> {
    let options = Options { talkers: 0, ..bench.options.smaller(SMALLER) };
    let (_servers, target) = loaded_cluster(&binary(), &nodes::usual(), options.profiles).await?;
    for (id, title, workload, connections, batch, other) in LOADS {
        if !bench.wants(id) {
            continue;
        }
        let settings = Settings { batch, ..options.settings(workload, connections) };
        let unit = if workload == KNOWN { "messages/s" } else { "lookups/s" };
        let heading = Heading { id, title, unit, connections };
        let three = || node::runs(NODE, &target, settings.clone());
        match other {
            Other::Nobody => bench.measure(heading, vec![three()]).await?,
            Other::Etcd => {
                let etcd = if_installed(Etcd::start(bench.dir).await)?;
                bench.version("etcd", etcd.as_ref().map(|peer| peer.version.as_str()));
                bench
                    .measure(heading, vec![three(), etcd_puts(&etcd, &options, connections)])
                    .await?;
            }
            Other::OneNode => {
                let one = Node::start(&binary(), nodes::CACHE_BYTES).await?;
                one.load(options.population()).await?;
                let alone = node::runs("one node", &one.target, settings.clone());
                bench.measure(heading, vec![three(), alone]).await?;
            }
        }
    }
    Ok(())
}
