//! Eight ratios and the processor costs, for comparisons before and after a change.

use std::path::Path;
use std::time::Instant;

use acquaint_bench::Workload;
use acquaint_testing::binary;

use super::cluster::Cluster;
use super::contender::Runs;
use super::costs::Costs;
use super::history::{self, Entry};
use super::ingests::Ingests;
use super::lookups::{self, Lookups};
use super::node::Node;
use super::options::{CACHE_BYTES, Options, create_folder_of};
use super::peers::{self, ETCD_PUT, POSTGRES_CONVERSATION, POSTGRES_LOOKUP, POSTGRES_MERGE};
use super::ratio::{Ratio, print};
use super::results::{Cost, Row};
use super::{conversation, identity, markdown};

/// The population of the costs and of lookups of all customers, as a multiple of the usual one,
/// which fits into the cache of responses.
const LARGER: usize = 5;

pub(crate) async fn run(options: &Options) -> Result<(), String> {
    create_folder_of(&options.history)?;
    let begun = Instant::now();
    let dir = tempfile::tempdir().map_err(|error| error.to_string())?;
    let mut runs = Runs::new();
    let mut ratios = Vec::new();
    let mut push = |name, other, row| ratios.push(Ratio { name, other, row });
    let rocksdb = {
        let node = Node::start(&binary(), CACHE_BYTES).await?;
        node.load(options).await?;
        let postgres = peers::postgres(dir.path(), options).await?;
        let redis = Err("not part of the quick run".to_owned());
        let lookups = Lookups {
            options,
            node: &node,
            postgres: &postgres,
            redis: &redis,
            answer_bytes: node.answer_bytes(&node.customer_lookups("")).await?,
        };
        push("hot lookup", "constant bytes", lookups.hot(&mut runs).await?);
        let row = lookups.mid_conversation(&mut runs).await?;
        push("mid-conversation lookup", "constant bytes", row);
        let ingests = Ingests { options, node: &node, postgres: &postgres };
        let row = ingests.row(Workload::IngestNewAndKnown, 100, &mut runs).await?;
        push("batch ingest, new and known people", POSTGRES_MERGE, row);
        let row = ingests.row(Workload::IngestKnown, 1, &mut runs).await?;
        push("single messages, 64 clients", POSTGRES_MERGE, row);
        let row = conversation::with_lookups(options, &node, &postgres, &mut runs).await?;
        push("a message and its lookup", POSTGRES_CONVERSATION, row);
        node.rocksdb_linkage()
    };
    let row = Cluster::start(dir.path(), options).await?.singles(&mut runs).await?;
    push("three nodes, single messages", ETCD_PUT, row);
    push("identity in memory", identity::HASH_MAP, identity::row(options, &mut runs).await?);
    let larger = Options { profiles: options.profiles * LARGER, ..options.clone() };
    let (row, costs) = beyond_the_cache(&larger, dir.path(), &mut runs).await?;
    push("lookup of all customers", POSTGRES_LOOKUP, row);
    print(&ratios);
    println!("\n{}", markdown::costs(&costs));
    history::append(&options.history, &Entry::new(options, rocksdb, &ratios, costs))?;
    println!("appended to {} after {:.0?}", options.history.display(), begun.elapsed());
    Ok(())
}

/// Lookups of all customers, and the costs.
async fn beyond_the_cache(
    options: &Options,
    dir: &Path,
    runs: &mut Runs,
) -> Result<(Row, Vec<Cost>), String> {
    let costs = Costs::load(options).await?;
    let postgres = peers::postgres(dir, options).await?;
    let row = lookups::uniform(options, &costs.node, &postgres, runs).await?;
    drop(postgres);
    Ok((row, costs.measure(&[], runs).await?))
}
