//! Estimates of the gains of changes to ingest, from loads that omit the work which a change saves.
//!
//! - Messages of the same day bring no new evidence. They write no outbox row and no identity row,
//!   and take one round of consensus.
//! - One request for the messages of many clients is combined without a wait, and with less HTTP.
//!
//! These ratios are no comparison with the peers, which still do all of their work.

use acquaint_bench::Workload::{self, IngestKnown, IngestNewAndKnown, IngestSameDay};
use acquaint_testing::binary;

use crate::cluster::{Cluster, SINGLES_CONNECTIONS};
use crate::contender::Runs;
use crate::ingests::Ingests;
use crate::node::Node;
use crate::options::{CACHE_BYTES, Options};
use crate::peers::{self, ETCD_PUT, POSTGRES_MERGE};
use crate::ratio::{Ratio, print};

/// The loads of one node, in batches of 100.
const BATCHES: [(&str, Workload); 2] =
    [("batches", IngestNewAndKnown), ("batches, same day", IngestSameDay)];

/// The loads of three nodes, with the messages in a request.
const THREE_NODES: [(&str, Workload, usize); 4] = [
    ("three nodes", IngestKnown, 1),
    ("three nodes, 1 request", IngestKnown, SINGLES_CONNECTIONS),
    ("three nodes, same day", IngestSameDay, 1),
    ("three nodes, same day, 1 request", IngestSameDay, SINGLES_CONNECTIONS),
];

pub(crate) async fn run(options: &Options) -> Result<(), String> {
    let dir = tempfile::tempdir().map_err(|error| error.to_string())?;
    let (mut runs, mut ratios) = (Runs::new(), Vec::new());
    {
        let node = Node::start(&binary(), CACHE_BYTES).await?;
        node.load(options).await?;
        let postgres = peers::postgres(dir.path(), options).await?;
        let ingests = Ingests { options, node: &node, postgres: &postgres };
        for (name, workload) in BATCHES {
            let row = ingests.row(workload, 100, &mut runs).await?;
            ratios.push(Ratio { name, other: POSTGRES_MERGE, row });
        }
    }
    let cluster = Cluster::start(dir.path(), options).await?;
    let rows = cluster.beside_etcd(&THREE_NODES, &mut runs).await?;
    for ((name, ..), row) in THREE_NODES.into_iter().zip(rows) {
        ratios.push(Ratio { name, other: ETCD_PUT, row });
    }
    print(&ratios);
    Ok(())
}
