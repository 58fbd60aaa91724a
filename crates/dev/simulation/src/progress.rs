//! Checks progress under partitions that leave the cluster able to serve.
//!
//! After a cut, each node that should serve completes a write and a strong read on every board in
//! time. Then the leaders stay where they are.

use std::time::Duration;

use acquaint_consensus::{NodeId, Runtime};
use futures::future::join_all;
use rand::rngs::ChaCha8Rng;
use rand::seq::IndexedRandom;

use crate::clients::{Client, Records};
use crate::cluster::Cluster;
use crate::faults::{OUTAGE, Shape};
use crate::runtime::{self, HostRuntime};

/// The time limits after a cut link and after the isolation of a node. A leader that only sends
/// keeps its lease for up to 2.75 s.
const CUT_LIMIT: Duration = Duration::from_secs(5);
const ISOLATION_LIMIT: Duration = Duration::from_secs(4);
/// The time for which the leaders are watched. It exceeds every timeout of an election.
const WATCHED: Duration = Duration::from_secs(6);
/// The ids of these clients follow those of the others.
const FIRST_CLIENT: u64 = 1_000;

/// The shapes, each with the name of its check.
const SHAPES: [(Shape, &str); 6] = [
    (Shape::Link, "progress with a cut link"),
    (Shape::OneWay, "progress with a link cut one way"),
    (Shape::Alone, "progress with an isolated leader"),
    (Shape::Deaf, "progress with a leader that only sends"),
    (Shape::Mute, "progress with a leader that only receives"),
    // Under a layout, the bridge does not vote in every group.
    (Shape::Bridge, "progress through a bridge"),
];

/// Cuts links of a cluster that has recovered, and leaves them cut. Consecutive seeds take the
/// shapes in turn.
pub(crate) async fn check(cluster: &Cluster, records: &Records, seed: u64, rng: &mut ChaCha8Rng) {
    if cluster.audit.broken().is_some() {
        return;
    }
    // The end of an earlier fault would heal these cuts too.
    runtime::wait(OUTAGE.end).await;
    let shapes = &SHAPES[..SHAPES.len() - usize::from(cluster.settings.has_layouts)];
    let (shape, name) = shapes[(seed % shapes.len() as u64) as usize];
    let mut nodes = Vec::from_iter(cluster.desired());
    let Some(&(leader, _)) = leaders(cluster).choose(rng) else { return };
    nodes.retain(|node| *node != leader);
    // The first node is the bridge, or else the one that is hit.
    nodes.insert(if shape == Shape::Bridge { nodes.len() } else { 0 }, leader);
    let cuts = shape.cuts_in_order(&nodes, rng);
    cluster.trace.say(&format!("check {name}: {cuts:?}"));
    for &(from, to) in &cuts {
        cluster.network.set_link(from, to, |link| link.is_cut = true);
    }
    let is_isolation = matches!(shape, Shape::Alone | Shape::Deaf | Shape::Mute);
    let limit = if is_isolation { ISOLATION_LIMIT } else { CUT_LIMIT };
    // A slow clock prolongs each timeout of its node.
    let limit = limit * 1_000_000 / (1_000_000 - cluster.settings.clock_error_ppm);
    let serving = &nodes[usize::from(is_isolation)..];
    let work = |node: &NodeId| {
        let client = Client::pinned(FIRST_CLIENT + node.0, *node, cluster, records, rng);
        HostRuntime::timeout(limit, client.use_every_board())
    };
    let done = join_all(Vec::from_iter(serving.iter().map(work))).await;
    if let Some((node, _)) = serving.iter().zip(done).find(|(_, done)| done.is_err()) {
        cluster.trace.say(&cluster.describe());
        return cluster.fail(format!("no {name}: node {node} does not serve after {limit:?}"));
    }
    runtime::wait(CUT_LIMIT).await;
    let before = leaders(cluster);
    runtime::wait(WATCHED).await;
    if leaders(cluster) != before {
        cluster.fail(format!("no steady {name}: {before:?} became {:?}", leaders(cluster)));
    }
    cluster.faults.add(name);
}

/// The leader of each group, with its term.
fn leaders(cluster: &Cluster) -> Vec<(NodeId, u64)> {
    let leaders = cluster.settings.groups().filter_map(|group| cluster.leader(group));
    leaders.map(|(running, group)| (running.node, group.status().term)).collect()
}
