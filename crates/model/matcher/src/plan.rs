//! Decides which pairs of a group are merged.
//!
//! - No two records with a conflict end in one profile, through whichever pairs.
//! - A record that fits two such records joins neither: `J. Holt` beside Jane and John.

use std::collections::BTreeMap;

use crate::{Hold, Pair};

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

/// The verdicts on those pairs of one group that reach a probability: a hold, or none for a link.
/// Pairs that other links join are left out. The pairs are in order, the most likely first.
///
/// `conflict` keeps two records apart. `doubt` only says that their own pair is no link.
pub fn plan(
    pairs: &[Pair],
    above: f64,
    conflict: impl Fn([u32; 2]) -> Option<Hold>,
    doubt: impl Fn([u32; 2]) -> Option<Hold>,
) -> Vec<(Pair, Option<Hold>)> {
    let mut known = BTreeMap::new();
    let mut conflict = |a: u32, b: u32| {
        *known.entry([a.min(b), a.max(b)]).or_insert_with_key(|two| conflict(*two))
    };
    let mut fits: BTreeMap<u32, Vec<u32>> = BTreeMap::new();
    for &Pair { records: [a, b], .. } in pairs {
        let fit = conflict(a, b).is_none();
        fits.entry(a).or_default().extend(fit.then_some(b));
        fits.entry(b).or_default().extend(fit.then_some(a));
    }
    let mut profiles: BTreeMap<u32, u32> = fits.keys().map(|record| (*record, *record)).collect();
    let mut verdicts = Vec::new();
    for pair in pairs.iter().filter(|pair| pair.probability() >= above) {
        let ([a, b], [of_a, of_b]) = (pair.records, pair.records.map(|record| profiles[&record]));
        if of_a == of_b {
            continue;
        }
        let hold = conflict(a, b).or_else(|| doubt([a, b])).or_else(|| {
            let members =
                |of| profiles.iter().filter(move |(_, own)| **own == of).map(|(one, _)| *one);
            let joined = members(of_a).flat_map(|x| members(of_b).map(move |y| (x, y)));
            let rivals = fits[&a].iter().map(|x| (*x, b)).chain(fits[&b].iter().map(|y| (a, *y)));
            joined
                .chain(rivals)
                .any(|(x, y)| x != y && conflict(x, y).is_some())
                .then_some(Hold::Chain)
        });
        if hold.is_none() {
            profiles.values_mut().filter(|own| **own == of_b).for_each(|own| *own = of_a);
        }
        verdicts.push((*pair, hold));
    }
    verdicts.retain(|(Pair { records: [a, b], .. }, hold)| {
        hold.is_none() || profiles[a] != profiles[b]
    });
    verdicts
}
