//! The extent of a profile: the anchors, strands and ranges of days that its interactions come
//! from.
//!
//! ```text
//! member, all                everything under the anchor
//! member, on some days       the anchor's interactions of these days
//! strand of another anchor   the strand's interactions, of some days or all
//! thing of the customer      the steps under its anchor that are the customer's
//! ```
//!
//! - The parts of a profile are disjoint, so that they can be added up.
//! - A part has at least one day.

use std::collections::BTreeSet;
use std::hash::{Hash, Hasher};
use std::ops::RangeInclusive;

use acquaint_identity::{ProfileView, Rank, Scope};
use acquaint_profile::{Day, IdentifierId, Namespaces, StrandId, Strength};

use super::kept::TimelinePosition;

/// Some of the interactions under an anchor.
#[derive(Clone)]
pub struct Part {
    /// The anchor.
    pub anchor: IdentifierId,
    /// The strength of the anchor, which determines its rollups.
    pub strength: Strength,
    /// The only strand, if the part is limited to one.
    pub strand: Option<StrandId>,
    /// The only days, sorted and disjoint. None for all days.
    pub days: Option<Vec<RangeInclusive<Day>>>,
    /// The interactions that it lacks: the steps of a thing for other customers, and the messages
    /// of an order that has moved away.
    pub without: BTreeSet<TimelinePosition>,
    /// Whether its anchor is that of a thing, whose messages name nobody.
    pub is_thing: bool,
}

impl Part {
    /// Everything under the anchor of a customer.
    pub fn whole(anchor: IdentifierId, strength: Strength) -> Self {
        let without = BTreeSet::new();
        Self { anchor, strength, strand: None, days: None, without, is_thing: false }
    }

    /// Whether it has the interaction at a position of its anchor, or of its strand if it has one.
    pub fn has(&self, position: TimelinePosition) -> bool {
        let day = position.0.day();
        self.days.as_ref().is_none_or(|days| days.iter().any(|days| days.contains(&day)))
            && !self.without.contains(&position)
    }

    /// Hashes the fields that decide which interactions it has.
    pub fn hash_selection(&self, hasher: &mut impl Hasher) {
        (self.anchor, self.strand, &self.days).hash(hasher);
        self.without.iter().for_each(|(_, row)| row.0.hash(hasher));
    }

    /// Whether its ranges have exactly its interactions. That of a strand has only keys.
    pub fn is_contiguous(&self) -> bool {
        self.strand.is_none() && self.without.is_empty()
    }

    /// Whether it is everything under its anchor, which is one rollup.
    pub(crate) fn is_whole(&self) -> bool {
        self.is_contiguous() && self.days.is_none()
    }

    /// The part within a scope. None if the scope is empty.
    pub fn new(
        namespaces: &Namespaces,
        (anchor, rank): (acquaint_identity::IdentifierId, Rank),
        strand: Option<StrandId>,
        scope: &Scope,
    ) -> Option<Self> {
        let days = days(scope);
        if days.as_ref().is_some_and(Vec::is_empty) {
            return None;
        }
        let spec = namespaces.iter().nth(rank.0.into());
        // For an unknown namespace, the days are read. They exist for both strengths or for none.
        let strength = spec.map_or(Strength::Weak, |spec| spec.strength);
        Some(Self { strand, days, ..Self::whole(IdentifierId(anchor.0), strength) })
    }
}

/// The parts of a profile without its things: its anchors, strongest first, then its strands under
/// shared anchors.
pub fn extent(namespaces: &Namespaces, profile: &ProfileView) -> Vec<Part> {
    let mut parts = Vec::new();
    let mut whole = BTreeSet::new();
    for member in &profile.members {
        let anchors = member.identifiers.iter().filter(|one| one.is_anchor);
        for anchor in anchors {
            if member.scope == Scope::All {
                whole.insert(anchor.id);
            }
            parts.extend(Part::new(namespaces, (anchor.id, member.rank), None, &member.scope));
        }
    }
    for part in &profile.strands {
        // While work is pending, an anchor may already belong to the profile, and its strands too.
        if !whole.contains(&part.anchor) {
            let strand = Some(StrandId(part.strand.0));
            let anchor = (part.anchor, part.rank);
            parts.extend(Part::new(namespaces, anchor, strand, &part.scope));
        }
    }
    parts
}

/// A profile without its days on shared identifiers, on which a partner can have used them too.
pub fn certain(mut view: ProfileView) -> ProfileView {
    for member in &mut view.members {
        if matches!(member.scope, Scope::Days(_)) {
            member.scope = Scope::Strands;
        }
    }
    view.strands.retain(|part| part.scope == Scope::All);
    view
}

/// The days in a scope. None if it is unlimited.
fn days(scope: &Scope) -> Option<Vec<RangeInclusive<Day>>> {
    let (ranges, inside) = match scope {
        Scope::All => return None,
        Scope::Strands => return Some(Vec::new()),
        Scope::Days(ranges) => (ranges, true),
        Scope::Except(ranges) => (ranges, false),
    };
    let mut ranges: Vec<(u32, u32)> = ranges
        .iter()
        .map(|range| (range.first.0, range.last.0))
        .filter(|(first, last)| first <= last)
        .collect();
    ranges.sort_unstable();
    let mut days = Vec::new();
    // The first day after the processed ranges. None after the last possible day.
    let mut next = Some(0);
    for (first, last) in ranges {
        let Some(start) = next else { break };
        if inside && last >= start {
            days.push(Day(first.max(start))..=Day(last));
        } else if !inside && first > start {
            days.push(Day(start)..=Day(first - 1));
        }
        next = last.checked_add(1).map(|after| after.max(start));
    }
    if let Some(start) = next.filter(|_| !inside) {
        days.push(Day(start)..=Day(u32::MAX));
    }
    Some(days)
}

#[cfg(test)]
mod tests {
    use acquaint_identity::DayRange;

    use super::*;

    fn ranges(of: &[(u32, u32)]) -> Vec<DayRange> {
        let day = acquaint_identity::Day;
        of.iter().map(|(first, last)| DayRange { first: day(*first), last: day(*last) }).collect()
    }

    #[test]
    fn the_days_of_a_scope_are_those_that_it_contains() {
        for of in [
            &[][..],
            &[(0, u32::MAX)],
            &[(0, 3), (4, u32::MAX)],
            &[(2, 2), (4, 5)],
            &[(5, 9), (0, 0)],
            &[(1, 4), (3, 6), (2, 2)],
        ] {
            for scope in [Scope::Days(ranges(of)), Scope::Except(ranges(of))] {
                let days = days(&scope).expect("it has bounds");
                for day in (0..12).chain([u32::MAX]) {
                    let holding = days.iter().filter(|range| range.contains(&Day(day)));
                    let expected = scope.contains(acquaint_identity::Day(day));
                    assert_eq!(holding.count(), usize::from(expected), "{scope:?} {day}");
                }
            }
        }
        assert_eq!(days(&Scope::All), None);
        assert_eq!(days(&Scope::Strands), Some(Vec::new()));
    }
}
