//! The holders of a strand whose messages have other names on some days.

use std::collections::BTreeMap;

use crate::model::{Day, DayRange, KeyId, Scope, SortedMap};
use crate::ownership::membership::day_ranges;

/// The holders of a strand, each with the interactions that belong to them.
pub(super) type Holders = SortedMap<KeyId, Scope>;

/// The usual holders, except on some days, which have holders of their own.
pub(super) fn with_exceptions(usual: &Holders, exceptions: &BTreeMap<Day, &Holders>) -> Holders {
    let on = |holders: &Holders, day: Day| {
        holders.iter().find(|(_, scope)| scope.contains(day)).map(|(holder, _)| *holder)
    };
    let mut gained: BTreeMap<KeyId, Vec<Day>> = BTreeMap::new();
    let mut moved = Vec::new();
    for (day, holders) in exceptions {
        if let Some(holder) = on(holders, *day).filter(|holder| on(usual, *day) != Some(*holder)) {
            gained.entry(holder).or_default().push(*day);
            moved.push(*day);
        }
    }
    let moved = day_ranges(moved);
    let mut holders: Holders =
        usual.iter().map(|(holder, scope)| (*holder, changed(scope, &moved, false))).collect();
    for (holder, days) in gained {
        let scope = holders.get(&holder).cloned().unwrap_or(Scope::Days(Vec::new()));
        holders.insert(holder, changed(&scope, &day_ranges(days), true));
    }
    holders
}

/// The scope with or without some days.
fn changed(scope: &Scope, days: &[DayRange], is_added: bool) -> Scope {
    match (scope, is_added) {
        _ if days.is_empty() => scope.clone(),
        (Scope::All, true) | (Scope::Strands, _) => scope.clone(),
        (Scope::All, false) => Scope::Except(days.to_vec()),
        (Scope::Days(own), true) => Scope::Days(union(own, days)),
        (Scope::Days(own), false) => Scope::Days(difference(own, days)),
        (Scope::Except(others), true) => Scope::Except(difference(others, days)),
        (Scope::Except(others), false) => Scope::Except(union(others, days)),
    }
}

fn union(a: &[DayRange], b: &[DayRange]) -> Vec<DayRange> {
    let mut all = [difference(a, b), b.to_vec()].concat();
    all.sort_unstable();
    all
}

/// The days of `ranges` that are not in `removed`. Both are in order.
fn difference(ranges: &[DayRange], removed: &[DayRange]) -> Vec<DayRange> {
    let mut rest = Vec::new();
    for range in ranges {
        let mut next = Some(range.first);
        for gap in removed.iter().filter(|gap| gap.first <= range.last && range.first <= gap.last) {
            if let Some(first) = next.filter(|first| *first < gap.first) {
                rest.push(DayRange { first, last: Day(gap.first.0 - 1) });
            }
            next = (gap.last < range.last).then(|| Day(gap.last.0 + 1));
        }
        rest.extend(next.map(|first| DayRange { first, last: range.last }));
    }
    rest
}
