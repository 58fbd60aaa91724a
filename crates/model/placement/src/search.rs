//! A local search for the voters of groups. Nodes and groups are positions in their lists.
//!
//! - The cost of a node is the square of its load, divided by its room. The sum is lowest if the
//!   loads are in proportion to the rooms.
//! - A new replica has a price, so that a small gain moves nothing. No step away from the result
//!   is cheaper in the next search than in this one, which makes the result stable.
//! - Each step lowers the cost, so the search ends.

use std::cmp::Reverse;

use crate::zones::Zones;

/// The mean weight of a group, and the factor of a node with the mean room.
const UNIT: i128 = 1 << 10;
/// The size that is added to each group. Small groups will grow alike, so their number counts.
const GROWTH_BYTES: i128 = 64 << 20;
/// The price of a new replica for each unit of weight. Between equal nodes, a group moves if they
/// differ by its size and a quarter of the mean size.
const PRICE: i128 = UNIT * UNIT / 2;
/// The same on a silent node. It exceeds every gain in balance.
const SILENT_PRICE: i128 = 1 << 90;

/// A node that can vote.
pub(crate) struct Bin {
    pub(crate) room_bytes: u64,
    pub(crate) is_silent: bool,
}

/// A group that needs voters.
pub(crate) struct Item {
    pub(crate) bytes: u64,
    /// The number of voters, at most that of the nodes.
    pub(crate) count: usize,
    /// The present voters.
    pub(crate) before: Vec<usize>,
}

/// The bytes beyond the capacities, and then the imbalance with the price of the moves.
type Cost = (i128, i128);

#[derive(Clone, Copy)]
struct Move {
    item: usize,
    from: usize,
    to: usize,
}

struct Search<'a> {
    zones: &'a Zones,
    bins: &'a [Bin],
    items: &'a [Item],
    /// For each group: its weight, the limit of its voters in one zone, and its voters.
    weights: Vec<i128>,
    limits: Vec<usize>,
    voters: Vec<Vec<usize>>,
    /// For each node: the inverse of its room, and its bytes with its weight.
    factors: Vec<i128>,
    loads: Vec<(i128, i128)>,
    cost: Cost,
}

/// The voters of each group. There must be a node.
pub(crate) fn voters(zones: &Zones, bins: &[Bin], items: &[Item]) -> Vec<Vec<usize>> {
    let sizes: Vec<i128> = items.iter().map(|item| i128::from(item.bytes) + GROWTH_BYTES).collect();
    let rooms: Vec<i128> = bins.iter().map(|bin| i128::from(bin.room_bytes.max(1))).collect();
    let mean = |all: &[i128]| all.iter().sum::<i128>() / all.len() as i128;
    let mut search = Search {
        zones,
        bins,
        items,
        weights: sizes.iter().map(|size| (size * UNIT / mean(&sizes)).max(1)).collect(),
        limits: items.iter().map(|item| zones.limit(item.count)).collect(),
        voters: vec![Vec::new(); items.len()],
        factors: rooms.iter().map(|room| (mean(&rooms) * UNIT / room).min(1 << 40)).collect(),
        loads: vec![(0, 0); bins.len()],
        cost: (0, 0),
    };
    let mut largest_first: Vec<usize> = (0..items.len()).collect();
    largest_first.sort_by_key(|&item| Reverse(items[item].bytes));
    for &item in &largest_first {
        search.fill(item, &items[item].before);
    }
    let all: Vec<usize> = (0..bins.len()).collect();
    for &item in &largest_first {
        search.fill(item, &all);
    }
    while let Some(step) = search.best_step() {
        for one in step {
            search.shift(one, 1);
            search.voters[one.item].retain(|&bin| bin != one.from);
            search.voters[one.item].push(one.to);
        }
    }
    search.voters
}

impl Search<'_> {
    /// Adds the cheapest of these nodes to a group, while it lacks voters.
    fn fill(&mut self, item: usize, bins: &[usize]) {
        while self.voters[item].len() < self.items[item].count {
            let allowed: Vec<usize> =
                bins.iter().copied().filter(|&bin| self.allows(item, None, bin)).collect();
            let cheapest = allowed.into_iter().min_by_key(|&bin| {
                self.load(item, bin, 1);
                let cost = self.cost;
                self.load(item, bin, -1);
                cost
            });
            let Some(bin) = cheapest else { return };
            self.load(item, bin, 1);
            self.voters[item].push(bin);
        }
    }

    fn allows(&self, item: usize, from: Option<usize>, to: usize) -> bool {
        let staying = self.voters[item].iter().copied().filter(|&bin| Some(bin) != from);
        !self.voters[item].contains(&to) && self.zones.beside(to, staying) < self.limits[item]
    }

    /// The move that lowers the cost most. Without one, two moves of which the second makes room
    /// for the first.
    fn best_step(&mut self) -> Option<Vec<Move>> {
        let mut leaving: Vec<Vec<Move>> = vec![Vec::new(); self.bins.len()];
        for (item, voters) in self.voters.iter().enumerate() {
            for &from in voters {
                let allowed = (0..self.bins.len()).filter(|&to| self.allows(item, Some(from), to));
                leaving[from].extend(allowed.map(|to| Move { item, from, to }));
            }
        }
        let (mut lowest, mut best) = (self.cost, None);
        for &one in leaving.iter().flatten() {
            let cost = self.cost_after(one);
            if cost < lowest {
                (lowest, best) = (cost, Some(vec![one]));
            }
        }
        for &first in leaving.iter().flatten() {
            if best.is_some() {
                break;
            }
            self.shift(first, 1);
            for &second in &leaving[first.to] {
                let cost = self.cost_after(second);
                if cost < lowest {
                    (lowest, best) = (cost, Some(vec![first, second]));
                }
            }
            self.shift(first, -1);
        }
        best
    }

    fn cost_after(&mut self, one: Move) -> Cost {
        self.shift(one, 1);
        let cost = self.cost;
        self.shift(one, -1);
        cost
    }

    /// Counts a move with the sign 1, and takes it back with -1.
    fn shift(&mut self, one: Move, sign: i128) {
        self.load(one.item, one.from, -sign);
        self.load(one.item, one.to, sign);
    }

    /// Counts a replica with the sign 1, and takes it back with -1.
    fn load(&mut self, item: usize, bin: usize, sign: i128) {
        let (before, weight) = (self.cost_of(bin), sign * self.weights[item]);
        self.loads[bin].0 += sign * i128::from(self.items[item].bytes);
        self.loads[bin].1 += weight;
        let after = self.cost_of(bin);
        self.cost.0 += after.0 - before.0;
        self.cost.1 += after.1 - before.1;
        if !self.items[item].before.contains(&bin) {
            self.cost.1 += weight * if self.bins[bin].is_silent { SILENT_PRICE } else { PRICE };
        }
    }

    fn cost_of(&self, bin: usize) -> Cost {
        let (bytes, weight) = self.loads[bin];
        let excess = bytes - i128::from(self.bins[bin].room_bytes);
        (excess.max(0), weight * weight * self.factors[bin])
    }
}
