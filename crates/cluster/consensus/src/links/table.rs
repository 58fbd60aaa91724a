//! The state of the links of a node, and what its peers have reported of theirs.
//!
//! Time is counted in rounds of probes, so a pause of this node does not make its peers silent.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_transport::NodeId;
use serde::{Deserialize, Serialize};

/// The link from one node to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Link {
    /// Each node answers the other.
    Works,
    /// The other node does not answer.
    Silent,
    /// The other node answers, but reports that its own requests get no answer.
    OneWay,
}

/// The answer to a probe.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LinkReport {
    /// The links of the node. One whose state is not known yet is absent.
    pub(crate) links: BTreeMap<NodeId, Link>,
    /// Whether the node is drained, damaged or about to stop.
    pub(crate) refuses_to_lead: bool,
}

/// The links of a cluster, as one node knows them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Connectivity {
    /// Whether each peer answers this node.
    pub answers: BTreeMap<NodeId, bool>,
    /// The pairs of running nodes of which one does not answer the other, the lower id first.
    pub cuts: BTreeSet<(NodeId, NodeId)>,
    /// The ends of the links that are cut, or were so lately.
    pub unsteady: BTreeSet<NodeId>,
    /// The peers that refuse to lead, as they have last reported.
    pub unwilling: BTreeSet<NodeId>,
}

/// The durations after which a state counts, in rounds.
#[derive(Clone, Copy)]
pub(super) struct Thresholds {
    /// Without an answer, until a peer is silent.
    pub(super) silent: u32,
    /// Until a difference between two nodes is no longer due to the order in which they notice
    /// that a third one has stopped or started.
    pub(super) settled: u32,
    /// After the end of a cut, until its nodes are steady.
    pub(super) steady: u32,
}

#[derive(Default)]
struct Peer {
    /// The rounds since its last answer.
    unanswered: u32,
    has_answered: bool,
    /// `None` while it is silent, or refuses probes.
    report: Option<LinkReport>,
    /// The last rounds in which it had fewer broken links than this node.
    rounds_ahead: u32,
}

/// The links of one node.
pub(super) struct Table {
    me: NodeId,
    thresholds: Thresholds,
    peers: BTreeMap<NodeId, Peer>,
    /// The rounds for which each cut has lasted.
    cuts: BTreeMap<(NodeId, NodeId), u32>,
    /// The rounds until each node is steady.
    unsteady: BTreeMap<NodeId, u32>,
}

impl Table {
    pub(super) fn new(me: NodeId, thresholds: Thresholds) -> Self {
        let (peers, cuts, unsteady) = Default::default();
        Self { me, thresholds, peers, cuts, unsteady }
    }

    /// Begins a round with these peers.
    pub(super) fn begin_round(&mut self, peers: &BTreeSet<NodeId>) {
        self.peers.retain(|node, _| peers.contains(node));
        for node in peers {
            let peer = self.peers.entry(*node).or_default();
            peer.unanswered = peer.unanswered.saturating_add(1);
            if peer.unanswered >= self.thresholds.silent {
                peer.report = None;
            }
        }
        let own = self.links();
        for peer in self.peers.values_mut() {
            let is_ahead = peer.report.as_ref().is_some_and(|their| is_ahead(&their.links, &own));
            peer.rounds_ahead = if is_ahead { peer.rounds_ahead.saturating_add(1) } else { 0 };
        }
        self.age_cuts(&own);
    }

    /// Notes the answer to a probe of any round.
    pub(super) fn answered(&mut self, node: NodeId, report: Option<LinkReport>) {
        if let Some(peer) = self.peers.get_mut(&node) {
            (peer.unanswered, peer.has_answered, peer.report) = (0, true, report);
        }
    }

    pub(super) fn link(&self, node: NodeId) -> Option<Link> {
        let peer = self.peers.get(&node)?;
        if peer.unanswered >= self.thresholds.silent {
            return Some(Link::Silent);
        }
        match peer.report.as_ref().and_then(|report| report.links.get(&self.me)) {
            Some(Link::Silent) => Some(Link::OneWay),
            _ => peer.has_answered.then_some(Link::Works),
        }
    }

    pub(super) fn links(&self) -> BTreeMap<NodeId, Link> {
        self.peers.keys().filter_map(|node| Some((*node, self.link(*node)?))).collect()
    }

    /// The voters that reach more nodes than this one, and a majority of these voters.
    pub(super) fn better_leaders(&self, voters: &BTreeSet<NodeId>) -> Vec<(NodeId, LinkReport)> {
        let better = |node: &NodeId| {
            let peer = self.peers.get(node)?;
            let report = peer.report.as_ref()?;
            let works = |voter: &&NodeId| report.links.get(voter) == Some(&Link::Works);
            let has_majority = (1 + voters.iter().filter(works).count()) * 2 > voters.len();
            let is_better = peer.rounds_ahead >= self.thresholds.settled && has_majority;
            is_better.then(|| (*node, report.clone()))
        };
        voters.iter().filter_map(better).collect()
    }

    pub(super) fn connectivity(&self) -> Connectivity {
        let links = self.links().into_iter();
        let refuses = |peer: &Peer| peer.report.as_ref().is_some_and(|one| one.refuses_to_lead);
        let unwilling = self.peers.iter().filter(|(_, peer)| refuses(peer));
        Connectivity {
            answers: links.map(|(node, link)| (node, link != Link::Silent)).collect(),
            cuts: self.settled_cuts().collect(),
            unsteady: self.unsteady.keys().copied().collect(),
            unwilling: unwilling.map(|(node, _)| *node).collect(),
        }
    }

    fn settled_cuts(&self) -> impl Iterator<Item = (NodeId, NodeId)> {
        let settled = self.cuts.iter().filter(|(_, rounds)| **rounds >= self.thresholds.settled);
        settled.map(|(cut, _)| *cut)
    }

    /// A silent node is behind a cut link if it answers any other one. Otherwise it may be down.
    fn age_cuts(&mut self, own: &BTreeMap<NodeId, Link>) {
        let reports = self.peers.iter();
        let reports =
            reports.filter_map(|(node, peer)| Some((*node, &peer.report.as_ref()?.links)));
        let (mut running, mut silent) = (BTreeSet::from([self.me]), Vec::new());
        for (from, links) in reports.chain([(self.me, own)]) {
            for (&to, link) in links {
                match link {
                    Link::Silent => silent.push((from, to)),
                    Link::Works | Link::OneWay => drop(running.insert(to)),
                }
            }
        }
        let cuts = silent.into_iter().filter(|(_, to)| running.contains(to));
        let aged = |cut| (cut, self.cuts.get(&cut).map_or(1, |rounds| rounds.saturating_add(1)));
        self.cuts = cuts.map(|(from, to)| aged((from.min(to), from.max(to)))).collect();

        self.unsteady.values_mut().for_each(|rounds| *rounds -= 1);
        self.unsteady.retain(|_, rounds| *rounds > 0);
        let ends: Vec<NodeId> = self.settled_cuts().flat_map(<[NodeId; 2]>::from).collect();
        self.unsteady.extend(ends.into_iter().map(|node| (node, self.thresholds.steady)));
    }
}

/// Whether a node has fewer broken links than another one, among those to nodes that both know.
fn is_ahead(one: &BTreeMap<NodeId, Link>, other: &BTreeMap<NodeId, Link>) -> bool {
    let broken = |links: &BTreeMap<NodeId, Link>, known: &BTreeMap<NodeId, Link>| {
        links.iter().filter(|(to, link)| **link != Link::Works && known.contains_key(to)).count()
    };
    broken(one, other) < broken(other, one)
}

#[cfg(test)]
mod tests {
    use super::*;

    const THRESHOLDS: Thresholds = Thresholds { silent: 3, settled: 4, steady: 20 };

    struct Nodes(BTreeMap<NodeId, Table>);

    impl Nodes {
        fn new(count: u64) -> Self {
            let table = |node| (node, Table::new(node, THRESHOLDS));
            let mut nodes = Self((1..=count).map(NodeId).map(table).collect());
            nodes.run(2, |_, _| false);
            nodes
        }

        fn ids(&self) -> BTreeSet<NodeId> {
            self.0.keys().copied().collect()
        }

        /// Runs rounds in which the probes from one node to another may be lost.
        fn run(&mut self, rounds: u32, is_lost: impl Fn(u64, u64) -> bool) {
            let ids = self.ids();
            for from in (0..rounds).flat_map(|_| &ids) {
                let peers = &ids - &BTreeSet::from([*from]);
                let answered = peers.iter().filter(|to| !is_lost(from.0, to.0));
                let answers = Vec::from_iter(answered.map(|to| (*to, self.0[to].links())));
                let table = self.0.get_mut(from).expect("it is a key");
                table.begin_round(&peers);
                for (to, links) in answers {
                    table.answered(to, Some(LinkReport { links, refuses_to_lead: false }));
                }
            }
        }

        /// The better leaders that each node knows.
        fn better(&self) -> Vec<Vec<u64>> {
            let better = |table: &Table| table.better_leaders(&self.ids());
            let ids = |table| better(table).iter().map(|(node, _)| node.0).collect();
            self.0.values().map(ids).collect()
        }

        /// The cuts that all nodes know.
        fn cuts(&self) -> Vec<(u64, u64)> {
            let cuts = self.0[&NodeId(1)].connectivity().cuts;
            assert!(self.0.values().all(|table| table.connectivity().cuts == cuts));
            cuts.iter().map(|(a, b)| (a.0, b.0)).collect()
        }
    }

    #[test]
    fn both_ends_of_a_cut_link_yield_to_the_others() {
        for lost in [&[(1, 2), (2, 1)][..], &[(1, 2)], &[(2, 1)]] {
            let mut nodes = Nodes::new(4);
            nodes.run(10, |from, to| lost.contains(&(from, to)));
            assert_eq!(nodes.better(), [vec![3, 4], vec![3, 4], vec![], vec![]], "{lost:?}");
            assert_eq!(nodes.cuts(), [(1, 2)]);

            nodes.run(4, |_, _| false);
            assert_eq!((nodes.better().concat(), nodes.cuts()), (vec![], vec![]));
            let unsteady = |nodes: &Nodes| nodes.0[&NodeId(3)].connectivity().unsteady;
            assert_eq!(unsteady(&nodes), [1, 2].map(NodeId).into());
            nodes.run(THRESHOLDS.steady, |_, _| false);
            assert!(unsteady(&nodes).is_empty());
        }
    }

    #[test]
    fn a_node_that_stops_and_starts_is_no_cut() {
        let mut nodes = Nodes::new(3);
        for round in 0..30 {
            // Node 1 notices the stop first, and the start last.
            let is_down = |asking| if asking == 1 { 0..21 } else { 1..20 }.contains(&round);
            nodes.run(1, |from, to| (to == 3 && is_down(from)) || (from == 3 && is_down(to)));
            assert!(nodes.better()[..2].concat().is_empty(), "round {round}");
            assert!(nodes.0[&NodeId(2)].connectivity().unsteady.is_empty(), "round {round}");
        }
    }

    #[test]
    fn a_cut_link_counts_beside_a_stopped_node() {
        let mut nodes = Nodes::new(5);
        nodes.run(10, |from, to| from == 5 || to == 5 || from + to == 3);
        assert_eq!(nodes.better(), [vec![3, 4], vec![3, 4], vec![], vec![], vec![]]);
    }

    #[test]
    fn no_two_nodes_yield_to_each_other() {
        // Each bit is one direction of a link among four nodes.
        for lost in (0..1_u32 << 16).filter(|lost| lost & 0x8421 == 0).step_by(7) {
            let mut nodes = Nodes::new(4);
            nodes.run(12, |from, to| lost >> ((from - 1) * 4 + to - 1) & 1 == 1);
            let better = nodes.better();
            for (node, others) in (1..).zip(&better) {
                let yields_back = |other: &u64| better[*other as usize - 1].contains(&node);
                assert!(!others.iter().any(yields_back), "{lost:#x}: {better:?}");
            }
        }
    }
}
