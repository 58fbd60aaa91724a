//! Only the main comparisons with PostgreSQL and etcd, at full size and with short turns.

use std::path::Path;

use acquaint_bench::Workload;
use acquaint_testing::binary;

use super::cluster::Cluster;
use super::contender::Runs;
use super::ingests::Ingests;
use super::node::Node;
use super::options::{CACHE_BYTES, Options};
use super::peers::{self, ETCD_PUT, POSTGRES_LOOKUP, POSTGRES_MERGE};
use super::ratio::{Ratio, print};
use super::{lookups, sustained};

pub(crate) async fn run(options: &Options) -> Result<(), String> {
    let (dir, mut runs) = (tempfile::tempdir().map_err(|error| error.to_string())?, Runs::new());
    let mut ratios = one_node(options, dir.path(), &mut runs).await?;
    let row = Cluster::start(dir.path(), options).await?.singles(&mut runs).await?;
    ratios.push(Ratio { name: "three nodes, single messages", other: ETCD_PUT, row });
    print(&ratios);
    Ok(())
}

async fn one_node(options: &Options, dir: &Path, runs: &mut Runs) -> Result<Vec<Ratio>, String> {
    let node = Node::start(&binary(), CACHE_BYTES).await?;
    // These loads are not measured, so they can share the cores.
    let (_, postgres) = tokio::try_join!(node.load(options), peers::postgres(dir, options))?;
    let row = lookups::uniform(options, &node, &postgres, runs).await?;
    let mut ratios = vec![Ratio { name: "lookup of all customers", other: POSTGRES_LOOKUP, row }];
    let ingests = Ingests { options, node: &node, postgres: &postgres };
    let row = ingests.row(Workload::IngestNewAndKnown, 100, runs).await?;
    ratios.push(Ratio { name: "batch ingest, new and known people", other: POSTGRES_MERGE, row });
    let row = sustained::of_full_node(options, dir, &node, &postgres, runs).await?;
    ratios.extend(sustained::ratios(row));
    Ok(ratios)
}
