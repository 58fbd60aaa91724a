//! Decides which pairs of a group are merged.
//!
//! - No two records with a conflict end in one profile, through whichever pairs.
//! - A record that fits two such records joins neither: `J. Holt` beside Jane and John.
//! - Accepted reasons only add links, of pairs that reach the threshold and have no other reason.
//!   Only the conflicts of these pairs are lifted: a sample can show no others.

use std::collections::BTreeMap;

use crate::{Hold, Holds, Pair};

/// The limit of the records of a group that is merged.
pub const GROUP_MAX: usize = 64;

/// The connected records in order, each group with its pairs in the given order.
pub fn groups(pairs: &[Pair]) -> Vec<(Vec<u32>, Vec<Pair>)> {
    let last = pairs.iter().map(|pair| pair.records[1]).max().unwrap_or(0);
    let mut parents: Vec<u32> = (0..=last).collect();
    for pair in pairs {
        let [a, b] = pair.records.map(|record| root(&mut parents, record));
        parents[a.max(b) as usize] = a.min(b);
    }
    let mut groups: BTreeMap<u32, Vec<Pair>> = BTreeMap::new();
    for pair in pairs {
        groups.entry(root(&mut parents, pair.records[0])).or_default().push(*pair);
    }
    let with_members = |pairs: Vec<Pair>| {
        let mut members: Vec<u32> = pairs.iter().flat_map(|pair| pair.records).collect();
        members.sort_unstable();
        members.dedup();
        (members, pairs)
    };
    groups.into_values().map(with_members).collect()
}

fn root(parents: &mut [u32], mut record: u32) -> u32 {
    while parents[record as usize] != record {
        parents[record as usize] = parents[parents[record as usize] as usize];
        record = parents[record as usize];
    }
    record
}

/// The decision on a pair.
#[derive(Clone, Debug, PartialEq)]
pub struct Verdict {
    /// The pair.
    pub pair: Pair,
    /// All reasons against its merge, including the accepted ones.
    pub reasons: Holds,
    /// The first reason that is not accepted. None for a link.
    pub hold: Option<Hold>,
}

/// The verdicts on those pairs of one group that reach a probability. Pairs that other links join
/// are left out. The pairs are in order, the most likely first.
///
/// `conflicts` keep two records apart. `doubts` only say that their own pair is no link.
pub fn plan(
    pairs: &[Pair],
    above: f64,
    accepted: &Holds,
    conflicts: impl Fn([u32; 2]) -> Holds,
    doubts: impl Fn([u32; 2]) -> Holds,
) -> Vec<Verdict> {
    let mut group = Group::new(pairs, conflicts);
    let mut verdicts = Vec::new();
    for &pair in pairs.iter().filter(|pair| pair.probability() >= above) {
        if group.is_joined(pair) {
            continue;
        }
        let mut reasons = doubts(pair.records);
        reasons.extend(group.conflicts(pair.records));
        let hold = reasons.difference(accepted).next().copied();
        let mut verdict = Verdict { pair, reasons, hold };
        if verdict.reasons.is_empty() {
            group.link(&mut verdict);
        }
        verdicts.push(verdict);
    }

    let is_released = |verdict: &Verdict| verdict.hold.is_none() && !verdict.reasons.is_empty();
    let (released, mut verdicts): (Vec<_>, Vec<_>) = verdicts.into_iter().partition(is_released);
    for verdict in &released {
        group.lift_conflicts(verdict.pair);
    }
    for mut verdict in released {
        if !group.is_joined(verdict.pair) {
            group.link(&mut verdict);
            verdicts.push(verdict);
        }
    }
    verdicts.retain(|verdict| verdict.hold.is_none() || !group.is_joined(verdict.pair));
    verdicts
}

/// The records of a group while they are linked.
struct Group<F> {
    find_conflicts: F,
    known_conflicts: BTreeMap<[u32; 2], Holds>,
    /// The records that each one resembles without a conflict.
    fits: BTreeMap<u32, Vec<u32>>,
    /// The profile of each record, named by one of its records.
    profiles: BTreeMap<u32, u32>,
}

impl<F: Fn([u32; 2]) -> Holds> Group<F> {
    fn new(pairs: &[Pair], find_conflicts: F) -> Self {
        let records = || pairs.iter().flat_map(|pair| pair.records);
        let mut group = Self {
            find_conflicts,
            known_conflicts: BTreeMap::new(),
            fits: records().map(|record| (record, Vec::new())).collect(),
            profiles: records().map(|record| (record, record)).collect(),
        };
        for pair in pairs {
            if group.conflicts(pair.records).is_empty() {
                group.add_fit(pair.records);
            }
        }
        group
    }

    fn conflicts(&mut self, [a, b]: [u32; 2]) -> &Holds {
        let known = self.known_conflicts.entry([a.min(b), a.max(b)]);
        known.or_insert_with_key(|records| (self.find_conflicts)(*records))
    }

    fn add_fit(&mut self, [a, b]: [u32; 2]) {
        self.fits.entry(a).or_default().push(b);
        self.fits.entry(b).or_default().push(a);
    }

    fn lift_conflicts(&mut self, pair: Pair) {
        self.known_conflicts.insert(pair.records, Holds::new());
        self.add_fit(pair.records);
    }

    fn is_joined(&self, Pair { records: [a, b], .. }: Pair) -> bool {
        self.profiles[&a] == self.profiles[&b]
    }

    /// Joins the profiles of a pair, or gives it the hold [`Hold::Chain`].
    fn link(&mut self, verdict: &mut Verdict) {
        let [a, b] = verdict.pair.records;
        let [of_a, of_b] = [a, b].map(|record| self.profiles[&record]);
        let profiles = &self.profiles;
        let members = |of| profiles.iter().filter(move |(_, own)| **own == of).map(|(one, _)| *one);
        let joined = members(of_a).flat_map(|x| members(of_b).map(move |y| [x, y]));
        let rivals_of_b = self.fits[&a].iter().map(|x| [*x, b]);
        let rivals_of_a = self.fits[&b].iter().map(|y| [a, *y]);
        let affected: Vec<_> = joined.chain(rivals_of_b).chain(rivals_of_a).collect();
        if affected.into_iter().any(|[x, y]| x != y && !self.conflicts([x, y]).is_empty()) {
            verdict.reasons.insert(Hold::Chain);
            verdict.hold = Some(Hold::Chain);
        } else {
            self.profiles.values_mut().filter(|own| **own == of_b).for_each(|own| *own = of_a);
        }
    }
}
