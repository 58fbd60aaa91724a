//! The zones of the nodes that can vote. A node is its position in their list.

use crate::Node;

/// For each node, the first node of its zone.
pub(crate) struct Zones(Vec<usize>);

impl Zones {
    pub(crate) fn of(nodes: &[&Node]) -> Self {
        let first = |at: usize| {
            let zone = &nodes[at].zone;
            nodes.iter().position(|other| !zone.is_empty() && other.zone == *zone).unwrap_or(at)
        };
        Self((0..nodes.len()).map(first).collect())
    }

    /// The lowest limit for each zone that leaves room for this number of voters.
    pub(crate) fn limit(&self, voters: usize) -> usize {
        let within =
            |limit: usize| (0..self.0.len()).filter(|&at| self.beside(at, 0..at) < limit).count();
        (1..voters).find(|&limit| within(limit) >= voters).unwrap_or(voters)
    }

    /// The number of `others` in the zone of a node.
    pub(crate) fn beside(&self, node: usize, others: impl Iterator<Item = usize>) -> usize {
        others.filter(|&other| self.0[other] == self.0[node]).count()
    }
}
