//! Shapes of network partitions.

use acquaint_consensus::NodeId;
use rand::RngExt;
use rand::rngs::ChaCha8Rng;
use rand::seq::{IndexedRandom, SliceRandom};

/// A cut link, from one node to another.
pub(crate) type Cut = (NodeId, NodeId);

/// A shape of a partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Shape {
    /// Two halves without a connection.
    Halves,
    /// Two halves, and one node that reaches both.
    Bridge,
    /// One isolated node.
    Alone,
    /// One node that sends but does not receive.
    Deaf,
    /// One node that receives but does not send.
    Mute,
    /// Each node reaches only its neighbours on a ring.
    Ring,
    /// Random links, each in one direction.
    Random,
    /// One link, in both directions.
    Link,
    /// One link, in one direction.
    OneWay,
}

impl Shape {
    pub(crate) const ALL: [Shape; 9] = [
        Shape::Halves,
        Shape::Bridge,
        Shape::Alone,
        Shape::Deaf,
        Shape::Mute,
        Shape::Ring,
        Shape::Random,
        Shape::Link,
        Shape::OneWay,
    ];

    /// The cut links among some nodes.
    pub(crate) fn cuts(self, nodes: &[NodeId], rng: &mut ChaCha8Rng) -> Vec<Cut> {
        let mut nodes = nodes.to_vec();
        nodes.shuffle(rng);
        self.cuts_in_order(&nodes, rng)
    }

    /// The same, where the first node is the one that the shape sets apart.
    pub(crate) fn cuts_in_order(self, nodes: &[NodeId], rng: &mut ChaCha8Rng) -> Vec<Cut> {
        let Some((&one, others)) = nodes.split_first() else {
            return Vec::new();
        };
        let (first, second) = others.split_at(others.len() / 2);
        match self {
            Shape::Halves => {
                let (first, second) = nodes.split_at(nodes.len() / 2);
                both_ways(first, second)
            }
            Shape::Bridge => both_ways(first, second),
            Shape::Alone => both_ways(&[one], others),
            Shape::Deaf => others.iter().map(|&other| (other, one)).collect(),
            Shape::Mute => others.iter().map(|&other| (one, other)).collect(),
            Shape::Ring => ring(nodes),
            Shape::Link => both_ways(&[one], others.choose(rng).map_or(&[], std::slice::from_ref)),
            Shape::OneWay => {
                let link = Shape::Link.cuts_in_order(nodes, rng);
                Vec::from_iter(link.choose(rng).copied())
            }
            Shape::Random => {
                let every = nodes.iter().flat_map(|&a| nodes.iter().map(move |&b| (a, b)));
                every.filter(|(a, b)| a != b && rng.random_ratio(2, 5)).collect()
            }
        }
    }
}

pub(super) fn both_ways(first: &[NodeId], second: &[NodeId]) -> Vec<Cut> {
    let pairs = first.iter().flat_map(|&a| second.iter().map(move |&b| (a, b)));
    pairs.flat_map(|(a, b)| [(a, b), (b, a)]).collect()
}

fn ring(nodes: &[NodeId]) -> Vec<Cut> {
    let count = nodes.len();
    let mut cuts = Vec::new();
    for (at, &a) in nodes.iter().enumerate() {
        for (other, &b) in nodes.iter().enumerate() {
            let distance = at.abs_diff(other);
            if distance > 1 && distance + 1 < count {
                cuts.push((a, b));
            }
        }
    }
    cuts
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use rand::SeedableRng;

    use super::*;

    fn hears(cuts: &[Cut], from: NodeId, to: NodeId) -> bool {
        !cuts.contains(&(from, to))
    }

    #[test]
    fn every_shape_is_what_it_is_called() {
        let nodes = [1, 2, 3, 4, 5].map(NodeId);
        for seed in 0..50 {
            let mut rng = ChaCha8Rng::seed_from_u64(seed);
            let mut cuts = |shape: Shape| shape.cuts(&nodes, &mut rng);
            let reach = |cuts: &[Cut], node| -> (usize, usize) {
                let others = nodes.iter().filter(|other| **other != node);
                let out = others.clone().filter(|other| hears(cuts, node, **other));
                (out.count(), others.filter(|other| hears(cuts, **other, node)).count())
            };
            let shape = |cuts: &[Cut]| {
                let mut reached: Vec<_> = nodes.iter().map(|&node| reach(cuts, node)).collect();
                reached.sort_unstable();
                reached
            };
            assert_eq!(shape(&cuts(Shape::Halves)), [(1, 1), (1, 1), (2, 2), (2, 2), (2, 2)]);
            assert_eq!(shape(&cuts(Shape::Bridge)), [(2, 2), (2, 2), (2, 2), (2, 2), (4, 4)]);
            assert_eq!(shape(&cuts(Shape::Alone)), [(0, 0), (3, 3), (3, 3), (3, 3), (3, 3)]);
            assert_eq!(shape(&cuts(Shape::Deaf)), [(3, 4), (3, 4), (3, 4), (3, 4), (4, 0)]);
            assert_eq!(shape(&cuts(Shape::Mute)), [(0, 4), (4, 3), (4, 3), (4, 3), (4, 3)]);
            assert_eq!(shape(&cuts(Shape::Ring)), [(2, 2); 5]);
            assert_eq!(shape(&cuts(Shape::Link)), [(3, 3), (3, 3), (4, 4), (4, 4), (4, 4)]);
            assert_eq!(shape(&cuts(Shape::OneWay)), [(3, 4), (4, 3), (4, 4), (4, 4), (4, 4)]);
            let random: BTreeSet<_> = cuts(Shape::Random).into_iter().collect();
            assert!(random.iter().all(|(a, b)| a != b));
        }
    }
}
