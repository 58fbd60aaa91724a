//! Compares the graph before and after a removal, and finds a safeguard against each gain.
//!
//! A *customer* is a profile of the graph before. It gains if it takes in another customer, or an
//! asset, a day or a strand that belonged to another one or to nobody.

mod strands;

use std::collections::{BTreeMap, BTreeSet};

use crate::intake::safeguards::is_full;
use crate::model::{
    Day, KeptOwners, KeyId, OwnershipPeriod, Placement, RowPrefix, Safeguard, Sharing, Stage,
    StrandId, VertexRow,
};
use crate::ownership::attribution::serves;
use crate::ownership::membership::{has_no_owner, profile_root};
use crate::ownership::periods::ALL_DAYS;
use crate::store::graph::Graph;
use crate::worklist::neighbours::neighbours;

/// The limit of evidence rows that are read for the last day of an asset.
const EVIDENCE_READ_MAX: usize = 4_096;

/// Two states of a graph.
pub(super) struct Comparison<'a, E> {
    before: Graph<'a, E>,
    after: Graph<'a, E>,
    /// The new safeguards, by the stage that reads them.
    found: BTreeMap<Stage, Vec<Safeguard>>,
    /// The roots of the profiles that were compared.
    compared: BTreeSet<KeyId>,
}

impl<'a, E> Comparison<'a, E> {
    pub(super) fn new(before: Graph<'a, E>, after: Graph<'a, E>) -> Self {
        Self { before, after, found: BTreeMap::new(), compared: BTreeSet::new() }
    }

    /// The safeguards of the earliest stage in which one of these vertices or strands is a gain.
    pub(super) fn needed(
        mut self,
        vertices: &[KeyId],
        strands: &[[u8; 16]],
        is_erasure: bool,
    ) -> Result<Vec<Safeguard>, E> {
        for &vertex in vertices {
            let (old, new) =
                (self.before.shared_vertex(vertex)?, self.after.shared_vertex(vertex)?);
            let (Some(old), Some(new)) = (old, new) else { continue };
            self.compare_sharing(vertex, &old, &new)?;
            self.compare_profile(&new)?;
            if is_erasure {
                self.compare_roots(vertex, &old, &new)?;
            }
            self.compare_owners(vertex, &old, &new)?;
        }
        if self.found.is_empty() {
            for strand in strands {
                self.compare_strand(StrandId(*strand))?;
            }
        }
        Ok(self.found.into_values().next().unwrap_or_default())
    }

    /// Adds a safeguard, unless it is in force or cannot be stated.
    fn add(&mut self, stage: Stage, safeguard: Safeguard) -> Result<(), E> {
        let is_new = !self.after.safeguards(safeguard.subjects()[0])?.contains(&safeguard)
            && !is_full(&self.after, &safeguard)?;
        if is_new && !self.found.get(&stage).is_some_and(|found| found.contains(&safeguard)) {
            self.found.entry(stage).or_default().push(safeguard);
        }
        Ok(())
    }

    /// The customer that a vertex belonged to. One without an owner is its own.
    fn customer(&mut self, vertex: KeyId) -> Result<KeyId, E> {
        Ok(profile_root(&mut self.before, vertex)?.unwrap_or(vertex))
    }

    /// A mailbox, a hub or a login that no longer looks like that of several people.
    fn compare_sharing(
        &mut self,
        vertex: KeyId,
        old: &VertexRow,
        new: &VertexRow,
    ) -> Result<(), E> {
        let rules = self.before.rules;
        if rules.is_mailbox(old.rank) && has_no_owner(old, rules) && !has_no_owner(new, rules) {
            self.add(Stage::STAFF, Safeguard::Shared(vertex))?;
        } else if rules.is_public(old) && !rules.is_public(new) {
            self.add(Stage::STAFF, Safeguard::Hub(vertex))?;
        } else if rules.namespace(old.rank).exclusive
            && (old.class != new.class || rules.hubs(old) != rules.hubs(new))
        {
            let contacts =
                neighbours(&mut self.after, vertex, |rules, rank| rules.is_contact(rank));
            for end @ (contact, _) in contacts? {
                if serves(old, end, rules) && !serves(new, end, rules) {
                    self.add(Stage::STAFF, Safeguard::Foreign { login: vertex, contact })?;
                }
            }
        }
        Ok(())
    }

    /// A profile with the vertices of several customers. The strongest of each stay apart.
    fn compare_profile(&mut self, row: &VertexRow) -> Result<(), E> {
        let Placement::Profile { root } = row.placement else { return Ok(()) };
        if !self.compared.insert(root) {
            return Ok(());
        }
        let mut strongest = BTreeMap::new();
        for vertex in self.after.profile(root)?.iter().flat_map(|profile| &profile.vertices) {
            if let Some(rank) = self.before.vertex(*vertex)?.map(|row| row.rank) {
                let known = strongest.entry(self.customer(*vertex)?).or_insert((rank, *vertex));
                *known = (rank, *vertex).min(*known);
            }
        }
        let rules = self.before.rules;
        let layer = rules.namespace(row.rank).layer;
        let stage = if rules.is_person(row) { Stage::PEOPLE } else { Stage::grouping(layer) };
        let parts: Vec<KeyId> = strongest.into_values().map(|(_, vertex)| vertex).collect();
        for (at, a) in parts.iter().enumerate() {
            for b in &parts[at + 1..] {
                self.add(stage, Safeguard::Apart(*a.min(b), *a.max(b)))?;
            }
        }
        Ok(())
    }

    /// A part of a remaining customer that only erased messages had joined to the rest. It can have
    /// their refusal.
    fn compare_roots(&mut self, vertex: KeyId, old: &VertexRow, new: &VertexRow) -> Result<(), E> {
        let Placement::Profile { root } = old.placement else { return Ok(()) };
        if self.before.rules.names_people(old.rank)
            && new.placement == (Placement::Profile { root: vertex })
            && profile_root(&mut self.after, root)?.is_some_and(|now| now != vertex)
        {
            self.add(Stage::PEOPLE, Safeguard::Together(root, vertex))?;
        }
        Ok(())
    }

    /// An asset with another owner on some day, or one that was shared and is a customer now.
    fn compare_owners(&mut self, asset: KeyId, old: &VertexRow, new: &VertexRow) -> Result<(), E> {
        let rules = self.before.rules;
        if rules.is_person(new) || old.placement == new.placement {
            return Ok(());
        }
        let mut periods = periods_of(&old.placement);
        let is_alone = |row: &VertexRow| matches!(row.placement, Placement::Profile { .. });
        if is_alone(old) && rules.is_person(old) {
            // A fact had made it a part of a person.
            periods.push(OwnershipPeriod { days: ALL_DAYS, owner: self.customer(asset)? });
        }
        let is_lent_alone = old.is_lent() && is_alone(new);
        if is_lent_alone {
            // It has messages of others, which neither a new customer nor its owner may gain.
            periods.clear();
        }
        let is_gain = is_lent_alone
            || old.placement.holder(asset).is_none() && is_alone(new)
            || !self.covers(&periods, &periods_of(&new.placement))?;
        if !is_gain {
            return Ok(());
        }
        let rule = rules.namespace(old.rank);
        let safeguard = match old.placement {
            Placement::Unowned { .. } if rule.sharing == Sharing::ByName => {
                Safeguard::Shared(asset)
            }
            _ => {
                let mut kept = Vec::new();
                for period in periods {
                    // The safeguard has no trace of an owner who is gone.
                    kept.extend(self.after.vertex(period.owner)?.map(|_| period));
                }
                let (until, is_shared) = (self.last_day(asset)?, !is_alone(old));
                Safeguard::Owners(KeptOwners { asset, until, periods: kept, is_shared })
            }
        };
        self.add(Stage::ownership(rule.layer), safeguard)
    }

    /// Whether each day of the new periods belonged to the same customer in the old ones.
    fn covers(&mut self, old: &[OwnershipPeriod], new: &[OwnershipPeriod]) -> Result<bool, E> {
        for period in new {
            let (customer, mut next) = (self.customer(period.owner)?, period.days.first.0.into());
            for known in old.iter().filter(|known| known.days.last >= period.days.first) {
                if u64::from(known.days.first.0) > next || self.customer(known.owner)? != customer {
                    break;
                }
                next = u64::from(known.days.last.0) + 1;
            }
            if next <= u64::from(period.days.last.0) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// The last day of the evidence of an asset, or of its earlier safeguard.
    fn last_day(&self, asset: KeyId) -> Result<Day, E> {
        let mut last = self.before.safeguards(asset)?.owners().map_or(Day(0), |kept| kept.until);
        let index = RowPrefix::VertexEvidence(asset);
        for (key, _) in self.before.scan(&index, None, EVIDENCE_READ_MAX)? {
            if let Some(evidence) = self.before.indexed_evidence(&key)? {
                last = evidence.days.last().map_or(last, |day| last.max(*day));
            }
        }
        Ok(last)
    }
}

/// The days on which an asset has an owner.
fn periods_of(placement: &Placement) -> Vec<OwnershipPeriod> {
    match placement {
        Placement::Owned { owner, .. } => vec![OwnershipPeriod { days: ALL_DAYS, owner: *owner }],
        Placement::ByDay { periods, .. } => periods.clone(),
        Placement::Profile { .. } | Placement::Unowned { .. } => Vec::new(),
    }
}
