//! A three-node cluster on this machine, beside etcd with three members and beside one node.

use std::time::Duration;

use acquaint_bench::{Population, Settings, Target, Workload, load, run};
use acquaint_testing::{ServerOptions, binary};
use futures::future::try_join_all;

use super::live;
use crate::harness::benchmark::{Bench, Benchmark, Task, names};
use crate::harness::contender::{Contender, Heading, Sample, next_run, reason};
use crate::harness::options::{LOOKUP_CONNECTIONS, Options};
use crate::peers::Etcd;
use crate::results::row::NODE;
use crate::servers::backlog::drained;
use crate::servers::counts::Counts;
use crate::servers::node::{self, Node, cluster_of, loaded_cluster};
use crate::servers::nodes;
use crate::servers::peers::{etcd_puts, if_installed};

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "cluster",
    heading: "Three nodes",
    note: "The three nodes share the cores and the disk of one machine, which therefore does the \
           work of one node three times. They have a tenth of the profiles, and the clients are \
           spread over them. Counts in parentheses are for one message, and add up all nodes.",
    parts: || {
        [names(LOADS.map(|(id, ..)| id)), names(["one-group", "workspaces", "live"])].concat()
    },
    task: Task::Alone(|bench| Box::pin(measure(bench))),
};

/// Divisible by three, so that every node has the same number.
pub(super) const SINGLES_CONNECTIONS: usize = 63;
/// The profiles of the usual population for each one of a cluster.
pub(super) const SMALLER: usize = 10;
/// Each has one connection to each node.
const WORKSPACES: usize = 20;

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
    let (servers, target) = loaded_cluster(&binary(), &nodes::usual(), options.profiles).await?;
    for (id, title, workload, connections, batch, other) in LOADS {
        if !bench.wants(id) {
            continue;
        }
        let settings = Settings { batch, ..options.settings(workload, connections) };
        let unit = if workload == KNOWN { "messages/s" } else { "lookups/s" };
        let heading = Heading { id, title, unit, connections };
        let three = || match workload {
            KNOWN => counted(NODE, vec![target.clone()], settings.clone()),
            _ => node::runs(NODE, &target, settings.clone()),
        };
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
    if bench.wants("one-group") {
        one_group(bench, &options, &target).await?;
    }
    if bench.wants("workspaces") {
        workspaces(bench, &options, &target).await?;
    }
    drop(servers);
    if bench.wants("live") {
        live_traffic(bench).await?;
    }
    Ok(())
}

async fn one_group(bench: &Bench<'_>, options: &Options, usual: &Target) -> Result<(), String> {
    let variant = ServerOptions { anchors_groups: 1, ..nodes::usual() };
    let (_servers, target) = loaded_cluster(&binary(), &variant, options.profiles).await?;
    let (etcd, connections) = (if_installed(Etcd::start(bench.dir).await)?, SINGLES_CONNECTIONS);
    let singles =
        |name: &str, target| counted(name, vec![target], options.settings(KNOWN, connections));
    let contenders = vec![
        singles(NODE, target),
        singles("four anchors groups", usual.clone()),
        etcd_puts(&etcd, options, connections),
    ];
    let title = "single messages, anchors_groups = 1";
    bench
        .measure(Heading { id: "one-group", title, unit: "messages/s", connections }, contenders)
        .await
}

async fn workspaces(bench: &Bench<'_>, options: &Options, usual: &Target) -> Result<(), String> {
    let sections = String::from_iter((0..WORKSPACES).map(workspace_section)).leak();
    let variant = ServerOptions { sections, ..nodes::usual() };
    let (servers, _) = loaded_cluster(&binary(), &variant, 1).await?;
    let (each, mut targets) = (options.smaller(WORKSPACES), Vec::new());
    for number in 0..WORKSPACES {
        let (nodes, [token, key]) = (servers.iter().map(|one| one.address()), credentials(number));
        let target = Target::new(nodes.collect(), Some(token), Some(key));
        let population = Population { profiles: each.profiles, ..Population::EMPTY };
        load(&target, population).await.map_err(reason)?;
        targets.push(target);
    }
    let connections = WORKSPACES * servers.len();
    let contenders = vec![
        counted(NODE, targets, each.settings(KNOWN, servers.len())),
        counted("one workspace", vec![usual.clone()], options.settings(KNOWN, connections)),
    ];
    let title = &format!("single messages of {WORKSPACES} workspaces");
    bench
        .measure(Heading { id: "workspaces", title, unit: "messages/s", connections }, contenders)
        .await
}

/// The token and the write key of a workspace.
fn credentials(number: usize) -> [String; 2] {
    ["token", "write-key"].map(|kind| format!("{kind}-of-the-workspace-{number:02}"))
}

fn workspace_section(number: usize) -> String {
    let (secret, [token, key]) = ("0123456789abcdef".repeat(4), credentials(number));
    format!(
        "[[workspace]]\nname = \"tenant_{number}\"\nsecret = \"{number:02}{}\"\n\
         [[workspace.write_key]]\nkey = \"{key}\"\nname = \"server\"\ntrust = \"server\"\n\
         [[workspace.token]]\ntoken = \"{token}\"\nname = \"bench\"\n\
         scopes = [\"profiles:read\", \"admin\", \"cluster:admin\"]\n",
        &secret[2..]
    )
}

async fn live_traffic(bench: &Bench<'_>) -> Result<(), String> {
    let population = live::population(bench.options);
    let (_servers, target) = cluster_of(&binary(), &nodes::usual(), population).await?;
    let one = Node::start(&binary(), nodes::CACHE_BYTES).await?;
    one.load(population).await?;
    let contenders = [(NODE, &target), ("one node", &one.target)]
        .map(|(name, target)| live::of_nodes(name, target, population.regulars));
    let (title, unit) = ("live traffic, each event followed by every node", "messages/s");
    let heading = Heading { id: "live", title, unit, connections: live::CONNECTIONS };
    bench.measure(heading, contenders.into()).await
}

/// A contender that sends messages to several workspaces of a cluster at once, and counts their
/// replication. Its latency is that of the first workspace.
fn counted<'a>(name: &str, targets: Vec<Target>, settings: Settings) -> Contender<'a> {
    Contender::new(name, move |_| {
        let (targets, settings) = (targets.clone(), settings.clone());
        async move {
            let send_for = async |time| {
                let own = Settings { time, warm_up: Duration::ZERO, run: next_run(), ..settings };
                try_join_all(targets.iter().map(|target| run(target, &own))).await.map_err(reason)
            };
            // The warm-up is a run of its own, so that the counts have only measured messages.
            send_for(settings.warm_up).await?;
            let before = Counts::of_replication(&targets[0]).await?;
            let reports = send_for(settings.time).await?;
            let messages = reports.iter().map(|report| report.items).sum();
            let details = Counts::of_replication(&targets[0]).await?.each_since(before, messages);
            try_join_all(targets.iter().map(drained)).await?;
            let samples = reports.into_iter().map(|report| Sample::from(report).without_errors());
            let mut samples = samples.collect::<Result<Vec<_>, _>>()?;
            let value = samples.iter().map(|sample| sample.value).sum();
            Ok(Sample { value, details, ..samples.swap_remove(0) })
        }
    })
}
