//! The effects of settings: audit of reads, the number of groups, and a layout.

use acquaint_bench::{Settings, Target, Workload};
use acquaint_testing::{ServerOptions, apply_layout, binary};

use super::cluster::SINGLES_CONNECTIONS;
use crate::harness::benchmark::{Bench, Benchmark, Task, names};
use crate::harness::contender::Heading;
use crate::harness::options::Options;
use crate::results::row::NODE;
use crate::servers::backlog::drained;
use crate::servers::node::{self, Node, loaded_cluster};
use crate::servers::nodes::usual;

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "options",
    heading: "Options",
    note: "The variants run one after another, and take no turns. They have a 25th of the \
           profiles. The lookups of three nodes have no cache of responses.",
    parts: || names(["audit", "groups", "layout"]),
    task: Task::Alone(|bench| Box::pin(measure(bench))),
};

/// The profiles of the usual population for each one of a variant.
const SMALLER: usize = 25;
/// The id, the title and the setting.
const AUDITS: [(&str, &str, &str); 3] = [
    ("audit/none", "cached lookups, no audit of reads", ""),
    ("audit/all", "cached lookups, audit of all reads", "audit = { reads = 1.0 }"),
    ("audit/closed", "the same with fail_closed", "audit = { reads = 1.0, fail_closed = true }"),
];
const ANCHORS_GROUPS: [u16; 3] = [1, 4, 14];

async fn measure(bench: &Bench<'_>) -> Result<(), String> {
    let small = Options { talkers: 0, ..bench.options.smaller(SMALLER) };
    if bench.wants("audit") {
        audit(bench, &small).await?;
    }
    if bench.wants("groups") {
        groups(bench, &small).await?;
    }
    if bench.wants("layout") {
        layout(bench, &small).await?;
    }
    Ok(())
}

async fn audit(bench: &Bench<'_>, options: &Options) -> Result<(), String> {
    for (id, title, workspace) in AUDITS {
        let node = Node::start_with(&binary(), &ServerOptions { workspace, ..usual() }).await?;
        node.load(options.population()).await?;
        let lookups = options.lookups(Workload::LookupHot);
        record(bench, [id, title, "lookups/s"], &node.target, lookups).await?;
    }
    Ok(())
}

async fn groups(bench: &Bench<'_>, options: &Options) -> Result<(), String> {
    for anchors_groups in ANCHORS_GROUPS {
        let variant = ServerOptions { anchors_groups, ..usual() };
        let (_servers, target) = loaded_cluster(&binary(), &variant, options.profiles).await?;
        let singles = options.settings(Workload::IngestKnown, SINGLES_CONNECTIONS);
        let id = format!("groups/{anchors_groups}");
        let title = format!("three nodes, single messages, anchors_groups = {anchors_groups}");
        record(bench, [&id, &title, "messages/s"], &target, singles).await?;
    }
    Ok(())
}

async fn layout(bench: &Bench<'_>, options: &Options) -> Result<(), String> {
    let uncached = ServerOptions { sections: "answers_bytes_max = 0", ..usual() };
    let (servers, target) = loaded_cluster(&binary(), &uncached, options.profiles).await?;
    let lookups = options.settings(Workload::LookupUniform, 1);
    let names = ["layout/none", "three nodes, all anchors on each", "lookups/s"];
    record(bench, names, &target, lookups.clone()).await?;
    apply_layout(&servers[0], 1)?;
    drained(&target).await?;
    let names = ["layout/one-replica", "three nodes, a layout with one replica", "lookups/s"];
    record(bench, names, &target, lookups).await
}

async fn record(
    bench: &Bench<'_>,
    [id, title, unit]: [&str; 3],
    target: &Target,
    settings: Settings,
) -> Result<(), String> {
    let heading = Heading { id, title, unit, connections: settings.connections };
    bench.measure(heading, vec![node::runs(NODE, target, settings)]).await
}
