//! Injects random faults at random times, also several at once.

use std::time::Duration;

use acquaint_consensus::{Change, NodeId, Runtime};
use rand::RngExt;
use rand::rngs::ChaCha8Rng;
use rand::seq::IndexedRandom;

use super::partition::{Shape, both_ways};
use crate::cluster::Cluster;
use crate::cluster::members::are_as_desired;
use crate::network::Conditions;
use crate::runtime::{self, HostRuntime};

/// The minimum of voters.
const VOTERS_MIN: usize = 3;
/// The maximum of nodes.
const NODES_MAX: usize = 5;
/// The duration of a fault.
pub(crate) const OUTAGE: std::ops::Range<Duration> =
    Duration::from_millis(50)..Duration::from_secs(15);

/// A kind of fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    Crash,
    CrashAll,
    Pause,
    Partition,
    SlowLinks,
    LossyLinks,
    Conditions,
    Heal,
    TransferLeader,
    Purge,
    Compare,
    AddNode,
    RemoveNode,
    ReplaceNode,
    ZoneOutage,
}

impl Fault {
    /// The kinds that are drawn, with their weights.
    const SHARES: [(Fault, u32); 14] = [
        (Fault::Crash, 20),
        (Fault::CrashAll, 3),
        (Fault::Pause, 12),
        (Fault::Partition, 20),
        (Fault::SlowLinks, 6),
        (Fault::LossyLinks, 6),
        (Fault::Conditions, 5),
        (Fault::Heal, 10),
        (Fault::TransferLeader, 12),
        (Fault::Purge, 8),
        (Fault::Compare, 4),
        (Fault::AddNode, 6),
        (Fault::RemoveNode, 6),
        (Fault::ReplaceNode, 5),
    ];

    fn draw(rng: &mut ChaCha8Rng) -> Fault {
        let drawn = Self::SHARES.choose_weighted(rng, |(_, share)| *share);
        drawn.map_or(Fault::Heal, |(fault, _)| *fault)
    }

    fn name(self) -> &'static str {
        match self {
            Fault::Crash => "crash",
            Fault::CrashAll => "crash of all",
            Fault::Pause => "pause",
            Fault::Partition => "partition",
            Fault::SlowLinks => "slow links",
            Fault::LossyLinks => "lossy links",
            Fault::Conditions => "broken connections",
            Fault::Heal => "heal",
            Fault::TransferLeader => "leader transfer",
            Fault::Purge => "purge",
            Fault::Compare => "comparison",
            Fault::AddNode => "node added",
            Fault::RemoveNode => "node removed",
            Fault::ReplaceNode => "disk wiped",
            Fault::ZoneOutage => "outage of a zone",
        }
    }
}

pub(crate) struct Nemesis {
    pub(crate) cluster: Cluster,
    pub(crate) rng: ChaCha8Rng,
}

impl Nemesis {
    /// Injects one fault.
    pub(crate) fn inject(&mut self) {
        let mut fault = Fault::draw(&mut self.rng);
        // With layouts, only they change the members.
        if self.cluster.settings.has_layouts
            && matches!(fault, Fault::AddNode | Fault::RemoveNode | Fault::ReplaceNode)
        {
            fault = Fault::ZoneOutage;
        }
        if self.make(fault) {
            self.cluster.faults.add(fault.name());
        }
    }

    /// Removes all faults and starts all stopped nodes.
    pub(crate) async fn heal_all(&mut self) {
        self.cluster.trace.say("heal everything");
        self.cluster.network.heal();
        self.cluster.network.set_weather(Conditions::default());
        for running in self.cluster.all_running() {
            running.host.resume();
        }
        for node in self.cluster.stopped() {
            self.cluster.start(node).await;
        }
    }

    fn make(&mut self, fault: Fault) -> bool {
        match fault {
            Fault::Crash => self.crash(),
            Fault::CrashAll => self.crash_all(),
            Fault::Pause => self.pause(),
            Fault::Partition => self.partition(),
            Fault::SlowLinks => self.slow_links(),
            Fault::LossyLinks => self.lossy_links(),
            Fault::Conditions => self.conditions(),
            Fault::Heal => self.heal(),
            Fault::TransferLeader => self.transfer_leader(),
            Fault::Purge => self.purge(),
            Fault::Compare => self.compare(),
            Fault::AddNode => self.add_node(),
            Fault::RemoveNode => self.remove_node(),
            Fault::ReplaceNode => self.replace_node(),
            Fault::ZoneOutage => self.zone_outage(),
        }
    }

    fn any_running(&mut self) -> Option<NodeId> {
        let running = self.cluster.all_running();
        running.choose(&mut self.rng).map(|running| running.node)
    }

    fn crash(&mut self) -> bool {
        let Some(node) = self.any_running() else {
            return false;
        };
        self.crash_node(node);
        true
    }

    /// Crashes a node, and starts it after a while.
    pub(crate) fn crash_node(&mut self, node: NodeId) {
        self.cluster.crash(node);
        self.start_later(node);
    }

    /// Cuts some nodes off from the others for a while.
    pub(crate) fn isolate(&mut self, nodes: &[NodeId]) {
        self.cluster.trace.say(&format!("isolate {nodes:?}"));
        let mut others = self.cluster.nodes();
        others.retain(|node| !nodes.contains(node));
        for (from, to) in both_ways(nodes, &others) {
            self.cluster.network.set_link(from, to, |link| link.is_cut = true);
        }
        self.heal_later();
    }

    fn zone_outage(&mut self) -> bool {
        let zone = self.cluster.layouts.lock().zones.choose(&mut self.rng).cloned();
        let Some(zone) = zone else { return false };
        match self.rng.random() {
            true => self.isolate(&zone),
            false => zone.into_iter().for_each(|node| self.crash_node(node)),
        }
        true
    }

    fn crash_all(&mut self) -> bool {
        for running in self.cluster.all_running() {
            self.cluster.crash(running.node);
            self.start_later(running.node);
        }
        true
    }

    fn start_later(&mut self, node: NodeId) {
        let outage = self.rng.random_range(OUTAGE);
        let cluster = self.cluster.clone();
        runtime::spawn_outside(async move {
            runtime::wait(outage).await;
            cluster.start(node).await;
        });
    }

    fn pause(&mut self) -> bool {
        let running = self.cluster.all_running();
        let Some(running) = running.choose(&mut self.rng) else {
            return false;
        };
        let (host, pause) = (running.host.clone(), self.rng.random_range(OUTAGE));
        let what = format!("pause node {} for {pause:?}", running.node);
        self.cluster.trace.say(&what);
        host.pause();
        runtime::spawn_outside(async move {
            runtime::wait(pause).await;
            host.resume();
        });
        true
    }

    fn partition(&mut self) -> bool {
        let Some(&shape) = Shape::ALL.choose(&mut self.rng) else {
            return false;
        };
        let cuts = shape.cuts(&self.cluster.nodes(), &mut self.rng);
        self.cluster.trace.say(&format!("cut {shape:?}: {cuts:?}"));
        for (from, to) in cuts {
            self.cluster.network.set_link(from, to, |link| link.is_cut = true);
        }
        self.heal_later();
        true
    }

    fn heal_later(&mut self) {
        let outage = self.rng.random_range(OUTAGE);
        let (network, trace) = (self.cluster.network.clone(), self.cluster.trace.clone());
        runtime::spawn_outside(async move {
            runtime::wait(outage).await;
            trace.say("heal links");
            network.heal();
        });
    }

    fn some_links(&mut self) -> Vec<(NodeId, NodeId)> {
        let nodes = self.cluster.nodes();
        Shape::Random.cuts(&nodes, &mut self.rng)
    }

    fn slow_links(&mut self) -> bool {
        let slow = self.rng.random_range(Duration::from_millis(10)..Duration::from_millis(2_000));
        for (from, to) in self.some_links() {
            self.cluster.network.set_link(from, to, |link| link.slow = slow);
        }
        self.heal_later();
        true
    }

    fn lossy_links(&mut self) -> bool {
        let lost = self.rng.random_range(0..500);
        for (from, to) in self.some_links() {
            self.cluster.network.set_link(from, to, |link| link.lost_permille = lost);
        }
        self.heal_later();
        true
    }

    fn conditions(&mut self) -> bool {
        let conditions = Conditions {
            broken_permille: self.rng.random_range(0..30),
            full_permille: self.rng.random_range(0..30),
        };
        self.cluster.trace.say(&format!("{conditions:?}"));
        self.cluster.network.set_weather(conditions);
        true
    }

    fn heal(&mut self) -> bool {
        self.cluster.trace.say("heal links");
        self.cluster.network.heal();
        true
    }

    fn transfer_leader(&mut self) -> bool {
        let groups: Vec<_> = self.cluster.settings.groups().collect();
        let desired: Vec<_> = self.cluster.desired().into_iter().collect();
        let (node, group) = (self.any_running(), groups.choose(&mut self.rng).copied());
        let to = desired.choose(&mut self.rng).copied();
        let (Some(node), Some(group), Some(to)) = (node, group, to) else {
            return false;
        };
        self.cluster.trace.say(&format!("node {node}: hand {group} over to {to}"));
        self.ask(node, move |running| async move {
            if let Some(group) = running.group(group) {
                // A refusal is acceptable: there are many reasons for one.
                let _ = group.change(Change::TransferLeader { to }).await;
            }
        });
        true
    }

    fn purge(&mut self) -> bool {
        for running in self.cluster.all_running() {
            self.ask(running.node, |running| async move {
                for group in running.consensus().groups() {
                    // Entries that cannot be purged now are purged later.
                    let _ = group.purge().await;
                }
            });
        }
        true
    }

    /// Requests a comparison of the replicas' states from a leader.
    fn compare(&mut self) -> bool {
        let groups: Vec<_> = self.cluster.settings.groups().collect();
        let Some(&group) = groups.choose(&mut self.rng) else {
            return false;
        };
        let Some((leader, _)) = self.cluster.leader(group) else {
            return false;
        };
        let audit = self.cluster.audit.clone();
        self.ask(leader.node, move |running| async move {
            let Some(group) = running.group(group) else {
                return;
            };
            if let Ok(comparison) = group.compare().await
                && !comparison.agrees()
            {
                audit.fail(format!("replicas differ: {comparison:?}"));
            }
        });
        true
    }

    fn ask<F>(&self, node: NodeId, work: impl FnOnce(crate::cluster::Running) -> F + Send + 'static)
    where
        F: Future<Output = ()> + Send + 'static,
    {
        let cluster = self.cluster.clone();
        runtime::spawn_outside(async move {
            let asked = cluster.at(node, work);
            // The result is not used.
            let _ = HostRuntime::timeout(Duration::from_secs(60), asked).await;
        });
    }

    fn add_node(&mut self) -> bool {
        if self.cluster.desired().len() >= NODES_MAX || !are_as_desired(&self.cluster) {
            return false;
        }
        self.add();
        true
    }

    fn add(&mut self) {
        let cluster = self.cluster.clone();
        runtime::spawn_outside(async move {
            let node = cluster.add().await;
            cluster.want(|desired| {
                desired.insert(node);
            });
        });
    }

    fn remove_node(&mut self) -> bool {
        let desired: Vec<_> = self.cluster.desired().into_iter().collect();
        if desired.len() <= VOTERS_MIN || !are_as_desired(&self.cluster) {
            return false;
        }
        let Some(&node) = desired.choose(&mut self.rng) else {
            return false;
        };
        self.cluster.want(|desired| {
            desired.remove(&node);
        });
        true
    }

    /// Removes a node's disk, and replaces the node with a new one.
    fn replace_node(&mut self) -> bool {
        let desired: Vec<_> = self.cluster.desired().into_iter().collect();
        if desired.len() < VOTERS_MIN || !are_as_desired(&self.cluster) {
            return false;
        }
        let Some(&node) = desired.choose(&mut self.rng) else {
            return false;
        };
        self.cluster.wipe(node);
        self.cluster.want(|desired| {
            desired.remove(&node);
        });
        self.add();
        true
    }
}
