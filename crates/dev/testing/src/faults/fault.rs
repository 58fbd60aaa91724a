//! Faults of nodes and their links.

use std::time::Duration;

use rand::RngExt;
use rand::seq::{IndexedRandom, index};

/// A fault of one node or of its links. It lasts until the cluster recovers it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// SIGKILL.
    Kill(u8),
    /// A power cut: SIGKILL, and the disk loses unsynced writes.
    PowerLoss(u8),
    /// SIGSTOP, until SIGCONT.
    Pause(u8),
    /// All links of the node are cut in both directions.
    Isolation(u8),
    /// The node receives nothing from other nodes; they receive its packets.
    Deafness(u8),
    /// The other nodes receive nothing from the node; it receives their packets.
    Muteness(u8),
    /// The node reaches all others, which cannot reach each other.
    Bridge(u8),
    /// The link between two nodes is cut in both directions.
    Cut(u8, u8),
    /// The second node receives no packet of the first.
    OneWayCut(u8, u8),
    /// A firewall drops the connections that the first node opens to the second.
    Firewall(u8, u8),
    /// Writes fail because the disk has no space left.
    FullDisk(u8),
}

impl Fault {
    /// One fault, sometimes two at once, for a cluster of `nodes`.
    pub fn draw_some(nodes: u8, rng: &mut impl RngExt) -> Vec<Self> {
        let count = 1 + usize::from(nodes > 1 && rng.random_ratio(1, 4));
        let hit = index::sample(rng, usize::from(nodes), count).into_vec();
        let draw = |node| Self::draw(u8::try_from(node).expect("a test has few nodes"), nodes, rng);
        hit.into_iter().map(draw).collect()
    }

    fn draw(node: u8, nodes: u8, rng: &mut impl RngExt) -> Self {
        let alone = [Self::Kill, Self::PowerLoss, Self::Pause, Self::FullDisk];
        let among_others = [Self::Isolation, Self::Deafness, Self::Muteness, Self::Bridge];
        let of_network = nodes > 1 && rng.random();
        if of_network && rng.random_ratio(2, 5) {
            let of_link = [Self::Cut, Self::OneWayCut, Self::Firewall];
            let other = (node + rng.random_range(1..nodes)) % nodes;
            return of_link.choose(rng).expect("the list is not empty")(node, other);
        }
        let kinds: &[fn(u8) -> Self] = match of_network {
            true => &among_others,
            false => &alone,
        };
        kinds.choose(rng).expect("the list is not empty")(node)
    }
}

/// A random duration: often short, sometimes longer than any timeout of a node.
pub fn draw_length(rng: &mut impl RngExt) -> Duration {
    let longest = [300, 2_000, 6_000].choose(rng).expect("the list is not empty");
    Duration::from_millis(rng.random_range(50..*longest))
}
