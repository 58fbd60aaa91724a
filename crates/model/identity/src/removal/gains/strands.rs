//! The strands that a removal would give to another customer.

use std::collections::BTreeSet;

use super::{Comparison, periods_of};
use crate::model::{
    Day, DayRange, KeptOwners, KeyId, OwnershipPeriod, Placement, Safeguard, Scope, SortedMap,
    Stage, StrandId, Trust, VertexRow,
};
use crate::ownership::attribution::following;
use crate::ownership::membership::has_no_owner;
use crate::ownership::periods::ALL_DAYS;
use crate::store::graph::Graph;

impl<E> Comparison<'_, E> {
    /// A strand that goes to another customer on one of its days.
    pub(super) fn compare_strand(&mut self, strand: StrandId) -> Result<(), E> {
        let attribution = self.before.attribution(strand)?.or(self.after.attribution(strand)?);
        let Some(anchor) = attribution.map(|row| row.anchor_vertex) else { return Ok(()) };
        let (Some(old), Some(new)) = (
            Held::of(&mut self.before, anchor, strand)?,
            Held::of(&mut self.after, anchor, strand)?,
        ) else {
            return Ok(());
        };
        if self.gained_days(&old, &new)?.is_empty() {
            return Ok(());
        }
        // Only a strand that is attributed separately can follow another vertex than its anchor.
        if self.after.attribution(strand)?.is_some() {
            for follows in [self.leading_vertex(&old)?].into_iter().chain(old.vertices.clone()) {
                if self.gained_by_following(follows, &old, &new)?.is_empty() {
                    let vertices = old.vertices.iter().copied().collect();
                    return self
                        .add(Stage::STRAND, Safeguard::Strand { anchor, vertices, follows });
                }
            }
        }
        let days = self.gained_by_following(anchor, &old, &new)?;
        self.disown(anchor, &days)
    }

    /// The days of a strand that a customer would gain, in order.
    fn gained_days(&mut self, old: &Held, new: &Held) -> Result<Vec<DayRange>, E> {
        let mut gained = Vec::new();
        for days in new.spans(old) {
            let Some((from, to)) = old.holder(days.first).zip(new.holder(days.first)) else {
                continue;
            };
            // The strands that a lent asset holds itself are not those of its owner.
            let was_nobodys = self.before.vertex(from)?.is_some_and(VertexRow::is_lent);
            let has_moved = was_nobodys || self.customer(from)? != self.customer(to)?;
            gained.extend((has_moved && self.is_customer(to)?).then_some(days));
        }
        Ok(gained)
    }

    fn gained_by_following(
        &mut self,
        vertex: KeyId,
        old: &Held,
        new: &Held,
    ) -> Result<Vec<DayRange>, E> {
        let holders = following(&mut self.after, vertex)?;
        self.gained_days(old, &Held { holders, ..new.clone() })
    }

    /// Whether a holder stands for a person afterwards, and not for the rest of a shared vertex.
    fn is_customer(&mut self, holder: KeyId) -> Result<bool, E> {
        let rules = self.after.rules;
        Ok(self.after.vertex(holder)?.is_some_and(|row| {
            row.placement.holder(holder).is_some()
                && !row.is_lent()
                && (rules.namespace(row.rank).exclusive || !has_no_owner(row, rules))
        }))
    }

    /// The vertex that had decided about a strand.
    fn leading_vertex(&mut self, old: &Held) -> Result<KeyId, E> {
        let had_it = |holder: &KeyId| *holder != old.anchor && old.holders.contains_key(holder);
        for vertex in &old.vertices {
            let has_led = self.before.vertex(*vertex)?.is_some_and(|row| match &row.placement {
                Placement::Unowned { sharers } => sharers.iter().any(had_it),
                owned => periods_of(owned).iter().any(|period| had_it(&period.owner)),
            });
            if has_led || had_it(vertex) {
                return Ok(*vertex);
            }
        }
        Ok(old.anchor)
    }

    /// Leaves an anchor without an owner on some days, so that it can keep a strand itself. A
    /// mailbox has no days, and becomes a shared one.
    fn disown(&mut self, anchor: KeyId, days: &[DayRange]) -> Result<(), E> {
        let rules = self.after.rules;
        let Some(row) = self.after.shared_vertex(anchor)? else { return Ok(()) };
        if rules.is_mailbox(row.rank) {
            return self.add(Stage::STRAND, Safeguard::Shared(anchor));
        } else if rules.is_person(&row) || days.is_empty() {
            return Ok(());
        }
        // Of two such safeguards, the one with the later day holds.
        let known = self.after.safeguards(anchor)?.owners().map(|kept| kept.until.0);
        let until = self.last_day(anchor)?.max(Day(known.map_or(0, |day| day.saturating_add(1))));
        let mut periods = periods_of(&row.placement);
        for gap in days.iter().filter(|gap| gap.first <= until) {
            let gap = DayRange { last: gap.last.min(until), ..*gap };
            periods = periods.into_iter().flat_map(|period| outside(gap, period)).collect();
        }
        let kept = KeptOwners { asset: anchor, until, periods, is_shared: true };
        self.add(Stage::STRAND, Safeguard::Owners(kept))
    }
}

/// The parts of a period before and after a gap.
fn outside(gap: DayRange, period: OwnershipPeriod) -> impl Iterator<Item = OwnershipPeriod> {
    let DayRange { first, last } = period.days;
    let before = gap.first.0.checked_sub(1).map(|day| (first, last.min(Day(day))));
    let after = gap.last.0.checked_add(1).map(|day| (first.max(Day(day)), last));
    let parts = before.into_iter().chain(after).filter(|(first, last)| first <= last);
    parts.map(move |(first, last)| OwnershipPeriod { days: DayRange { first, last }, ..period })
}

/// A strand with the vertices that hold its interactions.
#[derive(Clone)]
struct Held {
    anchor: KeyId,
    /// The strongest first.
    vertices: Vec<KeyId>,
    /// The days of its interactions. The evidence of a public key has those of their receipt.
    days: Option<BTreeSet<Day>>,
    holders: SortedMap<KeyId, Scope>,
}

impl Held {
    fn of<E>(graph: &mut Graph<'_, E>, anchor: KeyId, strand: StrandId) -> Result<Option<Self>, E> {
        let evidence = graph.counted_evidence(anchor, strand)?;
        let Some(first) = evidence.first() else { return Ok(None) };
        let holders = match graph.attribution(strand)? {
            Some(row) => row.holders.clone(),
            None => graph.vertex(anchor)?.map(|row| row.holders.clone()).unwrap_or_default(),
        };
        let mut vertices = graph.vertices_of(first);
        vertices.sort_by_key(|(vertex, rank)| (*rank, *vertex));
        let vertices = vertices.into_iter().map(|(vertex, _)| vertex).collect();
        let days = evidence.iter().flat_map(|one| &one.days).copied();
        let days = (first.trust == Trust::Server).then(|| days.collect());
        Ok(Some(Self { anchor, vertices, days, holders }))
    }

    /// The ranges of days that can have its interactions. Within each, neither state of the strand
    /// changes its holder.
    fn spans(&self, other: &Self) -> Vec<DayRange> {
        if let Some(days) = &self.days {
            return days.iter().map(|&day| DayRange { first: day, last: day }).collect();
        }
        let turns = BTreeSet::from_iter(self.turns().chain(other.turns()));
        let lasts = turns.iter().skip(1).map(|next| Day(next.0 - 1)).chain([ALL_DAYS.last]);
        turns.iter().zip(lasts).map(|(&first, last)| DayRange { first, last }).collect()
    }

    /// The days on which its holder can change.
    fn turns(&self) -> impl Iterator<Item = Day> {
        let ranges = self.holders.values().flat_map(|scope| match scope {
            Scope::Days(ranges) | Scope::Except(ranges) => &ranges[..],
            Scope::All | Scope::Strands => &[],
        });
        ranges.flat_map(|days| [days.first, Day(days.last.0.saturating_add(1))]).chain([Day(0)])
    }

    fn holder(&self, day: Day) -> Option<KeyId> {
        self.holders.iter().find(|(_, scope)| scope.contains(day)).map(|(holder, _)| *holder)
    }
}
