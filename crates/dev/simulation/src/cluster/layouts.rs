//! The layouts of a run, and their way to the nodes.
//!
//! Replicas of the product read them from their registry. Other nodes get them after a delay.

use std::collections::BTreeMap;
use std::time::Duration;

use acquaint_consensus::{Goal, NodeId, Runtime};
use acquaint_storage::GroupId;
use acquaint_storage::command::RegistryCommand;
use acquaint_storage::row::{Hosts, LayoutRow};
use rand::RngExt;
use rand::rngs::ChaCha8Rng;
use rand::seq::IndexedRandom;

use crate::cluster::{Cluster, Running};
use crate::runtime::{self, HostRuntime};
use crate::scenario::Scenario;

const PAUSE: Duration = Duration::from_millis(50);
/// The longest delay of a layout that is late.
const DELAY_MAX: Duration = Duration::from_secs(15);

/// The hosts of every group.
pub(crate) type Places = BTreeMap<GroupId, Hosts>;

/// The zones and the layouts of a cluster.
#[derive(Default)]
pub(crate) struct Layouts {
    /// The nodes of each zone.
    pub(crate) zones: Vec<Vec<NodeId>>,
    /// The layouts in the order of their versions.
    pub(crate) all: Vec<LayoutRow>,
    /// The position in `all` of the layout that each node without a registry has received.
    received: BTreeMap<NodeId, usize>,
}

impl Layouts {
    /// The hosts of a group in the last layout.
    pub(crate) fn hosts(&self, group: GroupId) -> Option<Hosts> {
        self.all.last()?.groups.get(&group).cloned()
    }

    /// The layout that a node has received.
    pub(crate) fn goal(&self, node: NodeId) -> Option<Goal> {
        let layout = self.all.get(*self.received.get(&node)?)?.clone();
        let nodes = self.zones.iter().flatten().map(|node| (*node, format!("node-{node}")));
        Some(Goal { layout, nodes: nodes.collect() })
    }
}

/// Random hosts: a voter in each zone, and sometimes a learner.
pub(crate) fn across_zones(cluster: &Cluster, rng: &mut ChaCha8Rng) -> Places {
    let (zones, mut places) = (cluster.layouts.lock().zones.clone(), Places::new());
    for group in cluster.settings.groups() {
        let hosts = places.entry(group).or_default();
        for zone in &zones {
            let mut nodes = zone.sample(rng, 2).map(|node| node.0);
            hosts.voters.extend(nodes.next());
            hosts.learners.extend(nodes.next().filter(|_| rng.random_ratio(1, 8)));
        }
    }
    places
}

/// Makes these hosts the next layout.
pub(crate) fn publish(cluster: &Cluster, groups: Places, rng: &mut ChaCha8Rng) {
    let position = cluster.layouts.lock().all.len();
    let version = position as u64 + 1;
    cluster.trace.say(&format!("layout {version}: {groups:?}"));
    cluster.layouts.lock().all.push(LayoutRow { version, groups, ..LayoutRow::default() });
    if cluster.settings.scenario == Scenario::Profiles {
        return;
    }
    for node in cluster.nodes() {
        let is_late = position > 0 && cluster.settings.has_faults && rng.random_ratio(1, 6);
        let delay = rng.random_range(Duration::ZERO..if is_late { DELAY_MAX } else { PAUSE });
        if is_late {
            cluster.faults.add("stale layout");
        }
        let layouts = cluster.layouts.clone();
        runtime::spawn_outside(async move {
            runtime::wait(delay).await;
            let mut layouts = layouts.lock();
            let received = layouts.received.entry(node).or_default();
            *received = position.max(*received);
        });
    }
}

/// Passes the layouts on to a node, or to the registry that it leads, until it crashes.
pub(crate) async fn deliver(cluster: Cluster, node: Running) {
    loop {
        HostRuntime::sleep(PAUSE).await;
        let goal = cluster.layouts.lock().goal(node.node);
        if let Some(goal) = goal {
            node.consensus().set_goal(goal);
        }
        if let Some(registry) = node.group(GroupId::Registry).filter(|group| group.is_leader()) {
            let known = registry.goal().map_or(0, |goal| goal.layout.version);
            let next = cluster.layouts.lock().all.iter().find(|row| row.version > known).cloned();
            if let Some(next) = next {
                // The next round repeats it.
                let _ = node.register(RegistryCommand::SetLayout(next)).await;
            }
        }
    }
}
