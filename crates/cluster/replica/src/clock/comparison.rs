//! The wall clocks of the nodes that have answered in one round.

use std::collections::BTreeMap;

use acquaint_consensus::NodeId;

use super::guard::is_small;
use super::span;

/// The largest difference that is no problem. Ingest doubts a grant that is further ahead.
const DIFFERENCE_MS_MAX: u64 = 2_000;

/// The wall clock of a node.
#[derive(Clone, Copy)]
pub(super) struct Sample {
    /// Its value at the start of this process.
    pub(super) base_ms: i64,
    /// Whether it has no unconfirmed jump.
    pub(super) is_confirmed: bool,
}

/// The clocks of a round, with that of this node.
#[derive(Clone, Default)]
pub(super) struct Comparison(pub(super) BTreeMap<NodeId, Sample>);

impl Comparison {
    /// The base of a confirmed clock of another node with which most clocks agree. Clocks that have
    /// all jumped confirm nothing: they can have the same wrong time server.
    pub(super) fn majority_ms(&self, own: NodeId) -> Option<i64> {
        let witnesses = self.0.iter().filter(|(node, one)| **node != own && one.is_confirmed);
        let mut bases = witnesses.map(|(_, one)| one.base_ms);
        bases.find(|base_ms| self.most(|other_ms| is_small(other_ms.saturating_sub(*base_ms))))
    }

    /// The nodes whose clocks are not close to most clocks, with their lead over the other nodes.
    /// Of two nodes that differ, both are odd.
    pub(super) fn odd_nodes(&self) -> BTreeMap<NodeId, i64> {
        let mut odd = BTreeMap::new();
        for (node, Sample { base_ms, .. }) in &self.0 {
            if self.most(|other_ms| other_ms.abs_diff(*base_ms) <= DIFFERENCE_MS_MAX) {
                continue;
            }
            let others = self.0.iter().filter(|(other, _)| *other != node);
            let mut leads = Vec::from_iter(others.map(|(_, one)| base_ms - one.base_ms));
            leads.sort_unstable();
            odd.extend(leads.get(leads.len() / 2).map(|lead_ms| (*node, *lead_ms)));
        }
        odd
    }

    fn most(&self, holds: impl Fn(i64) -> bool) -> bool {
        self.0.values().filter(|one| holds(one.base_ms)).count() * 2 > self.0.len()
    }
}

/// The text for an odd node.
pub(super) fn problem(node: NodeId, lead_ms: i64) -> String {
    let direction = if lead_ms > 0 { "ahead of" } else { "behind" };
    format!("the clock of node {node} is {} {direction} the other nodes", span(lead_ms))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn round(clocks: &[(i64, bool)]) -> Comparison {
        let sample = |&(base_ms, is_confirmed): &(i64, bool)| Sample { base_ms, is_confirmed };
        Comparison((1..).map(NodeId).zip(clocks.iter().map(sample)).collect())
    }

    #[test]
    fn the_minority_is_odd() {
        let odd = |bases: &[i64]| {
            let odd = round(&Vec::from_iter(bases.iter().map(|base| (*base, true)))).odd_nodes();
            Vec::from_iter(odd.into_iter().map(|(node, lead)| (node.0, lead)))
        };
        assert_eq!([odd(&[7]), odd(&[0, 900, -900])], [[], []]);
        assert_eq!(odd(&[0, -5_000, 0]), [(2, -5_000)]);
        assert_eq!(odd(&[0, 5_000]), [(1, -5_000), (2, 5_000)]);
    }

    #[test]
    fn a_majority_needs_a_confirmed_clock_of_another_node() {
        let majority = |clocks: &[(i64, bool)]| round(clocks).majority_ms(NodeId(1));
        let far = 1 << 40;
        assert_eq!(majority(&[(far, true), (0, true), (0, true)]), Some(0));
        assert_eq!(majority(&[(far, false), (far, true)]), Some(far), "after a long stop");
        assert_eq!(majority(&[(far, false), (far, false), (far, false)]), None);
        assert_eq!(majority(&[(0, true), (far, true)]), None);
        assert_eq!(majority(&[(0, true)]), None);
    }
}
