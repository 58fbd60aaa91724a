//! The owners of an asset whose past a safeguard keeps.
//!
//! ```text
//! days:  ── as kept, while the owner still has a link ──┬── by the evidence of these days alone ──►
//!                                                       first later day with a possible owner
//! ```

use std::collections::{BTreeMap, BTreeSet};

use crate::model::{Day, DayRange, KeptOwners, KeyId, OwnershipPeriod, Placement, Rules, Sharing};
use crate::ownership::membership::profile_root;
use crate::ownership::periods::{
    ALL_DAYS, CandidateOwner, PERIODS_MAX, choose_placement, exclusive_days, sort_owners,
};
use crate::store::graph::Graph;

/// The placement among the possible owners. `linked` has all their vertices that the asset was seen
/// with. `None` if no day has an owner.
pub(super) fn placement<E>(
    graph: &mut Graph<'_, E>,
    kept: &KeptOwners,
    (owners, linked): (Vec<CandidateOwner>, &BTreeSet<KeyId>),
    (direct, sharing): (bool, Sharing),
) -> Result<Option<Placement>, E> {
    let mut by_root = BTreeMap::new();
    for owner in &owners {
        by_root.extend(profile_root(graph, owner.holder)?.map(|root| (root, owner.holder)));
    }
    let mut periods = Vec::new();
    for period in kept.periods.iter().filter(|period| linked.contains(&period.owner)) {
        let owner = profile_root(graph, period.owner)?.and_then(|root| by_root.get(&root));
        periods.extend(owner.map(|owner| OwnershipPeriod { owner: *owner, ..*period }));
    }
    let later = after(kept.until, owners);
    if let Some(first) = later.iter().filter_map(|owner| owner.days.first().copied()).min() {
        let present = periods.last().filter(|last| last.days.last == ALL_DAYS.last);
        let next = later_periods(&later, present.map(|last| last.owner), sharing, graph.rules);
        periods = within(periods, DayRange { last: Day(first.0 - 1), ..ALL_DAYS });
        periods.extend(within(next, DayRange { first, ..ALL_DAYS }));
    }
    periods.dedup_by(|next, last| {
        let goes_on = next.owner == last.owner && last.days.last.0 + 1 == next.days.first.0;
        last.days.last = if goes_on { next.days.last } else { last.days.last };
        goes_on
    });
    periods.drain(..periods.len().saturating_sub(PERIODS_MAX));
    Ok(periods.last().copied().map(|last| match last.days {
        ALL_DAYS => Placement::Owned { owner: last.owner, direct },
        days => Placement::ByDay { periods, handed_on: days.last == ALL_DAYS.last },
    }))
}

/// The owners that were seen after a day, with these days alone.
fn after(day: Day, mut owners: Vec<CandidateOwner>) -> Vec<CandidateOwner> {
    owners.iter_mut().for_each(|owner| owner.days.retain(|seen| *seen > day));
    owners.retain(|owner| !owner.days.is_empty());
    sort_owners(&mut owners);
    owners
}

/// The periods of later owners. A new owner needs as many days as for an asset that is handed on.
fn later_periods(
    later: &[CandidateOwner],
    present: Option<KeyId>,
    sharing: Sharing,
    rules: &Rules,
) -> Vec<OwnershipPeriod> {
    let has_taken_over =
        u32::try_from(later[0].days.len()).is_ok_and(|days| days >= rules.handed_on_days_min);
    match choose_placement(later, false, sharing, rules) {
        Placement::Owned { owner, .. } if has_taken_over || present == Some(owner) => {
            vec![OwnershipPeriod { days: ALL_DAYS, owner }]
        }
        Placement::ByDay { periods, .. } => periods,
        _ if sharing == Sharing::ByDay => exclusive_days(later),
        _ => Vec::new(),
    }
}

/// The parts of the periods that lie in a range.
fn within(mut periods: Vec<OwnershipPeriod>, range: DayRange) -> Vec<OwnershipPeriod> {
    periods.retain_mut(|OwnershipPeriod { days, .. }| {
        (days.first, days.last) = (days.first.max(range.first), days.last.min(range.last));
        days.first <= days.last
    });
    periods
}
