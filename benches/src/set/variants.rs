//! The effects of settings: audit of reads, the number of groups, and a layout.

use acquaint_bench::{Population, Settings, Target, Workload, load};
use acquaint_testing::{Server, ServerOptions, apply_layout, binary};

use super::backlog::drained;
use super::cluster::{self, SINGLES_CONNECTIONS};
use super::contender::{Heading, Runs, measure, reason};
use super::lookups::{CONNECTIONS, settings};
use super::node::{self, Node, target_of, use_program};
use super::options::Options;
use super::results::Part;
use crate::nodes;

const AUDITS: [(&str, &str); 3] = [
    ("no audit of reads", ""),
    ("audit of all reads", "audit = { reads = 1.0 }"),
    ("the same with fail_closed", "audit = { reads = 1.0, fail_closed = true }"),
];
const ANCHORS_GROUPS: [u16; 3] = [1, 4, 14];

pub(crate) async fn run(options: &Options) -> Result<(), String> {
    let small = Options { profiles: cluster::profiles(options), talkers: 0, ..options.clone() };
    let mut runs = Runs::new();
    audit(&small, &mut runs).await?;
    groups(&small, &mut runs).await?;
    layout(&small, &mut runs).await
}

fn usual() -> ServerOptions {
    nodes::options(nodes::CACHE_BYTES)
}

async fn audit(options: &Options, runs: &mut Runs) -> Result<(), String> {
    println!("one node, {} profiles, cached lookups", options.profiles);
    for (name, workspace) in AUDITS {
        let node = Node::start_with(&binary(), &ServerOptions { workspace, ..usual() }).await?;
        node.load(options).await?;
        let lookups = settings(options, Workload::LookupHot, CONNECTIONS);
        print_line(name, &node.target, lookups, options, runs).await?;
    }
    Ok(())
}

async fn groups(options: &Options, runs: &mut Runs) -> Result<(), String> {
    println!("three nodes, single messages");
    for anchors_groups in ANCHORS_GROUPS {
        let (_servers, target) =
            three(&ServerOptions { anchors_groups, ..usual() }, options).await?;
        let singles = settings(options, Workload::IngestKnown, SINGLES_CONNECTIONS);
        let name = format!("anchors_groups = {anchors_groups}");
        print_line(&name, &target, singles, options, runs).await?;
    }
    Ok(())
}

async fn layout(options: &Options, runs: &mut Runs) -> Result<(), String> {
    println!("three nodes, lookups of one client without the cache of responses");
    let uncached = ServerOptions { sections: "answers_bytes_max = 0", ..usual() };
    let (servers, target) = three(&uncached, options).await?;
    let lookups = settings(options, Workload::LookupUniform, 1);
    print_line("all anchors on each node", &target, lookups.clone(), options, runs).await?;
    apply_layout(&servers[0], 1)?;
    drained(&target).await?;
    print_line("a layout with one replica", &target, lookups, options, runs).await
}

/// A loaded cluster with this configuration.
async fn three(
    variant: &ServerOptions,
    options: &Options,
) -> Result<([Server; 3], Target), String> {
    let adjust = |server: &mut Server| {
        use_program(server, &binary());
        server.configure(variant);
    };
    let servers = nodes::three_with(adjust).await;
    let target = target_of(&servers.each_ref());
    let population = Population { profiles: options.profiles, talkers: 0, seed: 1 };
    load(&target, population).await.map_err(reason)?;
    drained(&target).await?;
    Ok((servers, target))
}

async fn print_line(
    name: &str,
    target: &Target,
    settings: Settings,
    options: &Options,
    runs: &mut Runs,
) -> Result<(), String> {
    let connections = settings.connections;
    let heading = Heading { id: name, part: Part::Mixed, title: name, unit: "/s", connections };
    let row =
        measure(heading, vec![node::runs(name, target, settings)], options.rounds, runs).await?;
    let series = row.node.series().ok_or("no operation succeeded")?;
    let (rate, p50) = (series.rate, series.p50_us);
    println!(
        "  {name:<28}{:>7.0}/s [{:.0}–{:.0}], p50 {p50:.0} µs",
        rate.median, rate.min, rate.max
    );
    Ok(())
}
