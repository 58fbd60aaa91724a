//! The days on which an asset belongs to each of its possible owners.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use crate::model::{Day, DayRange, KeyId, OwnershipPeriod, Placement, Rules, Sharing};
use crate::ownership::membership::day_ranges;

/// The period of the only owner.
pub(crate) const ALL_DAYS: DayRange = DayRange { first: Day(0), last: Day(u32::MAX) };

/// The limit of periods of an asset that changes hands from day to day; the latest are kept. The
/// tablet of a couple has fewer in three years.
pub const PERIODS_MAX: usize = 512;

/// A possible owner of an asset.
pub(super) struct CandidateOwner {
    /// The strongest vertex of this person among those that the asset was seen with.
    pub(super) holder: KeyId,
    /// The days on which the asset was seen with the person.
    pub(super) days: BTreeSet<Day>,
}

/// Puts the owners with most days first.
pub(super) fn sort_owners(owners: &mut [CandidateOwner]) {
    owners.sort_by_key(|owner| (Reverse(owner.days.len()), owner.holder));
}

/// Chooses the placement of an asset among its possible owners, of which there is at least one.
pub(super) fn choose_placement(
    owners: &[CandidateOwner],
    direct: bool,
    sharing: Sharing,
    rules: &Rules,
) -> Placement {
    let days = |owner: &CandidateOwner| u64::try_from(owner.days.len()).unwrap_or(u64::MAX);
    let rest: u64 = owners[1..].iter().map(days).sum();
    let owner = owners[0].holder;
    if days(&owners[0]) >= rest.saturating_mul(rules.owner_dominance.into()) {
        return Placement::Owned { owner, direct };
    }
    if let Some(periods) = handed_on(owners, rules) {
        return Placement::ByDay { periods, handed_on: true };
    }
    let periods = match sharing {
        Sharing::ByName => Vec::new(),
        Sharing::ByDay => exclusive_days(owners),
    };
    if periods.is_empty() {
        return shared_by(owners, direct);
    }
    Placement::ByDay { periods, handed_on: false }
}

/// The periods of an asset that was handed on: each owner was seen with it on several days, all of
/// them after the last day of the previous owner. A period lasts until the next one begins.
fn handed_on(owners: &[CandidateOwner], rules: &Rules) -> Option<Vec<OwnershipPeriod>> {
    let mut times = Vec::new();
    for owner in owners {
        let (first, last) = (owner.days.first()?, owner.days.last()?);
        if u32::try_from(owner.days.len()).unwrap_or(u32::MAX) < rules.handed_on_days_min {
            return None;
        }
        times.push((*first, *last, owner.holder));
    }
    times.sort();
    if times.windows(2).any(|pair| pair[0].1 >= pair[1].0) {
        return None;
    }
    let mut periods: Vec<OwnershipPeriod> = Vec::new();
    for (first, _, owner) in times {
        if let Some(before) = periods.last_mut() {
            before.days.last = Day(first.0 - 1);
        }
        let first = if periods.is_empty() { Day(0) } else { first };
        let days = DayRange { first, last: Day(u32::MAX) };
        periods.push(OwnershipPeriod { days, owner });
    }
    Some(periods)
}

/// The periods on which exactly one of the owners was seen with the asset.
pub(super) fn exclusive_days(owners: &[CandidateOwner]) -> Vec<OwnershipPeriod> {
    let mut seen: BTreeMap<Day, BTreeSet<KeyId>> = BTreeMap::new();
    for owner in owners {
        for day in &owner.days {
            seen.entry(*day).or_default().insert(owner.holder);
        }
    }
    let mut periods = Vec::new();
    for owner in owners {
        let alone = seen
            .iter()
            .filter(|(_, on_day)| on_day.len() == 1 && on_day.contains(&owner.holder))
            .map(|(day, _)| *day);
        let owner = owner.holder;
        periods.extend(day_ranges(alone).into_iter().map(|days| OwnershipPeriod { days, owner }));
    }
    periods.sort();
    // The oldest periods beyond the limit count as unowned.
    periods.drain(..periods.len().saturating_sub(PERIODS_MAX));
    periods
}

/// The placement of an asset without an owner. The names of its sharers decide about strands. Only
/// those who were seen with the asset itself count: a change of their names enqueues it.
pub(super) fn shared_by(owners: &[CandidateOwner], direct: bool) -> Placement {
    let sharers = owners.iter().map(|owner| owner.holder);
    Placement::Unowned { sharers: sharers.filter(|_| direct).collect() }
}
